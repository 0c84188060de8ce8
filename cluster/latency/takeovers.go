package latency

import (
	"context"
	"time"

	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Every region records when a standby serves another region's users, so that a report still knows of it while the
// standby is down, or after its removal.

// maxTakeoverRecord bounds the time in one record, because incidents expire based on their start time.
const maxTakeoverRecord = 24 * time.Hour

// takeover names a standby and the region whose users it serves.
type takeover struct{ standby, region string }

// takeoverRecord is the ongoing incident of a takeover.
type takeoverRecord struct {
	began time.Time // a monotonic reading
	end   func()
}

// takeoverLog turns takeovers into incidents.
type takeoverLog struct {
	recorder *Recorder
	ongoing  map[takeover]takeoverRecord
}

// recordTakeovers records takeovers as incidents until ctx ends.
func (rec *Recorder) recordTakeovers(ctx context.Context) {
	l := takeoverLog{recorder: rec, ongoing: make(map[takeover]takeoverRecord)}
	defer l.update(nil)

	for {
		select {
		case <-clock.Tick(reportInterval):
			l.update(rec.activeTakeovers())
		case <-ctx.Done():
			return
		}
	}
}

// activeTakeovers returns the takeovers by this region and by those that answer it, and how long each has lasted.
func (rec *Recorder) activeTakeovers() map[takeover]time.Duration {
	active := make(map[takeover]time.Duration)
	add := func(standby string, decisions []*logpb.Failover) {
		for _, f := range decisions {
			if f.GetActive() {
				active[takeover{standby, f.GetRegion()}] = rec.cfg.MajorityTime().Sub(time.UnixMilli(f.GetSince()))
			}
		}
	}

	add(rec.cfg.Region, rec.region.Failovers.Decisions())
	for _, name := range rec.region.Peers.Names() {
		if info := rec.region.Peers.Info(name); info.SilentSince.IsZero() {
			add(name, info.Failovers)
		}
	}
	return active
}

// update begins and ends incidents. An incident is dated from the standby's decision, so a change of leader leaves no
// gap.
func (l takeoverLog) update(active map[takeover]time.Duration) {
	for t, record := range l.ongoing {
		_, isActive := active[t]
		if isActive && time.Since(record.began) < maxTakeoverRecord {
			continue
		}

		record.end()
		delete(l.ongoing, t)
		if isActive {
			l.begin(t, 0)
		}
	}

	for t, lasted := range active {
		if _, ok := l.ongoing[t]; !ok {
			l.begin(t, min(max(lasted, 0), maxTakeoverRecord))
		}
	}
}

func (l takeoverLog) begin(t takeover, lasted time.Duration) {
	i := slo.Incident{Kind: slo.KindStandby, Region: t.standby, Peer: t.region}
	l.ongoing[t] = takeoverRecord{began: time.Now().Add(-lasted), end: l.recorder.BeginIncident(i, lasted)}
}
