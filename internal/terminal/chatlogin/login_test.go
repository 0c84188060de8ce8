package chatlogin

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/oauth2"
)

// server has the user alice. Its code for a challenge is "code-" and the challenge.
type server struct {
	*httptest.Server
	status  atomic.Int32 // of requests with a token
	signIns atomic.Int32
	busy    atomic.Int32 // how many more sign-ins it refuses
}

func newServer(t *testing.T) *server {
	s, routes := &server{}, http.NewServeMux()
	s.status.Store(http.StatusOK)
	routes.HandleFunc("GET /v1/login", func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"accounts":true}`)
	})
	routes.HandleFunc("POST /v1/", func(w http.ResponseWriter, r *http.Request) {
		var body struct{ Password, Code, Verifier, Device string }
		assert.NoError(t, json.NewDecoder(r.Body).Decode(&body))
		assert.Contains(t, body.Device, "parley chat")
		if s.busy.Add(-1) >= 0 {
			http.Error(w, `{"detail":"Busy.","reason":"busy","retry_ms":1}`, http.StatusServiceUnavailable)
			return
		}
		if body.Password != "correct" && body.Code != "code-"+oauth2.S256ChallengeFromVerifier(body.Verifier) {
			http.Error(w, `{"detail":"That isn't right."}`, http.StatusBadRequest)
			return
		}
		s.signIns.Add(1)
		_, _ = io.WriteString(w, `{"user":"alice","token":"secret"}`)
	})
	routes.HandleFunc("/v1/", func(w http.ResponseWriter, r *http.Request) {
		assert.Equal(t, "Bearer secret", r.Header.Get("Authorization"))
		w.WriteHeader(int(s.status.Load()))
	})
	s.Server = httptest.NewServer(routes)
	t.Cleanup(s.Close)
	return s
}

// newLogin returns a Login whose user types a password at every prompt, and what it prints.
func newLogin(t *testing.T, url, password string) (*Login, *strings.Builder) {
	out := new(strings.Builder)
	l, err := New(Config{
		URL: url,
		Dir: filepath.Join(t.TempDir(), "sessions"),
		Out: out,
		Ask: func(context.Context, string) (string, error) { return password, nil },
	})
	require.NoError(t, err)
	return l, out
}

func requireToken(t *testing.T, l *Login, user string) {
	t.Helper()
	token, err := l.Token(t.Context(), user)
	require.NoError(t, err)
	require.Equal(t, "secret", token)
}

func TestASessionIsRememberedUntilTheServerRefusesIt(t *testing.T) {
	s := newServer(t)
	l, out := newLogin(t, s.URL+"/", "correct")
	requireToken(t, l, "alice")
	file, err := os.Stat(l.file())
	require.NoError(t, err)
	require.Equal(t, os.FileMode(0o600), file.Mode())

	requireToken(t, l, "")
	s.status.Store(http.StatusServiceUnavailable)
	requireToken(t, l, "Alice")
	require.EqualValues(t, 1, s.signIns.Load(), "an outage doesn't end the session")

	s.status.Store(http.StatusUnauthorized)
	requireToken(t, l, "alice")
	require.EqualValues(t, 2, s.signIns.Load())
	require.Contains(t, out.String(), "Your session has ended.")
}

func TestAScriptUsesOnlyTheSessionOfItsServerAndUser(t *testing.T) {
	s := newServer(t)
	l, _ := newLogin(t, s.URL, "correct")
	requireToken(t, l, "alice")
	l.cfg.Ask = nil
	requireToken(t, l, "")
	_, err := l.Token(t.Context(), "bob")
	require.ErrorIs(t, err, ErrSignedOut)

	other, err := New(Config{URL: newServer(t).URL, Dir: l.cfg.Dir})
	require.NoError(t, err)
	_, err = other.Token(t.Context(), "")
	require.ErrorIs(t, err, ErrSignedOut)
}

func TestSignOutKeepsASessionThatIsStillValid(t *testing.T) {
	s := newServer(t)
	l, out := newLogin(t, s.URL, "correct")
	requireToken(t, l, "alice")
	s.status.Store(http.StatusServiceUnavailable)
	require.ErrorContains(t, l.SignOut(t.Context()), "503 Service Unavailable")
	require.FileExists(t, l.file())

	s.status.Store(http.StatusNoContent)
	require.NoError(t, l.SignOut(t.Context()))
	require.NoFileExists(t, l.file())
	require.NoError(t, l.SignOut(t.Context()))
	require.Contains(t, out.String(), "Signed out alice.\nYou aren't signed in")
}

func TestAFailedSignInSaysWhy(t *testing.T) {
	s := newServer(t)
	released := httptest.NewServer(http.NotFoundHandler())
	defer released.Close()
	moved := httptest.NewServer(http.RedirectHandler(s.URL, http.StatusTemporaryRedirect))
	defer moved.Close()
	for url, want := range map[string]string{
		s.URL:        "That isn't right.",
		released.URL: "accepts only tokens",
		moved.URL:    "307 Temporary Redirect",
	} {
		l, _ := newLogin(t, url, "wrong")
		_, err := l.Token(t.Context(), "alice")
		require.ErrorContains(t, err, want)
		require.NoFileExists(t, l.file())
	}
}

func TestAPasswordNeverCrossesANetworkUnencrypted(t *testing.T) {
	l, _ := newLogin(t, "http://chat.example.net", "correct")
	ctx, cancel := context.WithCancel(t.Context())
	cancel() // so that a defect sends nothing either
	_, err := l.Token(ctx, "alice")
	require.ErrorContains(t, err, "use an https URL")
}

func TestALocalBrowserBringsTheCode(t *testing.T) {
	s := newServer(t)
	l, _ := newLogin(t, s.URL, "")
	visited := make(chan struct{})
	l.cfg.Browse = func(link string) error {
		challenge, port, _ := strings.Cut(strings.TrimPrefix(link, s.URL+"/#terminal="), ".")
		go func() {
			defer close(visited)
			for _, visit := range [][2]string{{"wrong", ""}, {"code-" + challenge, s.URL + "/#terminal=done"}} {
				response, err := httpClient.Get("http://127.0.0.1:" + port + "/?code=" + visit[0])
				if assert.NoError(t, err) {
					assert.Equal(t, visit[1], response.Header.Get("Location"))
					assert.NoError(t, response.Body.Close())
				}
			}
		}()
		return nil
	}
	requireToken(t, l, "")
	<-visited
}

func TestWithoutABrowserTheUserPastesTheCode(t *testing.T) {
	l, out := newLogin(t, newServer(t).URL, "")
	l.cfg.Browse = func(string) error { return errors.New("there is no display") }
	l.cfg.Ask = func(context.Context, string) (string, error) {
		if !strings.Contains(out.String(), "That isn't right.") {
			return "half of a code", nil
		}
		_, rest, _ := strings.Cut(out.String(), "#terminal=")
		return " code-" + strings.Fields(rest)[0] + " ", nil
	}
	requireToken(t, l, "")
	require.Contains(t, out.String(), "Signed in as alice.")
}

func TestASignInIsRepeatedWhileTheServerIsBusy(t *testing.T) {
	s := newServer(t)
	l, _ := newLogin(t, s.URL, "correct")
	s.busy.Store(25)
	_, err := l.Token(t.Context(), "alice")
	require.ErrorContains(t, err, "Busy.", "the repeats are bounded")
	requireToken(t, l, "alice")
}
