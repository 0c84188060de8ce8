package latency

import (
	"sync"
	"time"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/latency/latencypb"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// settleTime is how long a new leader waits for reports from all nodes before it counts rows.
const settleTime = 3 * reportInterval

// collector collects the delivery times of a shard on the node that leads it.
type collector struct {
	recorder *Recorder
	shard    int

	mu            sync.Mutex
	startedAt     time.Time         // zero while this node does not lead the shard
	persistedUpTo uint64            // the last row whose measurements are in the log
	countedUpTo   uint64            // the last row whose measurements are in the aggregator
	rows          []row             // the rows after countedUpTo
	nodes         map[string]uint64 // by name: the last row that the node has reported
	exemplars     exemplars
	aggregator    *slo.Aggregator
	fastestLinks  map[string]int64 // by region, in microseconds
}

// row is a row that is not counted yet. All values are in microseconds. acceptedAt and deliveredAt are times by this
// node's wall clock, to which the times of other nodes are converted. The other values are durations.
type row struct {
	path deliveryPath

	// The region where the event was written; "" for a row that is not measured.
	origin                                string
	acceptedAt, commit, link, write, skew int64
	readAt                                int64 // when this node read the row, since the collector was started
	deliveredAt                           int64 // when the last client received it, as far as reported, or noClient
	deliveredSkew                         int64 // the uncertainty of deliveredAt
	isInMetrics                           bool  // the metrics have counted it as late
	isDelivery                            bool  // it is settled that no standby delivered the event instead
}

// start starts the collection after the last row whose measurements are in the log.
func (c *collector) start(persistedUpTo uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.exemplars = make(exemplars)
	c.startedAt = c.recorder.cfg.Now()
	c.persistedUpTo = persistedUpTo
	c.countedUpTo = persistedUpTo
	c.rows = nil
	c.nodes = make(map[string]uint64)
	c.aggregator = slo.NewAggregator()
	c.aggregator.SlowAbove = c.recorder.cfg.slowAbove
	c.fastestLinks = make(map[string]int64)
}

func (c *collector) stop() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.startedAt = time.Time{}
	c.rows = nil
	c.nodes = nil
	c.aggregator = nil
}

// addRows adds rows of the log.
func (c *collector) addRows(rows []*state.Row) {
	now := c.recorder.cfg.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	read := now.Sub(c.startedAt).Microseconds()
	for _, r := range rows {
		c.rows = append(c.rows, rowOf(r, read))
	}
}

func rowOf(r *state.Row, read int64) row {
	added, ok := r.Change.(*state.EventAdded)
	if !ok || added.Trace == nil {
		return row{readAt: read}
	}
	trace := added.Trace
	return row{
		path:       deliveryPath{trace: trace},
		origin:     event.RegionOf(added.Event.Origin),
		acceptedAt: trace.GetAcceptedAt(),
		readAt:     read,
		commit:     micros(trace.GetCommit()),
		link:       micros(trace.GetLink()),
		write:      micros(trace.GetWrite()),
		skew:       micros(trace.GetSkew()),
	}
}

func micros(n uint64) int64 { return int64(min(n, 1<<50)) }

// addReport applies a node's report of delivery times. The reply says from which row the node must continue. It
// returns false if this node does not lead the shard.
func (c *collector) addReport(q *latencypb.TellRequest) (*latencypb.TellReply, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.startedAt.IsZero() {
		return nil, false
	}

	at, known := c.nodes[q.GetNode()]
	if !known {
		at = c.countedUpTo
	}
	if q.GetFirst() > 0 {
		at = max(at, q.GetFirst()-1) // the node has no earlier times
		if q.GetAfter() == at {
			deliveredAt := int64(0)
			for _, difference := range q.GetDelivered() { // from the previous row's time
				if at >= c.countedUpTo+uint64(len(c.rows)) {
					break // this node has not read that row yet
				}

				deliveredAt += difference
				if at >= c.countedUpTo {
					r := &c.rows[at-c.countedUpTo]
					r.path.addDelivery(q.GetNode(), deliveredAt)
					if deliveredAt > r.deliveredAt {
						r.deliveredAt = deliveredAt
						r.deliveredSkew = micros(q.GetSkew())
					}
				}
				at++
			}
		}
		c.nodes[q.GetNode()] = at
	}

	return &latencypb.TellReply{After: at, Counted: c.persistedUpTo}, true
}

// countReported counts the rows that all present nodes have reported, and those that are older than maxReportWait.
func (c *collector) countReported(nodes []gossip.Node) {
	now := c.recorder.cfg.Now()
	standby := c.recorder.standby.get()
	c.mu.Lock()
	defer c.mu.Unlock()

	reportedUpTo := c.countedUpTo + uint64(len(c.rows))
	reporting := make(map[string]uint64, len(nodes))
	for _, n := range nodes {
		if at, ok := c.nodes[n.Name]; ok {
			reporting[n.Name] = at
			reportedUpTo = min(reportedUpTo, at)
		}
	}
	c.nodes = reporting

	if len(reporting) < len(nodes) && now.Sub(c.startedAt) < settleTime {
		return
	}
	if len(reporting) == 0 {
		reportedUpTo = c.countedUpTo
	}

	n := 0
	sinceStart := now.Sub(c.startedAt)
	for i := range c.rows {
		r := &c.rows[i]
		isReported := c.countedUpTo < reportedUpTo
		waited := sinceStart - duration(r.readAt)
		if !isReported && waited < MaxDelivery {
			break
		}
		if !c.settleLocked(r, standby, waited) {
			break
		}

		if !isReported && r.origin != "" && !r.isInMetrics {
			r.isInMetrics = true
			c.recorder.metrics.addLate(r.origin)
		}

		if !isReported && waited < maxReportWait && len(c.rows)-i <= maxRows {
			continue // all later rows keep waiting too
		}

		if !isReported {
			r.deliveredAt = r.acceptedAt + r.commit + r.link + r.write + waited.Microseconds() // a lower bound
		}
		if r.origin != "" {
			c.countLocked(r, isReported)
		}
		c.countedUpTo++
		n++
	}

	c.rows = c.rows[:copy(c.rows, c.rows[n:])]
}

// settleLocked decides whether a row from another region is a delivery, and otherwise stops measuring it. It returns
// false if the decision must wait for the standby: after a restart or a partition, a backlog can arrive before the news
// of a takeover. waited is the time since the row was read.
func (c *collector) settleLocked(r *row, standby standbyState, waited time.Duration) bool {
	if r.origin == "" || r.origin == c.recorder.cfg.Region || r.isDelivery {
		return true
	}

	acceptedAt := time.UnixMicro(r.acceptedAt)
	if standby.hasDelivered(acceptedAt) {
		r.origin = ""
		return true
	}

	isBacklog := c.startedAt.Add(duration(r.readAt)).Sub(acceptedAt) >= minBacklogAge
	if isBacklog && waited < MaxDelivery && !standby.hasAnsweredWithin(waited) {
		return false
	}
	r.isDelivery = true
	return true
}

// countLocked counts a row. If no client receives an event, its delivery ends when the region has written it. Rows that
// were read from disk lack the time of that write, so a local event that no client received then has no timing at all,
// and is skipped.
func (c *collector) countLocked(r *row, isReported bool) {
	region := c.recorder.cfg.Region
	parts := duration(r.commit + r.link + r.write)
	hasAllTimes := r.commit > 0 && (r.write > 0 || r.origin == region)
	start := time.UnixMicro(r.acceptedAt)
	elapsed := duration(r.deliveredAt - r.acceptedAt)
	if isReported && r.deliveredAt == noClient {
		if parts == 0 {
			return
		}
		elapsed = parts
	}

	if !r.isInMetrics {
		c.recorder.metrics.addDelivery(r.origin, elapsed)
	}

	all := [...]slo.Timing{
		{What: slo.Delivery, Time: elapsed, Stage: c.slowestStageLocked(r, elapsed)},
		{What: slo.Commit, Time: duration(r.commit)}, {What: slo.HandOver, Time: elapsed - parts},
		{What: slo.Link, Time: duration(r.link)}, {What: slo.Write, Time: duration(r.write)},
	}
	known := len(all)
	switch {
	case !hasAllTimes:
		known = 1 // only the total
	case r.origin == region:
		known = 3 // the event has not crossed a link
	}

	c.keepExemplarLocked(r, elapsed, isReported)
	c.aggregator.Add(start, r.origin, region, duration(r.skew+r.deliveredSkew), all[:known]...)
}

// slowestStageLocked returns the part of a delivery that took the most time, or "" if that is unknown. Only the link
// time in excess of the fastest seen from that region counts, because latency due to distance is not a delay.
func (c *collector) slowestStageLocked(r *row, elapsed time.Duration) string {
	fastest, ok := c.fastestLinks[r.origin]
	if !ok { // the first events may all be late
		fastest = c.recorder.cfg.slowAbove(r.origin).Microseconds()
	}
	if !ok || r.link < fastest {
		fastest = min(fastest, r.link)
		c.fastestLinks[r.origin] = fastest
	}

	link := r.link - fastest
	rest := elapsed.Microseconds() - r.commit - r.link - r.write
	switch max(r.commit, link, r.write, rest) {
	case r.commit:
		return slo.Commit
	case link:
		return slo.Link
	case r.write:
		return slo.Write
	}
	if r.write == 0 && (r.commit == 0 || r.origin != c.recorder.cfg.Region) {
		return "" // the rest includes this region's write
	}
	return slo.HandOver
}

func duration(micros int64) time.Duration { return time.Duration(micros) * time.Microsecond }

// takeMeasurements returns and removes the aggregates since the last call, with the range of rows that they include.
func (c *collector) takeMeasurements() *logpb.Measurements {
	c.mu.Lock()
	defer c.mu.Unlock()
	m := &logpb.Measurements{
		Rows: true, After: c.persistedUpTo, Upto: c.countedUpTo, Minutes: slo.Pack(c.aggregator.Drain()),
	}
	c.exemplars.moveTo(m)
	return m
}

// markPersisted records that the measurements up to a row are in the log.
func (c *collector) markPersisted(upto uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.persistedUpTo = upto
}
