package admin

import (
	"context"
	"fmt"
	"time"

	"github.com/parley-chat/parley/internal/server/regioncall"
)

var (
	visitsRoute = route{"/users/visits", readAccess, operatorsOnly, jsonHandler((*Backend).visits)}
	visitsCall  = regioncall.Declare(calls, "follow/visits", (*Backend).visitsHere)
)

// visitsTimeout bounds the wait for a user's home, which asks the other regions in turn.
const visitsTimeout = 4 * healthTimeout

// Visits says whether a user's home would follow them, and what that rests on. To is "" unless they have connected
// through only one other region for a period.
type Visits struct {
	Roamer

	Home   string  `json:"home"`
	Visits []Visit `json:"visits"`           // the oldest first
	Paused string  `json:"paused,omitempty"` // as in Roamers
}

// Visit says that a user was connected through a region on a day.
type Visit struct {
	Day        time.Time `json:"day"` // its start
	Region     string    `json:"region"`
	IsDiverted bool      `json:"diverted,omitempty"` // it can prevent a move, but doesn't count toward one
}

// Visits returns the verdict on any user, with their visits. The node can be in any region.
func (c *Client) Visits(ctx context.Context, user string) (Visits, error) {
	return call[Visits](ctx, c, visitsRoute, userRequest{User: user})
}

func (b *Backend) visits(ctx context.Context, req userRequest) (Visits, error) {
	ctx, cancel := context.WithTimeout(ctx, visitsTimeout)
	defer cancel()
	home, err := b.HomeOf(ctx, req.User)
	if err != nil {
		return Visits{}, err
	}
	all, err := visitsCall.In(ctx, b, home, req)
	if err != nil {
		return all, fmt.Errorf("ask %s, the home region of %s: %w", home, req.User, err)
	}
	return all, nil
}

func (b *Backend) visitsHere(ctx context.Context, req userRequest) (Visits, error) {
	all := Visits{Home: b.RegionName, Visits: []Visit{}}
	if err := b.checkHealth(ctx); err != nil {
		all.Paused = err.Error()
	}
	x, err := b.Region.Moves.Roamer(ctx, req.User)
	if err != nil {
		return all, err
	}
	for _, v := range x.GetRoaming().GetVisits() {
		day := time.UnixMilli(v.GetDay()).UTC()
		all.Visits = append(all.Visits, Visit{Day: day, Region: v.GetRegion(), IsDiverted: v.GetIsDiverted()})
	}
	all.Roamer, err = b.newJudge().judge(ctx, x)
	return all, err
}
