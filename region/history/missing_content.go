package history

import (
	"context"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// The database may lack content that the log has trimmed. That happens if the log was recovered from a backup, and the
// region has dropped the replica since. The regions that have a replica then supply the content, until the
// database has copied it again.

// CheckIndependent returns ErrUnavailable while this region may need another one for the content of a conversation's
// trimmed events. Until then, other regions must keep their replicas.
func (h *History) CheckIndependent(ctx context.Context, conv event.Conv) error {
	b, err := h.recoveredWithDatabase(ctx, conv)
	if err != nil || b == nil {
		return err
	}
	if isCopying, err := h.database.IsCopying(ctx, b, conv); err != nil || !isCopying {
		return err
	}
	return fmt.Errorf("%w: %s is still copying %s to its database", shard.ErrUnavailable, h.name, conv)
}

// checkRestored returns ErrUnavailable while a conversation's shard is being restored from the database.
func (h *History) checkRestored(ctx context.Context, conv event.Conv) error {
	b, err := h.shards.Of(conv).Bootstrap(ctx)
	if err != nil {
		return err
	}

	isRestoring, err := h.database.IsRestoring(ctx, b)
	switch {
	case err != nil:
		return fmt.Errorf("%w: the database: %w", shard.ErrUnavailable, err)
	case isRestoring:
		return fmt.Errorf("%w: %s is still restoring its commit log from the database", shard.ErrUnavailable, h.name)
	}
	return nil
}

// recoveredWithDatabase returns the bootstrap of a conversation's shard if the log was recovered and has a database.
// Otherwise it returns nil.
func (h *History) recoveredWithDatabase(ctx context.Context, conv event.Conv) (*logpb.Bootstrap, error) {
	if h.database == nil {
		return nil, nil
	}
	b, err := h.shards.Of(conv).Bootstrap(ctx)
	if err != nil || !commitlog.IDOf(b).IsRecovered() {
		return nil, err
	}
	return b, nil
}

// Contents implements ContentSource. It reads from the region's database, which must be set, and asks the other regions
// for the rest. Events that nobody has are left out, which is an error only while a region doesn't respond.
func (h *History) Contents(ctx context.Context, conv event.Conv, ids []event.ID) (map[event.ID]Content, error) {
	found, err := h.database.Contents(ctx, conv, ids)
	if err != nil {
		return nil, err
	}
	missing := missingFrom(found, ids)
	if len(missing) == 0 || h.remote == nil {
		return found, nil
	}
	ask := func(ctx context.Context, region string) (map[event.ID]Content, error) {
		return h.contentsIn(ctx, region, conv, missing)
	}
	answers, err := fanout.Partial(ctx, pageTimeout, h.peers.Names(), ask)
	for _, contents := range answers {
		for id, content := range contents {
			if !found[id].isDeleted { // some regions may not have the deletion yet
				found[id] = content
			}
		}
	}
	if err != nil && len(missingFrom(found, missing)) > 0 {
		return nil, fmt.Errorf("%w: ask other regions for events of %s that are missing from the database: %w",
			shard.ErrUnavailable, conv, err)
	}
	return found, nil
}

// missingFrom returns the IDs for which no content was found.
func missingFrom(found map[event.ID]Content, ids []event.ID) (missing []event.ID) {
	for _, id := range ids {
		if _, ok := found[id]; !ok {
			missing = append(missing, id)
		}
	}
	return missing
}

// contentsIn returns the content of the events that another region has.
func (h *History) contentsIn(
	ctx context.Context, region string, conv event.Conv, ids []event.ID,
) (map[event.ID]Content, error) {
	found := make(map[event.ID]Content)
	for wanted := slices.Clone(ids); len(wanted) > 0; {
		after, upto := cursorsAround(wanted)
		page, err := h.remote.Page(ctx, region, conv, Query{
			Forward:       true,
			After:         after,
			Upto:          upto,
			Limit:         maxBackfillEvents,
			Bytes:         maxBackfillBytes,
			AskedRegions:  []string{h.name},
			LocalOnly:     true,
			AllowsTrimmed: true,
		})
		if err != nil {
			return nil, err
		}
		for _, e := range page.Events {
			after = after.With(e.Origin, e.Seq)
			if !e.Stored && slices.Contains(wanted, e.ID()) {
				found[e.ID()] = Content{Text: e.Text, Data: e.Data, Files: e.Files, isDeleted: !e.HasContent()}
			}
		}
		if !page.More || len(page.Events) == 0 {
			break
		}
		wanted = slices.DeleteFunc(wanted, func(id event.ID) bool { return id.Seq <= after.Get(id.Origin) })
	}
	return found, nil
}

// cursorsAround returns the closest cursors between which some events lie.
func cursorsAround(ids []event.ID) (after, upto event.Cursor) {
	for _, id := range ids {
		last := upto.Get(id.Origin)
		if last == 0 || id.Seq <= after.Get(id.Origin) {
			after = after.With(id.Origin, id.Seq-1)
		}
		upto = upto.With(id.Origin, max(last, id.Seq))
	}
	return after, upto
}
