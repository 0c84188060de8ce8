package adminserver

import (
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/server/admin"
)

// startWithOwnCredential starts an admin listener that accepts every command that passes its Authorizer.
func startWithOwnCredential(t *testing.T) (*httptest.Server, OwnCredential) {
	t.Helper()
	node := httptest.NewUnstartedServer(nil)
	t.Cleanup(node.Close)
	own, err := WriteOwnCredential(t.TempDir()+"/data dir", node.Listener.Addr())
	require.NoError(t, err)

	accept := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "{}") })
	node.Config.Handler = NewAuthorizer(accept, own, &Rules{}, slog.New(slog.DiscardHandler))
	node.Start()
	return node, own
}

func TestCommandsWorkForWhoeverCanReadTheNodesCredential(t *testing.T) {
	node, own := startWithOwnCredential(t)
	api := &admin.Client{URL: node.URL}
	_, err := api.Deactivate(t.Context(), "bob")
	require.NoError(t, err)
	info, err := os.Stat(own.path)
	require.NoError(t, err)
	require.Equal(t, os.FileMode(0o600), info.Mode())

	moved := own.path + ".copy"
	require.NoError(t, os.Rename(own.path, moved))
	_, err = api.Deactivate(t.Context(), "bob")
	require.ErrorContains(t, err, "with sudo or as the owner of "+own.path)
	_, err = api.Status(t.Context())
	require.NoError(t, err)

	t.Setenv("PARLEY_CREDENTIAL_FILE", moved)
	_, err = api.Deactivate(t.Context(), "bob")
	require.NoError(t, err)
}

func TestAnotherListenerDoesNotGetTheNodesCredential(t *testing.T) {
	_, own := startWithOwnCredential(t)
	received := make(chan string, 2)
	impostor := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		received <- r.Header.Get("Authorization")
		w.Header().Set(admin.OwnCredentialHeader, url.PathEscape(own.path))
		_, _ = io.WriteString(w, "{}")
	}))
	defer impostor.Close()

	_, err := (&admin.Client{URL: impostor.URL}).Deactivate(t.Context(), "bob")
	require.NoError(t, err)
	require.Empty(t, <-received+<-received)
}

func TestCredentialIsForTheAddressesOfItsListener(t *testing.T) {
	path := t.TempDir() + "/" + admin.OwnCredentialFile
	for _, c := range []struct {
		listener, reached string
		isSent            bool
	}{
		{"127.0.0.1:9080", "127.0.0.1:9080", true},
		{"127.0.0.1:9080", "127.0.0.2:9080", false},
		{"127.0.0.1:9080", "[::1]:9080", false},
		{"[::]:9080", "127.0.0.1:9080", true},
		{"[::]:9080", "127.0.0.1:9081", false},
		{"[::]:9080", "192.0.2.1:9080", false},
	} {
		require.NoError(t, os.WriteFile(path, []byte(admin.OwnAddressPrefix+c.listener+"\nsecret\n"), 0o600))
		require.Equal(t, c.isSent, admin.ReadOwnCredential(path, c.reached) == "secret", "%+v", c)
	}
}
