package link

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/link/linkpb"
	"github.com/parley-chat/parley/region/shard"
)

// Status describes the link to a region.
type Status struct {
	Region    string
	Node      string        // the node that answers there; "" if there is none, or if the region cannot be read
	URL       string        // for clients of the region, as last received
	Via       string        // the region that carries a detour; "" for the direct link
	RoundTrip time.Duration // to that node
	Lag       uint64        // rows of the logs there that this region has not processed yet
	Err       error         // why the node or the lag is unknown

	IsCongested       bool // data is queuing on the link, so Lag may be a few seconds old
	DropsLargePackets bool // on the direct link

	// LossPercent is the share of that node's packets to this region that the direct link has recently lost, or 0.
	LossPercent float64
	LacksBBR    bool // that node sent them without BBR

	HasSendHook *bool // whether that node has a send hook; nil if it is unknown
}

// Statuses returns the status of the links to all other regions, by name. A region that does not answer before ctx
// ends has an error.
func (l *Links) Statuses(ctx context.Context) []Status {
	all, _ := fanout.All(ctx, askTimeout, l.sortedPeers(), func(ctx context.Context, p *peer) (Status, error) {
		return l.status(ctx, p), nil
	})
	return all
}

// Stuck returns the errors that keep this node from reading regions that respond, by region. It covers only the shards
// that this node leads.
func (l *Links) Stuck() map[string]error {
	errs := make(map[string]error)
	for name, p := range l.allPeers() {
		if err := p.failures.stuckOn(time.Now()); err != nil {
			errs[name] = err
		}
	}
	return errs
}

const (
	noAnswer       = "no node is responding"
	noRemoteLeader = "the remote commit log has no leader"
)

func (l *Links) status(ctx context.Context, p *peer) Status {
	s := l.measure(ctx, p)
	if err := p.checkRollback(); err != nil && s.Err != nil {
		s.Err = err
	}
	if s.Err != nil && !errors.Is(s.Err, errLagUnknown) {
		s.IsCongested = false // congestion isn't the cause
	}
	return s
}

func (l *Links) measure(ctx context.Context, p *peer) (s Status) {
	defer func() { // last, because the greeting below may be the first that succeeds
		p.mu.Lock()
		defer p.mu.Unlock()
		s.URL = p.url
	}()

	s.Via = p.conn.Route().Via()
	s.DropsLargePackets = p.conn.DirectDropsLargePackets()
	p.mu.Lock()
	s.Region = p.name
	s.Err = p.refusal
	p.mu.Unlock()
	if s.Err = cmp.Or(p.checkVersion(), s.Err); s.Err != nil {
		return s
	}

	var reply *linkpb.GreetReply
	if p.conn.Pace().IsCongested() {
		reply, s.Err = p.recallStatus(&s)
	} else {
		reply, s.Err = p.askForStatus(ctx, &s)
	}
	if s.Err != nil {
		return s
	}

	s.LossPercent = reply.GetLoss().GetPercent()
	s.LacksBBR = reply.GetLoss().GetLacksBbr()
	if reply != nil {
		s.HasSendHook = reply.HasSendHook
	}

	shards := l.region.Shards()
	if shardCount := len(reply.GetLastRows()); shardCount != len(shards) {
		s.Node = "" // the node cannot be used
		s.RoundTrip = 0
		s.Err = fmt.Errorf(
			"the commit log of %s has %d shards, but %s has %d: bootstrap all regions with the same log.shards",
			p.name, shardCount, l.region.Name(), len(shards))
		return s
	}

	for i, shard := range shards {
		position, err := shard.LinkPosition(ctx, p.name)
		if err != nil {
			s.Err = plainError(err, "the local commit log has no leader")
			return s
		}
		if end := reply.GetLastRows()[i]; end > position.GetRow() {
			s.Lag += end - position.GetRow()
		}
	}

	return s
}

// askForStatus sets the node and the round trip of s, and returns the region's positions.
func (p *peer) askForStatus(ctx context.Context, s *Status) (*linkpb.GreetReply, error) {
	ctx, cancel, err := p.whileReachable(ctx)
	if err != nil {
		return nil, plainError(err, noAnswer)
	}
	defer cancel()

	var (
		positions    *linkpb.GreetReply
		positionsErr error
		asking       sync.WaitGroup // in parallel, because there may be no time for two round trips
	)
	pending, endPending := context.WithCancel(ctx)
	asking.Go(func() {
		defer endPending()
		positions, positionsErr = p.requestPositions(ctx)
	})

	start := time.Now()
	reply, err := p.greet(ctx)
	roundTrip := time.Since(start)
	isLinkClear := err == nil && p.answersAgain(pending)
	asking.Wait()
	if err != nil {
		return nil, p.blameCongestion(ctx, s, plainError(err, noAnswer))
	}

	s.Node = reply.GetNode()
	s.RoundTrip = roundTrip
	if positionsErr == nil {
		return positions, nil
	}

	err = plainError(positionsErr, noRemoteLeader)
	if isLinkClear {
		return nil, err
	}
	return nil, p.blameCongestion(ctx, s, err)
}

// positionsTime is how much longer than a greeting a healthy region may take to report its positions.
const positionsTime = 250 * time.Millisecond

// answersAgain waits for positionsTime, and reports whether the region answers another greeting before ctx ends. If it
// does, the link isn't what holds up the positions. The first greeting can't show that, because it may have been just
// ahead of a backlog or a lost packet.
func (p *peer) answersAgain(ctx context.Context) bool {
	if !retry.Sleep(ctx, positionsTime) {
		return false
	}
	_, err := p.client.Greet(ctx, &linkpb.GreetRequest{})
	return err == nil
}

// blameCongestion returns err, unless the request has timed out on a congested link. In that case, it fills in s from
// memory, and returns why the lag is unknown.
func (p *peer) blameCongestion(ctx context.Context, s *Status, err error) error {
	if ctx.Err() == nil || p.conn.IsUnreachable() || p.conn.Route().DropsLargePackets() {
		return err
	}

	if !p.conn.Pace().NoteLateGreeting() {
		return err
	}

	_, err = p.recallStatus(s)
	return cmp.Or(err, errLagUnknown)
}

// recallStatus is askForStatus for a congested link. It sends no request.
func (p *peer) recallStatus(s *Status) (*linkpb.GreetReply, error) {
	sample := p.latestLag()
	p.mu.Lock()
	defer p.mu.Unlock()
	s.IsCongested = true
	s.Node = p.node
	s.RoundTrip = max(sample.roundTrip, p.roundTrip)
	return sample.positions, sample.err
}

// plainError replaces ErrUnavailable with a description of what is unavailable.
func plainError(err error, unavailable string) error {
	if errors.Is(err, shard.ErrUnavailable) {
		return errors.New(unavailable)
	}
	return err
}
