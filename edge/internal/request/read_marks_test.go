package request

import (
	"context"
	"fmt"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

func guest(i int) string { return fmt.Sprint("guest-", i) }

// Read marks of many users within a short time are written once, and so are the last ones before the server stops.
func TestReadMarksAreBatched(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		a, b := event.NewRoom(), event.NewRoom()
		written := make(chan map[readMarkKey]readMark, 9)
		w := &MarkWriter{write: func(marks map[readMarkKey]readMark) { written <- marks }}
		pass := func() {
			time.Sleep(markDelay) // virtual time
			synctest.Wait()
		}
		for seq := range uint64(100) {
			for i := range 100 {
				w.add(readMarkKey{conv: a, user: guest(i)}, readMark{upto: event.Cursor{{Origin: "x.1", Seq: seq + 1}}})
			}
		}
		w.add(readMarkKey{conv: a, user: guest(1)},
			readMark{upto: event.Cursor{{Origin: "w.1", Seq: 2}, {Origin: "x.1", Seq: 50}}})
		w.add(readMarkKey{conv: b, user: guest(1)}, readMark{upto: event.Cursor{{Origin: "x.1", Seq: 7}}})
		require.Empty(t, written)
		pass()
		require.Len(t, written, 1)
		first := <-written
		require.Len(t, first, 101)
		require.Equal(t, "w.1:2,x.1:100", first[readMarkKey{conv: a, user: guest(1)}].upto.String())
		pass()
		require.Empty(t, written)

		w.add(readMarkKey{conv: a, user: guest(0)}, readMark{upto: event.Cursor{{Origin: "x.1", Seq: 101}}})
		w.Close()
		require.Len(t, written, 1)
		w.add(readMarkKey{conv: a, user: guest(0)}, readMark{upto: event.Cursor{{Origin: "x.1", Seq: 102}}})
		pass()
		require.Len(t, written, 1)
	})
}

// Members who have read a conversation up to the same event share a mark in the log.
func TestEqualReadMarksAreWrittenOnce(t *testing.T) {
	t.Parallel()
	a, b := event.NewRoom(), event.NewRoom()
	marks := make(map[readMarkKey]readMark)
	var some []readMarkKey
	add := func(conv event.Conv, user string, seq uint64) {
		who := readMarkKey{conv: conv, user: user}
		marks[who] = readMark{upto: event.Cursor{{Origin: "x.1", Seq: seq}}}
		some = append(some, who)
	}
	add(a, "ann", 7)
	add(a, "ben", 6)
	add(b, "ann", 7)
	add(a, "cyd", 7)
	add(a, "dan", 7)
	roomOnly := readMarkKey{a, "eve", true}
	marks[roomOnly], some = marks[some[0]], append(some, roomOnly)
	written := make(map[readMarkKey]uint64)
	grouped := groupMarks(some, marks)
	require.Len(t, grouped, 4)
	for _, m := range grouped {
		for _, user := range append([]string{m.GetUser()}, m.GetOthers()...) {
			written[readMarkKey{event.Conv(m.GetConv()), user, m.GetRoomOnly()}] = m.GetUpto()[0].GetSeq()
		}
	}
	require.Equal(t, map[readMarkKey]uint64{
		{a, "ann", false}: 7, {a, "ben", false}: 6, {b, "ann", false}: 7, {a, "cyd", false}: 7, {a, "dan", false}: 7,
		{a, "eve", true}: 7,
	}, written)
}

func TestNodesWriteReadMarksAtTheSameMoment(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		written := make(chan time.Time, 2)
		for range 2 {
			w := &MarkWriter{write: func(map[readMarkKey]readMark) { written <- time.Now() }}
			w.add(readMarkKey{user: "ann"}, readMark{})
			time.Sleep(markDelay / 3) // virtual time
		}
		first := <-written
		require.Equal(t, first, <-written)
	})
}

func TestOnlyReadMarksInRoomsWaitLongerOnABusyNode(t *testing.T) {
	for _, c := range []struct {
		inRooms, direct int
		want            time.Duration
	}{
		{minDelayedMarks, 0, 2 * markDelay},
		{minDelayedMarks, 1, markDelay},
		{1, 0, markDelay},
	} {
		clocktest.Bubble(t, func(t *testing.T) {
			start, written := time.Now(), make(chan time.Duration, 1)
			w := &MarkWriter{write: func(map[readMarkKey]readMark) { written <- time.Since(start) }}
			for i := range c.inRooms + c.direct {
				w.add(readMarkKey{user: guest(i)}, readMark{isInRoom: i < c.inRooms})
			}
			require.Equal(t, c.want, <-written, "%+v", c)
		})
	}
}

// slowShard commits each command after a delay.
type slowShard struct {
	shard.Client
	delay time.Duration
}

func (s slowShard) Append(_ context.Context, _ *logpb.Command, onResult commitlog.ResultFunc) error {
	time.AfterFunc(s.delay, func() { onResult(state.Result{}, nil) })
	return nil
}

func TestCloseWaitsForTheLastReadMarksUnlessTheirShardHangs(t *testing.T) {
	for _, delay := range []time.Duration{markResultTimeout / 2, time.Hour} {
		clocktest.Bubble(t, func(t *testing.T) {
			r := region.New("us-east", []shard.Shard{{Client: slowShard{delay: delay}}}, nil)
			w := NewMarkWriter(r, slog.New(slog.DiscardHandler))
			w.add(readMarkKey{conv: event.NewRoom(), user: "ann"}, readMark{upto: event.Cursor{{Origin: "x.1", Seq: 1}}})

			start := time.Now()
			w.Close()
			require.Equal(t, min(delay, markResultTimeout), time.Since(start))
		})
	}
}
