package export

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/shard"
)

// reader sends the events of one shard to one target.
type reader struct {
	target Target
	region *region.Region
	number int // of the shard
	shard  shard.Shard
	cfg    Config
	sent   prometheus.Counter // events
	log    *slog.Logger

	withheld prometheus.Counter // events of pinned rooms

	isLeader        atomic.Bool           // this node reads the shard
	isPositionKnown atomic.Bool           // sentUpTo is valid
	sentUpTo        atomic.Uint64         // last row whose events the target has confirmed
	caughtUpAt      clock.AtomicTime      // the target has all events from before this time
	failed          atomic.Pointer[error] // the error that stops the export; nil while events are sent
	stored          *logpb.ExportPosition // in the log; owned by run
	storedAt        time.Time             // when stored was written; owned by run
	sender          sender                // nil while there is no connection; owned by run
	lastExpiry      expiry                // the latest notice, whose messages may fill several batches; owned by run
}

// run sends events until ctx ends with the leadership, the target or the node.
func (r *reader) run(ctx context.Context) {
	r.isPositionKnown.Store(false)
	r.isLeader.Store(true)
	defer r.isLeader.Store(false)
	defer r.disconnect()

	delays := retry.New(100*time.Millisecond, 10*time.Second)
	logged := ""
	for {
		before := r.sentUpTo.Load()
		err := r.follow(ctx)
		var refused *statusError
		if !errors.As(err, &refused) {
			r.disconnect()
		}
		if ctx.Err() != nil {
			break
		}

		r.failed.Store(&err)
		if r.sentUpTo.Load() > before {
			delays.Reset()
			logged = ""
		}
		if text := err.Error(); text != logged && !errors.As(err, new(*commitlog.NotLeader)) {
			r.log.Warn("cannot export events: retrying", "err", err)
			logged = text
		}

		wait := delays.NextBackOff()
		if refused != nil {
			wait = max(wait, refused.wait)
		}
		if !retry.Sleep(ctx, wait) {
			break
		}
	}

	if r.isPositionKnown.Load() { // so that the next leader repeats fewer events
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
		defer cancel()
		if err := r.storePosition(ctx); err != nil {
			r.log.Info("cannot save the export position: some events will be sent again", "err", err)
		}
	}
}

// disconnect closes the sender, if there is one.
func (r *reader) disconnect() {
	if r.sender != nil {
		r.sender.close()
		r.sender = nil
	}
}

// follow sends events from the position in the log on, until an error occurs.
func (r *reader) follow(ctx context.Context) (err error) {
	if err := r.readPosition(ctx); err != nil {
		return err
	}

	if r.sender == nil {
		name := fmt.Sprintf("parley %s %s/%d", r.cfg.Node, r.target.Name, r.number)
		if r.sender, err = r.target.connect(ctx, name); err != nil {
			return fmt.Errorf("connect: %w", err)
		}
	}

	feed, err := r.shard.Feed(ctx, r.sentUpTo.Load(), "")
	if errors.Is(err, shard.ErrCompacted) {
		if err := r.copyMissed(ctx); err != nil {
			return err
		}
		feed, err = r.shard.Feed(ctx, r.sentUpTo.Load(), "")
	}
	if err != nil {
		return err
	}
	defer feed.Close()

	var goal checkpoint
	for {
		b, err := feed.Next(ctx)
		if err != nil {
			return err
		}
		if err := r.sendRows(ctx, b.Rows); err != nil {
			return err
		}

		r.failed.Store(nil) // not sooner, or a target that keeps failing would look healthy during each retry
		r.sentUpTo.Store(b.Upto)
		if end, err := r.shard.LastRow(ctx); err == nil {
			goal = r.noteProgress(goal, checkpoint{end, time.Now()})
		}

		if time.Since(r.storedAt) >= positionInterval {
			if err := r.storePosition(ctx); err != nil {
				return err
			}
		}
	}
}

// positionInterval is how often the position is written to the log while it changes.
const positionInterval = time.Second

// readPosition reads the position from the log. A target that the log does not know starts at the end of the log, and
// keeps that position until the log has stored it.
func (r *reader) readPosition(ctx context.Context) error {
	if r.isPositionKnown.Load() {
		return r.storePosition(ctx)
	}

	stored, err := r.shard.ExportPosition(ctx, r.target.Name)
	if err != nil {
		return err
	}
	end, err := r.shard.LastRow(ctx)
	if err != nil {
		return err
	}

	r.stored = stored
	if stored == nil {
		r.sentUpTo.Store(end)
	} else {
		r.sentUpTo.Store(stored.GetRow())
	}
	r.caughtUpAt.Store(time.Now())
	if r.sentUpTo.Load() < end {
		r.caughtUpAt.Store(r.incompleteSince(ctx, stored))
	}

	r.isPositionKnown.Store(true)
	return r.storePosition(ctx)
}

// incompleteSince returns when the first row after a position was written. The position does not change in a shard
// without events, so that time can be long after the position was stored.
func (r *reader) incompleteSince(ctx context.Context, stored *logpb.ExportPosition) time.Time {
	since := time.UnixMilli(stored.GetCompleteAt())
	feed, err := r.shard.Feed(ctx, stored.GetRow(), "")
	if err != nil {
		return since // the rows were compacted, or the next attempt fails too
	}
	defer feed.Close()

	b, err := feed.Next(ctx)
	if err != nil {
		return since
	}

	for _, row := range b.Rows {
		if e := row.NewEvent(); e != nil {
			if at := time.UnixMilli(e.Stamp.TS); at.After(since) {
				return at
			}
			break
		}
	}
	return since
}

// storePosition writes the position to the log, if it has changed.
func (r *reader) storePosition(ctx context.Context) error {
	row := r.sentUpTo.Load()
	if r.stored != nil && r.stored.GetRow() == row {
		return nil
	}

	next := &logpb.ExportPosition{
		Target:     r.target.Name,
		Row:        row,
		CompleteAt: time.Now().Add(-time.Since(r.caughtUpAt.Load())).UnixMilli(),
	}
	result, err := r.shard.AppendSync(ctx, &logpb.Command{ExportPosition: next})
	if err == nil && result.Refusal != nil {
		err = fmt.Errorf("save the position: %w", result.Refusal)
	}

	if err == nil {
		r.stored = next
		r.storedAt = time.Now()
	}
	return err
}

// sendRows sends the events of rows that this region has accepted.
func (r *reader) sendRows(ctx context.Context, rows []*state.Row) error {
	var events []*event.Event
	for _, row := range rows {
		switch c := row.Change.(type) {
		case *state.EventAdded:
			if !c.IsBackfilled { // it was exported when this region accepted it
				events = append(events, c.Event)
			}
		case *state.EventReplaced:
			if c.Event.Kind == event.KindDup { // otherwise it was deleted, and the deletion is an event too
				events = append(events, c.Event)
			}
		case *state.SnapshotSent:
			e, err := r.droppedEvent(ctx, c.Snapshot)
			if err != nil {
				return err
			}
			if e != nil {
				events = append(events, e)
			}
		}
	}

	if err := r.sendEvents(ctx, events); err != nil {
		return err
	}
	return r.sendExpiries(ctx, rows)
}

// sendEvents sends only the events that this region has accepted, and that the target may hold.
func (r *reader) sendEvents(ctx context.Context, events []*event.Event) error {
	events = slices.DeleteFunc(slices.Clone(events), func(e *event.Event) bool {
		return event.RegionOf(e.Origin) != r.region.Name()
	})
	events, err := r.withoutPinned(ctx, events)
	if err != nil {
		return err
	}

	var messages []*message
	for _, e := range events {
		complete, err := r.region.History.WithContent(ctx, []*event.Event{e})
		if err != nil {
			return err
		}
		m, err := newMessage(complete[0], r.cfg.AppendEvent(nil, complete[0]))
		if err != nil {
			return err
		}
		messages = append(messages, m)
	}
	if len(messages) == 0 {
		return nil
	}

	if err := r.sender.send(ctx, messages); err != nil {
		return err
	}
	r.sent.Add(float64(len(messages)))
	return nil
}

// droppedEvent returns the event that a snapshot replaces in a row, because the region has dropped the replica since.
// It returns nil for other snapshots.
func (r *reader) droppedEvent(ctx context.Context, snapshot *logpb.ConversationSnapshot) (*event.Event, error) {
	heads := logpb.ToCursor(snapshot.GetHeads())
	if !snapshot.GetBrief() || len(heads) != 1 || event.RegionOf(heads[0].Origin) != r.region.Name() {
		return nil, nil
	}

	q := history.Query{Forward: true, After: heads.With(heads[0].Origin, heads[0].Seq-1), Upto: heads, Limit: 1}
	page, err := r.region.History.Page(ctx, event.Conv(snapshot.GetConv()), q)
	if err != nil || len(page.Events) == 0 || page.Events[0].Kind == event.KindLost {
		return nil, err
	}
	return page.Events[0], nil
}
