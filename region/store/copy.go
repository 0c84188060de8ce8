package store

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// lastTrimmedRow returns the last row that the log has trimmed or removed. Only later rows can be written.
func (w *writer) lastTrimmedRow(ctx context.Context) (row uint64, err error) {
	err = w.shard.ReadAsLeader(ctx, func(l commitlog.LeaderView) error {
		meta, err := l.Meta()
		row = max(meta.GetTrimmed(), meta.GetCompacted())
		return err
	})
	return row, err
}

// copyState copies the log's state to the database, instead of the rows up to row trimmed. That is needed for a new or
// restored database, and for a recovered log. The events follow in the background. copyState returns the position at
// row trimmed. Later rows must still be written, because the log trims them without waiting for the copy.
func (w *writer) copyState(ctx context.Context, at position, trimmed uint64) (position, error) {
	defer w.beginTask("copying the commit log's state to the database")()
	w.log.Info("the commit log has trimmed its older rows: copying the state to the database")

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

	next, err := w.advance(ctx, at, bootstrap.GetOrigin(), trimmed, bootstrap.GetTenure())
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
	if err := w.keepLeftovers(ctx, c); err != nil {
		return err
	}
	return w.writeChanges(ctx, c, at, next)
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
	if _, isAdded := c.convs[conv]; isAdded {
		return nil // an empty room has two snapshots
	}

	view, err := w.shard.Conversation(ctx, conv)
	if err != nil || view == nil {
		return err
	}
	if !view.Settings.IsDeleted() && len(view.Head) == 0 {
		return nil // its events have yet to be restored, and the database may have the only copy
	}
	if view.Settings.IsDeleted() || (!view.NeedsReplica && !view.HasEvents()) {
		c.dropReplica(conv)
		return nil
	}

	c.convs[conv] = conversationName{kind: view.Kind, name: view.Name, zone: view.Zone}
	c.addReadMarks(conv, snapshot.GetReadMarks()...)
	c.toCopyAgain[conv] = struct{}{}
	return c.addAllMembers(ctx, w.shard, conv)
}
