package routing

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/transport"
)

// dialFallbackDelay is how long to wait for an address before the next one is tried in parallel.
const dialFallbackDelay = time.Second

// addressRotation dials the addresses of a region. Each new connection starts with the next address.
type addressRotation struct {
	network transport.Network

	mu          sync.Mutex
	addresses   []string
	next        int      // index of the address with which the next connection starts
	address     string   // the address of the latest connection
	conn        net.Conn // the latest connection, or nil
	connectedAt time.Time
	unreachable bool // no address answers
	// reachable ends when unreachable is next set. It is nil until a request needs it.
	reachable    context.Context // represents a lifetime, not a request
	endReachable context.CancelFunc
}

// Listen implements transport.Network. It is not supported.
func (r *addressRotation) Listen(context.Context, string) (net.Listener, error) {
	return nil, errors.ErrUnsupported
}

// Dial implements transport.Network. It ignores the address in the call. If an address does not answer within
// dialFallbackDelay, it tries others in parallel, and returns the first connection.
func (r *addressRotation) Dial(ctx context.Context, _ string) (net.Conn, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel() // ends the other attempts

	type dialled struct {
		conn    net.Conn
		address string
		err     error
	}
	answers := make(chan dialled)

	r.mu.Lock()
	addresses := slices.Concat(r.addresses[r.next:], r.addresses[:r.next])
	r.mu.Unlock()

	var errs []error
	for waiting := 0; ; {
		if len(addresses) > 0 {
			address := addresses[0]
			addresses = addresses[1:]
			waiting++
			go func() {
				conn, err := r.network.Dial(ctx, address)
				select {
				case answers <- dialled{conn, address, err}:
				case <-ctx.Done():
					if conn != nil {
						_ = conn.Close() // another connection was faster
					}
				}
			}()
		}

		select {
		case a := <-answers:
			if a.err == nil {
				r.setConnected(a.conn, a.address)
				return a.conn, nil
			}

			errs = append(errs, a.err)
			waiting--
			if waiting == 0 && len(addresses) == 0 {
				r.setUnreachable()
				return nil, errors.Join(errs...)
			}
		case <-time.After(dialFallbackDelay):
			if len(addresses) == 0 {
				r.setUnreachable()
			}
		case <-ctx.Done():
			return nil, errors.Join(append(errs, ctx.Err())...)
		}
	}
}

// setConnected records the new connection. The next connection starts with the following address.
func (r *addressRotation) setConnected(conn net.Conn, address string) {
	r.mu.Lock()
	defer r.mu.Unlock()

	r.conn = conn
	r.address = address
	r.connectedAt = time.Now()
	r.unreachable = false

	i := slices.Index(r.addresses, address)
	if i < 0 {
		_ = conn.Close() // the address was removed meanwhile
	}
	r.next = (i + 1) % len(r.addresses)
}

// setUnreachable records that no address answers.
func (r *addressRotation) setUnreachable() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.unreachable = true
	if r.reachable != nil {
		r.endReachable()
		r.reachable = nil
	}
}

// untilUnreachable returns a context that ends the next time a connection attempt finds that no address answers.
func (r *addressRotation) untilUnreachable() context.Context {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.reachable == nil {
		r.reachable, r.endReachable = context.WithCancel(context.Background())
	}
	return r.reachable
}

// isUnreachable reports whether no address has answered since the last connection ended.
func (r *addressRotation) isUnreachable() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.unreachable
}

// count returns the number of addresses.
func (r *addressRotation) count() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.addresses)
}

// fromConnected returns the addresses in order, starting with the address of the latest connection.
func (r *addressRotation) fromConnected() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	first := max(slices.Index(r.addresses, r.address), 0)
	return slices.Concat(r.addresses[first:], r.addresses[:first])
}

// setAddresses replaces the addresses. It closes a connection to an address that was removed.
func (r *addressRotation) setAddresses(addresses []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if slices.Equal(r.addresses, addresses) {
		return
	}

	r.addresses = addresses
	r.next = 0
	if r.conn != nil && !slices.Contains(addresses, r.address) {
		_ = r.conn.Close() // its users dial again
	}
}

// rotate closes the connection if there is another address. It keeps a connection that was just established, because
// several readers may call rotate.
func (r *addressRotation) rotate() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.conn != nil && len(r.addresses) > 1 && time.Since(r.connectedAt) > dialFallbackDelay {
		_ = r.conn.Close() // its users dial again
	}
}
