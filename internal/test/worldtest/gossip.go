package worldtest

import (
	"bytes"
	"context"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"
)

// packetBuffer is how many packets wait at a port. Like UDP, it drops further ones.
const packetBuffer = 256

// packets carries the gossip packets of a World. memberlist's own mock is not safe for nodes that come and go.
type packets struct {
	mu    sync.Mutex
	ports map[string]*gossipTransport // by address
}

func newPackets() *packets { return &packets{ports: make(map[string]*gossipTransport)} }

// gossipTransport is the gossip port of a node. Its streams are connections of the node's host.
type gossipTransport struct {
	all      *packets
	host     *host
	address  *net.UDPAddr
	listener net.Listener
	packets  chan *memberlist.Packet
	streams  chan net.Conn
	closed   chan struct{}
}

// listen opens a gossip port. Its Shutdown method closes it.
func (p *packets) listen(ctx context.Context, h *host, address string) (*gossipTransport, error) {
	listener, err := h.Listen(ctx, address)
	if err != nil {
		return nil, err
	}
	g := &gossipTransport{
		all:      p,
		host:     h,
		address:  net.UDPAddrFromAddrPort(netip.MustParseAddrPort(address)),
		listener: listener,
		packets:  make(chan *memberlist.Packet, packetBuffer),
		streams:  make(chan net.Conn),
		closed:   make(chan struct{}),
	}
	go g.accept()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.ports[address] = g
	return g, nil
}

func (g *gossipTransport) accept() {
	for {
		conn, err := g.listener.Accept()
		if err != nil {
			return
		}
		select {
		case g.streams <- conn:
		case <-g.closed:
			_ = conn.Close() // nothing was read
		}
	}
}

// FinalAdvertiseAddr implements memberlist.Transport.
func (g *gossipTransport) FinalAdvertiseAddr(string, int) (net.IP, int, error) {
	return g.address.IP, g.address.Port, nil
}

// WriteTo implements memberlist.Transport.
func (g *gossipTransport) WriteTo(packet []byte, address string) (time.Time, error) {
	g.all.mu.Lock()
	to := g.all.ports[address]
	g.all.mu.Unlock()
	now := time.Now()
	if to != nil && g.host.reaches(address) {
		select {
		case to.packets <- &memberlist.Packet{Buf: bytes.Clone(packet), From: g.address, Timestamp: now}:
		default:
		}
	}
	return now, nil
}

// PacketCh implements memberlist.Transport.
func (g *gossipTransport) PacketCh() <-chan *memberlist.Packet { return g.packets }

// DialTimeout implements memberlist.Transport.
func (g *gossipTransport) DialTimeout(address string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return g.host.Dial(ctx, address)
}

// StreamCh implements memberlist.Transport.
func (g *gossipTransport) StreamCh() <-chan net.Conn { return g.streams }

// Shutdown implements memberlist.Transport.
func (g *gossipTransport) Shutdown() error {
	close(g.closed)
	return g.listener.Close()
}
