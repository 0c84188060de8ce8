package request

import (
	"context"
	"slices"
	"time"

	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// zoneTimeout bounds how long the search for the zone of a room may delay a session's frames.
const zoneTimeout = 5 * time.Second

// refusePinned returns the response to a request about a pinned room that this region cannot serve now, or nil. A
// standby outside the zone does not have the room. A region that no longer holds the zone serves the room read-only.
//
// A request about a room that this region lacks must not reach the log, which would store its text and usernames before
// it refuses it.
func refusePinned(ctx context.Context, s *Session, r *frameType, id uint64, q request) *wire.Error {
	if !q.room.IsPinned() || id == 0 {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, zoneTimeout)
	defer cancel()
	zone, err := s.Region.Zones.ZoneOf(ctx, q.room)
	switch {
	case err != nil:
		return s.errorFrame(id, q.conv, err)
	case zone.GetName() == "":
		onStandby, err := isOnStandby(ctx, s)
		if err != nil {
			return s.errorFrame(id, q.conv, err)
		}
		if onStandby {
			return unavailableIn(id, q.conv, sentence.ZoneHomeDown)
		}
		if !r.worksWithoutReplica {
			return s.errorFrame(id, q.conv, state.NotMember(q.room))
		}
	case q.Access != policy.Readers && q.name != wire.TypeRemove && !s.Region.Zones.Holds(zone):
		return unavailableIn(id, q.conv, sentence.ZoneReadOnly(zone.GetName()))
	}
	return nil
}

// isOnStandby reports whether this region serves the user as the standby of their home.
func isOnStandby(ctx context.Context, s *Session) (bool, error) {
	u, err := s.Region.UserShard(s.User).UserHome(ctx, s.User)
	return u.GetHome() != s.Region.Name() && u.GetNextHome() == s.Region.Name(), err
}

// checkForwardInZone refuses to forward a message from a pinned room to a conversation that other regions may store.
func checkForwardInZone(ctx context.Context, s *Session, from, to event.Conv) error {
	source, err := s.Region.Zones.ZoneOf(ctx, from)
	if err != nil || source == nil {
		return err
	}
	target, err := s.Region.Zones.ZoneOf(ctx, to)
	if err != nil {
		return err
	}

	isOutside := func(region string) bool { return !source.Allows(region) }
	if target == nil || slices.ContainsFunc(target.GetRegions(), isOutside) {
		return coded.New(coded.Forbidden, sentence.ZoneCannotForward(source.GetName()))
	}
	return nil
}

// roomsLeftAtHome returns the pinned rooms in the cursors of the hello that this region lacks as a standby. listed has
// the user's conversations here. After an error it includes the room: a client would forget a room that is reported as
// not found.
func roomsLeftAtHome(s *Session, cursors []wire.ConvCursor, listed map[event.Conv]int) map[event.Conv]bool {
	var rooms []event.Conv
	for _, c := range cursors {
		if _, isListed := listed[c.Conv]; c.Conv.IsPinned() && !isListed {
			rooms = append(rooms, c.Conv)
		}
	}
	if len(rooms) == 0 {
		return nil
	}

	ctx, cancel := context.WithTimeout(s.Context, zoneTimeout)
	defer cancel()
	if onStandby, err := isOnStandby(ctx, s); err == nil && !onStandby {
		return nil
	}

	left := make(map[event.Conv]bool, len(rooms))
	for _, conv := range rooms {
		zone, err := s.Region.Zones.ZoneOf(ctx, conv)
		left[conv] = err != nil || zone.GetName() == ""
	}
	return left
}
