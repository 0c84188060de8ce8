package edge

import (
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// user returns the user whom the browser is signed in as.
func (b *browser) user() string {
	b.t.Helper()
	_, text := b.request(http.MethodGet, "/v1/session", "")
	var session struct{ User string }
	require.NoError(b.t, json.Unmarshal([]byte(text), &session))
	return session.User
}

// flowCookies returns the names of the cookies of sign-ins in progress.
func (b *browser) flowCookies() (names []string) {
	at, err := url.Parse(b.http.URL)
	require.NoError(b.t, err)
	for _, c := range b.client.Jar.Cookies(at) {
		names = append(names, c.Name)
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "__Host-parley-session" })
}

func TestSeveralTabsSignInAtOnce(t *testing.T) {
	t.Parallel()
	b, provider := startWithIssuer(t, false, "alice")
	for _, form := range []string{b.openForm(), b.openForm(), b.openForm()} {
		status, page := b.submitForm(provider, form, "alice")
		require.Equal(t, http.StatusNotFound, status, page)
		require.Equal(t, "alice", b.user())
	}
	require.Empty(t, b.flowCookies())

	for range 20 {
		b.openForm()
	}
	require.Len(t, b.flowCookies(), 8, "abandoned sign-ins do not pile up")
}
