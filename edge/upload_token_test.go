package edge

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
)

func TestUploadTokenWorksOnlyForUploadsOfItsSession(t *testing.T) {
	t.Parallel()
	t.Run("until sign-out", func(t *testing.T) { testUploadToken(t, false) })
	t.Run("until deactivation", func(t *testing.T) { testUploadToken(t, true) })
}

func testUploadToken(t *testing.T, isDeactivated bool) {
	t.Helper()
	t.Parallel()
	b, provider := startWithIssuer(t, false, "alice")
	b.signInAt(provider, "alice")
	tab := b.socket(b.http.URL, "alice")
	next[*wire.Welcome](tab)

	noCookies := &http.Client{Transport: b.client.Transport}
	send := func(client *http.Client, token, method, path, body string) (int, http.Header) {
		r, err := http.NewRequestWithContext(t.Context(), method, b.http.URL+path, strings.NewReader(body))
		require.NoError(t, err)
		r.Header = http.Header{
			"Authorization": {"Bearer " + token},
			"Origin":        {b.http.URL},
			"Tus-Resumable": {"1.0.0"},
			"Content-Type":  {"application/offset+octet-stream"},
			"Upload-Offset": {"0"},
		}
		if method == http.MethodPost {
			r.Header.Set("Upload-Length", "5")
		}

		response, err := client.Do(r)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		return response.StatusCode, response.Header
	}

	status, header := send(b.client, "cookie:alice", http.MethodPost, "/v1/files", "")
	require.Equal(t, http.StatusCreated, status)
	at, token := header.Get("Location"), header.Get("Upload-Token")

	status, header = send(noCookies, token, http.MethodPatch, at, "hel")
	require.Equal(t, http.StatusNoContent, status)
	require.Empty(t, header.Get("Upload-Token"), "only the cookie renews it")

	for _, path := range []string{"/v1/conversations", "/v1/conversations/..%2Ffiles/messages"} {
		status, _ = send(noCookies, token, http.MethodPost, path, "")
		require.Equal(t, http.StatusUnauthorized, status, path)
	}
	status, _ = send(noCookies, token+"AAAA", http.MethodHead, at, "")
	require.Equal(t, http.StatusUnauthorized, status, "an altered token")

	if isDeactivated {
		b.deactivate("alice")
	} else {
		status, _ = send(b.client, "cookie:alice", http.MethodDelete, "/v1/session", "")
		require.Equal(t, http.StatusNoContent, status)
	}
	require.Equal(t, wire.CloseRevoked, tab.closed())
	require.Eventually(t, func() bool {
		status, _ := send(noCookies, token, http.MethodHead, at, "")
		return status == http.StatusUnauthorized
	}, time.Minute, 10*time.Millisecond, "it ends with the session")
}
