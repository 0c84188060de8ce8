package edge

import (
	"errors"
	"fmt"
	"time"

	"github.com/parley-chat/parley/edge/internal/connection"
	"github.com/parley-chat/parley/edge/internal/limits"
	"github.com/parley-chat/parley/edge/internal/request"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/shard"
)

// The reasons that clients get.
const (
	cutOffReason     = "this node cannot reach the rest of its region"
	hungDiskReason   = "this node is temporarily unavailable"
	rolledBackReason = "this region is temporarily unavailable"
)

// cutOff is a period in which this node cannot reach the leader of a shard that is not known to be lost, or in which
// its region waits for a recovery after a rollback. The node has no clients then: they could neither send nor receive,
// but would appear to be online, and no revocation would reach them. A hung disk also causes a cutOff.
//
// If the clients have nowhere else to go, the node only refuses new ones: see cutOffIfIrreplaceable.
type cutOff struct {
	limits.Outage

	reason string // for clients
	err    error  // for operators
}

func newCutOff(reason string, err error) *cutOff {
	return &cutOff{Outage: limits.Outage{Since: time.Now()}, reason: reason, err: err}
}

// cutOffFromLeader begins a cutOff for the first shard whose leader has become unreachable.
func (s *Server) cutOffFromLeader(number int) {
	err := fmt.Errorf("commit log shard %d has no leader that this node can reach", number)
	if s.cutOffIfIrreplaceable(cutOffReason, err) {
		s.log.Warn("shard leader is unreachable: keeping the clients, which no other node can serve", "shard", number)
		return
	}

	clients := s.beginCutOff(cutOffReason, err)
	s.log.Warn("shard leader is unreachable: sending clients to other nodes", "shard", number, "clients", clients)
}

// cutOffIfDiskHangs reports whether the node's disk hangs. If so, it begins a cutOff, unless one is in progress.
func (s *Server) cutOffIfDiskHangs() bool {
	if s.cfg.CheckDisk == nil {
		return false
	}

	err := s.cfg.CheckDisk()
	switch {
	case err == nil, s.IsCutOff():
	case s.cutOffIfIrreplaceable(hungDiskReason, err):
		s.log.Warn("the disk is not responding: keeping the clients, which no other node can serve")
	default:
		clients := s.beginCutOff(hungDiskReason, err)
		s.log.Warn("the disk is not responding: sending clients to other nodes", "clients", clients)
	}
	return err != nil
}

// cutOffIfRolledBack reports whether the region was rolled back. The first time, it begins a cutOff that never ends.
func (s *Server) cutOffIfRolledBack() bool {
	err := s.region.CheckRollback()
	if err != nil && !errors.Is(s.checkCutOff(), shard.ErrRolledBack) {
		clients := s.beginCutOff(rolledBackReason, err)
		s.log.Error("the region is out of service: sending clients to other regions", "err", err, "clients", clients)
	}
	return err != nil
}

// cutOffIfIrreplaceable reports whether only this node can serve its clients. If so, it begins a cutOff in which they
// stay connected. They miss nothing, because the region commits nothing without this node.
func (s *Server) cutOffIfIrreplaceable(reason string, err error) bool {
	if s.cfg.IsIrreplaceable == nil || !s.cfg.IsIrreplaceable() {
		return false
	}
	s.cutOff.Store(newCutOff(reason, err))
	return true
}

// beginCutOff sends all clients away at once, and returns their number. Their retry delays spread the load on the other
// nodes.
func (s *Server) beginCutOff(reason string, err error) int {
	s.mu.Lock()
	s.cutOff.Store(newCutOff(reason, err))
	clients := s.conns.all()
	s.mu.Unlock()

	places := s.cfg.RegionURLs()
	for _, conn := range clients {
		goaway := &wire.Goaway{Reason: reason, RetryMS: s.reconnectMS(), Regions: places}
		go conn.GoAway(goaway) // ends within sendqueue.CloseTimeout
	}
	return len(clients)
}

// IsCutOff reports whether the node refuses clients because it cannot reach the leader of a shard, its disk hangs,
// or its region was rolled back.
func (s *Server) IsCutOff() bool { return s.cutOff.Load() != nil }

// checkCutOff returns an error while the node is cut off.
func (s *Server) checkCutOff() error {
	if c := s.cutOff.Load(); c != nil {
		return c.err
	}
	return nil
}

// refuseCutOff returns the response to a hello while the node is cut off, and otherwise nil.
func (s *Server) refuseCutOff(h *clientHello) *helloRefusal {
	c := s.cutOff.Load()
	if c == nil {
		return nil
	}

	s.cfg.Latency.Failed(h.requestType(), h.receivedAt)
	delay := c.RetryDelay(s.rules.Load().Limits.ReconnectsPerSecond)
	return &helloRefusal{
		goaway: &wire.Goaway{Reason: c.reason, RetryMS: delay.Milliseconds(), Regions: s.cfg.RegionURLs()},
		end:    &connection.CloseError{Code: wire.CloseGoingAway, Reason: c.reason},
	}
}

// refuseRequest returns the response to an HTTP request during a cutOff.
func (s *Server) refuseRequest(c *cutOff) *wire.Error {
	e := request.Unavailable(0, c.reason)
	e.RetryMS = c.RetryDelay(s.rules.Load().Limits.ReconnectsPerSecond).Milliseconds()
	return e
}

// RefuseIfRolledBack implements api.Server.
func (s *Server) RefuseIfRolledBack() *wire.Error {
	if c := s.cutOff.Load(); c != nil && errors.Is(c.err, shard.ErrRolledBack) {
		return s.refuseRequest(c)
	}
	return nil
}
