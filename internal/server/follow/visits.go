package follow

import (
	"context"
	"fmt"
	"time"

	"github.com/parley-chat/parley/region/regioncall"
)

var visitsCall = regioncall.DeclareJSON("follow/visits", (*Follower).visitsHere, visitsTimeout)

// visitsRequest names the user of visitsCall.
type visitsRequest struct {
	User string `json:"user"`
}

// visitsTimeout bounds the wait for a user's home, which asks the other regions in turn.
const visitsTimeout = 4 * healthTimeout

// Visits says whether a user's home would follow them, and what that rests on. To is "" unless they have connected
// through only one other region for a period.
type Visits struct {
	Roamer

	Home   string  `json:"home"`
	Visits []Visit `json:"visits"`           // the oldest first
	Paused string  `json:"paused,omitempty"` // why visits don't count now, and nobody moves
}

// Visit says that a user was connected through a region on a day.
type Visit struct {
	Day        time.Time `json:"day"` // its start
	Region     string    `json:"region"`
	IsDiverted bool      `json:"diverted,omitempty"` // it can prevent a move, but doesn't count toward one
}

// Visits returns the verdict on a user of any region, with their visits.
func (f *Follower) Visits(ctx context.Context, user string) (Visits, error) {
	ctx, cancel := context.WithTimeout(ctx, visitsTimeout)
	defer cancel()
	home, err := f.HomeOf(ctx, user)
	if err != nil {
		return Visits{}, err
	}
	all, err := visitsCall.In(ctx, f, home, visitsRequest{User: user})
	if err != nil {
		return all, fmt.Errorf("ask %s, the home region of %s: %w", home, user, err)
	}
	return all, nil
}

func (f *Follower) visitsHere(ctx context.Context, req visitsRequest) (Visits, error) {
	all := Visits{Home: f.RegionName, Visits: []Visit{}}
	if err := f.CheckHealth(ctx); err != nil {
		all.Paused = err.Error()
	}
	x, err := f.Region.Moves.Roamer(ctx, req.User)
	if err != nil {
		return all, err
	}
	for _, v := range x.GetRoaming().GetVisits() {
		day := time.UnixMilli(v.GetDay()).UTC()
		all.Visits = append(all.Visits, Visit{Day: day, Region: v.GetRegion(), IsDiverted: v.GetIsDiverted()})
	}
	all.Roamer, err = f.newJudge().judge(ctx, x)
	return all, err
}
