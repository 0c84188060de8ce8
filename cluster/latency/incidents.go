package latency

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

const (
	// maxIncidents bounds the incidents that are kept while the log cannot be written. The oldest are dropped.
	maxIncidents = 1000
	// incidentRefresh is how often an ongoing incident is written again. If this node crashes, the incident's recorded
	// end is early by at most this interval.
	incidentRefresh = 5 * time.Second
)

// incident is an incident that is ongoing or is not written yet. Its times are monotonic readings, so that a wall clock
// that jumps does not change its length.
type incident struct {
	slo.Incident // Start is set for the first write and never changes, because it identifies the record

	began, ended time.Time // ended is zero while the incident continues
	writtenAt    time.Time
}

// AddIncident records an incident that has just ended. lasted is its duration, which is 0 for a momentary incident.
func (rec *Recorder) AddIncident(i slo.Incident, lasted time.Duration) {
	rec.BeginIncident(i, lasted)()
}

// BeginIncident records an incident that has lasted for some time, and continues until end is called. The recorder
// sets its times, observer and text, and its region unless it has one.
func (rec *Recorder) BeginIncident(x slo.Incident, lasted time.Duration) (end func()) {
	if rec == nil {
		return func() {}
	}

	x.Region = cmp.Or(x.Region, rec.cfg.Region)
	x.Observer = rec.cfg.Node
	x.Text = x.Describe()
	i := &incident{Incident: x, began: time.Now().Add(-lasted)}

	rec.mu.Lock()
	defer rec.mu.Unlock()
	if len(rec.incidents) == maxIncidents {
		rec.incidents = rec.incidents[1:]
	}
	rec.incidents = append(rec.incidents, i)

	return func() {
		rec.mu.Lock()
		defer rec.mu.Unlock()
		if i.ended.IsZero() {
			i.ended = time.Now()
		}
	}
}

// keepWritingIncidents writes incidents soon after they begin or end, until the recorder is closed.
func (rec *Recorder) keepWritingIncidents() {
	for {
		select {
		case <-clock.Tick(min(reportInterval, rec.cfg.WriteInterval)):
			rec.writeIncidents(rec.ctx, false)
		case <-rec.ctx.Done():
			ctx, cancel := context.WithTimeout(context.WithoutCancel(rec.ctx), closeTimeout)
			rec.writeIncidents(ctx, true)
			cancel()
			return
		}
	}
}

// writeIncidents writes the incidents that have ended, which it then forgets, and the ongoing incidents that are due
// for a refresh. The last write before the node stops ends all of them.
func (rec *Recorder) writeIncidents(ctx context.Context, isLast bool) {
	m := &logpb.Measurements{By: rec.cfg.Node}
	hasEnded := make(map[*incident]bool)

	rec.mu.Lock()
	now := time.Now()
	for _, i := range rec.incidents {
		until := cmp.Or(i.ended, now)
		if i.ended.IsZero() && !isLast && now.Sub(i.writtenAt) < incidentRefresh {
			continue
		}

		i.IsOngoing = i.ended.IsZero() && !isLast
		if i.Start.IsZero() {
			i.Start = rec.cfg.MajorityTime().Add(-now.Sub(i.began))
		}
		i.End = i.Start.Add(until.Sub(i.began))
		hasEnded[i] = !i.IsOngoing
		m.Incidents = append(m.Incidents, slo.PackIncident(i.Incident))
	}
	rec.mu.Unlock()

	if len(hasEnded) == 0 || appendMeasurements(ctx, rec.region.Shards()[0], m) != nil {
		return
	}

	rec.mu.Lock()
	defer rec.mu.Unlock()
	for i := range hasEnded {
		i.writtenAt = now
	}
	rec.incidents = slices.DeleteFunc(rec.incidents, func(i *incident) bool { return hasEnded[i] })
}
