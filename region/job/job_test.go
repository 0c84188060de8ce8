package job

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

var errBroken = errors.New("broken")

// fixture is a runner in virtual time. The node leads each shard once, until that shard's channel in deposed closes.
type fixture struct {
	*Runner
	t       *testing.T
	deposed [2]chan struct{}

	mu       sync.Mutex
	log      strings.Builder
	attempts []time.Duration // when they began
	err      error           // what they return
}

func bubble(t *testing.T, test func(*testing.T, *fixture)) {
	clocktest.Bubble(t, func(t *testing.T) {
		f := &fixture{t: t, deposed: [2]chan struct{}{make(chan struct{}), make(chan struct{})}}
		f.Runner = &Runner{Leadership: f.waitLeadership, Logger: slog.New(slog.NewTextHandler(f, nil))}
		test(t, f)
	})
}

func (f *fixture) waitLeadership(ctx context.Context, shard int) (<-chan struct{}, error) {
	select {
	case <-f.deposed[shard]:
		<-ctx.Done()
		return nil, ctx.Err()
	default:
		return f.deposed[shard], nil
	}
}

func (f *fixture) Write(line []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.log.Write(line)
}

// start runs a job whose attempts return f.err.
func (f *fixture) start(j Job) {
	began := time.Now()
	go f.Run(f.t.Context(), j, func(context.Context) error {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.attempts = append(f.attempts, time.Since(began))
		return f.err
	}, "shard", 7)
}

// advance lets time pass in which attempts return err. It returns when those began.
func (f *fixture) advance(d time.Duration, err error) []time.Duration {
	f.mu.Lock()
	f.attempts, f.err = nil, err
	f.mu.Unlock()
	time.Sleep(d) // virtual time
	synctest.Wait()
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.attempts
}

// gauges returns the values of parley_job_<metric>_seconds, by job.
func (f *fixture) gauges(metric string) map[string]float64 {
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(f)
	families, err := registry.Gather()
	require.NoError(f.t, err)
	values := make(map[string]float64)
	for _, family := range families {
		if family.GetName() == "parley_job_"+metric+"_seconds" {
			for _, m := range family.GetMetric() {
				values[m.GetLabel()[0].GetValue()] = m.GetGauge().GetValue()
			}
		}
	}
	return values
}

func (f *fixture) ages() map[string]float64 { return f.gauges("last_success_age") }

func TestJobRunsAfterItsDelayAndThenAtItsInterval(t *testing.T) {
	bubble(t, func(t *testing.T, f *fixture) {
		const day = 24 * time.Hour
		f.start(Job{Name: "daily", Interval: day, Delay: time.Hour})
		require.Empty(t, f.advance(time.Minute, nil))
		require.Equal(t, map[string]float64{"daily": 60}, f.ages(), "it counts from the start")
		require.Equal(t, []time.Duration{time.Hour, day + time.Hour}, f.advance(2*day-time.Minute, nil))
		require.Equal(t, map[string]float64{"daily": 23 * 3600}, f.ages())
		require.Equal(t, map[string]float64{"daily": 24 * 3600}, f.gauges("interval"))
	})
}

func TestFailingJobBacksOffWarnsOnceAndRecovers(t *testing.T) {
	bubble(t, func(t *testing.T, f *fixture) {
		f.start(Job{Name: "x", Failure: "cannot x", Interval: time.Hour, Delay: time.Second, MaxBackoff: 20 * time.Second})
		at := f.advance(10*time.Minute, errBroken)
		require.InEpsilon(t, time.Second, at[1]-at[0], 0.31)
		require.InEpsilon(t, 20*time.Second, at[len(at)-1]-at[len(at)-2], 0.31)
		require.Equal(t, map[string]float64{"x": 600}, f.ages())
		require.Equal(t, 1, strings.Count(f.log.String(), `level=WARN msg="cannot x" shard=7`), f.log.String())

		require.Len(t, f.advance(time.Minute, nil), 1)
		require.Less(t, f.ages()["x"], 60.0)
		require.Contains(t, f.log.String(), `msg="resolved: cannot x"`)

		at = f.advance(time.Hour, errBroken)
		require.InEpsilon(t, time.Second, at[1]-at[0], 0.31, "a success resets the backoff")
	})
}

func TestSignalStartsAnAttemptEarly(t *testing.T) {
	bubble(t, func(t *testing.T, f *fixture) {
		j := Job{Name: "x", Interval: time.Hour, Delay: time.Hour, Wake: NewSignal()}
		j.Wake.Send()
		j.Wake.Send()
		var attempts int
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		f.Run(ctx, j, func(context.Context) error {
			if attempts++; attempts == 1 {
				j.Wake.Send()
			}
			return nil
		})
		require.Equal(t, 2, attempts, "one for the signals before an attempt, and one for that during it")
	})
}

func TestMetricsShowTheWorstShardThatTheNodeStillLeads(t *testing.T) {
	bubble(t, func(t *testing.T, f *fixture) {
		j := Job{Name: "x", Failure: "cannot x", Interval: time.Second}
		go f.RunPerShard(t.Context(), 2, j, func(ctx context.Context, shard int) error {
			if shard == 1 {
				<-ctx.Done() // it hangs
			}
			return ctx.Err()
		})
		f.advance(time.Minute, nil)
		require.Equal(t, map[string]float64{"x": 60}, f.ages())

		close(f.deposed[1])
		f.advance(time.Second, nil)
		require.Equal(t, map[string]float64{"x": 0}, f.ages())

		close(f.deposed[0])
		f.advance(time.Second, nil)
		require.Empty(t, f.ages())
		require.Empty(t, f.gauges("interval"))
		require.Empty(t, f.log.String(), "an interrupted attempt has not failed")
	})
}

func TestProgressCountsUnlessTheAttemptFails(t *testing.T) {
	bubble(t, func(t *testing.T, f *fixture) {
		ReportProgress(t.Context()) // outside an attempt
		steps := make(chan error)
		defer close(steps)
		go f.Run(t.Context(), Job{Name: "x", Interval: time.Second}, func(ctx context.Context) error {
			for err := range steps {
				if err != nil {
					return err
				}
				ReportProgress(ctx)
			}
			return nil
		})
		f.advance(time.Hour, nil)
		steps <- nil
		f.advance(time.Minute, nil)
		require.Equal(t, map[string]float64{"x": 60}, f.ages())
		steps <- errBroken
		f.advance(time.Minute, nil)
		require.Equal(t, map[string]float64{"x": 3720}, f.ages())
	})
}
