package processtest

import (
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/transport/certs"
)

// 500 users talk through a load balancer with the documented configuration, while one node after the other drains and
// returns. No acknowledged message is lost, duplicated or out of order. The users have 50 addresses, and a node would
// not accept so many connections from the balancer's own.
func TestClientsLoseNothingBehindLoadBalancers(t *testing.T) {
	slowtest.Mark(t, "check-servers")
	t.Run("haproxy", func(t *testing.T) { balance(t, "haproxy.cfg", "haproxy", "-db", "-f") })
	t.Run("nginx", func(t *testing.T) {
		balance(t, "nginx.conf", "nginx", "-e", "stderr", "-g", "daemon off; pid "+filepath.Join(t.TempDir(), "pid")+";", "-c")
	})
}

const clients, addresses = 500, 50

// insecure is for certificates that a test has created.
var insecure = &tls.Config{InsecureSkipVerify: true} //nolint:gosec // on this machine

func balance(t *testing.T, file string, command ...string) {
	dir := t.TempDir()
	require.NoError(t, certs.Make(dir, "localhost"))
	for setting, value := range map[string]string{
		"EDGE_PROXIES":                   "127.0.0.1",
		"EDGE_TLS_CERT_FILE":             filepath.Join(dir, "localhost.pem"),
		"EDGE_TLS_KEY_FILE":              filepath.Join(dir, "localhost.key"),
		"LIMITS_CONNECTIONS_PER_ADDRESS": fmt.Sprint(2 * clients / addresses),
	} {
		t.Setenv("PARLEY_"+setting, value)
	}
	r := startProcesses(t, 1)
	url := r.balancer(file, command...)
	connected := 0
	c := gather(t, clients, clients/10, func(_ int, name string) *testUser {
		connected++
		from := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 1, byte(1+connected%addresses))}}
		p := enter(t, r.secret, name, "", client.Config{URLs: []string{url}, Dial: from.DialContext, TLS: insecure})
		_, err := p.Connected(t.Context())
		require.NoError(t, err)
		return p
	})
	for node := range 3 {
		// Each user writes before the node drains, during that, and afterwards.
		var before, talking sync.WaitGroup
		before.Add(clients)
		drains, gone := make(chan struct{}), make(chan struct{})
		spoken := make([][10]int, clients/10)
		talking.Go(func() {
			c.talk(func(room, person int) bool {
				spoken[room][person]++
				switch spoken[room][person] {
				case 2:
					before.Done()
					<-drains
				case 3:
					<-gone
				}
				return spoken[room][person] > 3
			})
		})
		before.Wait()
		r.signal(node, syscall.SIGTERM)
		close(drains)
		require.NoError(t, r.nodes[node].Wait(), r.logs[node])
		close(gone)
		talking.Wait()
		c.agree(t)
		answer, connection := c.waits()
		t.Logf("node %d: the longest wait for an answer was %v, and for a connection %v", node+1, answer, connection)
		r.start(node)
	}
}

// balancer starts a load balancer for the nodes of us-east, with a documented configuration in which only the
// addresses are replaced. It returns its URL.
func (r *serveProcesses) balancer(file string, command ...string) string {
	r.t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", "..", "config", "balancers", file))
	require.NoError(r.t, err)
	at := "127.0.0.1:" + freePort(r.t)
	addresses := []string{"bind :443", "bind " + at, "listen 443", "listen " + at}
	for i := range 3 {
		addresses = append(addresses, fmt.Sprintf("10.1.0.%d:443", i+1), fmt.Sprintf("127.0.0.1:%d", r.port+i))
	}
	config := filepath.Join(r.dir, file)
	text = []byte(strings.NewReplacer(addresses...).Replace(string(text)))
	require.NoError(r.t, os.WriteFile(config, text, 0o600))
	var log strings.Builder
	cmd := exec.CommandContext(r.t.Context(), command[0], append(command[1:], config)...)
	cmd.Stdout, cmd.Stderr = &log, &log
	cmd.Cancel, cmd.WaitDelay = func() error { return cmd.Process.Signal(syscall.SIGTERM) }, 10*time.Second
	require.NoError(r.t, cmd.Start())
	r.t.Cleanup(func() {
		_ = cmd.Wait() // ended by the signal
		r.t.Log(&log)
	})
	asking := http.Client{Transport: &http.Transport{TLSClientConfig: insecure, DisableKeepAlives: true}}
	require.Eventually(r.t, func() bool {
		answer, err := asking.Get("https://" + at + "/readyz")
		if err != nil {
			return false
		}
		_ = answer.Body.Close()
		return answer.StatusCode == http.StatusOK
	}, time.Minute, 50*time.Millisecond)
	return "https://" + at
}
