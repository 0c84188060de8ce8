package edge

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/link"
)

// roamingConn is a client that is connected to another region and whose home is this one.
type roamingConn struct {
	client *link.RoamingClient
	once   sync.Once
	done   chan struct{}

	isDraining atomic.Bool // this node is draining or cut off: the entry point must use another one
}

// ServeRoaming serves a roaming client of this home region until it disconnects. A server that drains or is cut off
// refuses the client, so that another node serves it.
func (s *Server) ServeRoaming(t *link.RoamingClient) {
	k := &roamingConn{client: t, done: make(chan struct{})}
	s.mu.Lock()
	if s.draining || s.cutOff.Load() != nil {
		reason := cutOffReason
		if s.draining {
			reason = drainReason
		}
		s.mu.Unlock()
		k.isDraining.Store(true)
		k.close(wire.CloseGoingAway, reason)
		return
	}
	s.roaming[k] = struct{}{}
	s.serving.Add(1)
	s.mu.Unlock()
	served := make(chan struct{})
	go s.serve(k, entryPoint{region: t.Region, node: t.Node, nearest: t.Nearest}, func() { // ends soon after the stream, which ends with this call
		s.mu.Lock()
		delete(s.roaming, k)
		s.mu.Unlock()
		s.serving.Done()
		close(served)
	})
	select {
	case <-served:
	case <-k.done:
	}
}

// goAway implements drainable.
func (c *roamingConn) goAway(f *wire.Goaway) {
	c.isDraining.Store(true)
	end := func() { c.close(wire.CloseGoingAway, f.Reason) }
	defer time.AfterFunc(closeTimeout, end).Stop()
	_ = c.write([]*message{{frame: f}}) // the close frame has the reason too
	end()
}

func (c *roamingConn) write(batch []*message) error {
	return c.client.Send(encodeAll(batch))
}

func (c *roamingConn) close(code int, reason string) {
	c.once.Do(func() {
		defer close(c.done) // ends the stream
		if code == 0 {
			return
		}
		notified := make(chan struct{})
		go func() { // ends with the stream at the latest
			_ = c.client.Close(link.CloseError{Code: code, Reason: reason, Draining: c.isDraining.Load()}) // the entry point may have disconnected
			close(notified)
		}()
		select {
		case <-notified:
		case <-time.After(closeTimeout):
		}
	})
}

func (c *roamingConn) closed() <-chan struct{} { return c.done }

// setReadTimeout does nothing: the entry point has checked the hello.
func (*roamingConn) setReadTimeout(time.Duration) func() { return func() {} }

func (c *roamingConn) serveReads(handle func([]byte) error, onEnd func(error)) { onEnd(c.read(handle)) }

func (c *roamingConn) read(handle func([]byte) error) error {
	for {
		frames, err := c.client.Receive()
		if err != nil {
			return err
		}
		for _, f := range frames {
			if err := handle(f); err != nil {
				return err
			}
		}
	}
}
