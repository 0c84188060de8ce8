package accounts

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// Sighting says that a person is connected now, or was a moment ago.
type Sighting struct {
	User string
	Via  string // the region that relays them, perhaps after state.Diverted, "" for this one, or state.NoVisit
	// IsCalm means that only an outage has diverted the connection, and that the outage is over.
	IsCalm bool
}

// RecordSeen stores when people were last connected to this region, and the visits of those who roam, counted in days
// of the given length.
func (a *Accounts) RecordSeen(ctx context.Context, seen []Sighting, day time.Duration) error {
	type batch struct {
		shard  int
		isCalm bool
	}

	byBatch := make(map[batch][]Sighting)
	for _, s := range seen {
		b := batch{shard: event.UserShard(s.User, len(a.shards)), isCalm: s.IsCalm}
		byBatch[b] = append(byBatch[b], s)
	}

	batches := slices.Collect(maps.Values(byBatch))
	return fanout.Do(ctx, shard.Timeout, batches, func(ctx context.Context, seen []Sighting) error {
		slices.SortFunc(seen, func(a, b Sighting) int { return strings.Compare(b.Via, a.Via) }) // relayed users first
		for some := range slices.Chunk(seen, state.MaxSeen) {
			x := &logpb.Seen{DayLength: day.Milliseconds(), IsCalm: some[0].IsCalm}
			for _, s := range some {
				x.Users = append(x.Users, s.User)
				if s.Via != "" {
					x.Via = append(x.Via, s.Via)
				}
			}

			if _, err := a.shards.OfUser(some[0].User).Execute(ctx, &logpb.Command{Seen: x}); err != nil {
				return err
			}
		}
		return nil
	})
}

// eraseSeen removes when a user was last connected, and their visits.
func (a *Accounts) eraseSeen(ctx context.Context, user string) error {
	forget := &logpb.Seen{Users: []string{user}, Forget: true}
	_, err := a.shards.OfUser(user).Execute(ctx, &logpb.Command{Seen: forget})
	return err
}
