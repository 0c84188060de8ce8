package link

import (
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/link/internal/routing"
)

// Detours says which regions may carry the traffic between two others. The zero value permits all.
type Detours = routing.Detours

// ErrRerouted ends a call or a relay because traffic to its region takes another path now. A new attempt uses that
// path.
var ErrRerouted = routing.ErrRerouted

// SetDetours replaces Config.Detours. Detours and tunnels that are no longer permitted end within seconds.
func (l *Links) SetDetours(d Detours) { l.routes.SetDetours(d) }

// Via returns the region through which this node reaches another region, or "" for the direct link.
func (l *Links) Via(region string) string {
	if p := l.allPeers()[region]; p != nil {
		return p.conn.Route().Via()
	}
	return ""
}

// TakeTraffic returns the bytes to and from each other region since the last call, on the connections that this node
// has dialed. The sum over the nodes of all regions counts each byte once. It returns nothing before Follow.
func (l *Links) TakeTraffic() []*logpb.Traffic { return l.routes.TakeTraffic() }

// CarryDetours lets the regions of l reach each other through this node, as far as their Detours permit.
func (s *Service) CarryDetours(l *Links) {
	s.links.Store(l)
	s.tunnels.Carry(l.routes)
}

// Tunnels returns the number of tunnels through this node, by the region that has asked for them.
func (s *Service) Tunnels() map[string]int { return s.tunnels.Tunnels() }
