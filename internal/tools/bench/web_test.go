package bench

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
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
		"client/js/connection.mjs":         fmt.Sprintf("const PINGEVERY = %d;", pingInterval.Milliseconds()),
	} {
		source, err := os.ReadFile("../../../edge/" + file)
		require.NoError(t, err)
		require.Contains(t, strings.ReplaceAll(string(source), "_", ""), want, "update the benchmark to match %s", file)
	}
}

func TestPageSendsOneMarkForTheEventsOfASecond(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		p := newPage(nil)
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

		time.Sleep(time.Until(start.Add(2 * pingInterval))) // virtual time
		require.Empty(t, marks)
		require.Len(t, pings, 2)
	})
}
