package edge

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/parley-chat/parley/edge/internal/connection"
	"github.com/parley-chat/parley/edge/internal/limits"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/retry"
)

// A drained region refuses nobody. Once DNS has stopped naming it, each connection that it only relays gets a goaway.
// Its own users get theirs when a standby takes over (failover.go), and otherwise stay, because no other region could
// serve them. A client that comes back stays too, so that one without another address doesn't loop.

const (
	// drainCheckInterval is how often a node checks whether its region's drain is due.
	drainCheckInterval = time.Second
	// maintenanceReason is the reason in the goaway of a drained region.
	maintenanceReason = "this region is being taken out of service"
)

// checkInService returns an error while GeoDNS should send clients to other regions.
func (s *Server) checkInService() error {
	switch own := s.region.Name(); {
	case s.region.Peers.IsRetired(own):
		return errors.New("the region was removed")
	case s.region.Peers.IsWithdrawn(own):
		return errors.New("the region is drained")
	}
	return nil
}

// offeredRegions returns the regions that clients should use, sorted by name.
func (s *Server) offeredRegions() []wire.Place {
	isWithdrawn := func(p wire.Place) bool { return s.region.Peers.IsWithdrawn(p.Name) }
	return slices.DeleteFunc(slices.Clone(s.cfg.RegionURLs()), isWithdrawn)
}

// destinations returns the offered regions for a goaway. A client whose region isn't among them goes to the first, so
// a withdrawn region sorts them by their distance.
func (s *Server) destinations() []wire.Place {
	places := s.offeredRegions()
	if !s.region.Peers.IsWithdrawn(s.region.Name()) {
		return places
	}

	nearest := s.region.Peers.Substitutes()
	rank := func(p wire.Place) int {
		if i := slices.Index(nearest, p.Name); i >= 0 {
			return i
		}
		return len(nearest)
	}
	slices.SortStableFunc(places, func(a, b wire.Place) int { return cmp.Compare(rank(a), rank(b)) })
	return places
}

// trackRelayed adds a connection to those that a drain sends away, until untrack is called.
func (s *Server) trackRelayed(conn connection.Conn) (untrack func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.relayed[conn] = struct{}{}

	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.relayed, conn)
	}
}

// followDrain sends the relayed clients away whenever a drain of this region becomes due, until the server is closed.
func (s *Server) followDrain() {
	for wasDue := false; retry.Sleep(s.ctx, clock.UntilTick(drainCheckInterval)); {
		isDue := s.isDrainDue()
		if isDue && !wasDue {
			s.sendRelayedAway()
		}
		wasDue = isDue
	}
}

func (s *Server) isDrainDue() bool {
	own := s.region.Name()
	return s.region.Peers.IsDrainDue(own) && s.region.Peers.IsWithdrawn(own)
}

// sendRelayedAway sends a goaway to each client that is being relayed now. It stops if the drain ends.
func (s *Server) sendRelayedAway() {
	s.mu.Lock()
	clients := slices.Collect(maps.Keys(s.relayed))
	s.mu.Unlock()

	goaway := &wire.Goaway{
		Reason:  maintenanceReason,
		RetryMS: limits.MinReconnectDelay.Milliseconds(),
		Regions: s.destinations(),
	}
	s.log.Info("the region is drained: sending the clients that it relays to other regions", "clients", len(clients))
	for _, conn := range clients {
		if !s.awaitTurnToLeave() || !s.isDrainDue() {
			return
		}
		go conn.GoAway(goaway) // ends within sendqueue.CloseTimeout
	}
}

// awaitTurnToLeave waits until the other regions can take another client. It returns false if the server is closed.
func (s *Server) awaitTurnToLeave() bool {
	return s.reconnects.WaitToLeave(s.ctx, s.rules.Load().Limits.ReconnectsPerSecond)
}

// Clients returns how many signed-in clients are connected or relayed to this node, and how many have been in all.
func (s *Server) Clients() (present int, arrivals uint64) {
	departures := s.departures.Load() // first, so that it can't exceed arrivals
	arrivals = s.arrivals.Load()
	return int(arrivals - departures), arrivals
}
