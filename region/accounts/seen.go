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
	"github.com/parley-chat/parley/region/feature"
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
// of the given length. It does nothing until the region's upgrade is finalized.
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

			if err := a.setSeen(ctx, x); err != nil {
				return err
			}
		}
		return nil
	})
}

// eraseSeen removes when a user was last connected, and their visits.
func (a *Accounts) eraseSeen(ctx context.Context, user string) error {
	return a.setSeen(ctx, &logpb.Seen{Users: []string{user}, Forget: true})
}

// setSeen writes a command whose users are in one shard, if that shard supports it.
func (a *Accounts) setSeen(ctx context.Context, x *logpb.Seen) error {
	sh := a.shards.OfUser(x.GetUsers()[0])
	isSupported, err := a.peers.Has(ctx, sh, feature.LastSeen)
	if isSupported {
		_, err = sh.Execute(ctx, &logpb.Command{Seen: x})
	}
	return err
}
