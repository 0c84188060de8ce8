package issuertest

import (
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"encoding/hex"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"
	"github.com/zitadel/oidc/v3/example/server/exampleop"
	"github.com/zitadel/oidc/v3/example/server/storage"
	"github.com/zitadel/oidc/v3/pkg/op"
)

// The client of the provider, and the password of all users.
const (
	ClientID     = "parley"
	ClientSecret = "client secret"
	Password     = "verysecure"
)

// Provider is a running OpenID provider.
type Provider struct {
	URL    string // its issuer
	isAway atomic.Bool
	keys   *keys

	script           atomic.Pointer[Script]
	userInfoRequests atomic.Int64
	isPairwise       atomic.Bool
}

// firstKey is the key with which all providers start, because generating one is slow.
var firstKey = sync.OnceValues(func() (*rsa.PrivateKey, error) { return rsa.GenerateKey(rand.Reader, 2048) })

// Start starts a provider for as long as the test runs. Users are signed in by their names. redirects are the accepted
// addresses.
func Start(t testing.TB, users []string, redirects ...string) *Provider {
	t.Helper()
	p := &Provider{}
	server := httptest.NewUnstartedServer(nil)
	p.URL = "http://" + server.Listener.Addr().String()

	clients := map[string]*storage.Client{ClientID: storage.WebClient(ClientID, ClientSecret, redirects...)}
	p.keys = &keys{Storage: storage.NewStorageWithClients(userStore(users), clients)}
	private, err := firstKey()
	require.NoError(t, err)
	p.keys.current = &key{id: rand.Text(), method: jwt.SigningMethodRS256, private: private}

	provider := exampleop.SetupServer(p.URL, p.keys, nil, false)
	server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if p.isAway.Load() {
			panic(http.ErrAbortHandler)
		}
		p.serveScripted(w, r, provider)
	})

	server.Start()
	t.Cleanup(server.Close)
	return p
}

// SetAway makes the provider close all connections without an answer, or ends that.
func (p *Provider) SetAway(away bool) { p.isAway.Store(away) }

// Rotate replaces the provider's key by a new one.
func (p *Provider) Rotate(t testing.TB, method jwt.SigningMethod) {
	t.Helper()
	k := &key{id: rand.Text(), method: method}
	var err error
	switch method {
	case jwt.SigningMethodRS256:
		k.private, err = rsa.GenerateKey(rand.Reader, 2048)
	case jwt.SigningMethodES256:
		k.private, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	case jwt.SigningMethodEdDSA:
		_, k.private, err = ed25519.GenerateKey(rand.Reader)
	}
	require.NoError(t, err)

	p.keys.mu.Lock()
	defer p.keys.mu.Unlock()
	p.keys.current = k
}

// Token returns a token that the provider's present key has signed, for an hour. Changes to its claims may remove some
// with nil. By default its sub identifies the user in preferred_username.
func (p *Provider) Token(t testing.TB, changes map[string]any) string {
	t.Helper()
	now := time.Now()
	name, _ := changes["preferred_username"].(string)
	claims := jwt.MapClaims{
		"iss": p.URL,
		"aud": ClientID,
		"sub": idOf(name),
		"iat": now.Unix(),
		"exp": now.Add(time.Hour).Unix(),
	}
	signed, err := p.sign(claims, changes)
	require.NoError(t, err)
	return signed
}

// userStore has the names of users.
type userStore []string

// GetUserByID implements storage.UserStore.
func (s userStore) GetUserByID(id string) *storage.User {
	for _, name := range s {
		if id == idOf(name) {
			return &storage.User{
				ID:            id,
				Username:      name,
				Password:      Password,
				Email:         name + "@example.net",
				EmailVerified: true,
			}
		}
	}
	return nil
}

// GetUserByUsername implements storage.UserStore.
func (s userStore) GetUserByUsername(name string) *storage.User { return s.GetUserByID(idOf(name)) }

func idOf(name string) string { return hex.EncodeToString([]byte(name)) }

// ExampleClientID implements storage.UserStore.
func (s userStore) ExampleClientID() string { return storage.ServiceUserID }

// keys is the example's storage with keys that change.
type keys struct {
	*storage.Storage
	mu      sync.Mutex
	current *key
}

func (s *keys) get() *key {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.current
}

// SigningKey implements op.Storage.
func (s *keys) SigningKey(context.Context) (op.SigningKey, error) { return s.get(), nil }

// SignatureAlgorithms implements op.Storage.
func (s *keys) SignatureAlgorithms(context.Context) ([]jose.SignatureAlgorithm, error) {
	return []jose.SignatureAlgorithm{s.get().SignatureAlgorithm()}, nil
}

// KeySet implements op.Storage.
func (s *keys) KeySet(context.Context) ([]op.Key, error) { return []op.Key{publicKey{s.get()}}, nil }

// key is a private key of the provider.
type key struct {
	id      string
	method  jwt.SigningMethod
	private crypto.PrivateKey
}

// ID, SignatureAlgorithm and Key implement op.SigningKey.
func (k *key) ID() string { return k.id }
func (k *key) SignatureAlgorithm() jose.SignatureAlgorithm {
	return jose.SignatureAlgorithm(k.method.Alg())
}
func (k *key) Key() any { return k.private }

type publicKey struct{ *key }

// Algorithm, Use and Key implement op.Key.
func (k publicKey) Algorithm() jose.SignatureAlgorithm { return k.SignatureAlgorithm() }
func (k publicKey) Use() string                        { return "sig" }
func (k publicKey) Key() any {
	return k.private.(interface{ Public() crypto.PublicKey }).Public()
}
