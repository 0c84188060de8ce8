package routing

import (
	"context"
	"time"

	"github.com/parley-chat/parley/internal/slo"
)

const (
	// DownAfter is how long the direct link must be unresponsive before it counts as down.
	DownAfter = 4 * time.Second
	// slowAfter is how long all of the link's round trips must be clearly longer than usual before it counts as slow.
	slowAfter = 3 * time.Second
	// A link is flapping after minStalls stalls, each within stallMemory of the previous one, and with a usual round
	// trip between them. A stall is a probe that fails, or takes minStall longer than usual.
	minStalls, stallMemory, minStall = 3, 5 * time.Second, 300 * time.Millisecond
	// usualDrift controls how fast the usual round trip rises: each slower probe raises it by 1/usualDrift of the
	// difference. So a longer route becomes the norm within a few hours.
	usualDrift = 10_000
)

// quality judges a direct link by its probes.
type quality struct {
	usual      time.Duration // the shortest round trip, roughly
	answeredAt time.Time     // the time of the latest answer; zero before the first
	slowSince  time.Time     // when the first of the consecutive slow probes was due
	slowProbes int           // consecutive slow probes, up to the latest

	isStalled             bool // the latest probe was a stall
	stalls                int
	firstStall, lastStall time.Time
}

// add adds an answered probe. Failed probes show up as a longer gap since the previous answer.
func (q *quality) add(answeredAt time.Time, roundTrip time.Duration) {
	if q.answeredAt.IsZero() {
		q.answeredAt = answeredAt
		q.usual = roundTrip
		return
	}

	isStall := roundTrip > q.usual+minStall || answeredAt.Sub(q.answeredAt) > q.usual+2*probeInterval+minStall
	if isStall && !q.isStalled {
		if q.answeredAt.Sub(q.lastStall) > stallMemory {
			q.stalls = 0
			q.firstStall = q.answeredAt
		}
		q.stalls++
	}
	q.isStalled = isStall
	if isStall {
		q.lastStall = answeredAt
	}
	if answeredAt.Sub(q.answeredAt) >= DownAfter || q.isSlow() {
		// A down or slow link is a separate incident, not flapping.
		q.stalls = 0
		q.lastStall = time.Time{}
	}

	if isClearlyFaster(q.usual, roundTrip) {
		q.slowProbes++
	} else {
		q.slowProbes = 0
	}
	if q.slowProbes == 1 {
		q.slowSince = q.answeredAt
	}

	q.answeredAt = answeredAt
	q.usual = min(roundTrip, q.usual+(roundTrip-q.usual)/usualDrift)
}

func (q *quality) isSlow() bool {
	return q.slowProbes > 1 && q.answeredAt.Sub(q.slowSince) >= slowAfter
}

// judge returns the kind of the link's incident and its start, or "". A link that has never answered has no incident.
func (q *quality) judge(now time.Time) (kind string, since time.Time) {
	switch {
	case q.answeredAt.IsZero():
		return "", time.Time{}
	case now.Sub(q.answeredAt) >= DownAfter:
		return slo.KindLinkDown, q.answeredAt
	case q.isSlow():
		return slo.KindLinkSlow, q.slowSince
	case q.stalls >= minStalls && now.Sub(q.lastStall) <= stallMemory:
		return slo.KindLinkFlapping, q.firstStall
	}
	return "", time.Time{}
}

// WatchQuality reports the incidents of the direct link until ctx ends, even while traffic takes a detour. It calls
// onIncident when one has lasted for some time, and the result of that call when the incident ends.
func (r *Router) WatchQuality(ctx context.Context, onIncident func(slo.Incident, time.Duration) (ended func())) {
	r.isWatched.Store(true)
	defer r.isWatched.Store(false)

	var (
		q       quality
		current string
		end     = func() {}
	)
	defer func() { end() }()

	for started := time.Now(); ; {
		before := time.Now()
		switch wasQuiet := r.pace.Wait(ctx, probeInterval, quietProbeInterval); {
		case ctx.Err() != nil:
			return
		case wasQuiet && !q.answeredAt.IsZero(): // no probes were due
			q = quality{usual: q.usual, answeredAt: time.Now()}
		case time.Since(before) > DownAfter/2: // this process was paused, and knows nothing of that time
			q = quality{}
			started = time.Now()
		}

		if h := r.direct.health(); h.answeredAt.After(q.answeredAt) && h.answeredAt.Add(-h.latest).After(started) {
			q.add(h.answeredAt, h.latest)
		}
		if kind, since := q.judge(time.Now()); kind != current {
			end()
			current = kind
			end = func() {}
			if kind != "" {
				end = onIncident(slo.Incident{Kind: kind, Peer: r.to}, time.Since(since))
			}
		}
		if current != "" {
			r.pace.Suspect()
		}
	}
}
