package turn

import (
	"encoding/binary"
	"fmt"
	"net"
	"net/netip"
	"slices"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/transport"
)

// peerFilter decides whom the relay exchanges packets with on a client's behalf.
type peerFilter struct {
	public           netip.Addr   // the relay's address, as clients know it
	own              []netip.Addr // the machine's addresses at the start, including public
	broadcast        []netip.Addr // of its networks; these reach all of its own listeners too
	minPort, maxPort uint16
}

func newPeerFilter(t config.TURN) (peerFilter, error) {
	f := peerFilter{public: t.PublicAddress(), minPort: uint16(t.MinPort), maxPort: uint16(t.MaxPort)}
	f.own, f.broadcast = []netip.Addr{f.public}, []netip.Addr{netip.AddrFrom4([4]byte{255, 255, 255, 255})}
	if behindNAT, err := netip.ParseAddr(t.Address); err == nil {
		f.own = append(f.own, behindNAT.Unmap()) // in a container, no interface has it
	}

	interfaces, err := net.InterfaceAddrs()
	if err != nil {
		return f, fmt.Errorf("cannot list this machine's addresses: %w", err)
	}
	for _, a := range interfaces {
		if network, err := netip.ParsePrefix(a.String()); err == nil {
			f.addInterface(network)
		}
	}

	return f, nil
}

// addInterface records one of the machine's addresses, with the length of its network.
func (f *peerFilter) addInterface(network netip.Prefix) {
	f.own = append(f.own, network.Addr().Unmap())
	if network.Addr().Is4() && network.Bits() < 31 {
		last := network.Addr().As4()
		binary.BigEndian.PutUint32(last[:], binary.BigEndian.Uint32(last[:])|^uint32(0)>>network.Bits())
		f.broadcast = append(f.broadcast, netip.AddrFrom4(last))
	}
}

// ports returns the size of the port range.
func (f *peerFilter) ports() int { return int(f.maxPort-f.minPort) + 1 }

// allowsAddress reports whether any port of an address may be a peer. The relay's own address always may, so that
// both sides of a call can use one relay.
func (f *peerFilter) allowsAddress(a netip.Addr, allowed []netip.Prefix) bool {
	a = a.Unmap()
	if a.IsUnspecified() || a.IsMulticast() || slices.Contains(f.broadcast, a) {
		return false // these reach the machine itself
	}
	return a == f.public || transport.IsPublic(a) ||
		slices.ContainsFunc(allowed, func(network netip.Prefix) bool { return network.Contains(a) })
}

// refusal returns why packets can't be exchanged with a peer, or "" if they can.
func (f *peerFilter) refusal(peer netip.AddrPort, allowed []netip.Prefix) reason {
	a := peer.Addr().Unmap()
	switch {
	case !f.allowsAddress(a, allowed):
		return privateAddress
	case !f.isInRange(peer.Port()) && (a.IsLoopback() || slices.Contains(f.own, a)):
		return ownPort
	}
	return ""
}

func (f *peerFilter) isInRange(port uint16) bool { return port >= f.minPort && port <= f.maxPort }
