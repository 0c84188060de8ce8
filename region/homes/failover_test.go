package homes

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
)

// newFailovers returns the Failovers of a region whose peers are reached through links.
func newFailovers(name string, shards shard.Set, links peers.Links) *Failovers {
	_, _, _, failovers := New(name, shards, peers.New(name, shards, links), nil, nil, nil, nil)
	return failovers
}

// watchedLink answers Positions after a delay, or never once the region is silent.
type watchedLink struct {
	peers.Links

	delay       time.Duration
	silentSince time.Time
}

func (l *watchedLink) Info(string) peers.Info {
	return peers.Info{IsKnown: true, SilentSince: l.silentSince}
}

func (l *watchedLink) Positions(ctx context.Context, _ string) (peers.Positions, error) {
	var answered <-chan time.Time
	if l.silentSince.IsZero() {
		answered = time.After(l.delay)
	}
	select {
	case <-answered:
		return peers.Positions{}, nil
	case <-ctx.Done():
		return peers.Positions{}, ctx.Err()
	}
}

// A standby takes over exactly when the region has been silent for the configured time, also if another node has led
// its log meanwhile. A region that answers slowly keeps its users.
func TestStandbyTakesOverAfterTheConfiguredSilence(t *testing.T) {
	const after = 10 * time.Second
	clocktest.Bubble(t, func(t *testing.T) {
		link := &watchedLink{delay: 2500 * time.Millisecond}
		r := newFailovers("bb", nil, link).local
		takesOver := func(w *watchedRegion, within time.Duration) bool {
			for end := time.Now().Add(within); time.Now().Before(end); {
				if w.shouldServe(t.Context(), false, false, after) {
					return true
				}
				time.Sleep(w.nextCheck(after)) // virtual time
			}
			return false
		}
		require.False(t, takesOver(newWatchedRegion(r, "aa"), time.Minute))

		w := newWatchedRegion(r, "aa")
		link.silentSince = time.Now()
		require.True(t, takesOver(w, time.Minute))
		require.Equal(t, after, time.Since(link.silentSince))

		link.silentSince = time.Now()
		time.Sleep(6 * time.Second) // virtual time
		require.True(t, takesOver(newWatchedRegion(r, "aa"), time.Minute))
		require.Equal(t, after, time.Since(link.silentSince))
	})
}

// leaderlessLink is a congested link to a region in which a shard has no leader. Each check waits behind the data of
// the other shards for queueTime.
type leaderlessLink struct {
	peers.Links

	// isRefused means that the region then refuses the check. Otherwise it answers only other requests.
	isRefused  bool
	answeredAt time.Time
}

const queueTime = 4 * time.Second

func (l *leaderlessLink) Info(string) peers.Info {
	return peers.Info{IsKnown: true, AnsweredAt: l.answeredAt}
}

func (l *leaderlessLink) Positions(ctx context.Context, _ string) (peers.Positions, error) {
	for range queueTime / time.Second {
		time.Sleep(time.Second) // virtual time
		progress.Report(ctx)
	}
	if !l.isRefused {
		<-ctx.Done()
		l.answeredAt = time.Now()
	}
	return peers.Positions{}, shard.ErrUnavailable
}

func TestStandbyTakesOverFromALeaderlessShardBehindACongestedLink(t *testing.T) {
	const after = 10 * time.Second
	for name, isRefused := range map[string]bool{"checks are refused": true, "checks time out": false} {
		t.Run(name, func(t *testing.T) {
			clocktest.Bubble(t, func(t *testing.T) {
				start := time.Now()
				w := newWatchedRegion(newFailovers("bb", nil, &leaderlessLink{isRefused: isRefused}).local, "aa")
				for !w.shouldServe(t.Context(), false, false, after) {
					require.Less(t, time.Since(start), after, "a check has failed after the configured silence")
					time.Sleep(w.nextCheck(after)) // virtual time
				}
				require.GreaterOrEqual(t, time.Since(start), after)
			})
		})
	}
}

func TestAFailoverWithoutALeaderSaysToRepeatIt(t *testing.T) {
	err := newFailovers("bb", shard.Set{{Client: regiontest.Leaderless{}}}, nil).Set(t.Context(), "aa", false, false)
	require.ErrorIs(t, err, shard.ErrUnavailable)
	require.ErrorContains(t, err, "repeat the command")
}

// reroutedLink refuses Positions at once, while a detour is being tried until a time.
type reroutedLink struct {
	peers.Links

	settledAt time.Time
	checks    int
}

func (l *reroutedLink) Info(string) peers.Info {
	if time.Now().Before(l.settledAt) {
		return peers.Info{ReroutedAt: time.Now()}
	}
	return peers.Info{ReroutedAt: l.settledAt}
}

func (l *reroutedLink) Positions(context.Context, string) (peers.Positions, error) {
	l.checks++
	time.Sleep(time.Millisecond) // virtual time
	return peers.Positions{}, shard.ErrUnavailable
}

// The log of the region does not answer through the detour either.
func TestStandbyWaitsForADetourAndOneCheckThroughIt(t *testing.T) {
	const after = 2 * time.Second
	clocktest.Bubble(t, func(t *testing.T) {
		link := &reroutedLink{settledAt: time.Now().Add(4100 * time.Millisecond)}
		w := newWatchedRegion(newFailovers("bb", nil, link).local, "aa")
		for !w.shouldServe(t.Context(), false, false, after) {
			time.Sleep(w.nextCheck(after)) // virtual time
		}
		require.WithinRange(t, w.askedAt, link.settledAt, link.settledAt.Add(pendingInterval))
		require.Less(t, link.checks, 20, "it does not spin meanwhile")
	})
}

// A region that is recovered between two checks may never reach the rows of its former log.
func TestUsersReturnToARegionThatWasRecoveredWhileItCaughtUp(t *testing.T) {
	shards := regiontest.Open(t, 1, nil)
	for _, batch := range []*logpb.ReplicationBatch{
		{Origin: "bb.2", Reconciliation: &logpb.Reconciliation{Done: true}},
		{Origin: "bb.2", Upto: 5},
	} {
		result, err := shards[0].Replicate(t.Context(), batch)
		require.NoError(t, err)
		require.Nil(t, result.Refusal)
	}

	w := newWatchedRegion(newFailovers("aa", shards, &watchedLink{}).local, "bb")
	hasCaughtUp := func(lastRow uint64) bool {
		return w.hasCaughtUp(t.Context(), peers.Positions{LastRows: []uint64{lastRow}, ReadRows: []uint64{1000}})
	}
	require.False(t, hasCaughtUp(500), "the former log")
	require.False(t, hasCaughtUp(501))
	require.True(t, hasCaughtUp(5), "the new log")
}
