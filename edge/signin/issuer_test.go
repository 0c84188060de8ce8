package signin

import (
	"cmp"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// provider answers the requests of an issuer without a network.
type provider struct {
	isAway       atomic.Bool
	keysURL      string // "" for one with TLS
	subjectTypes string // the elements of subject_types_supported, in JSON
}

// RoundTrip implements http.RoundTripper.
func (p *provider) RoundTrip(r *http.Request) (*http.Response, error) {
	if p.isAway.Load() {
		return nil, errors.New("connection refused")
	}
	body := `{"keys":[{"kty":"OKP","crv":"Ed25519","x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"}]}` // that of RFC 8037
	if strings.HasPrefix(r.URL.Path, "/.well-known/") {
		body = `{"issuer":"https://accounts.example.net","jwks_uri":"` + cmp.Or(p.keysURL, "https://accounts.example.net/keys") +
			`","subject_types_supported":[` + p.subjectTypes + `]}`
	}
	return &http.Response{StatusCode: http.StatusOK, Header: http.Header{"Content-Type": {"application/json"}}, Body: io.NopCloser(strings.NewReader(body)), Request: r}, nil
}

func issuerAt(t *testing.T, p *provider) *Issuer {
	t.Helper()
	issuer, err := New(Config{Issuer: "https://accounts.example.net", Keys: []auth.Key{{Secret: []byte(strings.Repeat("s", 32))}}, Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	issuer.http.Transport.(*transport).RoundTripper = p
	return issuer
}

func TestKeysAreNotReadWithoutTLS(t *testing.T) {
	t.Parallel()
	issuer := issuerAt(t, &provider{keysURL: "http://accounts.example.net/keys"})
	require.ErrorContains(t, issuer.update(t.Context()), "http://accounts.example.net/keys\": not using TLS")
}

// Without a request from a user, a node notices within a minute that the issuer is away, and soon that it is back.
func TestIssuerThatGoesAwayIsReported(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		p := &provider{}
		issuer := issuerAt(t, p)
		issuer.Start()
		defer issuer.Close()
		synctest.Wait()
		require.NoError(t, issuer.Problem())
		p.isAway.Store(true)
		time.Sleep(time.Minute) // virtual time
		synctest.Wait()
		require.ErrorContains(t, issuer.Problem(), "connection refused")
		p.isAway.Store(false)
		time.Sleep(longestRetry) // virtual time
		synctest.Wait()
		require.NoError(t, issuer.Problem())
	})
}
