package alertmanagertest

import (
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/programtest"
)

// The receivers in the user's configuration. Pager gets the pages, and Inbox is the default.
const (
	Pager = "on-call"
	Inbox = "inbox"
)

// Server is an Alertmanager on the loopback interface.
type Server struct {
	Address string

	mu    sync.Mutex
	pages []Page // guarded by mu
}

// Page is a notification to Pager.
type Page struct {
	Group string // see GroupName
	At    time.Time
}

// GroupName returns the alert's name in the labels of a group, followed by the region if there is one.
func GroupName(labels map[string]string) string {
	return strings.TrimSpace(labels["alertname"] + " " + labels["region"])
}

// Start adds generated rules to a user's configuration, as the manual says, and runs a server until the test ends.
func Start(t testing.TB, generated string) *Server {
	t.Helper()
	programtest.Need(t, "prometheus-alertmanager")
	s := &Server{}
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var body struct {
			GroupLabels map[string]string `json:"groupLabels"`
		}
		assert.NoError(t, json.NewDecoder(r.Body).Decode(&body))
		s.mu.Lock()
		defer s.mu.Unlock()
		s.pages = append(s.pages, Page{GroupName(body.GroupLabels), time.Now()})
	}))
	t.Cleanup(hook.Close)
	dir := t.TempDir()
	file := filepath.Join(dir, "alertmanager.yml")
	require.NoError(t, os.WriteFile(file, []byte(strings.NewReplacer(
		"\nroute:\n", "\nroute:\n  receiver: "+Inbox+"\n  group_by: [alertname]\n",
		"\nreceivers:\n", "\nreceivers:\n  - name: "+Inbox+"\n  - name: "+Pager+"\n"+
			"    webhook_configs: [{ url: '"+hook.URL+"', send_resolved: false }]\n",
	).Replace(generated)), 0o600))

	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	s.Address = l.Addr().String()
	require.NoError(t, l.Close())
	//nolint:gosec // the test's own files
	server := exec.CommandContext(t.Context(), "prometheus-alertmanager", "--config.file="+file, "--storage.path="+dir,
		"--web.listen-address="+s.Address, "--cluster.listen-address=", "--log.level=warn")
	server.Stderr = t.Output()
	require.NoError(t, server.Start())
	t.Cleanup(func() { _ = server.Wait() }) // the context of the test has ended it
	require.Eventually(t, func() bool {
		conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", s.Address)
		return err == nil && conn.Close() == nil
	}, time.Minute, 20*time.Millisecond, "Alertmanager has not started")
	return s
}

// Pages returns all notifications so far, including updates of a page, but none that say that it has ended.
func (s *Server) Pages() []Page {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.pages)
}
