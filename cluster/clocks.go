package cluster

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/cluster/internal/clusterpb"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/fanout"
)

const (
	// maxClockPeers is the number of nodes in the region with which a node compares its clock.
	maxClockPeers = 8
	// checksPerRegionCheck is how often a node without a majority in its region asks other regions: at every fifth
	// check. While its clock is wrong, or after the clock was set, the node asks them at every check.
	checksPerRegionCheck = 5
	// clockTimeout is how long to wait for other nodes to answer.
	clockTimeout = time.Second
	// recoveredOffset is the offset within which a wrong clock is considered correct again. It is below
	// clock.MaxOffset, so that leadership does not flap from one comparison to the next.
	recoveredOffset = clock.MaxOffset * 4 / 5
)

// RegionClocksFunc returns the clocks of the other regions that answer.
type RegionClocksFunc func(context.Context) []clock.Offset

// clocks compares this node's clock with the clocks of other nodes in the region. If no majority of them agrees, or
// there are no other nodes, it includes the clocks of other regions.
type clocks struct {
	cluster *Cluster
	now     func() time.Time
	steady  *clock.Steady                 // stamps the events of this node
	wrong   atomic.Pointer[wrongClock]    // nil unless the clock is known to be wrong
	offset  atomic.Pointer[time.Duration] // this node's offset from the majority clock; nil if there is no majority

	regionClocks atomic.Pointer[RegionClocksFunc] // nil until UseRegionClocks
	answered     atomic.Pointer[map[string]bool]  // the nodes of the latest comparison, and whether each has answered

	// For each request, run compares all clocks, including other regions', and then closes the channel it received.
	requests chan chan struct{}
	ended    chan struct{} // closed when run has ended

	// The fields below belong to run.

	nodes   map[string]*slo.Clock
	checks  int
	isSplit bool // there are other clocks, but no majority
}

// wrongClock is the error while this node's clock differs from the majority's.
type wrongClock struct {
	node          string
	at            time.Time     // when the skew was last computed
	majorityAhead time.Duration // how far the majority was ahead at that time
}

// Error returns the offset of the clock.
func (w *wrongClock) Error() string {
	off := -w.majorityAhead
	where := "ahead of"
	unit := time.Millisecond
	if off < 0 {
		off = -off
		where = "behind"
	}
	if off > time.Minute {
		unit = time.Second
	}

	return fmt.Sprintf("the clock on node %s is %s %s the majority: want at most %s",
		w.node, off.Round(unit), where, clock.MaxOffset)
}

func newClocks(c *Cluster) *clocks {
	return &clocks{
		cluster:  c,
		now:      c.cfg.Log.Now,
		steady:   c.cfg.Log.StampClock,
		requests: make(chan chan struct{}),
		ended:    make(chan struct{}),
		nodes:    make(map[string]*slo.Clock),
	}
}

// run compares clocks until ctx ends.
func (c *clocks) run(ctx context.Context) {
	defer close(c.ended)
	c.check(ctx, false)
	for {
		select {
		case <-clock.Tick(c.cluster.cfg.ManageInterval):
			c.check(ctx, false)
		case done := <-c.requests:
			c.check(ctx, true)
			close(done)
		case <-ctx.Done():
			return
		}
	}
}

// check compares clocks once, and updates the verdict on this node's clock. Without a majority in the region, it asks
// other regions if askRegions is true or a request is due. Only run calls it.
func (c *clocks) check(ctx context.Context, askRegions bool) {
	start := c.now()
	c.checks++

	others := c.askNodes(ctx)
	ahead, known := clock.Majority(others)
	if regionClocks := c.regionClocks.Load(); !known && regionClocks != nil {
		if !askRegions && c.checks%checksPerRegionCheck != 1 && c.wrong.Load() == nil && !c.steady.Jumped() {
			return
		}

		regionCtx, cancel := context.WithTimeout(ctx, clockTimeout)
		others = append(others, (*regionClocks)(regionCtx)...)
		cancel()
		ahead, known = clock.Majority(others)
	}

	now := c.now()
	if ctx.Err() != nil || clock.SetBetween(start, now).Abs() > clock.MaxOffset {
		return // the clock was set meanwhile, so the answers cannot be compared
	}

	if known {
		c.updateVerdict(now, ahead)
	} else {
		c.updateWithoutMajority(now, others)
	}
}

// updateVerdict decides whether this node's clock is right, given how far the majority's clock is ahead of it.
func (c *clocks) updateVerdict(now time.Time, ahead time.Duration) {
	c.isSplit = false
	offset := -ahead
	c.offset.Store(&offset)

	wasWrong := c.wrong.Load() != nil
	limit := clock.MaxOffset
	if wasWrong {
		limit = recoveredOffset
	}

	if ahead.Abs() > limit {
		wrong := &wrongClock{node: c.cluster.cfg.Node, at: now, majorityAhead: ahead}
		c.wrong.Store(wrong)
		if !wasWrong {
			c.cluster.cfg.Logger.Error("clock skew is too large: this node is not ready and will not lead any shard "+
				"until its clock is corrected", "err", wrong)
		}
		return
	}

	c.steady.Confirm(now)
	c.wrong.Store(nil)
	if wasWrong {
		c.cluster.cfg.Logger.Info("this node's clock is back in sync")
	}
}

// updateWithoutMajority updates the verdict if there is no majority. A wrong clock stays wrong until it is corrected:
// each change to the clock adjusts the offset that the last majority measured. If a correct clock is set to another
// time, the node continues with its previous time until another clock agrees with the new one or, if there is no other
// clock, for up to a minute.
func (c *clocks) updateWithoutMajority(now time.Time, others []clock.Offset) {
	if wrong := c.wrong.Load(); wrong != nil {
		c.updateVerdict(now, wrong.majorityAhead-clock.SetBetween(wrong.at, now))
		return
	}

	c.offset.Store(nil)
	wasSplit := c.isSplit
	c.isSplit = len(others) > 0
	if c.isSplit && !wasSplit {
		c.cluster.cfg.Logger.Warn("no majority of clocks agrees: using this node's clock", "others_ahead", others)
	}

	if slices.ContainsFunc(others, clock.Offset.Agrees) {
		c.steady.Confirm(now)
	} else if len(others) == 0 {
		c.steady.AcceptAfterWait()
	}
}

// askNodes returns the clocks of other nodes in the region.
func (c *clocks) askNodes(ctx context.Context) []clock.Offset {
	compared := make(map[string]*slo.Clock)
	for _, n := range c.cluster.cfg.Members.Nodes() {
		if n.Name != c.cluster.cfg.Node && len(compared) < maxClockPeers {
			compared[n.Name] = cmp.Or(c.nodes[n.Name], &slo.Clock{})
		}
	}

	ask := func(ctx context.Context, node string) (struct{}, error) {
		return struct{}{}, c.ask(ctx, node, compared[node])
	}
	var all []clock.Offset
	answered := make(map[string]bool)
	for _, a := range fanout.Stream(ctx, clockTimeout, slices.Collect(maps.Keys(compared)), ask) {
		answered[a.From] = a.Err == nil
		if ahead, uncertainty, known := compared[a.From].Ahead(c.now()); known && a.Err == nil {
			all = append(all, clock.Offset{Ahead: ahead, Uncertainty: uncertainty})
		}
	}

	c.nodes = compared
	c.answered.Store(&answered)
	return all
}

// ask compares this node's clock with another node's clock, and adds the result to peerClock.
func (c *clocks) ask(ctx context.Context, node string, peerClock *slo.Clock) error {
	client, err := c.cluster.client(node)
	if err != nil {
		return err
	}

	sentAt := c.now()
	r, err := client.Time(ctx, &clusterpb.TimeRequest{})
	if err != nil {
		return err
	}

	shown := time.UnixMicro(r.GetNow())
	peerClock.Compare(node, sentAt, shown, shown, c.now())
	return nil
}

// Time implements the gRPC service.
func (s *service) Time(context.Context, *clusterpb.TimeRequest) (*clusterpb.TimeReply, error) {
	return &clusterpb.TimeReply{Now: s.cluster.cfg.Log.Now().UnixMicro()}, nil
}

// UseRegionClocks makes the node also use the clocks of other regions if its own region has no majority. It returns
// after the first comparison, which takes two seconds at most, so the verdict is known before the node serves clients.
func (c *Cluster) UseRegionClocks(ctx context.Context, clocks RegionClocksFunc) {
	c.clocks.regionClocks.Store(&clocks)

	done := make(chan struct{})
	select {
	case c.clocks.requests <- done:
	case <-c.clocks.ended:
		return
	case <-ctx.Done():
		return
	}

	select {
	case <-done:
	case <-ctx.Done():
	}
}

// ClockOffset returns how far this node's clock is ahead of the majority's; it is negative if the clock is behind. It
// returns false if there is no majority. The uncertainty of the measurement is subtracted, so a small offset is
// reported as 0.
func (c *Cluster) ClockOffset() (offset time.Duration, known bool) {
	if o := c.clocks.offset.Load(); o != nil {
		return *o, true
	}
	return 0, false
}

// Time returns the time with which this node stamps events. After a jump of the wall clock, it continues from the
// previous time until other clocks confirm the new one.
func (c *Cluster) Time() time.Time { return c.clocks.steady.Now() }

// ClockError returns an error while this node's clock is wrong.
func (c *Cluster) ClockError() error {
	if wrong := c.clocks.wrong.Load(); wrong != nil {
		return wrong
	}
	return nil
}
