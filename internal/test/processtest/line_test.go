package processtest

import (
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// line is a proxy for TCP connections to a node, which can delay or drop data.
type line struct {
	listener net.Listener
	to       string
	delay    atomic.Int64 // nanoseconds, in each direction
	isCut    atomic.Bool
	mu       sync.Mutex
	conns    []net.Conn // guarded by mu
}

func openLine(t testing.TB, to string) *line {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	l := &line{listener: listener, to: to}
	var accepting sync.WaitGroup
	accepting.Go(l.accept)
	t.Cleanup(func() {
		_ = listener.Close()
		accepting.Wait()
		l.drop()
	})
	return l
}

func (l *line) address() string { return l.listener.Addr().String() }

func (l *line) accept() {
	for {
		from, err := l.listener.Accept()
		if err != nil {
			return // closed
		}
		to, err := net.Dial("tcp", l.to)
		if err != nil {
			_ = from.Close()
			continue
		}
		l.mu.Lock()
		l.conns = append(l.conns, from, to)
		l.mu.Unlock()
		go l.pass(from, to)
		go l.pass(to, from)
	}
}

// pass copies from one connection to the other until either ends, and closes both.
func (l *line) pass(from io.ReadCloser, to io.WriteCloser) {
	type chunk struct {
		data []byte
		due  time.Time
	}
	under := make(chan chunk, 1024)
	go func() {
		defer close(under)
		for {
			buf := make([]byte, 16<<10)
			n, err := from.Read(buf)
			if err != nil {
				return
			}
			under <- chunk{buf[:n], time.Now().Add(time.Duration(l.delay.Load()))}
		}
	}()
	for c := range under {
		<-time.After(time.Until(c.due))
		if l.isCut.Load() {
			continue // dropped silently
		}
		if _, err := to.Write(c.data); err != nil {
			_ = from.Close() // ends the loop
		}
	}
	_ = from.Close()
	_ = to.Close()
}

// cut drops all data silently, or stops doing so. Dropped data is not sent again, so the connections end then.
func (l *line) cut(is bool) {
	if l.isCut.Swap(is); !is {
		l.drop()
	}
}

func (l *line) drop() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range l.conns {
		_ = c.Close()
	}
	l.conns = nil
}
