package turn

import (
	"errors"
	"math/rand/v2"
	"net"
	"net/netip"
	"sync"
	"syscall"
	"time"

	pion "github.com/pion/turn/v5"
	"golang.org/x/time/rate"
)

var (
	errTCP         = errors.New("TCP allocations are not supported")
	errUnsupported = errors.New("a particular port or address family cannot be requested")
	errQuota       = errors.New("the user has too many allocations")
	errNoPort      = errors.New("all ports are in use")
)

// quota is what a user's allocations share.
type quota struct {
	allocations int // guarded by relay.mu
	bytes       *rate.Limiter
}

// Validate implements pion.RelayAddressGenerator.
func (*relay) Validate() error { return nil }

// AllocateListener implements pion.RelayAddressGenerator. It refuses.
func (r *relay) AllocateListener(pion.AllocateListenerConfig) (net.Listener, net.Addr, error) {
	r.metrics.refuse(tcpAllocation)
	return nil, nil, errTCP
}

// AllocateConn implements pion.RelayAddressGenerator. It refuses.
func (r *relay) AllocateConn(pion.AllocateConnConfig) (net.Conn, error) {
	r.metrics.refuse(tcpAllocation)
	return nil, errTCP
}

// AllocatePacketConn implements pion.RelayAddressGenerator. It opens a free port of the range.
func (r *relay) AllocatePacketConn(request pion.AllocateListenerConfig) (net.PacketConn, net.Addr, error) {
	// Pion looks for an even port without naming the user. Browsers ask for neither that nor a reserved port.
	if request.UserID == "" || request.RequestedPort != 0 || request.Network != r.network {
		return nil, nil, errUnsupported
	}
	conn, err := r.openPort()
	if err != nil {
		return nil, nil, err
	}
	a := &allocation{
		UDPConn: conn,
		relay:   r,
		user:    pseudonymIn(request.UserID),
		holder:  r.holders.find(request.UserID),
		port:    addrPortOf(conn.LocalAddr()).Port(),
	}
	if err := r.add(a); err != nil {
		return nil, nil, errors.Join(err, conn.Close())
	}
	return a, net.UDPAddrFromAddrPort(netip.AddrPortFrom(r.peers.public, a.port)), nil
}

// openPort tries the ports in turn, from a random one.
func (r *relay) openPort() (*net.UDPConn, error) {
	ports, err := r.peers.ports(), errNoPort
	for i, first := 0, rand.IntN(ports); i < ports; i++ { //nolint:gosec // permissions protect a port, not secrecy
		port := r.peers.minPort + uint16((first+i)%ports)
		r.mu.Lock()
		isTaken := r.allocations[port] != nil
		r.mu.Unlock()
		if isTaken {
			continue
		}

		conn, failure := net.ListenUDP(r.network, net.UDPAddrFromAddrPort(netip.AddrPortFrom(r.bind, port)))
		if failure == nil {
			return conn, nil
		}
		if !errors.Is(failure, syscall.EADDRINUSE) {
			err = failure
			break
		}
	}

	r.metrics.refuse(noPort)
	r.mu.Lock()
	wasFull := r.isFull
	r.isFull = true
	r.mu.Unlock()
	if !wasFull {
		r.log.Warn("the TURN relay cannot open a port: new calls may fail; widen turn.min_port to turn.max_port",
			"err", err)
	}

	return nil, err
}

// isBelowQuota is pion's QuotaHandler. It gives the client the right error code; add has the last word.
func (r *relay) isBelowQuota(userID, _ string, _ net.Addr) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.hasRoomFor(pseudonymIn(userID))
}

// hasRoomFor reports whether a user may have another allocation. The caller holds r.mu.
func (r *relay) hasRoomFor(user string) bool {
	if q := r.users[user]; q != nil && q.allocations >= r.rules().allocationsPerUser {
		r.metrics.refuse(tooManyAllocations)
		return false
	}
	return true
}

// add counts an allocation against its user's quota.
func (r *relay) add(a *allocation) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.isClosed:
		return net.ErrClosed
	case !r.hasRoomFor(a.user):
		return errQuota
	}

	a.quota = r.users[a.user]
	if a.quota == nil {
		perSecond := r.rules().bytesPerSecond
		a.quota = &quota{bytes: rate.NewLimiter(rate.Limit(perSecond), perSecond)}
		r.users[a.user] = a.quota
	}

	a.quota.allocations++
	r.allocations[a.port] = a
	r.metrics.allocations.Inc()
	return nil
}

func (r *relay) remove(a *allocation) {
	r.mu.Lock()
	defer r.mu.Unlock()
	a.quota.allocations--
	if a.quota.allocations == 0 {
		delete(r.users, a.user)
	}
	delete(r.allocations, a.port)
	r.isFull = r.isFull && len(r.allocations) > r.peers.ports()/2
	r.metrics.allocations.Dec()
}

// allocation is the socket through which a client exchanges packets with its peers. It drops those that it refuses.
type allocation struct {
	*net.UDPConn
	relay     *relay
	user      string
	holder    *holder
	port      uint16
	quota     *quota
	permitted sync.Map // of netip.Addr: the peers that the client has a permission for
	closing   sync.Once
}

// onPermission returns pion's handler for a permission that is created or deleted.
func (r *relay) onPermission(isCreated bool) func(_, _ net.Addr, _, _, _ string, relayed net.Addr, peer net.IP) {
	return func(_, _ net.Addr, _, _, _ string, relayed net.Addr, peer net.IP) {
		r.mu.Lock()
		a := r.allocations[addrPortOf(relayed).Port()]
		r.mu.Unlock()
		address, _ := netip.AddrFromSlice(peer) // pion has parsed it
		switch {
		case a == nil:
		case isCreated:
			a.permitted.Store(address.Unmap(), true)
		default:
			a.permitted.Delete(address.Unmap())
		}
	}
}

// WriteTo sends a packet to a peer. A packet for another allocation stays on the machine, because many NATs don't
// route from a machine to its own public address.
func (a *allocation) WriteTo(packet []byte, to net.Addr) (int, error) {
	peer := addrPortOf(to)
	if !a.admits(peer, len(packet)) {
		return len(packet), nil
	}
	if peer.Addr() == a.relay.peers.public {
		peer = netip.AddrPortFrom(a.relay.local, peer.Port())
	}
	a.relay.metrics.toPeers.Add(float64(len(packet)))
	return a.WriteToUDPAddrPort(packet, peer)
}

// ReadFrom returns the next packet from a peer.
func (a *allocation) ReadFrom(packet []byte) (int, net.Addr, error) {
	for {
		n, peer, err := a.ReadFromUDPAddrPort(packet)
		if err != nil {
			return 0, nil, err
		}
		if peer.Addr().Unmap() == a.relay.local {
			peer = netip.AddrPortFrom(a.relay.peers.public, peer.Port())
		}
		// Pion would drop a stranger's packet too, but only after it has used up the user's bandwidth.
		if _, isPermitted := a.permitted.Load(peer.Addr().Unmap()); isPermitted && a.admits(peer, n) {
			a.relay.metrics.fromPeers.Add(float64(n))
			return n, net.UDPAddrFromAddrPort(peer), nil
		}
	}
}

// admits decides about one packet, and charges it to the user.
func (a *allocation) admits(peer netip.AddrPort, size int) bool {
	why := a.relay.peers.refusal(peer, a.relay.rules().allowed)
	if isRevoked, _ := a.holder.verdict(packetVerdictLife); isRevoked {
		why = revokedToken
	}
	if why == "" && !a.quota.bytes.AllowN(time.Now(), size) {
		why = tooManyBytes
	}
	if why != "" {
		a.relay.metrics.refuse(why)
	}
	return why == ""
}

// Close frees the port. Later calls do nothing.
func (a *allocation) Close() (err error) {
	a.closing.Do(func() {
		a.relay.remove(a) // first, because the port can be allocated again once it is closed
		err = a.UDPConn.Close()
	})
	return err
}
