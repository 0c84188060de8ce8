package notify

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/internal/util/share"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// positionName is the name under which the log stores the position. No export target can have it.
	positionName = "@notifications"
	// stepInterval is how often a worker decides, and positionInterval how often it stores its position.
	stepInterval, positionInterval = 200 * time.Millisecond, time.Second
	// maxStep bounds the conversations and notices of a step, and maxReviews its reviews.
	maxStep, maxReviews = 500, 10_000
)

// worker notifies users of the messages in one shard while this node leads it.
type worker struct {
	*Notifier
	shard     shard.Shard
	log       *slog.Logger
	sends     *share.Pool // has a slot for each request that is being sent
	tasks     tasks       // one for each user to whom something is being sent
	userTasks *share.Pool // limits the tasks of each user, but not their sum

	mu              sync.Mutex
	readTo          uint64 // last row of the log that was read
	convs           map[event.Conv]*waitingConversation
	rings           map[readKey]ring // by caller
	sentRings       map[event.Conv][]*sentRing
	endedOutcomes   []*outcome      // whose requests have ended
	noticesToPut    []*logpb.Notice // to be stored
	noticesToRemove []*logpb.Notice // to be removed

	signOuts map[string]*signOut // by user; guarded by mu, except that repeatSignOuts owns their notBefore

	// Also guarded by mu: see review_queue.go and review_requests.go.
	reviews          map[readKey]*queuedReview
	sweep, nextSweep *sweep             // nil if there is none
	filters          map[readKey]uint64 // hashes of the latest levels, by user, and of blocks
	nextRequest      *reviewRequest     // nil if there is none
	requestRows      map[uint64]int     // how many shards have yet to get a request, by its row

	// Owned by step.
	storedRow        uint64 // the position in the log
	storedAt         time.Time
	hasError         bool
	duties           map[string]duty      // by home region
	digestAskedUntil map[string]time.Time // until when a digest was requested, by user
	inProgress       map[readKey]struct{} // whose notification or correction is being sent, or its notice stored
}

type readKey struct {
	user string
	conv event.Conv
}

// waitingConversation has the messages of a conversation of which some users may have to be notified.
type waitingConversation struct {
	messages []arrival // the oldest first; messages within one Delay share an element
	checkAt  time.Time // when to decide next; zero while that is not planned
	isBusy   bool      // notifications are being sent
}

// arrival is when messages have arrived.
type arrival struct {
	row      uint64
	at       time.Time
	earliest int64 // earliest time of the messages' stamps, in milliseconds; long ago after a link was cut
}

func newWorker(n *Notifier, number int, shard shard.Shard) *worker {
	return &worker{
		Notifier:  n,
		shard:     shard,
		log:       n.cfg.Logger.With("shard", number),
		sends:     share.NewPool(maxSends, maxUserSends),
		tasks:     tasks{limit: maxSends},
		userTasks: share.NewPool(math.MaxInt, maxUserTasks),
	}
}

// run works until ctx ends with the leadership or the node.
func (w *worker) run(ctx context.Context) {
	delays := retry.New(100*time.Millisecond, 10*time.Second)
	failures := retry.NewFailureLog(w.log, "cannot read the commit log for notifications")
	for ctx.Err() == nil {
		err := w.follow(ctx, func() { failures.Record(nil) })
		if ctx.Err() == nil {
			failures.Record(err)
			delays.Wait(ctx)
		}
	}
}

// follow reads the log from the stored position on, until an error occurs. It calls onBatch after each successful read.
func (w *worker) follow(ctx context.Context, onBatch func()) error {
	end, err := w.shard.LastRow(ctx)
	if err != nil {
		return err
	}
	position, err := w.shard.ExportPosition(ctx, positionName)
	if err != nil {
		return err
	}
	if position == nil { // store it before a message is read, so that the next leader does not start later
		first, err := w.firstRow(ctx)
		if err != nil {
			return err
		}
		position = &logpb.ExportPosition{Target: positionName, Row: first, CompleteAt: w.cfg.Now().UnixMilli()}
		if err := w.append(ctx, &logpb.Command{ExportPosition: position}); err != nil {
			return err
		}
	}

	after := position.GetRow()
	feed, err := w.shard.Feed(ctx, after, "")
	if errors.Is(err, shard.ErrCompacted) { // the messages are too old
		after = end
		feed, err = w.shard.Feed(ctx, after, "")
	}
	if err != nil {
		return err
	}
	defer feed.Close()

	w.mu.Lock()
	w.readTo = after
	w.convs = make(map[event.Conv]*waitingConversation)
	w.reviews = make(map[readKey]*queuedReview)
	w.sweep, w.nextSweep = nil, nil
	w.filters = make(map[readKey]uint64)
	w.nextRequest = nil
	w.requestRows = make(map[uint64]int)
	w.endedOutcomes = nil
	w.noticesToPut = nil
	w.noticesToRemove = nil
	w.rings = make(map[readKey]ring)
	w.sentRings = make(map[event.Conv][]*sentRing)
	w.signOuts = make(map[string]*signOut)
	w.mu.Unlock()

	if after != position.GetRow() { // the missing rows may have outdated any notification
		w.sweepHome(w.region.Name())
	}

	w.storedRow = position.GetRow()
	w.storedAt = time.Time{}
	w.digestAskedUntil = make(map[string]time.Time)
	w.inProgress = make(map[readKey]struct{})
	w.duties = make(map[string]duty)

	ctx, cancel := context.WithCancel(ctx)
	var steps sync.WaitGroup
	defer w.finish(ctx)
	defer steps.Wait()
	defer cancel()
	steps.Go(func() { w.repeatSteps(ctx) })
	if w.cfg.Webhook != nil {
		steps.Go(func() { w.repeatSignOuts(ctx) })
	}

	for {
		batch, err := feed.Next(ctx)
		if err != nil {
			return err
		}
		w.onRows(batch)
		onBatch()
	}
}

// finish waits for the requests that are being sent, and stores their outcomes if this node still leads.
func (w *worker) finish(ctx context.Context) {
	w.tasks.wait()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	if err := w.storeOutcomes(ctx); err != nil {
		w.log.Info("some notifications may be sent twice", "err", err)
	}
}

// onRows notes which conversations have new messages, and which notices need a review. It runs for each message of the
// region, and leaves the rest to step.
func (w *worker) onRows(batch commitlog.Batch) {
	now := time.Now()
	w.mu.Lock()
	defer w.mu.Unlock()

	w.readTo = batch.Upto
	for _, row := range batch.Rows {
		w.queueReviewsLocked(row, now)
		e := row.NewEvent()
		if e == nil {
			continue
		}

		if e.CountsAsUnread() {
			w.onMessageLocked(e.Conv, arrival{row.N, now, e.Stamp.TS})
		}
		if e.IsCall() || e.Kind == event.KindAnswered {
			w.onCallLocked(e, now)
		}
	}
}

func (w *worker) onMessageLocked(conv event.Conv, a arrival) {
	x := w.convs[conv]
	if x == nil {
		x = &waitingConversation{}
		w.convs[conv] = x
	}

	if n := len(x.messages); n > 0 && a.at.Sub(x.messages[n-1].at) < w.cfg.Delay && x.checkAt.After(a.at) {
		x.messages[n-1].earliest = min(x.messages[n-1].earliest, a.earliest)
		return
	}
	x.messages = append(x.messages, a)
	x.plan(a.at.Add(w.cfg.Delay))
}

// earliest returns the time of the earliest message.
func (x *waitingConversation) earliest() time.Time {
	first := slices.MinFunc(x.messages, func(a, b arrival) int { return cmp.Compare(a.earliest, b.earliest) })
	return time.UnixMilli(first.earliest)
}

// plan sets the time of the next check, unless an earlier one is planned.
func (x *waitingConversation) plan(at time.Time) {
	if x.checkAt.IsZero() || at.Before(x.checkAt) {
		x.checkAt = at
	}
}

// repeatSteps calls step until ctx ends.
func (w *worker) repeatSteps(ctx context.Context) {
	for retry.Sleep(ctx, clock.UntilTick(min(stepInterval, w.cfg.Delay))) {
		err := w.step(ctx)
		if isNew := err != nil && !w.hasError; isNew && ctx.Err() == nil {
			w.log.Warn("cannot notify users: retrying", "err", err)
		}
		w.hasError = err != nil
	}
}

// step stores the outcomes of notifications that have ended, decides what to send next, and stores the position.
func (w *worker) step(ctx context.Context) error {
	if err := w.storeOutcomes(ctx); err != nil {
		return err
	}

	w.updateDuties()
	w.requestReviews(ctx)
	w.stopRings(ctx)
	if err := w.checkRings(ctx); err != nil {
		return err
	}

	for _, check := range []func(context.Context) error{w.checkReviews, w.checkMessages, w.checkDue} {
		if w.tasks.areWaiting() { // wait for the queue to drain, and then decide with fresher state
			break
		}
		if err := check(ctx); err != nil {
			return err
		}
	}

	if time.Since(w.storedAt) < positionInterval {
		return nil
	}
	w.storedAt = time.Now()
	row := w.position()
	if row <= w.storedRow {
		return nil
	}

	err := w.append(ctx, &logpb.Command{
		ExportPosition: &logpb.ExportPosition{Target: positionName, Row: row, CompleteAt: w.cfg.Now().UnixMilli()},
	})
	if err != nil {
		return err
	}
	w.storedRow = row
	return nil
}

// position returns the last row up to which all users were notified.
func (w *worker) position() uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()

	row := w.readTo
	for _, x := range w.convs {
		row = min(row, x.messages[0].row-1)
	}
	for _, queued := range w.reviews {
		row = min(row, queued.row-1)
	}
	for _, s := range []*sweep{w.sweep, w.nextSweep} {
		if s != nil {
			row = min(row, s.row-1)
		}
	}
	for _, x := range w.signOuts {
		row = min(row, x.row-1)
	}
	for requested := range w.requestRows {
		row = min(row, requested-1)
	}
	if w.nextRequest != nil {
		row = min(row, w.nextRequest.row-1)
	}
	return row
}

func (w *worker) append(ctx context.Context, command *logpb.Command) error {
	_, err := w.shard.Execute(ctx, command)
	return err
}
