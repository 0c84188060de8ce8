package follow

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/parley-chat/parley/internal/slo/probe"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/homes"
)

// Roamer is a user who has connected through only one other region for a period.
type Roamer struct {
	User  string `json:"user"`
	To    string `json:"to"`              // that region
	Days  int    `json:"days"`            // of the seven in the period
	Stays string `json:"stays,omitempty"` // why the user doesn't move there

	record  *logpb.Roamer
	verdict homes.Verdict // of the policy alone
	bots    []string      // that move with the user
}

// Roamers returns a page of a shard's users who have connected through only one other region, and the value of after
// for the next page, or "". A page may be empty although there are more.
func (f *Follower) Roamers(ctx context.Context, number int, after string) (_ []Roamer, next string, _ error) {
	records, next, err := f.Region.Moves.Roamers(ctx, number, after)
	if err != nil {
		return nil, "", err
	}
	roamers, err := f.judgeAll(ctx, records)
	return roamers, next, err
}

// judgeAll returns the users who have connected through only one other region.
func (f *Follower) judgeAll(ctx context.Context, records []*logpb.Roamer) ([]Roamer, error) {
	j, roamers := f.newJudge(), []Roamer{}
	for _, x := range records {
		if probe.IsUser(x.GetUser()) {
			continue
		}
		r, err := j.judge(ctx, x)
		if err != nil {
			return nil, fmt.Errorf("user %s: %w", r.User, err)
		}
		if r.To != "" {
			roamers = append(roamers, r)
		}
	}
	return roamers, nil
}

// judge decides whether users move. It asks each other region at most once, so it serves only one request.
type judge struct {
	*Follower

	policy   homes.FollowPolicy
	refusals map[string]string // results of whyNotTo
}

func (f *Follower) newJudge() *judge {
	settings := f.settings.Load()
	policy := homes.FollowPolicy{
		Home:       f.RegionName,
		Period:     settings.Period,
		Zones:      settings.Zones,
		RoundTrips: make(map[string]time.Duration),
	}
	for _, name := range f.Region.Peers.Names() {
		policy.RoundTrips[name] = f.Region.Peers.Info(name).RoundTrip
	}
	return &judge{Follower: f, policy: policy, refusals: make(map[string]string)}
}

// judge returns the verdict on a user, which has no To unless they have connected through only one other region.
func (j *judge) judge(ctx context.Context, x *logpb.Roamer) (Roamer, error) {
	v := j.policy.Decide(x, j.Now())
	r := Roamer{User: x.GetUser(), To: v.To, Days: v.Days, Stays: v.Stays, record: x, verdict: v}
	if !v.Moves() {
		return r, nil
	}
	if _, isKnown := j.refusals[v.To]; !isKnown {
		j.refusals[v.To] = j.whyNotTo(ctx, v.To)
	}
	r.Stays = j.refusals[v.To]
	if r.Stays != "" {
		return r, nil
	}
	err := j.addBots(ctx, &r)
	return r, err
}

// addBots sets who moves with a user, or why one of them or the user can't.
func (f *Follower) addBots(ctx context.Context, r *Roamer) error {
	bots, err := f.BotsOf(ctx, r.User, r.To)
	if errors.Is(err, homes.ErrOutsideZone) {
		r.Stays = "in a room that is pinned elsewhere"
		return nil
	}
	if err != nil {
		return err
	}

	r.bots = bots
	for _, bot := range r.bots {
		x, err := f.Region.Moves.Roamer(ctx, bot)
		if err != nil {
			return err
		}
		if x.GetIsExempt() {
			r.Stays = "bot " + bot + " is exempt"
		}
	}

	return nil
}

// judgeAgain returns a user if they would move to a region now, and otherwise nil.
func (f *Follower) judgeAgain(ctx context.Context, user, to string) (*Roamer, error) {
	if hasAll, err := f.Region.Peers.HasReconciled(ctx, user); err != nil || !hasAll {
		return nil, err // a recovered log may lack the user's exemption
	}
	x, err := f.Region.Moves.Roamer(ctx, user)
	if err != nil {
		return nil, err
	}
	found, err := f.judgeAll(ctx, []*logpb.Roamer{x})
	if err != nil || len(found) == 0 || found[0].To != to || found[0].Stays != "" {
		return nil, err
	}
	return &found[0], nil
}
