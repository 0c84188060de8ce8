package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/problem"
	"github.com/parley-chat/parley/internal/slo/probe"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/shard"
)

var (
	roamersRoute = route{"/users/roaming", readAccess, operatorsOnly, jsonHandler((*Backend).roamers)}
	followRoute  = route{"/users/follow", fullAccess, operatorsOnly, jsonHandler((*Backend).follow)}
	exemptRoute  = route{"/users/exempt", fullAccess, operatorsOnly, jsonHandler((*Backend).exempt)}
)

// followTimeout bounds the move of a user and their bots. The next attempt resumes it.
const followTimeout = 10 * time.Minute

// FollowSettings are the settings by which homes follow users.
type FollowSettings struct {
	IsOn   bool // the region moves users by itself
	Period time.Duration
	Zones  map[string][]string
	// ClosedRegions get no users by automatic moves.
	ClosedRegions []string
	// Services are what this region gives its users. They move only to a region that has all of these too.
	Services []string
}

// SetFollowSettings changes the settings. It must be called before the node serves, and Period can't change later.
func (b *Backend) SetFollowSettings(s FollowSettings) { b.followSettings.Store(&s) }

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

// Roamers are some of a region's users, sorted by name.
type Roamers struct {
	Users  []Roamer `json:"users"`
	Paused string   `json:"paused,omitempty"` // why visits don't count now, and nobody moves
}

// roamersRequest names a page of a shard's users.
type roamersRequest struct {
	Shard int    `json:"shard,omitempty"`
	After string `json:"after,omitempty"`
}

// roamersPage is a part of Roamers. It may be empty although there are more.
type roamersPage struct {
	Roamers
	Next *roamersRequest `json:"next,omitempty"`
}

// Roamers returns the users of the node's region who would move, and those whom only Roamer.Stays keeps there.
func (c *Client) Roamers(ctx context.Context) (all Roamers, err error) {
	for req := (&roamersRequest{}); req != nil; {
		page, err := call[roamersPage](ctx, c, roamersRoute, req)
		if err != nil {
			return all, err
		}
		all.Users, all.Paused, req = append(all.Users, page.Users...), cmp.Or(all.Paused, page.Paused), page.Next
	}
	slices.SortFunc(all.Users, func(a, b Roamer) int { return cmp.Compare(a.User, b.User) })
	return all, nil
}

func (b *Backend) roamers(ctx context.Context, req roamersRequest) (page roamersPage, err error) {
	shards := len(b.Region.Shards())
	if req.Shard < 0 || req.Shard >= shards {
		return page, fmt.Errorf("shard: %d: want 0 to %d", req.Shard, shards-1)
	}

	if req == (roamersRequest{}) {
		if err := b.checkHealth(ctx); err != nil {
			page.Paused = err.Error()
		}
	}

	records, next, err := b.Region.Moves.Roamers(ctx, req.Shard, req.After)
	if err != nil && !errors.Is(err, shard.ErrUnsupported) { // a leader of an earlier version has none
		return page, err
	}
	if next != "" {
		page.Next = &roamersRequest{Shard: req.Shard, After: next}
	} else if req.Shard+1 < shards {
		page.Next = &roamersRequest{Shard: req.Shard + 1}
	}

	page.Users, err = b.judgeAll(ctx, records)
	return page, err
}

// judgeAll returns the users who have connected through only one other region.
func (b *Backend) judgeAll(ctx context.Context, records []*logpb.Roamer) ([]Roamer, error) {
	j, roamers := b.newJudge(), []Roamer{}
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
	*Backend

	policy   homes.FollowPolicy
	refusals map[string]string // results of whyNotTo
}

func (b *Backend) newJudge() *judge {
	settings := b.followSettings.Load()
	policy := homes.FollowPolicy{
		Home:       b.RegionName,
		Period:     settings.Period,
		Zones:      settings.Zones,
		RoundTrips: make(map[string]time.Duration),
	}
	for _, name := range b.Region.Peers.Names() {
		policy.RoundTrips[name] = b.Region.Peers.Info(name).RoundTrip
	}
	return &judge{Backend: b, policy: policy, refusals: make(map[string]string)}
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
func (b *Backend) addBots(ctx context.Context, r *Roamer) error {
	candidates, err := b.candidatesOfUser(ctx, r.User, r.To)
	if errors.Is(err, homes.ErrOutsideZone) {
		r.Stays = "in a room that is pinned elsewhere"
		return nil
	}
	if err != nil {
		return err
	}

	r.bots = candidates.People[1:]
	for _, bot := range r.bots {
		x, err := b.Region.Moves.Roamer(ctx, bot)
		if err != nil {
			return err
		}
		if x.GetIsExempt() {
			r.Stays = "bot " + bot + " is exempt"
		}
	}

	return nil
}

// Follow moves a user in a result of Roamers, with their bots. It fails if they wouldn't move anymore.
func (c *Client) Follow(ctx context.Context, r Roamer) error {
	_, err := callWithoutTimeout[struct{}](ctx, c, followRoute, moveUserRequest{User: r.User, To: r.To})
	return err
}

func (b *Backend) follow(ctx context.Context, req moveUserRequest) (none struct{}, _ error) {
	ctx, cancel := progress.WithTimeout(ctx, followTimeout)
	defer cancel()

	if err := problem.CheckUser(req.User); err != nil {
		return none, err
	}
	if err := b.checkMayFollow(ctx); err != nil {
		return none, fmt.Errorf("moves are paused: %w", err)
	}

	r, err := b.judgeAgain(ctx, req)
	if err != nil {
		return none, err
	}
	if r == nil {
		return none, problem.Errorf(wire.CodeConflict,
			"%s wouldn't move from %s to %.70q now: list the users again", req.User, b.RegionName, req.To)
	}

	return none, b.moveRoamer(ctx, r)
}

// checkMayFollow returns an error unless all regions are healthy, and this one has the exemptions that they have.
func (b *Backend) checkMayFollow(ctx context.Context) error {
	if err := b.checkHealth(ctx); err != nil {
		return err
	}
	return fanout.Do(ctx, otherRegionsTimeout, b.Region.Peers.Names(), func(ctx context.Context, name string) error {
		if err := b.Region.Peers.WaitReplicated(ctx, name); err != nil {
			return fmt.Errorf("%s has not caught up with %s: %w", b.RegionName, name, err)
		}
		return nil
	})
}

// judgeAgain returns a user if they would move to a region now, and otherwise nil.
func (b *Backend) judgeAgain(ctx context.Context, req moveUserRequest) (*Roamer, error) {
	if hasAll, err := b.Region.Peers.HasReconciled(ctx, req.User); err != nil || !hasAll {
		return nil, err // a recovered log may lack the user's exemption
	}
	x, err := b.Region.Moves.Roamer(ctx, req.User)
	if err != nil {
		return nil, err
	}
	found, err := b.judgeAll(ctx, []*logpb.Roamer{x})
	if err != nil || len(found) == 0 || found[0].To != req.To || found[0].Stays != "" {
		return nil, err
	}
	return &found[0], nil
}

// moveRoamer moves a user after their bots: until the user has moved, the next attempt finds the bots again.
func (b *Backend) moveRoamer(ctx context.Context, r *Roamer) error {
	for _, bot := range r.bots {
		if err := b.Region.Moves.MoveUser(ctx, bot, r.To, func(homes.Stage) {}); err != nil {
			return fmt.Errorf("the move of %s is incomplete: %w", bot, err)
		}
	}
	if err := b.Region.Moves.Follow(ctx, r.record, r.verdict); err != nil {
		return fmt.Errorf("the move of %s is incomplete: %w", r.User, err)
	}
	return nil
}

// exemptRequest says whether a user's home stays where it is.
type exemptRequest struct {
	User     string `json:"user"`
	IsExempt bool   `json:"exempt"`
}

// Exempt sets whether a user's home stays where it is instead of following them. The node can be in any region.
func (c *Client) Exempt(ctx context.Context, user string, isExempt bool) error {
	_, err := call[struct{}](ctx, c, exemptRoute, exemptRequest{User: user, IsExempt: isExempt})
	return err
}

func (b *Backend) exempt(ctx context.Context, req exemptRequest) (none struct{}, _ error) {
	if _, err := b.HomeOf(ctx, req.User); err != nil {
		return none, err
	}
	if err := b.checkClock(); err != nil {
		return none, err
	}
	return none, b.Region.Moves.Exempt(ctx, req.User, req.IsExempt)
}
