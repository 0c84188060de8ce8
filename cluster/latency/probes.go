package latency

import (
	"context"
	"math"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/slo"
)

// AddProbe counts a probe of another region under a kind for which slo.IsProbe is true. elapsed is 0 unless the probe
// has succeeded.
func (rec *Recorder) AddProbe(start time.Time, to, what string, elapsed time.Duration) {
	if elapsed == 0 {
		rec.requests.AddFailure(start, to, rec.cfg.Region, what)
		return
	}
	rec.requests.Add(start, to, rec.cfg.Region, 0, slo.Timing{What: what, Time: elapsed})
}

// LatestProbes returns, by target, the kind of the latest probes that this region has stored within a time. If their
// minute has skipped probes and others, it returns a kind of the others.
func (rec *Recorder) LatestProbes(ctx context.Context, within time.Duration) (map[string]string, error) {
	kinds, minutes := make(map[string]string), make(map[string]int64)
	from := rec.cfg.Now().Add(-within).Unix() / 60
	err := rec.readFromLeader(ctx, 0, from, math.MaxInt64, func(part *logpb.Measurements) error {
		for _, m := range part.GetMinutes() { // in order
			for _, c := range m.GetCells() {
				to := c.GetFrom()
				if slo.IsProbe(c.GetWhat()) && (m.GetMinute() > minutes[to] || slo.SkipReason(kinds[to]) != "") {
					kinds[to], minutes[to] = c.GetWhat(), m.GetMinute()
				}
			}
		}
		return nil
	})
	return kinds, err
}
