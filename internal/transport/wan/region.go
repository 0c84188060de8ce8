package wan

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/parley-chat/parley/internal/transport"
)

// Region returns the network of a region. Its listeners belong to that region. If the region is unknown, Listen and
// Dial return an error.
func (w *WAN) Region(name string) transport.Network {
	return &region{wan: w, name: name}
}

type region struct {
	wan  *WAN
	name string
}

func (r *region) Listen(ctx context.Context, addr string) (net.Listener, error) {
	if err := r.wan.checkRegion(r.name); err != nil {
		return nil, err
	}

	r.wan.mu.Lock() // whoever reaches the listener must then find its region
	defer r.wan.mu.Unlock()
	l, err := r.wan.base.Listen(ctx, addr)
	if err != nil {
		return nil, err
	}

	host, port, err := net.SplitHostPort(l.Addr().String())
	if err != nil {
		return nil, errors.Join(err, l.Close())
	}
	if ip := net.ParseIP(host); ip != nil && ip.IsUnspecified() {
		host = ""
	}

	// The entry remains after the listener is closed, so that dialling a stopped node is delayed too.
	r.wan.regionByAddress[net.JoinHostPort(host, port)] = r.name
	return l, nil
}

// Dial delays a connection to another region. Connecting takes a round trip.
func (r *region) Dial(ctx context.Context, addr string) (net.Conn, error) {
	w := r.wan
	if err := w.checkRegion(r.name); err != nil {
		return nil, err
	}

	destination := w.regionOf(addr)
	if destination == "" || destination == r.name {
		c, err := w.base.Dial(ctx, addr)
		destination = w.regionOf(addr)
		if err != nil || destination == "" || destination == r.name {
			return c, err
		}
		_ = c.Close() // another region has just begun to listen there, and this connection would escape delays and cuts
	}

	c, err := w.dial(ctx, addr, w.routes[routeKey{r.name, destination}], w.routes[routeKey{destination, r.name}])
	if err != nil {
		if w.ctx.Err() != nil {
			err = net.ErrClosed
		}
		return nil, fmt.Errorf("dial %s, from region %s to %s: %w", addr, r.name, destination, err)
	}
	return c, nil
}

// regionOf returns the region that listens or last listened at an address, or "".
func (w *WAN) regionOf(addr string) string {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return "" // the network below reports the invalid address
	}
	if host == "" || host == "localhost" {
		host = "127.0.0.1"
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if name, ok := w.regionByAddress[net.JoinHostPort(host, port)]; ok {
		return name
	}
	return w.regionByAddress[":"+port]
}

func (w *WAN) dial(ctx context.Context, addr string, to, from *route) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, transport.DialTimeout)
	defer cancel()
	defer context.AfterFunc(w.ctx, cancel)()

	if err := to.waitArrival(ctx, to.nextDeparture()); err != nil {
		return nil, err
	}
	// The first data of the other side arrives together with its answer to the dial.
	c, refused := w.connect(ctx, addr, to, from)
	if err := from.waitArrival(ctx, from.nextDeparture()); err != nil {
		if c != nil {
			_ = c.Close()
		}
		return nil, err
	}
	return c, refused
}
