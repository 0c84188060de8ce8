package link

import (
	"errors"
	"time"

	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// On a congested link, a request waits behind the backlog for longer than parley status or Prometheus is willing to
// wait. So the node then asks for the other region's positions in the background, and the status uses the latest
// response.

// lagInterval is the pause between two requests for the positions.
const lagInterval = 2 * time.Second

var errLagUnknown = errors.New("the link is congested, and its lag has not been measured yet")

// lagSample is the result of a request for a region's positions.
type lagSample struct {
	positions *linkpb.GreetReply
	roundTrip time.Duration
	err       error
	period    int // of congestion, when the request ended
}

// watchLag asks for the region's positions while the link is congested.
func (p *peer) watchLag() {
	for {
		select {
		case <-p.conn.Pace().Congested():
		case <-p.ctx.Done():
			return
		}

		sample := p.sampleLag()
		p.mu.Lock()
		sample.period = p.conn.Pace().CongestionPeriod()
		p.lag = sample
		p.mu.Unlock()

		retry.Sleep(p.ctx, lagInterval)
	}
}

func (p *peer) sampleLag() lagSample {
	ctx, cancel := progress.WithTimeout(p.ctx, askTimeout)
	defer cancel()

	start := time.Now()
	route := p.conn.Route()
	positions, err := p.requestPositions(ctx)
	switch {
	case err == nil:
		return lagSample{positions: positions, roundTrip: time.Since(start)}
	case route != p.conn.Route() || !route.IsConnected():
		return lagSample{err: errLagUnknown}
	}
	return lagSample{err: plainError(err, noRemoteLeader)}
}

// latestLag returns the latest sample during this period of congestion.
func (p *peer) latestLag() lagSample {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.lag.period != p.conn.Pace().CongestionPeriod() {
		return lagSample{err: errLagUnknown}
	}
	return p.lag
}
