package link

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// A reader can't pass a row until it has fetched the events that precede it, and a former replica may lack years of
// them. So during a long fetch, a second reader reads ahead. It starts with the rows that wait, or reconciles if the
// main reader does. It skips the conversations that need a long fetch, and writes whatever may overtake them.
//
// The second reader never moves the position. The main reader still writes every row in order, and the log ignores the
// items that it already contains. So the second reader can stop at any time, and nothing records what it has skipped.

const (
	// minReadAhead is how long a link keeps reading ahead after a long fetch, because the next row may need another.
	minReadAhead = 2 * time.Second
	// maxReadAhead is how long a link keeps reading ahead if the main reader doesn't catch up. The two readers may be
	// sharing a low-bandwidth link.
	maxReadAhead = time.Minute
)

// lookahead runs the second reader of a main reader, at most one at a time.
type lookahead struct {
	ctx     context.Context // ends with this node's leadership
	running sync.WaitGroup

	mu         sync.Mutex
	isFetching bool        // the main reader is in a long fetch
	fetchedAt  time.Time   // when its last long fetch ended
	deadline   *time.Timer // stops the second reader; nil while there is no second reader
}

// keepRunning makes a second reader run for main until after endFetch. waiting is as in missing.
func (l *lookahead) keepRunning(main *reader, waiting *linkpb.Rows) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.isFetching = true
	if l.deadline != nil {
		l.deadline.Stop()
		return
	}

	ctx, cancel := context.WithCancel(l.ctx)
	l.deadline = time.AfterFunc(maxReadAhead, func() {
		main.log.Info("stopped reading ahead: new messages wait until the link has caught up")
		cancel()
	})
	l.deadline.Stop()

	second := main.newAheadReader()
	waiting = proto.CloneOf(waiting)
	l.running.Go(func() {
		defer l.markStopped()
		defer cancel()
		if err := second.readAhead(ctx, waiting, l.isNeeded); err != nil { // the main reader reports a broken link
			second.log.Debug("stopped reading ahead", "err", err)
		}
	})
}

// endFetch gives the main reader maxReadAhead to catch up.
func (l *lookahead) endFetch() {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.isFetching = false
	l.fetchedAt = time.Now()
	if l.deadline != nil {
		l.deadline.Reset(maxReadAhead)
	}
}

func (l *lookahead) markStopped() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.deadline.Stop()
	l.deadline = nil
}

// isNeeded reports whether the main reader is fetching, or has just finished a fetch.
func (l *lookahead) isNeeded() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.isFetching || time.Since(l.fetchedAt) < minReadAhead
}

// readAhead is the work of a second reader. It returns nil at once if the log has never read the other log.
func (r *reader) readAhead(ctx context.Context, waiting *linkpb.Rows, isNeeded func() bool) error {
	position, err := r.localShard().LinkPosition(ctx, r.peer.name)
	origin := cmp.Or(position.GetSuspended(), position).GetOrigin()
	if err != nil || origin == "" {
		return err
	}
	if err := r.updateZones(ctx); err != nil {
		return err
	}

	// Requesting the waiting rows again would be slow if they span many rows that aren't for this region.
	if waiting != nil {
		if err := r.replicate(ctx, waiting); err != nil {
			return err
		}
		position.Row = waiting.GetUpto()
		position.Tenure = waiting.GetTenure()
	}

	ctx, silenceTimer := progress.WithTimer(ctx, maxSilence)
	defer silenceTimer.Cancel()
	for r.ahead.start = position; ; {
		current, err := r.streamAhead(ctx, silenceTimer, isNeeded)
		if err != nil || !state.SameLog(current, origin) {
			return err
		}
		if err := r.reconcile(ctx, silenceTimer, position.GetOrigin()); err != nil {
			return err
		}
	}
}

// streamAhead writes rows until the main reader has caught up and no longer fetches. If the regions have to reconcile
// first, it returns the other log's origin instead.
func (r *reader) streamAhead(
	ctx context.Context, silenceTimer *progress.Timer, isNeeded func() bool,
) (origin string, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	silenceTimer.Restart()
	via := r.peer.conn.Route().Via()
	stream, greeting, err := r.peer.startReading(ctx, r.readRequest(r.ahead.start))
	if err != nil || !r.canResume(r.ahead.start, greeting) {
		return greeting.GetOrigin(), err
	}

	for {
		silenceTimer.Restart()
		rows, err := stream.Recv()
		if err != nil || r.haveZonesChanged() {
			return "", err
		}
		silenceTimer.Pause()

		position, err := r.localShard().LinkPosition(ctx, r.peer.name)
		if err != nil {
			return "", err
		}
		if position.GetRow() >= rows.GetAfter() { // the main reader has written all that was skipped
			if !isNeeded() {
				return "", nil
			}
			clear(r.ahead.skipped)
		}
		if rows.GetUpto() <= max(rows.GetAfter(), position.GetRow()) {
			continue
		}

		r.recordArrival(rows.GetItems(), greeting.GetClock().GetNode(), via)
		if err := r.replicate(ctx, rows); err != nil {
			return "", err
		}
	}
}

// withoutSkipped returns the items that this reader writes, which for a main reader are all of them.
func (r *reader) withoutSkipped(items []*logpb.ReplicationItem) []*logpb.ReplicationItem {
	if r.mode != readingAhead {
		return items
	}
	return slices.DeleteFunc(slices.Clone(items), func(item *logpb.ReplicationItem) bool {
		return !state.MayOvertake(item, r.ahead.skipped)
	})
}
