package logqueue

import (
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// output records the lines for which before succeeds.
type output struct {
	before func() error
	lines  []string
}

func (o *output) Write(text []byte) (int, error) {
	if err := o.before(); err != nil {
		return 0, err
	}
	o.lines = append(o.lines, strings.TrimSpace(string(text)))
	return len(text), nil
}

func newQueue(before func() error) (*Queue, *output) {
	out := &output{before: before}
	q := New(out)
	q.SetNotice(func(dropped uint64) []byte { return fmt.Appendf(nil, "dropped %d", dropped) })
	return q, out
}

// takes is an output's latency, in virtual time.
func takes(d time.Duration) func() error {
	return func() error { <-time.After(d); return nil }
}

// writeLines writes numbered lines of 1 KiB.
func writeLines(q *Queue, count int) {
	for i := range count {
		_, _ = fmt.Fprintf(q, "%1023d\n", i)
	}
}

func TestAHealthyOutputHasALineBeforeWriteReturns(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		q, out := newQueue(takes(time.Millisecond))
		for i := range 50 {
			writeLines(q, 1)
			require.Len(t, out.lines, i+1)
		}
	})
}

func TestABlockedOutputCostsOneWaitAndTheOldestLines(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		resumed := make(chan struct{})
		q, out := newQueue(func() error { <-resumed; return nil })
		start := time.Now()
		writeLines(q, 1+10+1024)
		require.Equal(t, maxWait, time.Since(start))
		require.EqualValues(t, 10, q.Dropped())

		close(resumed)
		q.Flush()
		require.Equal(t, []string{"0", "dropped 10", "11"}, out.lines[:3])
		require.Len(t, out.lines, 2+1024)

		writeLines(q, 1)
		require.Len(t, out.lines, 3+1024, "Write waits again")
	})
}

func TestASlowOutputDoesNotSetThePace(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		q, out := newQueue(takes(maxWait / 2))
		start := time.Now()
		var waited time.Duration
		for range 100 {
			before := time.Now()
			writeLines(q, 1)
			waited += time.Since(before)
			q.Flush()
		}
		require.LessOrEqual(t, waited, maxWait+time.Since(start)/waitFactor)
		require.Len(t, out.lines, 100)
	})
}

func TestFlushGivesUpOnABlockedOutput(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		q, _ := newQueue(func() error { <-t.Context().Done(); return nil })
		writeLines(q, 2)
		start := time.Now()
		q.Flush()
		require.Equal(t, flushTimeout, time.Since(start))
	})
}

func TestFlushGetsTheLastLinesToASlowOutput(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		q, out := newQueue(takes(30 * time.Millisecond))
		writeLines(q, 1000)
		q.Flush()
		require.Equal(t, "999", out.lines[len(out.lines)-1])
		require.Contains(t, out.lines, fmt.Sprint("dropped ", 1000-(len(out.lines)-1)))
	})
}

func TestRejectedAndOversizedLinesAreReported(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		err := io.ErrShortWrite
		q, out := newQueue(func() error { return err })
		writeLines(q, 3)
		err = nil
		_, _ = q.Write(make([]byte, maxBytes+1))
		writeLines(q, 2)
		require.Equal(t, []string{"dropped 4", "0", "1"}, out.lines)
	})
}

func TestConcurrentLinesAreWrittenOrCounted(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		q, out := newQueue(takes(time.Millisecond))
		q.SetNotice(nil)
		var writers sync.WaitGroup
		for range 8 {
			writers.Go(func() { writeLines(q, 250) })
		}
		writers.Wait()
		q.Flush()
		require.EqualValues(t, 2000-len(out.lines), q.Dropped())
	})
}

func BenchmarkLogLine(b *testing.B) {
	file, err := os.Create(filepath.Join(b.TempDir(), "log"))
	require.NoError(b, err)
	defer file.Close()
	unread, pipe := io.Pipe()
	defer unread.Close()

	run := func(name string, out io.Writer, after func()) {
		b.Run(name, func(b *testing.B) {
			log := slog.New(slog.NewTextHandler(out, nil))
			b.ReportAllocs()
			for b.Loop() {
				log.Info("voter is unreachable", "shard", 1)
				after()
			}
		})
	}
	healthy := New(file)
	run("direct", file, func() {})
	run("healthy", healthy, func() { healthy.paidOff = time.Time{} }) // so that every line waits
	run("blocked", New(pipe), func() {})
}
