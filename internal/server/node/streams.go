package node

import (
	"net/http"
	"net/netip"
	"sync"

	"github.com/parley-chat/parley/internal/transport"
)

// streamPlaces counts the HTTP/2 streams beside the first of their connection. The zero value is ready.
type streamPlaces struct {
	mu    sync.Mutex
	total int
	held  map[netip.Prefix]int
}

// take takes one of a number of places, and reports whether it could. A source gets half of those that the others
// leave. That is plenty for an office behind one address, and a source that doesn't read can't keep the others out.
func (s *streamPlaces) take(source netip.Prefix, places int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.held[source] >= places-s.total {
		return false
	}
	if s.held == nil {
		s.held = make(map[netip.Prefix]int)
	}
	s.held[source]++
	s.total++
	return true
}

// release returns a place.
func (s *streamPlaces) release(source netip.Prefix) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.total--
	s.held[source]--
	if s.held[source] == 0 {
		delete(s.held, source)
	}
}

// sourceOf returns the IPv4 address or the IPv6 /64 of a request's client, also behind one of edge.proxies.
func sourceOf(r *http.Request) netip.Prefix {
	remote, _ := netip.ParseAddrPort(r.RemoteAddr) // clients without an IP address are one source
	return transport.AddressGroup(remote.Addr())
}
