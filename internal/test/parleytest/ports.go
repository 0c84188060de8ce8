package parleytest

import (
	"net"
	"strconv"
	"sync"
	"testing"

	"github.com/parley-chat/parley/internal/transport"
)

// taken has the ports of tests, which may not use them yet.
var taken = struct {
	sync.Mutex
	next int
}{next: 20_000}

// FreePort returns a port for --port that is free again after a restart: below the range that the system assigns,
// with the next nine ports free, and the same 1000, 2000 and 3000 above. The tenth port of each range is held until
// the test ends, so that no other test process gets the same ones.
func FreePort(t testing.TB) string {
	t.Helper()
	taken.Lock()
	defer taken.Unlock()
	for ; taken.next < 28_000; taken.next += 10 {
		if port := taken.next; claimPorts(t, port) {
			taken.next += 10
			return strconv.Itoa(port)
		}
	}
	t.Fatal("no free port")
	return ""
}

// claimPorts reports whether all ports that FreePort needs are free.
func claimPorts(t testing.TB, port int) bool {
	t.Helper()
	var held []net.Listener
	release := func() {
		for _, l := range held {
			_ = l.Close()
		}
	}

	for above := 0; above <= 3000; above += 1000 {
		for i := 9; i >= 0; i-- {
			l, err := transport.TCP().Listen(t.Context(), net.JoinHostPort("127.0.0.1", strconv.Itoa(port+above+i)))
			switch {
			case err != nil:
				release()
				return false
			case i == 9:
				held = append(held, l)
			default:
				_ = l.Close() // another process may take the port; its user notices that
			}
		}
	}

	t.Cleanup(release)
	return true
}
