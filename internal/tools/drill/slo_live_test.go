package drill

import (
	"bytes"
	"context"
	"flag"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/protodelim"

	"github.com/parley-chat/parley/cluster/latency/latencypb"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/util/retry"
)

var (
	onlyFaults = flag.String("faults", "", "comma-separated faults to compare reports for (default: all)")
	saveTo     = flag.String("save", "", "directory to save each fault's recording in")
)

const (
	// recordedRate is in messages per second. A fault that lasts a second delays enough messages to count them.
	recordedRate = 40
	// calm is how long users talk before a fault, and after the recovery.
	calm = 3 * time.Second
	// maxWorlds is how many faults have their nodes running at once. Even idle, four would keep two cores half busy.
	maxWorlds = 2
)

// Each fault gets new regions, so that all they record is about that fault. The nodes write their measurements once a
// minute, as in production: a shorter interval would hide what a crash loses. While they idle until that write, the
// next fault runs.
func TestReportsMatchWhatClientsSee(t *testing.T) {
	slowtest.Mark(t, "check-reports")
	cfg := Config{Regions: 3, Nodes: 3, Faults: strings.FieldsFunc(*onlyFaults, func(r rune) bool { return r == ',' })}
	kinds, skipped, err := chosen(cfg)
	require.NoError(t, err)
	cfg.Program, err = os.Executable()
	require.NoError(t, err)
	require.NoError(t, EnterSandbox(cfg))
	if isSandboxed() {
		require.NoError(t, runTool(t.Context(), "ip", "link", "set", "lo", "up"))
	}
	for _, why := range skipped {
		t.Log("skipping", why)
	}
	cfg.Program, err = parleytest.Build(t.TempDir())
	require.NoError(t, err)
	t.Setenv("PARLEY_PROBES_EVERY", "1s") // a fault is no longer than the default interval

	comparisons := make([]*comparison, len(kinds))
	var running sync.WaitGroup
	// machine is held by the only fault that isn't idle. Stopping nine nodes or building a report would stall the
	// clients of another fault, which no node can measure.
	var machine sync.Mutex
	worlds := make(chan struct{}, maxWorlds)
	for i, f := range kinds {
		worlds <- struct{}{}
		machine.Lock()
		running.Go(func() {
			defer func() { <-worlds }()
			defer machine.Unlock()
			t.Run(f.name, func(t *testing.T) {
				rec := recordFault(t, cfg, f, &machine)
				if *saveTo != "" {
					rec.save(t, *saveTo)
				}
				comparisons[i] = rec.compare(t)
				assert.Empty(t, comparisons[i].mismatches())
			})
		})
	}
	running.Wait()
	require.NoError(t, writeComparisons(t.Output(), comparisons))
}

// recordFault causes one fault while users talk. It unlocks machine while it waits for the measurements.
func recordFault(t *testing.T, cfg Config, f fault, machine *sync.Mutex) *recording {
	ctx, cancel := context.WithTimeout(t.Context(), 6*time.Minute)
	defer cancel()
	cfg.Faults = []string{f.name}
	w, err := newWorld(ctx, cfg, t.ArtifactDir())
	if w != nil {
		defer func() { assert.NoError(t, w.close()) }()
	}
	require.NoError(t, err)
	w.usersPerNode = 2 // the waits of a lone user spend no budget
	require.NoError(t, w.start(ctx))
	c, err := newConversation(ctx, w)
	defer c.close()
	require.NoError(t, err)

	rec := &recording{Fault: f.name, From: c.began.UTC()}
	sendCtx, stop := context.WithCancel(ctx)
	var sending sync.WaitGroup
	defer sending.Wait()
	defer stop()
	sending.Go(func() { c.sendMessages(sendCtx, recordedRate, rand.New(rand.NewPCG(1, 1))) })
	retry.Sleep(ctx, calm)
	at, err := f.choose(ctx, w, rand.New(rand.NewPCG(1, uint64(slices.Index(namesOf(faults), f.name)))))
	require.NoError(t, err)
	rec.setPlace(at)
	rec.Start = time.Now().UTC()
	require.NoError(t, f.cause(ctx, w, at))
	rec.End = time.Now().UTC()
	require.NoError(t, w.settle(ctx))
	isComplete := func(m *message) bool { return m.isAnswered() && len(m.receivedBy) == len(c.users) }
	require.True(t, c.waitFor(ctx, isComplete), "messages are missing")
	retry.Sleep(ctx, calm)
	stop()
	sending.Wait()
	require.True(t, c.waitFor(ctx, isComplete), "messages are missing")
	require.Empty(t, c.listViolations())
	rec.Clients = c.count(w)

	machine.Unlock()
	// Nodes write 6 s into each minute, and what a client has received takes them a few seconds to collect.
	retry.Sleep(ctx, time.Until(time.Now().Truncate(time.Minute).Add(time.Minute+10*time.Second)))
	machine.Lock()
	rec.To = time.Now().UTC()
	var stream bytes.Buffer
	api := admin.Client{URL: "http://" + w.regions[0].nodes[0].Admin}
	require.NoError(t, api.Measurements(ctx, rec.From, func(p *latencypb.RecordPart) error {
		_, err := protodelim.MarshalTo(&stream, p)
		return err
	}))
	rec.measurements = stream.Bytes()
	return rec
}

func (rec *recording) setPlace(at place) {
	for _, r := range at.regions {
		rec.Regions = append(rec.Regions, r.name)
	}
	if at.node != nil {
		rec.Node = at.node.Name
		if spare := at.regions[0].spare; spare != nil {
			rec.Spare = spare.Name
		}
	}
}

// count summarizes what the users saw.
func (c *conversation) count(w *world) (seen counts) {
	c.mu.Lock()
	defer c.mu.Unlock()
	// A report also counts the events that created the rooms, which were prompt. Without them, the clients' p99 could be
	// the next delivery in order, and few deliveries are that slow, so the next one may be much slower.
	delays := make([]time.Duration, len(c.rooms)*len(w.regions))
	for _, m := range c.messages {
		if wait := m.answeredAt - m.sentAt; wait >= longWait {
			seen.Waits++
			seen.LongestWaitMS = max(seen.LongestWaitMS, float64(wait.Milliseconds()))
		}
		for name, r := range m.receivedBy {
			if at := c.acceptedAt(m); name != m.from.name && r.welcomedAt > at && r.at-at >= longWait {
				seen.CatchUps++
			}
		}
		for _, r := range w.regions {
			delay := c.delay(m, r)
			if delays = append(delays, delay); delay > lateAfter {
				seen.Late++
			}
		}
	}
	for _, r := range w.regions {
		seen.DownSeconds += c.downtime(r).Round(time.Second).Seconds()
	}

	slices.Sort(delays)
	rank := (len(delays)*99 + 99) / 100 // from 1, and rounded up as in a report
	seen.Deliveries, seen.P99MS = float64(len(delays)), float64(delays[rank-1].Milliseconds())
	return seen
}

// acceptedAt returns the time of a message's stamp, unless that comes from a wrong clock.
func (c *conversation) acceptedAt(m *message) time.Duration {
	return min(max(time.UnixMilli(m.stamp.TS).Sub(c.began), m.sentAt), m.answeredAt)
}

// downtime returns for how long a region accepted none of the messages that its users kept sending.
func (c *conversation) downtime(r *region) (sum time.Duration) {
	var times []time.Duration
	for _, m := range c.messages {
		if m.from.region == r.name {
			times = append(times, c.acceptedAt(m))
		}
	}
	slices.Sort(times)
	for i := 1; i < len(times); i++ {
		if gap := times[i] - times[i-1]; gap >= minOutage {
			sum += gap
		}
	}
	return sum
}

// delay returns how long a message took to a region, as the objectives define it: from its acceptance until the last
// user had it who stayed connected. If all of them reconnected meanwhile, the first one to receive it counts.
func (c *conversation) delay(m *message, to *region) time.Duration {
	acceptedAt := c.acceptedAt(m)
	var connected, all []time.Duration
	for _, u := range c.users {
		if r := m.receivedBy[u.name]; u.region == to.name {
			if all = append(all, r.at); r.welcomedAt <= acceptedAt {
				connected = append(connected, r.at)
			}
		}
	}
	if len(connected) == 0 {
		return slices.Min(all) - acceptedAt
	}
	return slices.Max(connected) - acceptedAt
}
