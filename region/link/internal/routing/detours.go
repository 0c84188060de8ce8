package routing

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// Detours says which regions may carry the traffic between two others. The zero value permits all.
type Detours struct {
	Disabled bool     // this region neither takes nor carries detours
	Via      []string // the regions that may carry detours, which may include this one; empty for all
}

func (d Detours) permit(region string) bool {
	return !d.Disabled && (len(d.Via) == 0 || slices.Contains(d.Via, region))
}

// SetDetours replaces Options.Detours. Detours and tunnels that are no longer permitted end within seconds.
func (t *Table) SetDetours(d Detours) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.detours = d
}

// probeSender returns the name of this region, or "" if no paths need to be probed: a detour needs three regions.
func (t *Table) probeSender() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.region == "" || t.detours.Disabled || len(t.routers) < 2 {
		return ""
	}
	return t.region
}

// mayDetourVia reports whether this region may send its traffic through the given region.
func (t *Table) mayDetourVia(region string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.routers[region] != nil && t.detours.permit(region)
}

// mayTunnel reports whether this region may carry the traffic between two others.
func (t *Table) mayTunnel(from, to string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.region != "" && t.detours.permit(t.region) && from != to && t.routers[from] != nil &&
		t.routers[to] != nil
}

// detour is the offer of a third region to carry traffic.
type detour struct {
	via       *Router
	roundTrip time.Duration // the sum of both legs
}

// detoursTo returns the permitted detours to a region, fastest first. It includes only detours on which both legs work.
func (t *Table) detoursTo(region string) []detour {
	var all []detour
	for name, r := range t.all() {
		health := r.direct.health()
		if name == region || !health.works() || !t.mayDetourVia(name) {
			continue
		}

		i := slices.IndexFunc(health.offers, func(o *linkpb.TunnelOffer) bool { return o.GetRegion() == region })
		if i >= 0 {
			secondLeg := min(max(health.offers[i].GetRoundTripMicros(), 0), probeTimeout.Microseconds())
			all = append(all, detour{r, health.roundTrip + time.Duration(secondLeg)*time.Microsecond})
		}
	}

	slices.SortFunc(all, func(a, b detour) int {
		return cmp.Or(cmp.Compare(a.roundTrip, b.roundTrip), strings.Compare(a.via.to, b.via.to))
	})
	return all
}

// newPath returns the detour as a path to a region that has the given number of nodes. The path's tunnels use the
// direct link to the third region, so that detours are never nested. Its addresses are only labels: the third region
// dials the addresses in its own configuration.
func (d detour) newPath(to string, nodes int, pace *Pace) (*path, error) {
	table := d.via.table
	labels := make([]string, nodes)
	for i := range labels {
		labels[i] = fmt.Sprintf("node %d of %s via %s", i+1, to, d.via.to)
	}

	network := transport.Through(table.opts.Network, func(ctx context.Context, label string) (net.Conn, error) {
		skip := uint32(slices.Index(labels, label))
		return dialTunnel(ctx, d.via.direct.conn,
			&linkpb.TunnelRequest{Region: table.probeSender(), To: to, Skip: skip}, label)
	})
	return newPath(network, to, d.via.to, labels, pace)
}
