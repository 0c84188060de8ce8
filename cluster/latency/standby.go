package latency

import (
	"slices"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/peers"
)

// While a standby serves a region's users, they get their messages there. What the region itself receives meanwhile,
// or catches up on afterward, only updates its replicas.

// minBacklogAge is the age from which an arriving event may be part of a backlog.
const minBacklogAge = time.Second

// standbyState is what a node knows about its region's standby. The zero value means that there is none.
type standbyState struct {
	exists      bool
	answeredAt  time.Time // zero while it is silent, and before its first answer
	isServing   bool      // it serves this region's users
	servedUntil time.Time // when it last stopped serving them; zero if it never has
}

// hasDelivered reports whether the standby, rather than this region, delivered an event that was accepted at a time.
func (s standbyState) hasDelivered(acceptedAt time.Time) bool {
	return s.isServing || acceptedAt.Before(s.servedUntil)
}

// hasAnsweredWithin reports whether the state is at most of a certain age. It is true without a standby.
func (s standbyState) hasAnsweredWithin(age time.Duration) bool {
	return !s.exists || time.Since(s.answeredAt) <= age
}

// standbyView derives a standbyState from the standby's answers. It is safe for concurrent use.
type standbyView struct {
	mu        sync.Mutex
	state     standbyState
	isNew     bool  // in its latest answer, the standby didn't know of its role yet
	createdAt int64 // Since of the decision with which it then accepted the role. That was no return of users
}

func (v *standbyView) get() standbyState {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.state
}

// update applies what the standby of a region last sent about itself.
func (v *standbyView) update(region string, info peers.Info) {
	v.mu.Lock()
	defer v.mu.Unlock()

	v.state = standbyState{exists: true}
	if info.IsKnown && info.SilentSince.IsZero() {
		v.state.answeredAt = info.AnsweredAt
	}

	i := slices.IndexFunc(info.Failovers, func(f *logpb.Failover) bool { return f.GetRegion() == region })
	if i < 0 {
		v.isNew = info.IsKnown
		return
	}
	decision := info.Failovers[i]
	if v.isNew {
		v.isNew = false
		v.createdAt = decision.GetSince()
	}

	switch {
	case decision.GetActive() && info.SilentSince.IsZero():
		v.state.isServing = true
	case decision.GetActive(): // a region serves its own users while its standby is unreachable
		v.state.servedUntil = info.SilentSince
	case decision.GetSince() != v.createdAt:
		v.state.servedUntil = time.UnixMilli(decision.GetSince())
	}
}

// watchStandby keeps the view of the standby current until the recorder is closed.
func (rec *Recorder) watchStandby() {
	for {
		select {
		case <-clock.Tick(reportInterval):
			rec.observeStandby()
		case <-rec.ctx.Done():
			return
		}
	}
}

// observeStandby updates the view of the standby, if the region has one.
func (rec *Recorder) observeStandby() {
	if name := rec.region.Standby.Name(); name != "" {
		rec.standby.update(rec.cfg.Region, rec.region.Peers.Info(name))
	}
}
