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
	rate         int     // requests a second that the node accepts
	busy         float64 // the share of its processors that is busy
	saving       float64 // by how much that share falls for each millisecond of waiting
	followed     int     // commands that it applies as a follower, for each request
	isSequential bool    // each request has its result before the next one
}

// offer applies a load for some windows of virtual time. It returns how long its last request is to wait.
func (l load) offer(tick *commitTick, windows int) time.Duration {
	if !l.isSequential {
		tick.unanswered.Add(1)
		defer tick.unanswered.Add(-1)
	}
	tick.load = func() float64 {
		tick.mu.Lock()
		defer tick.mu.Unlock()
		return l.busy - l.saving*(tick.wait+tick.extra).Seconds()*1000
	}
	var shouldWait bool
	for end := time.Now().Add(time.Duration(windows) * loadWindow); time.Now().Before(end); {
		<-time.After(time.Second / time.Duration(l.rate))
		shouldWait = tick.arrive()
		tick.applied.Add(int64(1 + l.followed))
		tick.unanswered.Add(-1)
	}
	synctest.Wait()
	if !shouldWait {
		return 0
	}
	return tick.wait + tick.extra
}

// settled is a number of windows after which the wait no longer changes.
const settled = 12

func TestTheWaitGrowsWithTheLoad(t *testing.T) {
	peak := load{rate: 5000, busy: 1}
	for name, c := range map[string]struct {
		loads []load
		want  time.Duration
	}{
		"a high rate with idle processors": {[]load{{rate: 20_000, busy: 0.5}}, 0},
		"two fifths of the way":            {[]load{{rate: 5000, busy: 0.64}}, maxWait * 2 / 5},
		"four fifths of the way":           {[]load{{rate: 5000, busy: 0.78}}, maxWait * 4 / 5},
		"no idle processor":                {[]load{peak}, maxWait + maxExtra},
		"busy with other work":             {[]load{{rate: 500, busy: 1}}, 0},
		"mostly as a follower":             {[]load{{rate: 500, busy: 1, followed: 4}}, maxWait + maxExtra},
		"rare requests of a follower":      {[]load{{rate: 50, busy: 1, followed: 100}}, 0},
		"one fast sender":                  {[]load{{rate: 5000, busy: 1, isSequential: true}}, 0},
		"one fast sender after a peak":     {[]load{peak, {rate: 5000, busy: 1, isSequential: true}}, 0},
		"calm after a peak":                {[]load{peak, {rate: 5000, busy: 0.4}}, 0},
		"waiting lowers the load":          {[]load{{rate: 5000, busy: 0.85, saving: 0.07}}, maxWait / 2},
	} {
		t.Run(name, func(t *testing.T) {
			clocktest.Bubble(t, func(t *testing.T) {
				var tick commitTick
				var wait time.Duration
				for _, l := range c.loads {
					wait = l.offer(&tick, settled)
				}
				require.InDelta(t, c.want, wait, float64(maxWait/50))
			})
		})
	}
}

func TestSaturatedNodeSettlesOnTheWaitThatItNeeds(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var tick commitTick
		saturated := load{rate: 5000, busy: 1.15, saving: 0.02} // 15 ms bring it down to busyLoad
		last := time.Duration(0)
		for range 2 * settled {
			wait := saturated.offer(&tick, 1)
			require.GreaterOrEqual(t, wait, last-time.Millisecond/10, "it doesn't swing")
			last = wait
		}
		require.InDelta(t, 15*time.Millisecond, last, float64(time.Millisecond/2))
	})
}

func TestLoneCommandAfterAPeakIsNotHeld(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var tick commitTick
		require.Positive(t, load{rate: 5000, busy: 1}.offer(&tick, settled))
		<-time.After(maxWait)
		require.False(t, tick.arrive())
	})
}

func TestOneTickReleasesAllShards(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		ticks, released := make(chan struct{}, 2), make(chan time.Time, 2)
		tick := commitTick{wait: maxWait, observe: func() { ticks <- struct{}{} }}
		due := time.Now().Add(maxWait)
		tick.hold(func() { released <- time.Now() })
		<-time.After(maxWait / 2)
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
	tick, future := l.cfg.tick, time.Now().Add(time.Hour)
	tick.windowStart = future // so that the machine's load is never measured
	id := room(t, l)
	leader := shardOf(t, l, id)
	tick.isBatching, tick.wait = true, maxWait
	tick.applied.Store(0)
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
	require.EqualValues(t, 21, tick.applied.Load())
}

func TestHeldCommandsWaitOneMoreTickForAnEntryInFlight(t *testing.T) {
	t.Parallel()
	l := open(t, t.TempDir(), 1)
	defer func() { require.NoError(t, l.Close()) }()
	tick, future := l.cfg.tick, time.Now().Add(time.Hour)
	tick.windowStart = future // so that the machine's load is never measured
	id := room(t, l)
	leader := shardOf(t, l, id)
	tick.isBatching, tick.wait = true, time.Hour // only the test fires the tick
	var answered sync.WaitGroup
	send := func(key string) {
		answered.Add(1)
		tick.lastArrival = future
		require.NoError(t, leader.Append(t.Context(), say(id, "ann", key, "text"),
			func(state.Result, error) { answered.Done() }))
	}
	waiting := func() int {
		leader.proposals.mu.Lock()
		defer leader.proposals.mu.Unlock()
		return len(leader.proposals.waiting)
	}

	leader.proposals.answering.Lock() // so that entries stay in flight
	send("first")
	tick.fire()
	require.Zero(t, waiting())
	send("second")
	tick.fire()
	require.Equal(t, 1, waiting())
	tick.fire()
	require.Zero(t, waiting())
	leader.proposals.answering.Unlock()
	answered.Wait()
}
