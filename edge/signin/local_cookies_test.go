package signin

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestOnlyPlainLocalhostHasASessionWithoutSecureCookies(t *testing.T) {
	for _, c := range []struct {
		url, origin string
		isLocal     bool
	}{
		{"http://localhost:8080", "http://localhost:8080", true},
		{"http://chat.localhost", "", false},
		{"http://[::1]:8080", "", true},
		{"https://localhost", "", false},
		{"http://localhost:8080", "https://localhost:8080", false},
		{"http://localhost.example.net", "", false},
		{"http://192.0.2.1", "", false},
	} {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, c.url, http.NoBody)
		r.Header.Set("Origin", c.origin)
		set, removed := httptest.NewRecorder(), httptest.NewRecorder()
		SetSession(set, r, "token", time.Hour)
		removeSession(removed, r)
		require.Len(t, removed.Result().Cookies(), len(set.Result().Cookies()), c)
		for _, cookie := range set.Result().Cookies() {
			if !cookie.Secure {
				r.AddCookie(cookie)
			}
		}
		require.Equal(t, c.isLocal, SessionToken(r) == "token", c)
		require.Equal(t, c.isLocal, len(r.Cookies()) > 0, c)

		r.Header.Set("Cookie", "parley-session=twin")
		require.Equal(t, c.isLocal, SessionToken(r) == "twin", c)
		r.Header.Set("Cookie", "parley-session=twin; __Host-parley-session=original")
		require.Equal(t, "original", SessionToken(r), c)
	}
}

type publicTLS bool

func (p publicTLS) IsPublicTLS() bool { return bool(p) }

func TestAProxyThatEndsTLSGetsNoTwins(t *testing.T) {
	for _, c := range []struct {
		isPublicTLS publicTLS
		forwarded   string
		hasTwins    bool
	}{{true, "", false}, {false, "https", false}, {false, "", true}} {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://127.0.0.1:8080", http.NoBody)
		r.Header.Set("X-Forwarded-Proto", c.forwarded)
		r.Header.Set("Cookie", "parley-session=twin")
		r = GuardCookies(r, c.isPublicTLS)
		w := httptest.NewRecorder()
		SetSession(w, r, "token", time.Hour)
		require.Equal(t, c.hasTwins, len(w.Result().Cookies()) == 2, c)
		require.Equal(t, c.hasTwins, Cookie(r, sessionCookie) == "twin", c)
	}
}
