package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cmd/internal/admin"
	"github.com/parley-chat/parley/cmd/parley/parleytest"
)

// Commands find their credential in the environment or in a file, including that of the node.
func TestCommandsSendTheirCredential(t *testing.T) {
	all, _ := parleytest.OperatorFiles(t)
	got := ""
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		got = r.Header.Get("Authorization")
		_, _ = io.WriteString(w, "[]")
	}))
	defer node.Close()
	for _, c := range []struct{ variable, value, want string }{
		{"PARLEY_CREDENTIAL_FILE", "", ""},
		{"PARLEY_CREDENTIAL_FILE", all, "Bearer " + parleytest.AdminSecret},
		{"PARLEY_CREDENTIAL", parleytest.ReaderSecret, "Bearer " + parleytest.ReaderSecret},
	} {
		t.Setenv(c.variable, c.value)
		asked := parley(t, "admin", "voters", "--admin", node.URL)
		require.Zero(t, asked.Code, asked.Errors)
		require.Equal(t, c.want, got)
	}
}

// Prometheus can have a separate listener, which only serves metrics and /livez. The admin listener has the metrics
// too. New credentials are valid after a SIGHUP.
func TestMetricsHaveAListenerOfTheirOwn(t *testing.T) {
	t.Parallel()
	admin, metrics := freePort(t), freePort(t)
	form := fmt.Sprintf(`
region: us-east
node: one
data_dir: data
edge: { listen: "127.0.0.1:0" }
admin: { listen: "127.0.0.1:%s"%%s }
metrics: { listen: "127.0.0.1:%s" }
peer: { listen: "127.0.0.1:0" }
log: { shards: 1 }
auth: { keys: [ { alg: HS256, secret_file: %s } ] }
`, admin, metrics, secretFile(t))
	n := startSoloNode(t, fmt.Sprintf(form, ""))
	ask := func(port, method, path string) int {
		r, err := http.NewRequestWithContext(t.Context(), method, "http://127.0.0.1:"+port+path, strings.NewReader("{}"))
		require.NoError(t, err)
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Authorization", "Bearer "+parleytest.ReaderSecret)
		answer, err := http.DefaultClient.Do(r)
		require.NoError(t, err)
		require.NoError(t, answer.Body.Close())
		return answer.StatusCode
	}
	require.Equal(t, 200, ask(metrics, http.MethodGet, "/metrics"))
	require.Equal(t, 200, ask(metrics, http.MethodGet, "/livez"))
	require.Equal(t, 404, ask(metrics, http.MethodPost, "/status"))
	require.Equal(t, 200, ask(admin, http.MethodGet, "/metrics"))
	require.Equal(t, 200, ask(admin, http.MethodPost, "/finalize-upgrade"), "on loopback, where the node knows no credentials")

	_, read := parleytest.OperatorFiles(t)
	said := n.change(fmt.Sprintf(form, ", read_credentials_file: "+read), "configuration reloaded")
	require.Contains(t, said, "changed=[admin.read_credentials_file]")
	require.Equal(t, 200, ask(admin, http.MethodPost, "/status"))
	require.Equal(t, 403, ask(admin, http.MethodPost, "/finalize-upgrade"))
}

func TestDryRehomeListsWhoWouldStay(t *testing.T) {
	req := admin.RehomeRequest{From: "eu-west", To: "us-east", Dry: true}
	text := describeDryRehome(req, admin.MoveCandidates{People: []string{"ann"}, Refused: []string{"ben is in a room"}})
	require.Contains(t, text, "1 would stay because they are in pinned rooms:\n  ben is in a room\n")
}
