package adminserver

import (
	"bytes"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
)

var adminSecret, readerSecret = strings.Repeat("a", admin.MinCredential), strings.Repeat("r", admin.MinCredential)

// operatorFiles writes a credential for an operator named ann, and a read-only one.
func operatorFiles(t *testing.T) (all, read string) {
	t.Helper()
	all, read = filepath.Join(t.TempDir(), "operators"), filepath.Join(t.TempDir(), "readers")
	require.NoError(t, os.WriteFile(all, []byte("ann "+adminSecret+"\r\n\r\n"), 0o600))
	require.NoError(t, os.WriteFile(read, []byte(readerSecret), 0o600))
	return all, read
}

// Loopback needs no credential for status and the SLO report, except for a web page with a host name of its own. Other
// machines need one for everything but the metrics, and a read-only one allows no changes.
func TestAdminAsksForACredential(t *testing.T) {
	const loopback, remote, rebound = "127.0.0.1:5", "192.0.2.9:5", "page.example.net:9080"
	all, read := operatorFiles(t)
	operators, err := readCredentials(all, false)
	require.NoError(t, err)
	readers, err := readCredentials(read, true)
	require.NoError(t, err)
	closed := &Rules{credentials: append(operators, readers...), hosts: []string{"node1.example.net"}}
	local, open := &Rules{}, &Rules{open: true}
	ownSecret := strings.Repeat("o", admin.MinCredential)
	own := OwnCredential{path: "/var/lib/parley/admin.credential", secret: []byte(ownSecret)}
	for _, c := range []struct {
		rules                                *Rules
		from, host, secret, action, question string
		status                               int
	}{
		{local, loopback, "127.0.0.1:9080", "", "/revoke", "{}", 401},
		{local, loopback, "127.0.0.1:9080", "", "/export", "{}", 401},
		{local, loopback, "127.0.0.1:9080", "", "/users", "{}", 401},
		{local, loopback, "127.0.0.1:9080", "", "/debug/pprof/heap", "", 401},
		{local, loopback, "127.0.0.1:9080", "", "/slo", "{}", 200},
		{local, loopback, "127.0.0.1:9080", adminSecret, "/revoke", "{}", 401}, // a credential of another node
		{local, loopback, "127.0.0.1:9080", adminSecret, "/status", "{}", 200},
		{local, loopback, "localhost:9080", ownSecret, "/revoke", "{}", 200},
		{closed, loopback, "localhost:9080", ownSecret, "/revoke", "{}", 200},
		{local, "[::1]:5", "[::1]:9080", "", "/status", "{}", 200},
		{local, loopback, "node1:9080", "", "/status", "{}", 200},
		{local, loopback, rebound, "", "/status", "{}", 403},
		{local, loopback, rebound, "", "/metrics", "", 403},
		{local, remote, "192.0.2.1:9080", "", "/status", "{}", 401},
		{closed, loopback, "node1.example.net", "", "/status", "{}", 200},
		{closed, loopback, rebound, adminSecret, "/revoke", "{}", 200},
		{closed, remote, "192.0.2.1:9080", "", "/status", "{}", 401},
		{closed, remote, "192.0.2.1:9080", adminSecret + "a", "/status", "{}", 401},
		{closed, remote, "192.0.2.1:9080", "ann " + adminSecret, "/status", "{}", 401},
		{closed, remote, "192.0.2.1:9080", "", "/debug/pprof/heap", "", 401},
		{closed, remote, "node2.example.net", "", "/metrics", "", 200},
		{closed, remote, "node2.example.net", "", admin.TargetsPath, "", 200},
		{local, loopback, rebound, "", admin.TargetsPath, "", 403},
		{closed, remote, "node2.example.net", "", "/list-targets", "{}", 401},
		{closed, remote, "node2.example.net", readerSecret, "/list-targets", "{}", 200},
		{closed, remote, "node2.example.net", readerSecret, "/remove-target", `{"node":"us-east-1"}`, 403},
		{closed, loopback, "localhost", "wrong", "/status", "{}", 401},
		{closed, remote, "node2.example.net", adminSecret, "/revoke", "{}", 200},
		{closed, remote, "node2.example.net", adminSecret, "/debug/pprof/heap", "", 200},
		{closed, remote, "node2.example.net", readerSecret, "/status", "{}", 200},
		{closed, remote, "node2.example.net", readerSecret, "/voters", "{}", 200},
		{closed, remote, "node2.example.net", readerSecret, "/voters", `{"remove":"us-east-1"}`, 403},
		{closed, remote, "node2.example.net", readerSecret, "/erase", `{"user":"bob","only_count":true}`, 200},
		{closed, remote, "node2.example.net", readerSecret, "/erase", `{"user":"bob"}`, 403},
		{closed, remote, "node2.example.net", readerSecret, "/deactivate", `{"user":"bob"}`, 403},
		{closed, remote, "node2.example.net", readerSecret, "/bots", `{"user":"bob"}`, 200},
		{closed, remote, "node2.example.net", readerSecret, "/copy", "{}", 403},
		{closed, remote, "node2.example.net", readerSecret, "/copy-files", "{}", 403},
		{closed, remote, "node2.example.net", readerSecret, "/a-later-one", "{}", 403},
		{local, loopback, "localhost:9080", "", admin.ReportPath, "", 200},
		{local, loopback, rebound, "", admin.ReportPath, "", 403},
		{closed, remote, "node2.example.net", "", admin.ReportPath, "", 401},
		{closed, remote, "node2.example.net", readerSecret, admin.ReportPath, "", 200},
		{open, remote, "node2.example.net", "", "/revoke", "{}", 200},
		{open, loopback, "node2.example.net", "", "/revoke", "{}", 200},
	} {
		served := false
		a := NewAuthorizer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			request, err := io.ReadAll(r.Body)
			served = err == nil && string(request) == c.question
		}), own, c.rules, slog.New(slog.DiscardHandler))
		r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, c.action, strings.NewReader(c.question))
		r.RemoteAddr, r.Host = c.from, c.host
		if c.secret != "" {
			r.Header.Set("Authorization", "Bearer "+c.secret)
		}
		w := httptest.NewRecorder()
		a.ServeHTTP(w, r)
		require.Equal(t, c.status, w.Code, "%+v: %s", c, w.Body)
		require.Equal(t, c.status == 200, served, "%+v", c)
		require.Equal(t, strings.Contains(c.secret, " "), strings.Contains(w.Body.String(), "without the name"), "%+v: %s", c, w.Body)
	}
}

// A listener that admin.insecure has opened serves other machines as before, but no web pages. The log names the
// settings that protect it.
func TestOpenAdminListenerNamesTheSettingToAdd(t *testing.T) {
	var log bytes.Buffer
	c := &config.Config{Admin: config.Admin{Listen: ":9080", Insecure: true}}
	a := NewAuthorizer(http.NotFoundHandler(), OwnCredential{}, NewRules(c, Credentials{}, slog.New(slog.NewTextHandler(&log, nil))), slog.New(slog.DiscardHandler))
	require.Contains(t, log.String(), "level=WARN")
	require.Contains(t, log.String(), "set admin.credentials_file")
	for origin, status := range map[string]int{"": 404, "http://page.example.net:9080": 403} {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "http://page.example.net:9080/revoke", strings.NewReader("{}"))
		if origin != "" {
			r.Header.Set("Origin", origin)
		}
		w := httptest.NewRecorder()
		a.ServeHTTP(w, r)
		require.Equal(t, status, w.Code, origin)
	}
	log.Reset()
	c.Admin.CredentialsFile = "operators"
	require.False(t, NewRules(c, Credentials{}, slog.New(slog.NewTextHandler(&log, nil))).open)
	require.Empty(t, log.String())
}

// The audit log has each change with its sender, address and result, and no reads. It does not depend on the log
// level.
func TestAuditLogSaysWhoChangedWhat(t *testing.T) {
	var log bytes.Buffer
	mux := http.NewServeMux()
	mux.HandleFunc("/revoke", func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "user: unknown", http.StatusUnprocessableEntity)
	})
	mux.HandleFunc("/move", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/x-ndjson")
		_, _ = io.WriteString(w, "copying\n")
		_, _ = io.WriteString(w, "moved\n")
	})
	mux.HandleFunc("/copy", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	mux.HandleFunc("/status", func(http.ResponseWriter, *http.Request) {})
	all, _ := operatorFiles(t)
	operators, err := readCredentials(all, false)
	require.NoError(t, err)
	quiet := &slog.HandlerOptions{Level: slog.LevelError}
	a := NewAuthorizer(mux, OwnCredential{}, &Rules{credentials: operators}, slog.New(slog.NewTextHandler(&log, quiet)))
	for action, want := range map[string]string{
		"/revoke": `level=INFO msg=audit who=ann from=192.0.2.1:1234 action=/revoke question="{\"user\":\"bob\"}" status=422 result="user: unknown"`,
		"/move":   `status=200 result=moved`,
		"/copy":   `result="the response is incomplete"`,
		"/status": "",
	} {
		log.Reset()
		r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, action, strings.NewReader(`{"user":"bob"}`))
		r.Header.Set("Authorization", "Bearer "+adminSecret)
		func() {
			defer func() { require.Equal(t, action == "/copy", recover() != nil) }()
			a.ServeHTTP(httptest.NewRecorder(), r)
		}()
		require.Contains(t, log.String(), want)
		require.Equal(t, want != "", log.Len() > 0)
	}
}

func TestOnlyDryRunsOfARemovalAreForReaders(t *testing.T) {
	for request, want := range map[[2]string]bool{
		{"/remove-region", `{"region":"aa","to":"bb","dry":true}`}: true,
		{"/remove-region", `{"region":"aa","to":"bb"}`}:            false,
		{"/leaving", `{"from":"aa","to":"bb","dry":true}`}:         true,
		{"/leaving", `{"from":"aa","to":"bb"}`}:                    false, // it changes the home of new users
	} {
		require.Equal(t, want, isReadOnly(request[0], []byte(request[1])), request)
	}
}
