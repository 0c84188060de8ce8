package homes

import (
	"context"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// Roamer returns what this region knows about where a user connects, and whether they are exempt.
func (m *Moves) Roamer(ctx context.Context, user string) (*logpb.Roamer, error) {
	found, err := m.shards.OfUser(user).Roamers(ctx, &logpb.RoamersQuery{User: user})
	if len(found) == 0 {
		return nil, err
	}
	return found[0], err
}

// Roamers returns a page of a shard's users who have roamed or moved here, sorted by name. next is the value
// of after for the next page, or "" at the end.
func (m *Moves) Roamers(ctx context.Context, number int, after string) (page []*logpb.Roamer, next string, err error) {
	page, err = m.shards[number].Roamers(ctx, &logpb.RoamersQuery{After: after, Limit: state.MaxSeen})
	if len(page) == state.MaxSeen {
		next = page[len(page)-1].GetUser()
	}
	return page, next, err
}

// ExpireVisits removes the visits of those users in a result of Roamers who have not roamed for a period.
func (m *Moves) ExpireVisits(ctx context.Context, page []*logpb.Roamer, period time.Duration, now time.Time) error {
	expire := &logpb.ExpireRoaming{DayLength: Day(period).Milliseconds()}
	for _, x := range page {
		if state.HasExpired(x, now.UnixMilli(), expire.GetDayLength()) {
			expire.Users = append(expire.Users, x.GetUser())
		}
	}
	if len(expire.GetUsers()) == 0 {
		return nil
	}

	_, err := m.shards.OfUser(expire.GetUsers()[0]).Execute(ctx, &logpb.Command{ExpireRoaming: expire})
	return err
}

// Follow is MoveUser for a verdict of FollowPolicy on a result of Roamer. The new home learns where the user has come
// from.
func (m *Moves) Follow(ctx context.Context, x *logpb.Roamer, v Verdict) error {
	return m.move(ctx, x.GetUser(), v.To, trailAfter(x, v), func(Stage) {})
}

// Exempt sets whether a user's home stays where it is instead of following them. Any region can do that.
func (m *Moves) Exempt(ctx context.Context, user string, isExempt bool) error {
	exemption := &logpb.HomeExemption{User: user, IsExempt: isExempt}
	_, err := m.shards.OfUser(user).Execute(ctx, &logpb.Command{SetHomeExemption: exemption})
	return err
}
