package commitlog

import (
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// load is a steady load on a node.
type load struct {
	rate         int  // requests a second that the node accepts
	followed     int  // commands that it applies as a follower, for each of these
	isSequential bool // each request has its result before the next one
}

// offer applies a load for three windows of virtual time, and reports whether its last request is to wait.
func (l load) offer(tick *commitTick) (shouldWait bool) {
	if !l.isSequential {
		tick.unanswered.Add(1)
		defer tick.unanswered.Add(-1)
	}
	for end := time.Now().Add(3 * loadWindow); time.Now().Before(end); {
		<-time.After(time.Second / time.Duration(l.rate))
		shouldWait = tick.arrive()
		tick.applied.Add(int64(1 + l.followed))
		tick.unanswered.Add(-1)
	}
	return shouldWait
}

func TestOnlyABusyNodeHoldsCommands(t *testing.T) {
	const between = (busyRate + calmRate) / 2
	for name, c := range map[string]struct {
		loads []load
		want  bool
	}{
		"light load":                     {[]load{{rate: 500}}, false},
		"heavy load":                     {[]load{{rate: 5000}}, true},
		"heavy load, mostly as follower": {[]load{{rate: 1500, followed: 2}}, true},
		"rare requests of a follower":    {[]load{{rate: 50, followed: 100}}, false},
		"one fast sender":                {[]load{{rate: 5000, isSequential: true}}, false},
		"one fast sender after a peak":   {[]load{{rate: 5000}, {rate: 5000, isSequential: true}}, false},
		"rising to between the rates":    {[]load{{rate: 500}, {rate: between}}, false},
		"falling to between the rates":   {[]load{{rate: 5000}, {rate: between}}, true},
		"falling below both rates":       {[]load{{rate: 5000}, {rate: 1000}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			clocktest.Bubble(t, func(t *testing.T) {
				var tick commitTick
				var shouldWait bool
				for _, l := range c.loads {
					shouldWait = l.offer(&tick)
				}
				require.Equal(t, c.want, shouldWait)
			})
		})
	}
}

func TestLoneCommandAfterAPeakIsNotHeld(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var tick commitTick
		require.True(t, load{rate: 5000}.offer(&tick))
		<-time.After(tickInterval)
		require.False(t, tick.arrive())
	})
}

func TestOneTickReleasesAllShards(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		ticks, released := make(chan struct{}, 2), make(chan time.Time, 2)
		tick := commitTick{observe: func() { ticks <- struct{}{} }}
		due := time.Now().Add(tickInterval)
		tick.hold(func() { released <- time.Now() })
		<-time.After(tickInterval / 2)
		tick.hold(func() { released <- time.Now() })
		require.Equal(t, due, <-released)
		require.Equal(t, due, <-released)
		<-time.After(time.Minute)
		synctest.Wait()
		require.Len(t, ticks, 1, "an idle node does not tick")
	})
}

// On a busy node, commands wait for the tick and share an entry. A caller that waits for its result is not held.
func TestHeldCommandsShareAnEntry(t *testing.T) {
	t.Parallel()
	l := open(t, t.TempDir(), 1)
	defer func() { require.NoError(t, l.Close()) }()
	id := room(t, l)
	leader, tick, future := shardOf(t, l, id), l.cfg.tick, time.Now().Add(time.Hour)
	tick.isBusy, tick.windowStart = true, future
	var answered sync.WaitGroup
	holdTen := func(prefix string) {
		tick.held = []func(){func() {}} // as if a timer ran, so that only the test fires the tick
		for i := range 10 {
			answered.Add(1)
			tick.lastArrival = future
			require.NoError(t, leader.Append(t.Context(), say(id, "ann", fmt.Sprint(prefix, i), "text"),
				func(r state.Result, err error) {
					defer answered.Done()
					if err != nil || r.Refusal != nil {
						t.Errorf("%+v, %v", r, err)
					}
				}))
		}
	}
	before := leader.shard.LastEntry()
	holdTen("a")
	tick.fire()
	answered.Wait()
	require.Equal(t, before+1, leader.shard.LastEntry())

	holdTen("b")
	tick.lastArrival = future
	r, err := leader.AppendSync(t.Context(), say(id, "ann", "last", "text"))
	require.NoError(t, err)
	answered.Wait()
	require.EqualValues(t, 22, r.ID.Seq, "it follows the held commands")
	require.Equal(t, before+2, leader.shard.LastEntry())
	require.Zero(t, tick.unanswered.Load())
	require.EqualValues(t, 22, tick.applied.Load())
}
