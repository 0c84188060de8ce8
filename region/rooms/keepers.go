package rooms

import (
	"context"
	"slices"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// A region can take itself for the keeper of an empty room by mistake (state/room_keepers.go). So its copy counts only
// if no other region has members or later events, and if all regions that are known to have had the room confirm that.
// Nobody can join the room elsewhere in the meantime, because two regions with the same events agree on the keeper.

// copyCheck is a question to one region about an empty room that another region keeps.
type copyCheck struct {
	room   *logpb.ListedRoom
	region string
}

// isRequired reports whether the keeper's copy can't be trusted without the answer.
func (c copyCheck) isRequired() bool { return slices.Contains(c.room.GetOtherRegions(), c.region) }

// isContradictedBy reports whether an answer shows that the keeper has missed something.
func (c copyCheck) isContradictedBy(answer *logpb.ListedRooms) bool {
	hasLaterEvents := !logpb.ToCursor(c.room.GetHeads()).Covers(logpb.ToCursor(answer.GetHeads()))
	return hasLaterEvents || slices.ContainsFunc(answer.GetRooms(), isLive)
}

func isLive(room *logpb.ListedRoom) bool { return currencyOf(room) == liveCopy }

func isLiveAndPrivate(room *logpb.ListedRoom) bool {
	return isLive(room) && !room.GetSettings().IsPublic()
}

// checkKeepers turns the kept rooms that can't be confirmed into former copies, which only the scope ALL includes. It
// returns the remaining rooms, and adds to unreachable the regions that have left a room in doubt. Callers then try
// again: a contradicted keeper is about to catch up, or someone has just joined the room.
func (r *Rooms) checkKeepers(
	ctx context.Context, scope logpb.RoomsQuery_Scope, rooms []*logpb.ListedRoom, unreachable []string,
) ([]*logpb.ListedRoom, []string) {
	ask := func(ctx context.Context, c copyCheck) (*logpb.ListedRooms, error) {
		q := r.queryFor(logpb.RoomsQuery_ALL, c.room.GetConv())
		switch {
		case c.region == r.cfg.Region:
			return r.ListHere(ctx, q), nil
		case slices.Contains(unreachable, c.region): // don't wait for it twice
			return &logpb.ListedRooms{Incomplete: true}, nil
		}
		return listCall.Ask(ctx, r, c.region, q)
	}

	checks := r.checksFor(rooms)
	answers := pagesOf(fanout.Each(ctx, regionTimeout, checks, ask))

	isClosed := make(map[*logpb.ListedRoom]bool) // asking again won't help
	for i, c := range checks {
		if scope != logpb.RoomsQuery_ALL && slices.ContainsFunc(answers[i].GetRooms(), isLiveAndPrivate) {
			isClosed[c.room] = true
		}
	}

	for i, c := range checks {
		isMissing := answers[i].GetIncomplete() && c.isRequired()
		if !isMissing && !c.isContradictedBy(answers[i]) {
			continue
		}
		c.room.IsKept = false
		if !isClosed[c.room] {
			unreachable = append(unreachable, c.region)
		}
	}

	if scope != logpb.RoomsQuery_ALL {
		rooms = slices.DeleteFunc(rooms, func(room *logpb.ListedRoom) bool { return currencyOf(room) == formerCopy })
	}
	slices.Sort(unreachable)
	return rooms, slices.Compact(unreachable)
}

// checksFor returns the checks for the kept rooms among rooms. A room that has never left its region needs none.
func (r *Rooms) checksFor(rooms []*logpb.ListedRoom) (checks []copyCheck) {
	regions := append([]string{r.cfg.Region}, r.cfg.Peers.All()...)
	for _, room := range rooms {
		if !room.GetIsKept() || len(room.GetOtherRegions()) == 0 {
			continue
		}

		for _, region := range regions {
			mayHaveRoom := room.GetZone() == "" || r.isInZone(region, room.GetZone())
			if region != room.GetRegion() && mayHaveRoom {
				checks = append(checks, copyCheck{room, region})
			}
		}
	}
	return checks
}
