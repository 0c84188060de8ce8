package request

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

var readMarkFrames = []declaration{
	declare(markRead, inline, noticePolicy.WithParticipants()).
		ifLimited(waitForTurn).
		route("PUT /v1/conversations/{conv}/read"),
}

const (
	// markDelay is how long read marks are collected before they are written to the log.
	markDelay = 500 * time.Millisecond
	// minDelayedMarks is how many marks a node must have collected, all of them in rooms, to skip every second write.
	minDelayedMarks = 8
	// maxMarksPerCommand is how many marks one command has.
	maxMarksPerCommand = 500
	// markResultTimeout is how long a write, and so a shutdown, waits for the results of its commands.
	markResultTimeout = time.Second
)

// markRead handles a read mark from the client.
func markRead(_ context.Context, s *Session, f *wire.Mark) (wire.ServerFrame, error) {
	if s.checkKnownMember(f.Conv) == nil { // the log checks it too
		m := readMark{upto: f.Upto, session: s.Context, isInRoom: s.Subscriber != nil && s.Subscriber.IsInRoom(f.Conv)}
		s.Marks.add(readMarkKey{f.Conv, s.User, f.RoomOnly}, m)
	}
	return nil, nil // a mark has no response
}

// readMarkKey is a user and a conversation.
type readMarkKey struct {
	conv       event.Conv
	user       string
	isRoomOnly bool // see wire.Mark
}

// MarkWriter collects the read marks of a node's users. The marks of half a second go to the log in one command,
// which writes one row for each conversation. All nodes write at the same moments, so that a shard's leader can put
// their commands into one entry, and other regions replicate that in one entry too.
type MarkWriter struct {
	region *region.Region
	log    *slog.Logger
	write  func(map[readMarkKey]readMark) // writeMarks, except in tests

	mu      sync.Mutex
	pending map[readMarkKey]readMark // nil if there are none and no timer runs
	timer   *time.Timer
	closed  bool
	writing sync.WaitGroup
}

// readMark is a user's read mark and the context of the session that sent it.
type readMark struct {
	upto     event.Cursor
	session  context.Context // the mark is retried until the session ends
	isInRoom bool            // otherwise someone may be watching for the receipt
}

// NewMarkWriter returns a MarkWriter for a region. Close must follow.
func NewMarkWriter(r *region.Region, log *slog.Logger) *MarkWriter {
	w := &MarkWriter{region: r, log: log}
	w.write = w.writeMarks
	return w
}

// add adds a read mark, to be written after markDelay at the latest, or twice that in a room.
func (w *MarkWriter) add(key readMarkKey, m readMark) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed {
		return
	}

	if w.pending == nil {
		w.pending = make(map[readMarkKey]readMark, 1)
		w.timer = time.AfterFunc(clock.UntilSharedTick(markDelay), w.tick)
	}
	m.upto = w.pending[key].upto.Max(m.upto)
	w.pending[key] = m
}

// tick writes the pending marks, unless they can wait for the next tick.
func (w *MarkWriter) tick() {
	w.mu.Lock()
	wait := clock.UntilSharedTick(2 * markDelay)
	isDelayed := wait <= markDelay && w.canWaitLocked()
	if isDelayed {
		w.timer = time.AfterFunc(wait, w.flush)
	}
	w.mu.Unlock()

	if !isDelayed {
		w.flush()
	}
}

// canWaitLocked reports whether the node is busy, and all pending marks are in rooms.
func (w *MarkWriter) canWaitLocked() bool {
	for _, m := range w.pending {
		if !m.isInRoom {
			return false
		}
	}
	return len(w.pending) >= minDelayedMarks
}

// flush writes the pending marks.
func (w *MarkWriter) flush() {
	w.mu.Lock()
	pending := w.pending
	w.pending = nil
	if pending != nil {
		w.timer.Stop()
		w.writing.Add(1)
		defer w.writing.Done()
	}
	w.mu.Unlock()

	if pending != nil {
		w.write(pending)
	}
}

// Close writes the pending marks. Later marks are ignored.
func (w *MarkWriter) Close() {
	w.flush()
	w.mu.Lock()
	w.closed = true
	w.mu.Unlock()
	w.flush()
	w.writing.Wait()
}

// writeMarks writes read marks to the log, to all shards in parallel, and waits for the results.
func (w *MarkWriter) writeMarks(marks map[readMarkKey]readMark) {
	keysByShard := make([][]readMarkKey, len(w.region.Shards()))
	for key := range marks {
		i := key.conv.Shard(len(keysByShard))
		keysByShard[i] = append(keysByShard[i], key)
	}

	var writing sync.WaitGroup
	for _, shardKeys := range keysByShard {
		writing.Go(func() {
			for keys := range slices.Chunk(w.withoutAbsentRooms(shardKeys, marks), maxMarksPerCommand) {
				done := w.appendMarks(keys, marks)
				writing.Go(func() {
					select {
					case <-done:
					case <-time.After(markResultTimeout):
					}
				})
			}
		})
	}
	writing.Wait()
}

// withoutAbsentRooms removes the keys of pinned rooms that this region lacks, whose members the log must not store. If
// the lookup of a room fails, its marks wait for the next write.
func (w *MarkWriter) withoutAbsentRooms(keys []readMarkKey, marks map[readMarkKey]readMark) []readMarkKey {
	ctx, cancel := context.WithTimeout(context.Background(), zoneTimeout)
	defer cancel()

	return slices.DeleteFunc(keys, func(key readMarkKey) bool {
		if marks[key].isInRoom {
			return false
		}
		isAbsent, err := w.region.Zones.IsAbsent(ctx, key.conv)
		if err != nil {
			w.log.Debug("cannot look up the room of a read mark: retrying", "conversation", key.conv, "err", err)
			w.addAgain(key, marks[key])
		}
		return isAbsent || err != nil
	})
}

// addAgain adds a mark that could not be written, as long as its session exists.
func (w *MarkWriter) addAgain(key readMarkKey, m readMark) {
	if m.session.Err() == nil {
		w.add(key, m)
	}
}

// appendMarks writes read marks of one shard as one command. The channel is closed when the command has a result.
func (w *MarkWriter) appendMarks(keys []readMarkKey, marks map[readMarkKey]readMark) <-chan struct{} {
	done := make(chan struct{})
	finish := sync.OnceFunc(func() { close(done) })

	cmd := &logpb.Command{ReadMarks: groupMarks(keys, marks)}
	if len(keys) == 1 {
		cmd = &logpb.Command{ReadMark: cmd.GetReadMarks()[0]}
	}

	retryLater := func(err error) {
		w.log.Info("cannot write read marks: retrying", "marks", len(keys), "err", err)
		for _, key := range keys {
			w.addAgain(key, marks[key])
		}
	}

	ctx, cancel := context.WithTimeout(context.Background(), policy.Timeout)
	defer cancel()
	err := w.region.ShardOf(keys[0].conv).Append(ctx, cmd, func(r state.Result, err error) {
		defer finish()
		switch {
		case err != nil:
			retryLater(err)
		case r.Refusal != nil:
			w.log.Debug("read mark rejected", "conversation", keys[0].conv, "err", r.Refusal)
		}
	})
	if err != nil {
		finish()
		if !errors.Is(err, context.Canceled) {
			retryLater(err)
		}
	}

	return done
}

// groupMarks returns the read marks for a command. Most members who read a conversation have read it up to the same
// event, which is then written once.
func groupMarks(keys []readMarkKey, marks map[readMarkKey]readMark) []*logpb.ReadMark {
	type position struct {
		conv       event.Conv
		upto       string
		isRoomOnly bool
	}

	var grouped []*logpb.ReadMark
	equal := make(map[position]*logpb.ReadMark, 1)
	for _, key := range keys {
		at := position{key.conv, marks[key].upto.String(), key.isRoomOnly}
		if m := equal[at]; m != nil {
			m.Others = append(m.Others, key.user)
			continue
		}

		m := &logpb.ReadMark{Conv: key.conv[:], User: key.user, Upto: logpb.FromCursor(marks[key].upto)}
		m.RoomOnly = key.isRoomOnly
		equal[at] = m
		grouped = append(grouped, m)
	}
	return grouped
}
