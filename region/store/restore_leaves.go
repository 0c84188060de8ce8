package store

import (
	"context"
	"maps"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// memberScanRows is how many events one query searches for joins and leaves, which have no index of their own.
const memberScanRows = 5_000

// restoreLeaves ends the memberships of a room's former members, before the room's events are restored. Otherwise each
// of them would be a member again from their join until their leave, and their sessions would get the room's current
// name and the events in between. After a void join, those include messages that the user was never meant to see.
//
// own is the log's snapshot of the room, and stored has the heads of the database.
func (w *writer) restoreLeaves(
	ctx context.Context, conv event.Conv, own *logpb.ConversationSnapshot, stored event.Cursor,
) error {
	if own.GetKind() != event.ConvRoom {
		return nil
	}

	leaves, err := w.s.finalLeaves(ctx, conv, completeUpTo(own), stored)
	if err != nil {
		return err
	}
	for some := range slices.Chunk(leaves, restoreItems) {
		item := &logpb.ReplicationItem{Snapshot: &logpb.ConversationSnapshot{
			Conv: conv[:], Kind: own.GetKind(), Zone: own.GetZone(), Memberships: some,
		}}
		if err := w.appendToLog(ctx, logpb.RestoreStep_CONVERSATION, item); err != nil {
			return err
		}
	}
	return nil
}

// finalLeaves returns the memberships that have ended between two cursors and haven't begun again, sorted by user.
func (s *Store) finalLeaves(
	ctx context.Context, conv event.Conv, after, upto event.Cursor,
) (leaves []*logpb.Membership, err error) {
	latest := make(map[string]*logpb.Membership)
	for _, head := range upto {
		for seq := after.Get(head.Origin); seq < head.Seq; seq += memberScanRows {
			events, err := queryPage(ctx, s, "restore_member_events", scanEvent,
				conv, head.Origin, int64(seq), int64(seq+memberScanRows))
			if err != nil {
				return nil, err
			}

			for _, e := range events {
				// Members aren't encrypted, so a missing key hides no leave. restoreEvents reports damaged events.
				if e.damage == nil && e.Check() == nil {
					state.TrackMemberships(latest, e.Event)
				}
			}
		}
	}

	for _, user := range slices.Sorted(maps.Keys(latest)) {
		if latest[user].GetLeft() {
			leaves = append(leaves, latest[user])
		}
	}
	return leaves, nil
}
