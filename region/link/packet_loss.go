package link

import (
	"context"

	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// Both ends of a link ask for BBR, which keeps its speed when packets are lost at random: the router, and the peer port
// in package cluster. Both also count what they lose. Rows travel on the connection that their reader has dialed, so
// the reader learns of their loss from a greeting.

// PacketLoss returns the meter of the packets that this node sends to other regions.
func (l *Links) PacketLoss() *transport.LossMeter { return l.routes.PacketLoss() }

// watchLoss counts the loss on a call's connection, which ends in the region nextHop. On a detour, that is the third
// region.
func (s *Service) watchLoss(ctx context.Context, nextHop string) {
	if l := s.links.Load(); l != nil && l.allPeers()[nextHop] != nil {
		l.PacketLoss().Watch(rpc.ConnOf(ctx), nextHop)
	}
}

// lossTo returns this node's recent packet loss on the direct link to a region, or nil.
func (s *Service) lossTo(region string) *linkpb.PacketLoss {
	l := s.links.Load()
	if l == nil {
		return nil
	}

	for _, loss := range l.PacketLoss().Recent() {
		if loss.To == region {
			return &linkpb.PacketLoss{Percent: loss.Percent, LacksBbr: loss.LacksBBR}
		}
	}
	return nil
}
