package outage

import (
	"context"
	"net"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

// proxy passes connections on until its test ends, and can hold back their bytes.
type proxy struct {
	listener net.Listener
	changed  *sync.Cond // its lock guards isHeld
	isHeld   bool
}

func newProxy(t *testing.T) *proxy {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { listener.Close() })

	p := &proxy{listener: listener, changed: sync.NewCond(&sync.Mutex{})}
	context.AfterFunc(t.Context(), p.release) // a script may fail during its outage
	return p
}

func (p *proxy) address() string { return p.listener.Addr().String() }

// serve connects each client to a server, or closes its connection if that fails.
func (p *proxy) serve(dial func() (net.Conn, error)) {
	for {
		client, err := p.listener.Accept()
		if err != nil {
			return
		}

		server, err := dial()
		if err != nil {
			client.Close()
			continue
		}
		go p.pass(server, client)
		go p.pass(client, server)
	}
}

func (p *proxy) pass(to, from net.Conn) {
	defer to.Close()
	buffer := make([]byte, 32<<10)
	for {
		n, readErr := from.Read(buffer)
		p.waitReleased()
		if _, err := to.Write(buffer[:n]); err != nil || readErr != nil {
			return
		}
	}
}

func (p *proxy) hold() { p.setHeld(true) }

func (p *proxy) release() { p.setHeld(false) }

func (p *proxy) setHeld(isHeld bool) {
	p.changed.L.Lock()
	defer p.changed.L.Unlock()
	p.isHeld = isHeld
	p.changed.Broadcast()
}

func (p *proxy) waitReleased() {
	p.changed.L.Lock()
	defer p.changed.L.Unlock()
	for p.isHeld {
		p.changed.Wait()
	}
}
