package store

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// copyState copies the log's state to the database, if rows that the database lacks were removed: the database is new
// or was restored from a backup. It returns the position from which to read the log. The events follow in the
// background, like those from before the region had a replica.
func (w *writer) copyState(ctx context.Context, at position) (position, error) {
	w.log.Info("rows are missing from the commit log: copying the state to the database")
	end, err := w.shard.LastRow(ctx) // before the state is read
	if err != nil {
		return at, err
	}
	bootstrap, err := w.shard.Bootstrap(ctx) // after the row, which its tenure must cover
	if err != nil {
		return at, err
	}
	for place, more := []byte(nil), true; more; more = len(place) > 0 {
		var items []*logpb.ReplicationItem
		if items, place, err = w.shard.Reconcile(ctx, w.s.cfg.Region, place); err != nil {
			return at, err
		}
		c := newChanges(w.s.cfg.Region)
		for _, item := range items {
			if err := w.copyConversation(ctx, c, item.GetSnapshot()); err != nil {
				return at, err
			}
		}
		if err := w.writeCopy(ctx, c, at, at); err != nil {
			return at, err
		}
	}
	for after, more := "", true; more; {
		userHomes, err := w.shard.UserHomes(ctx, after, maxMembersRead)
		if err != nil {
			return at, err
		}
		c := newChanges(w.s.cfg.Region)
		for _, u := range userHomes {
			after = u.GetUser()
			c.homes[after] = u
		}
		more = len(userHomes) == maxMembersRead
		if err := w.writeCopy(ctx, c, at, at); err != nil {
			return at, err
		}
	}
	next, err := w.advance(ctx, at, bootstrap.GetOrigin(), end, bootstrap.GetTenure())
	if err != nil {
		return at, err
	}
	c := newChanges(w.s.cfg.Region)
	c.records.removed = [][]byte{completeKey} // so that startRecords copies them too
	return next, w.writeCopy(ctx, c, at, next)
}

// writeCopy writes a part of the copy, and the position next.
func (w *writer) writeCopy(ctx context.Context, c *changes, at, next position) error {
	if err := w.keepUnrestored(ctx, c); err != nil {
		return err
	}
	return w.writeChanges(ctx, c, at, next, "older_again")
}

// copyConversation adds a conversation in its current state, or deletes it if this region has no events of it.
func (w *writer) copyConversation(ctx context.Context, c *changes, snapshot *logpb.ConversationSnapshot) error {
	if snapshot == nil {
		return nil
	}
	conv, err := event.ConvFromBytes(snapshot.GetConv())
	if err != nil {
		return err
	}
	view, err := w.shard.Conversation(ctx, conv)
	if err != nil || view == nil {
		return err
	}
	if !view.Settings.IsDeleted() && len(view.Head) == 0 {
		return nil // its events have yet to be restored, and the database may have the only copy
	}
	if view.Settings.IsDeleted() || (!view.NeedsReplica && view.HistoryStart.Covers(view.Head)) {
		c.dropReplica(conv)
		return nil
	}
	c.convs[conv] = conversationName{kind: view.Kind, name: view.Name, zone: view.Zone}
	c.addReadMarks(conv, snapshot.GetReadMarks()...)
	c.withOlderEvents = append(c.withOlderEvents, conv)
	return c.addAllMembers(ctx, w.shard, conv)
}
