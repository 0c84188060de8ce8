package link

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/link/internal/routing"
	"github.com/parley-chat/parley/region/link/linkpb"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// maxSilence is how long a stream may make no progress. A feed sends something every second, or once per
	// sparseHeartbeat.
	maxSilence = 5 * time.Second
	// maxClockAhead is how far another region's clock may be ahead before that is logged as an error.
	maxClockAhead = time.Minute
	// alarmInterval is the minimum time between two such errors for a region.
	alarmInterval = time.Hour
)

// reader replicates one shard of another region's log into this region's log.
type reader struct {
	mode       mode
	peer       *peer
	region     *region.Region
	shard      int
	log        *slog.Logger
	onRestored func() // called when the link works again; nil while it works

	zones, configuredZones []string // see updateZones

	lastUp    time.Time // when the link last worked, or was first attempted
	hasWarned bool      // a warning that the link is down was logged
	wasRead   bool      // this region has read the other log at some time

	// Each of these belongs to one mode.
	lookahead *lookahead // following
	ahead     overtaking // readingAhead
	lost      string     // supplementing
}

// follow starts the readers for a region.
func (p *peer) follow(r *region.Region, leadership shard.LeadershipFunc) {
	p.mu.Lock()
	p.own = r
	p.mu.Unlock()

	for shard := range r.Shards() {
		reader := p.newFollower(r, shard)
		p.running.Go(func() { leadership.RunWhileLeader(p.ctx, shard, reader.read) })
	}
	if p.onIncident != nil {
		watchQuality := func(ctx context.Context) { p.conn.WatchQuality(ctx, p.onIncident) }
		p.running.Go(func() { leadership.RunWhileLeader(p.ctx, 0, watchQuality) }) // on one node of the region
	}
}

// read reads until ctx ends. When the link breaks, it starts again at the current position.
func (r *reader) read(ctx context.Context) {
	delays := newDelays()
	unavailable := 0 // consecutive attempts to which a node answered that its log is unavailable
	wasDown := false // in the previous attempt
	r.lastUp = time.Now()
	r.hasWarned = false
	defer r.markRestored()
	defer r.peer.failures.reset(r.shard) // the next leader reports its own failures
	r.lookahead = &lookahead{ctx: ctx}
	defer r.lookahead.running.Wait()

	for ctx.Err() == nil {
		start := time.Now()
		route := r.peer.conn.Route()
		wasUp, err := r.follow(ctx)
		if ctx.Err() != nil {
			return
		}

		r.peer.suspectWithStandby()
		route.NoteFailure(time.Since(start)) // not every node probes
		if route != r.peer.conn.Route() {    // resume on the new path at once
			delays.Reset()
			if wasUp {
				r.lastUp = time.Now()
			}
			continue
		}

		if status.Code(err) == codes.FailedPrecondition {
			why := errors.New(status.Convert(err).Message())
			if r.peer.setRefusal(why) {
				r.log.Error("the regions' configurations are incompatible", "err", why)
			}
		}

		unavailable++
		if wasUp || status.Code(err) != codes.Unavailable {
			unavailable = 0
		}
		if unavailable > 1 || errors.Is(err, errSilent) {
			route.TryNextNode() // another node of the region may reach the log
			unavailable = 0
		}

		// The delays of a past outage don't apply to this failure. A link that keeps connecting and failing backs off.
		hadRecovered := wasDown && wasUp
		if hadRecovered || time.Since(start) > 2*maxSilence {
			delays.Reset()
		}
		wasDown = !wasUp

		wait := delays.NextBackOff()
		r.logFailure(wasUp, err, wait)
		r.noteFailure(wasUp, err)
		r.markDown()
		waiting, release := route.BindCall(ctx)
		retry.Sleep(waiting, wait)
		release()
	}
}

// logFailure logs a warning once if a link stays down. Short interruptions are normal when the leader there changes.
func (r *reader) logFailure(wasUp bool, err error, retry time.Duration) {
	if wasUp {
		r.lastUp = time.Now()
		r.hasWarned = false
		if errors.Is(err, errSilent) {
			r.lastUp = r.lastUp.Add(-maxSilence)
		}
	}

	if status.Code(err) == codes.DataLoss {
		why := errors.New(status.Convert(err).Message())
		if r.peer.setRefusal(why) {
			r.log.Error("replication from that region has stopped", "err", why)
		}
		return
	}

	if !r.hasWarned && time.Since(r.lastUp) >= maxSilence {
		r.hasWarned = true
		r.log.Warn("link is down: check the network to that region and that its nodes are running", "err", err)
		return
	}
	r.log.Debug("link lost: reconnecting", "err", err, "retry", retry)
}

// noteFailure counts a failed attempt toward the link being stuck, unless an outage or congestion explains it.
func (r *reader) noteFailure(wasUp bool, err error) {
	isUnavailable := errors.Is(err, errSilent) || errors.Is(r.peer.fromStatus(err), shard.ErrUnavailable)
	if isUnavailable && (!wasUp || r.peer.conn.Pace().IsCongested()) {
		r.peer.failures.reset(r.shard)
		return
	}

	why := errors.New(status.Convert(err).Message())
	isNewlyStuck := r.peer.failures.add(r.shard, why, time.Now())
	if isNewlyStuck && wasUp { // otherwise, logFailure has reported it
		r.log.Warn("link is stuck: retrying", "err", why)
	}
}

// noteProgress records that the link isn't stuck. Only the reader that moves the position can tell.
func (r *reader) noteProgress() {
	if r.mode == following {
		r.peer.failures.reset(r.shard)
	}
}

// markDown begins an incident once the link has been down for longer than an election in the other region takes. A
// region that was never read may not exist yet.
func (r *reader) markDown() {
	lasted := time.Since(r.lastUp)
	if r.onRestored == nil && r.shard == 0 && r.wasRead && lasted >= routing.DownAfter && r.peer.onIncident != nil {
		r.onRestored = r.peer.onIncident(slo.Incident{Kind: slo.KindLinkDown, Peer: r.peer.name}, lasted)
	}
}

func (r *reader) markRestored() {
	if r.onRestored != nil {
		r.onRestored()
		r.onRestored = nil
	}
}

// follow reads the other log until an error occurs. It reports whether the link has worked.
func (r *reader) follow(ctx context.Context) (wasUp bool, err error) {
	ctx, silenceTimer := progress.WithTimer(ctx, maxSilence)
	defer silenceTimer.Cancel()
	defer func() {
		if wasUp {
			r.peer.setReading(r.shard, false)
		}
	}()

	for err == nil {
		err = r.readFromPosition(ctx, silenceTimer, func() {
			if !wasUp {
				wasUp = true
				r.wasRead = true
				r.markRestored()
				r.peer.setReading(r.shard, true)
			}
		})
	}

	if silenceTimer.HasExpired() {
		return wasUp, errSilent
	}
	return wasUp, err
}

// readFromPosition reads from the position in this region's log. Without a valid position, it reconciles first. It
// returns nil if it must be called again, and calls onConnected when the other region has answered.
func (r *reader) readFromPosition(ctx context.Context, silenceTimer *progress.Timer, onConnected func()) error {
	silenceTimer.Pause() // the local log may take longer
	position, err := r.localShard().LinkPosition(ctx, r.peer.name)
	if err != nil {
		return err
	}
	r.wasRead = r.wasRead || position.GetOrigin() != ""
	if err := r.updateZones(ctx); err != nil {
		return err
	}
	if position.GetOrigin() == "" {
		if err := r.checkFirstLink(ctx, silenceTimer); err != nil {
			return err
		}
	}

	silenceTimer.Restart()
	readCtx, cancel := context.WithCancel(ctx)
	defer cancel()
	via := r.peer.conn.Route().Via() // the stream ends when the route changes
	stream, rows, err := r.peer.startReading(readCtx, r.readRequest(position))
	if err != nil {
		return err
	}

	source := rows.GetClock().GetNode()
	r.log.Info("link established", "origin", rows.GetOrigin(), "position", rows.GetAfter())
	onConnected()

	if !r.canResume(position, rows) {
		cancel()
		r.log.Info("reconciling with another region: no usable position in its commit log")
		return r.reconcile(ctx, silenceTimer, position.GetOrigin())
	}

	go r.sendPositions(readCtx, cancel, position) // exits when reading stops
	for {
		silenceTimer.Restart()
		if rows, err = stream.Recv(); err != nil {
			if readCtx.Err() != nil && ctx.Err() == nil {
				return nil // ended by sendPositions
			}
			return err
		}

		if r.haveZonesChanged() {
			return nil
		}
		if rows.GetUpto() == rows.GetAfter() {
			r.noteProgress()
			continue
		}

		silenceTimer.Pause()
		r.recordArrival(rows.GetItems(), source, via)
		if err := r.replicate(ctx, rows); err != nil {
			return err
		}
		r.noteProgress()
		if slices.ContainsFunc(rows.GetItems(), (*logpb.ReplicationItem).GetReconcile) {
			return nil
		}
	}
}

// readRequest returns the request for the rows after a position.
func (r *reader) readRequest(position *logpb.LinkPosition) *linkpb.ReadRequest {
	return &linkpb.ReadRequest{
		Region: r.region.Name(), Shard: uint32(r.shard), Shards: uint32(len(r.region.Shards())),
		Origin: position.GetOrigin(), After: position.GetRow(), Zones: r.zones, Read: positionChecks(position),
		Ahead: r.mode == readingAhead, NextHop: cmp.Or(r.peer.conn.Route().Via(), r.region.Name()),
	}
}

// canResume reports whether a stream that begins with greeting continues from a position. If the origins differ, this
// is another log, or the rows after the position were removed.
func (r *reader) canResume(position *logpb.LinkPosition, greeting *linkpb.Rows) bool {
	return greeting.GetOrigin() == position.GetOrigin() && slices.Equal(position.GetZones(), r.zones)
}

// recordArrival notes that the link is busy if it has carried events, and adds the link to their traces.
func (r *reader) recordArrival(items []*logpb.ReplicationItem, source, via string) {
	if slices.ContainsFunc(items, func(x *logpb.ReplicationItem) bool { return x.GetEvent() != nil }) {
		r.peer.conn.Pace().Alert()
	}
	r.peer.addLinkTimes(items)
	addLinkNodes(items, source, via)
}

// errSilent ends a link that was silent for maxSilence.
var errSilent = errors.New("no data received for 5 s")

func (r *reader) localShard() shard.Shard { return r.region.Shards()[r.shard] }

// replicate writes rows to the log, together with the position. It fetches missing earlier events first.
func (r *reader) replicate(ctx context.Context, rows *linkpb.Rows) error {
	if err := r.check(rows.GetItems()); err != nil {
		return err
	}
	for {
		refusal, err := r.writeItems(ctx, rows, rows.GetUpto(), r.withoutSkipped(rows.GetItems()))
		if err != nil {
			r.region.Homes.RecheckHomes(r.shard) // the rows may have been written
			return err
		}
		if refusal == nil {
			break
		}
		lack, isMissing := errors.AsType[*state.Missing](refusal)
		if !isMissing {
			return refusal // the position has changed: read it again
		}
		if err := r.fetchMissing(ctx, rows, lack); err != nil {
			return fmt.Errorf("fetch missing events of %s: %w", lack.Conv, err)
		}
	}

	// The homes come last, because a new account's name is reserved until its rows are written.
	if users := listedUsers(rows.GetItems()); len(users) > 0 {
		r.region.Homes.AcceptHomes(ctx, r.shard, users, rows.GetHomes())
	}
	return nil
}

// maxMembersAtOnce bounds how many members the items of one log entry name, unless a single item names more. The shard
// writes members one by one, and its other commands wait meanwhile.
const maxMembersAtOnce = 1000

// writeItems writes items to the log. If they name many members, it divides them into several entries. Only the last
// entry moves the position. So after an interruption all items arrive again, and the log ignores the items that it
// already contains.
func (r *reader) writeItems(
	ctx context.Context, rows *linkpb.Rows, upto uint64, items []*logpb.ReplicationItem,
) (*coded.Error, error) {
	for {
		n := len(items)
		// A batch with Reconcile must not be divided.
		if !slices.ContainsFunc(items, (*logpb.ReplicationItem).GetReconcile) {
			n = countForEntry(items)
		}

		batch := &logpb.ReplicationBatch{
			Origin: rows.GetOrigin(),
			Shard:  uint32(r.shard),
			After:  rows.GetAfter(),
			Upto:   rows.GetAfter(),
			Items:  items[:n],
		}
		batch.Tenure = rows.GetTenure()
		items = items[n:]
		if len(items) == 0 {
			batch.Upto = upto
		}
		if r.mode == readingAhead {
			batch.After = 0
			batch.Upto = 0
			batch.Ahead = rows.GetUpto()
		}

		result, err := r.localShard().Replicate(ctx, batch)
		if err != nil || result.Refusal != nil || len(items) == 0 {
			return result.Refusal, err
		}
	}
}

// countForEntry returns how many of the items, from the first one on, fit into one entry.
func countForEntry(items []*logpb.ReplicationItem) int {
	members := 0
	for i, item := range items {
		members += len(item.GetSnapshot().GetMemberships())
		if e := item.GetEvent(); e.GetKind() == event.KindJoin {
			members += 1 + strings.Count(e.GetText(), " ")
		}
		if i > 0 && members > knob.EntryMembers.Or(maxMembersAtOnce) {
			return i
		}
	}
	return len(items)
}

// fetchMissing fetches the events of a conversation that the log lacks, of any origin, and writes them without
// changing the position.
func (r *reader) fetchMissing(ctx context.Context, rows *linkpb.Rows, lack *state.Missing) error {
	if lack.UnknownConversation {
		r.log.Warn("missing replica of a conversation: requesting a snapshot", "conversation", lack.Conv)
		snapshot, err := r.requestSnapshot(ctx, lack.Conv)
		if err != nil {
			return err
		}
		return r.writeFetched(ctx, rows, []*logpb.ReplicationItem{{Snapshot: snapshot}})
	}

	view, err := r.localShard().Conversation(ctx, lack.Conv)
	if err != nil {
		return err
	}

	if r.mode == following {
		r.log.Info("fetching missing events", "conversation", lack.Conv, "have", lack.Have, "want", lack.Want)
	}
	return r.fetch(ctx, missing{
		conv:            lack.Conv,
		after:           lack.Have,
		upto:            lack.Want,
		waiting:         rows,
		isFormerReplica: view != nil && !view.NeedsReplica,
		write: func(items []*logpb.ReplicationItem) error {
			r.peer.traceFetched(items, r.region.Name())
			return r.writeFetched(ctx, rows, items)
		},
	})
}

func (r *reader) writeFetched(ctx context.Context, rows *linkpb.Rows, items []*logpb.ReplicationItem) error {
	refusal, err := r.writeItems(ctx, rows, rows.GetAfter(), items)
	if err != nil {
		return err
	}
	if refusal != nil {
		return refusal
	}

	r.noteProgress()
	return nil
}

// check refuses invalid events, which would harm every reader of the log, and rooms that may not be stored here.
func (r *reader) check(items []*logpb.ReplicationItem) error {
	maxTS := r.peer.now().Add(maxClockAhead).UnixMilli()
	for _, item := range items {
		if err := r.checkZone(item); err != nil {
			return err
		}
		if item.GetEvent() == nil {
			continue
		}

		e, err := item.GetEvent().Event()
		if err == nil {
			err = e.Check()
		}
		if err != nil {
			return fmt.Errorf("invalid event from %s: %w", r.peer.name, err)
		}

		if e.Stamp.TS > maxTS {
			r.peer.warnClockAhead(e)
		}
	}

	return nil
}

// warnClockAhead logs an error if a region stamps events far in the future, at most once per alarmInterval.
func (p *peer) warnClockAhead(e *event.Event) {
	region := event.RegionOf(e.Origin)
	now := p.now()
	p.mu.Lock()
	maps.DeleteFunc(p.alarms, func(_ string, at time.Time) bool { return now.Sub(at) >= alarmInterval })
	_, raised := p.alarms[region]
	if !raised {
		p.alarms[region] = now
	}
	p.mu.Unlock()

	if !raised {
		p.log.Error("another region's clock is more than a minute ahead of this region's",
			"of", region, "event", e.ID(), "ahead", time.UnixMilli(e.Stamp.TS).Sub(now).Round(time.Second))
	}
}

// startReading opens a stream of rows, and returns it with its first message, which confirms only that the link works.
func (p *peer) startReading(
	ctx context.Context, q *linkpb.ReadRequest,
) (linkpb.Region_ReadClient, *linkpb.Rows, error) {
	if err := p.checkVersion(); err != nil {
		return nil, nil, err
	}

	stream, err := p.client.Read(ctx, q)
	if err != nil {
		return nil, nil, err
	}

	// Read first waits for a connection. Half of that time would be mistaken for clock skew.
	sentAt := p.now()
	rows, err := stream.Recv()
	if err != nil {
		return nil, nil, err
	}

	p.compareClock(sentAt, rows.GetClock())

	if p.version() == 0 { // this is the region's first answer
		p.refreshVersion(ctx)
	}
	return stream, rows, p.checkVersion()
}
