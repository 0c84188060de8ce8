package turn

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"

	"github.com/pion/logging"
	"github.com/pion/stun/v4"
	pion "github.com/pion/turn/v5"
	"golang.org/x/time/rate"
)

// An allocation may ask for permissionBurst permissions at once, and permissionRate a second after that. Each one
// takes memory for ten minutes. A call needs one for each candidate of the other side.
const permissionRate, permissionBurst = 1, 200

// silent discards pion's log, which has a line with the client's address for every stray packet. The metrics count
// what the relay refuses.
var silent = &logging.DefaultLoggerFactory{Writer: io.Discard, DefaultLogLevel: logging.LogLevelDisabled}

// relay is a TURN server.
type relay struct {
	urls    []string
	rules   func() *rules
	peers   peerFilter
	network string         // udp4 or udp6
	bind    netip.Addr     // of allocations; unspecified for all addresses
	local   netip.Addr     // the address at which one allocation reaches another
	streams []net.Listener // TCP, and TLS if configured
	clients *connections
	holders *holders
	server  *pion.Server
	metrics *metrics
	log     *slog.Logger

	mu          sync.Mutex
	isClosed    bool
	isFull      bool // the warning about a lack of ports was logged
	allocations map[uint16]*allocation
	users       map[string]*quota        // those with an allocation
	permissions map[client]*rate.Limiter // of those with an allocation
}

// client identifies the other end of an allocation.
type client struct{ network, address string }

func clientAt(a net.Addr) client { return client{a.Network(), a.String()} }

func startRelay(ctx context.Context, c Config, rules func() *rules) (*relay, error) {
	peers, err := newPeerFilter(c.Settings)
	if err != nil {
		return nil, fmt.Errorf("turn: %w", err)
	}

	r := &relay{
		rules: rules, peers: peers, network: "udp4", metrics: newMetrics(c.Metrics), log: c.Logger,
		allocations: make(map[uint16]*allocation),
		users:       make(map[string]*quota),
		permissions: make(map[client]*rate.Limiter),
	}
	r.metrics.ports.Set(float64(peers.ports()))
	r.clients = newConnections(peers.ports(), r.metrics)
	r.holders = &holders{rules: rules, ask: askerFor(c), byID: make(map[string]*holder)}

	udp, err := r.listen(ctx, c)
	if err != nil {
		return nil, err
	}

	server := pion.ServerConfig{
		Realm:         "parley",
		LoggerFactory: silent,
		AuthHandler:   r.authenticator(),
		QuotaHandler:  r.isBelowQuota,
		EventHandler: pion.EventHandler{
			OnAuth: r.onAuth, OnAllocationCreated: r.onCreated, OnAllocationDeleted: r.onDeleted,
			OnPermissionCreated: r.onPermission(true), OnPermissionDeleted: r.onPermission(false),
		},
		PacketConnConfigs: []pion.PacketConnConfig{
			{PacketConn: vettingListener{udp, r.holders}, RelayAddressGenerator: r, PermissionHandler: r.permits},
		},
	}
	for _, l := range r.streams {
		server.ListenerConfigs = append(server.ListenerConfigs,
			pion.ListenerConfig{Listener: l, RelayAddressGenerator: r, PermissionHandler: r.permits})
	}

	if r.server, err = pion.NewServer(server); err != nil {
		return nil, errors.Join(fmt.Errorf("turn: %w", err), closeAll(r.streams), udp.Close())
	}
	return r, nil
}

// listen opens the listeners for clients, in the family of the public address, and sets the addresses that follow
// from them.
func (r *relay) listen(ctx context.Context, c Config) (net.PacketConn, error) {
	tcp := "tcp4"
	r.local = netip.AddrFrom4([4]byte{127, 0, 0, 1})
	if r.peers.public.Is6() {
		r.network, tcp, r.local = "udp6", "tcp6", netip.IPv6Loopback()
	}

	var network net.ListenConfig
	udp, err := network.ListenPacket(ctx, r.network, c.Settings.Listen)
	if err != nil {
		return nil, fmt.Errorf("turn.listen: %w", err)
	}

	plain, err := network.Listen(ctx, tcp, c.Settings.Listen)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("turn.listen: %w", err), udp.Close())
	}
	r.streams = []net.Listener{r.clients.limit(plain)}

	if c.Settings.TLSListen != "" {
		secure, err := network.Listen(ctx, tcp, c.Settings.TLSListen)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("turn.tls_listen: %w", err), plain.Close(), udp.Close())
		}
		r.streams = append(r.streams, tls.NewListener(r.clients.limit(secure), c.TLS))
	}

	r.bind = addrPortOf(udp.LocalAddr()).Addr()
	if !r.bind.IsUnspecified() {
		r.local = r.bind
	}

	for _, a := range []net.Addr{udp.LocalAddr(), plain.Addr()} {
		at := netip.AddrPortFrom(r.peers.public, addrPortOf(a).Port())
		r.urls = append(r.urls, fmt.Sprintf("turn:%s?transport=%s", at, a.Network()))
	}
	return udp, nil
}

// authenticator checks credentials against the current secret, and that their token isn't known to be revoked.
func (r *relay) authenticator() pion.AuthHandler {
	log := silent.NewLogger("turn")
	return func(request *pion.RequestAttributes) (user string, key []byte, ok bool) {
		user, key, ok = pion.LongTermTURNRESTAuthHandler(r.rules().secret, log)(request)
		if !ok {
			r.metrics.refuse(badCredentials)
			return "", nil, false
		}

		h := r.holders.of(request.Username)
		if h == nil {
			return user, key, true
		}
		if _, isStream := request.SrcAddr.(*net.TCPAddr); isStream && request.Method == stun.MethodAllocate {
			h.awaitVerdict() // the connection has a goroutine of its own
		}
		if isRevoked, _ := h.verdict(packetVerdictLife); isRevoked {
			r.metrics.refuse(revokedToken)
			return "", nil, false
		}
		return h.id, key, true
	}
}

func (r *relay) onAuth(_, _ net.Addr, _, _, _, _ string, isValid bool) {
	if !isValid {
		r.metrics.refuse(badCredentials)
	}
}

func (r *relay) onCreated(from, _ net.Addr, _, _, _ string, _ net.Addr, _ int) {
	r.clients.keep(from)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.permissions[clientAt(from)] = rate.NewLimiter(permissionRate, permissionBurst)
}

func (r *relay) onDeleted(from, _ net.Addr, _, _, _ string) {
	r.clients.release(from)
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.permissions, clientAt(from))
}

// permits decides whether a client may exchange packets with an address.
func (r *relay) permits(from net.Addr, peer net.IP) bool {
	address, _ := netip.AddrFromSlice(peer) // an invalid one is not public
	if !r.peers.allowsAddress(address, r.rules().allowed) {
		r.metrics.refuse(privateAddress)
		return false
	}
	r.mu.Lock()
	limiter := r.permissions[clientAt(from)]
	r.mu.Unlock()
	if limiter == nil || !limiter.Allow() {
		r.metrics.refuse(tooManyPermissions)
		return false
	}
	return true
}

func (r *relay) close() error {
	err := r.server.Close()
	r.clients.closeConnections()
	r.mu.Lock()
	r.isClosed = true
	open := slices.Collect(maps.Values(r.allocations))
	r.mu.Unlock()
	return errors.Join(err, closeAll(open))
}

func closeAll[T io.Closer](all []T) error {
	var errs []error
	for _, c := range all {
		errs = append(errs, c.Close())
	}
	return errors.Join(errs...)
}

// addrPortOf converts a UDP or TCP address. It returns the zero value for any other.
func addrPortOf(a net.Addr) netip.AddrPort {
	ip, ok := a.(interface{ AddrPort() netip.AddrPort })
	if !ok {
		return netip.AddrPort{}
	}
	at := ip.AddrPort()
	return netip.AddrPortFrom(at.Addr().Unmap(), at.Port())
}
