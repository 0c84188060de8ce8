package bench

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/event"
)

func TestShortPayloadHasTwelveWords(t *testing.T) {
	const messages = 10_000
	words := 0
	for i := range messages {
		words += len(bytes.Fields(appendText(nil, i, ShortPayload)))
	}
	require.InDelta(t, 12, float64(words)/messages, 1)
}

func TestPagesHaveTheWebClientsTimingAndSizes(t *testing.T) {
	for file, want := range map[string]string{
		"web/static/js/state/signals.mjs":  fmt.Sprintf("const TYPINGEVERY = %d;", typingInterval.Milliseconds()),
		"web/static/js/state/marks.mjs":    fmt.Sprintf("const EVERY = %d;", markDelay.Milliseconds()),
		"web/static/js/state/client.mjs":   fmt.Sprintf("const NEARBY = %d;", watchedPartners),
		"web/static/js/state/activity.mjs": fmt.Sprintf("const COUNTED = %d;", activityPage),
		"web/static/js/state/threads.mjs":  fmt.Sprintf("const PAGE = %d;", threadsPage),
		"client/js/connection.mjs":         fmt.Sprintf("const PINGEVERY = %d;", visibleHeartbeat.Milliseconds()),
	} {
		source, err := os.ReadFile("../../../edge/" + file)
		require.NoError(t, err)
		require.Contains(t, strings.ReplaceAll(string(source), "_", ""), want, "update the benchmark to match %s", file)
	}

	source, err := os.ReadFile("../../../edge/client/js/connection.mjs")
	require.NoError(t, err)
	for name, value := range map[string]int64{
		"PING_FIRST": firstPingInterval.Milliseconds(), "PING_FIRST_COUNT": firstPings,
		"HEARTBEAT_HIDDEN": hiddenHeartbeat.Milliseconds(),
	} {
		want := strings.ReplaceAll(fmt.Sprintf("const %s = %d;", name, value), "_", "")
		require.Contains(t, strings.ReplaceAll(string(source), "_", ""), want, "update the benchmark")
	}
}

func TestPageSendsOneMarkForTheEventsOfASecond(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		p := connectedPage()
		defer p.end()
		marks, pings := make(chan string, 10), make(chan string, 10)
		go p.writeFrames(func(frame []byte) error {
			if bytes.Contains(frame, []byte(`"t":"ping"`)) {
				pings <- string(frame)
			} else {
				marks <- string(frame)
			}
			return nil
		})

		start := time.Now()
		p.see(position{[]byte("us-east.aaaaaa"), 3})
		time.Sleep(markDelay / 2) // virtual time
		p.see(position{[]byte("eu-west.bbbbbb"), 1})
		require.Contains(t, <-marks, `"upto":"eu-west.bbbbbb:1,us-east.aaaaaa:3","room_only":true`)
		require.WithinRange(t, time.Now(), start.Add(markDelay), start.Add(markDelay+maxDisplayDelay))

		time.Sleep(time.Until(start.Add(2 * visibleHeartbeat))) // virtual time
		require.Empty(t, marks)
		require.Empty(t, pings)
	})
}

func TestHiddenPageIsAwayAndPingsOnlyAfterAReconnect(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		p := connectedPage()
		defer p.end()
		p.isHidden = true
		p.see(position{[]byte("us-east.aaaaaa"), 3})
		signal(p.reconnected)

		frames := make(chan string, 10)
		go p.writeFrames(func(frame []byte) error {
			frames <- string(frame)
			return nil
		})

		time.Sleep(2 * hiddenHeartbeat) // virtual time
		require.Len(t, frames, firstPings+1)
		for range firstPings + 1 {
			require.JSONEq(t, `{"t":"ping","id":1000,"away":true}`, <-frames)
		}
	})
}

// connectedPage returns a page that has had a welcome.
func connectedPage() *page {
	p := newPage(nil)
	p.conn.Store(&parleyConn{})
	return p
}

func TestEveryFifthReconnectHasMissedOneMessage(t *testing.T) {
	room := event.NewRoom()
	last := &event.Event{Conv: room, Origin: "us-east.aaaaaa", Seq: 31, Text: lastWords}
	head := event.Cursor{}.With(last.Origin, last.Seq)
	welcome := &wire.Welcome{Conversations: []*wire.Conversation{{ID: room, Name: unreadRoom, Head: head, Last: last}}}

	b := NewBrowsers(&Parley{})
	_, hasNews := b.recall("ann")
	require.True(t, hasNews, "everything is new at first")

	b.memories.Store("ann", memoryOf(welcome, event.Conv{}))
	var seqs []uint64
	for range newsEvery + 1 {
		cursors, hasNews := b.recall("ann")
		seqs = append(seqs, cursors[0].Cursor.Get(last.Origin))
		require.Equal(t, !cursors[0].Cursor.Covers(head), hasNews)
	}
	require.Equal(t, []uint64{31, 31, 31, 31, 30, 31}, seqs)
}
