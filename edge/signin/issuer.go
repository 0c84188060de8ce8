package signin

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/go-jose/go-jose/v4"
	"golang.org/x/oauth2"
	"golang.org/x/sync/singleflight"
	"golang.org/x/time/rate"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/internal/util/retry"
)

const (
	// refreshInterval is how often the issuer's keys are read again, so that withdrawn keys become invalid and an
	// unreachable issuer is reported.
	refreshInterval = time.Minute
	// firstRetry and longestRetry bound the time between attempts while the issuer is unreachable. Jitter can add up to
	// 30%.
	firstRetry, longestRetry = 500 * time.Millisecond, 20 * time.Second
	// requestTimeout bounds a request to the issuer.
	requestTimeout = 10 * time.Second
)

// ErrUnavailable means that the issuer does not answer, so that a token or a sign-in cannot be checked now.
var ErrUnavailable = errors.New("the OpenID provider is unreachable: try again")

// Config describes an issuer and the sessions of its users.
type Config struct {
	Issuer       string // its URL, exactly as in its tokens
	ClientID     string
	ClientSecret string   // "" for a public client
	Scopes       []string // besides openid
	UserClaim    string   // the claim with the user's name
	Audiences    []string // accepted audiences of its tokens, besides ClientID
	SessionLife  time.Duration
	Leeway       time.Duration // accepted difference between the clocks of the issuer and of this node
	Keys         []auth.Key    // the first signs sessions
	Logger       *slog.Logger

	// The claim with the person's permanent ID; "" for the one that the issuer is known to use.
	SubjectClaim         string
	RequireVerifiedEmail bool     // refuse people unless the issuer says that their address is verified
	Domains              []string // the organizations that may sign in; none for all
	Groups               []string // the groups that may sign in; none for all
	GroupsClaim          string   // the claim with the person's groups
}

// Issuer is an OpenID provider.
type Issuer struct {
	cfg     Config
	http    *http.Client
	sealer  Sealer
	refresh singleflight.Group
	// updateLimit bounds the updates that clients can cause, such as with tokens of unknown keys.
	updateLimit  *rate.Limiter
	lastMetadata atomic.Pointer[metadata]
	problem      atomic.Pointer[error] // why the last refresh failed; nil if it did not
	cancel       context.CancelFunc
	running      sync.WaitGroup

	userInfos userInfoCache
}

// metadata is what the issuer publishes about itself.
type metadata struct {
	provider *oidc.Provider
	keys     []jose.JSONWebKey
	// isPairwise means that a person's sub differs between the issuer's applications.
	isPairwise bool
}

// transport sends the requests to the issuer. The issuer's metadata and redirects may name addresses without TLS. With
// onlyTLS, transport refuses these, because an attacker there could replace the issuer's keys.
type transport struct {
	http.RoundTripper

	onlyTLS bool
}

// RoundTrip implements http.RoundTripper.
func (t *transport) RoundTrip(r *http.Request) (*http.Response, error) {
	if t.onlyTLS && r.URL.Scheme != "https" {
		return nil, errors.New("not using TLS: want an https URL, because auth.oidc.issuer is one")
	}
	return t.RoundTripper.RoundTrip(r)
}

// New returns an issuer. It sends no requests before Start.
func New(cfg Config) (*Issuer, error) {
	i := &Issuer{
		cfg: cfg,
		http: &http.Client{
			Timeout:   requestTimeout,
			Transport: &transport{http.DefaultTransport, !strings.HasPrefix(cfg.Issuer, "http:")},
		},
		updateLimit: rate.NewLimiter(1, 5),
	}

	var err error
	i.sealer, err = NewSealer(cfg.Keys)
	return i, err
}

// URL returns the issuer's URL.
func (i *Issuer) URL() string { return i.cfg.Issuer }

// HasSameConfig reports whether both issuers were created with equal configurations.
func (i *Issuer) HasSameConfig(other *Issuer) bool {
	a, b := i.cfg, other.cfg
	sameKey := func(a, b auth.Key) bool { return a.ID == b.ID && slices.Equal(a.Secret, b.Secret) }
	return a.Issuer == b.Issuer && a.ClientID == b.ClientID && a.ClientSecret == b.ClientSecret &&
		slices.Equal(a.Scopes, b.Scopes) &&
		a.UserClaim == b.UserClaim && slices.Equal(a.Audiences, b.Audiences) && a.SessionLife == b.SessionLife &&
		a.Leeway == b.Leeway &&
		a.SubjectClaim == b.SubjectClaim && a.RequireVerifiedEmail == b.RequireVerifiedEmail &&
		slices.Equal(a.Domains, b.Domains) && slices.Equal(a.Groups, b.Groups) && a.GroupsClaim == b.GroupsClaim &&
		slices.EqualFunc(a.Keys, b.Keys, sameKey)
}

// UseMetadataOf copies the metadata that former has read from the same issuer. So after a change of the configuration,
// the issuer's tokens stay valid even while the issuer does not answer. It has no effect after Start, or if the URLs
// differ.
func (i *Issuer) UseMetadataOf(former *Issuer) {
	if i.cfg.Issuer == former.cfg.Issuer && i.cancel == nil {
		i.lastMetadata.Store(former.lastMetadata.Load())
		i.problem.Store(former.problem.Load())
	}
}

// Start reads the issuer's metadata in the background, until Close.
func (i *Issuer) Start() {
	if i.cfg.Issuer == google && len(i.cfg.Domains) == 0 {
		i.cfg.Logger.Warn("any Google account can sign in, unless the OAuth client is internal: set auth.oidc.domains")
	}
	ctx, cancel := context.WithCancel(context.Background())
	i.cancel = cancel
	i.running.Go(func() { i.run(ctx) })
}

// Close stops the background work of Start.
func (i *Issuer) Close() {
	if i.cancel != nil {
		i.cancel()
		i.running.Wait()
	}
}

func (i *Issuer) run(ctx context.Context) {
	delays := retry.New(firstRetry, longestRetry)
	for ctx.Err() == nil {
		if i.update(ctx) != nil {
			delays.Wait(ctx)
			continue
		}
		delays.Reset()
		retry.Sleep(ctx, refreshInterval)
	}
}

// Problem returns why the issuer did not answer the last time, or nil if it did.
func (i *Issuer) Problem() error {
	if problem := i.problem.Load(); problem != nil {
		return *problem
	}
	return nil
}

// update reads the metadata. Simultaneous calls share one attempt.
func (i *Issuer) update(ctx context.Context) error {
	attempt := i.refresh.DoChan("", func() (any, error) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*requestTimeout)
		defer cancel()

		m, err := i.readMetadata(ctx)
		previousProblem := i.Problem()
		if err != nil {
			err = fmt.Errorf("auth.oidc.issuer %s: %w", i.cfg.Issuer, err)
			i.problem.Store(&err)
			if previousProblem == nil {
				i.cfg.Logger.Warn("the OpenID provider is unreachable: retrying", "err", err)
			}
			return nil, err
		}

		i.lastMetadata.Store(m)
		i.problem.Store(nil)
		if previousProblem != nil {
			i.cfg.Logger.Info("the OpenID provider is reachable again", "issuer", i.cfg.Issuer)
		}
		return nil, nil
	})

	select {
	case result := <-attempt:
		return result.Err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// readMetadata reads the metadata and the keys of the issuer.
func (i *Issuer) readMetadata(ctx context.Context) (*metadata, error) {
	provider, err := oidc.NewProvider(i.context(ctx), i.cfg.Issuer)
	if err != nil {
		return nil, err
	}

	var published struct {
		KeysURL      string   `json:"jwks_uri"`
		SubjectTypes []string `json:"subject_types_supported"`
	}
	if err := provider.Claims(&published); err != nil {
		return nil, err
	}

	keys, err := i.readKeys(ctx, published.KeysURL)
	return &metadata{provider, keys, slices.Equal(published.SubjectTypes, []string{"pairwise"})}, err
}

// context returns a context with which the libraries use the issuer's HTTP client.
func (i *Issuer) context(ctx context.Context) context.Context { return oidc.ClientContext(ctx, i.http) }

// metadata returns the latest metadata of the issuer. If there is none yet, it requests the metadata once more.
func (i *Issuer) metadata(ctx context.Context) (*metadata, error) {
	if i.lastMetadata.Load() == nil && (!i.updateLimit.Allow() || i.update(ctx) != nil) {
		return nil, ErrUnavailable
	}
	return i.lastMetadata.Load(), nil
}

// oauth returns the client of the authorization code flow.
func (i *Issuer) oauth(m *metadata, redirect string) *oauth2.Config {
	scopes := append([]string{oidc.ScopeOpenID}, i.cfg.Scopes...)
	if m.isPairwise && i.cfg.SubjectClaim == "" && !slices.Contains(scopes, "profile") {
		scopes = append(scopes, "profile") // without it, Entra ID leaves oid out of the ID token
	}

	return &oauth2.Config{
		ClientID:     i.cfg.ClientID,
		ClientSecret: i.cfg.ClientSecret,
		Endpoint:     m.provider.Endpoint(),
		RedirectURL:  redirect,
		Scopes:       scopes,
	}
}
