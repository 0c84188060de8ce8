package edge

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/signin"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// IssuerURL returns the URL of the OpenID provider, or "" if there is none.
func (s *Server) IssuerURL() string {
	if issuer := s.rules.Load().Issuer; issuer != nil {
		return issuer.URL()
	}
	return ""
}

// SignInProblem returns why nobody can sign in by the OpenID provider, or nil.
func (s *Server) SignInProblem() error {
	if issuer := s.rules.Load().Issuer; issuer != nil {
		return issuer.Problem()
	}
	return nil
}

// resolveCookie handles a hello with the token "cookie:USER", by which a web page refers to the session cookie of the
// connection. It replaces that token with the one in the cookie, and returns the message for the user's home region.
func resolveCookie(cookie string, hello *wire.Hello, msg []byte) []byte {
	token := signin.Resolve(hello.Token, cookie)
	if token == hello.Token {
		return msg
	}
	hello.Token = token
	return wire.AppendClient(nil, hello)
}

// signInNode is the server as packages signin and login see it.
type signInNode struct{ *Server }

// Issuer implements signin.Node.
func (n signInNode) Issuer() *signin.Issuer { return n.rules.Load().Issuer }

// AccountSealer implements signin.Node.
func (n signInNode) AccountSealer() signin.Sealer {
	if a := n.Accounts(); a != nil {
		return a.Sealer
	}
	return nil
}

// Region implements signin.Node.
func (n signInNode) Region() string { return n.region.Name() }

// RegionURL implements signin.Node.
func (n signInNode) RegionURL(name string) string {
	for _, p := range n.cfg.RegionURLs() {
		if p.Name == name {
			return p.URL
		}
	}
	return ""
}

// IsPublicTLS implements signin.Node.
func (n signInNode) IsPublicTLS() bool {
	return strings.HasPrefix(n.RegionURL(n.Region()), "https:")
}

// Authenticate implements signin.Node.
func (n signInNode) Authenticate(ctx context.Context, token string) (auth.Identity, error) {
	ctx, cancel := progress.WithTimeout(ctx, policy.Timeout)
	defer cancel()

	identity, scope, err := n.verifier.Verify(ctx, token)
	if err != nil {
		return auth.Identity{}, err
	}
	if scope != nil {
		return auth.Identity{}, fmt.Errorf("%w: want a person's token, not a bot's", auth.ErrInvalid)
	}
	if err := n.verifier.CheckNotRevoked(ctx, identity); err != nil {
		return auth.Identity{}, err
	}
	return identity, nil
}

// RevokeToken implements signin.Node.
func (n signInNode) RevokeToken(ctx context.Context, identity auth.Identity) error {
	ctx, cancel := progress.WithTimeout(ctx, policy.Timeout)
	defer cancel()
	x := &logpb.Revocation{TokenId: identity.TokenID, Expires: identity.Expires.UnixMilli()}
	return n.region.Accounts.RevokeTokenOf(ctx, identity.User, x)
}

// RevokeUser implements signin.Node.
func (n signInNode) RevokeUser(ctx context.Context, user string) error {
	ctx, cancel := progress.WithTimeout(ctx, policy.Timeout)
	defer cancel()

	now := n.tokenTime(time.Now())
	upto := now.Truncate(time.Second)
	secondEnds := time.After(upto.Add(time.Second).Sub(now)) // tokens issued in this second are revoked too
	err := n.region.Accounts.Revoke(ctx, &logpb.Revocation{User: user, Upto: upto.Unix()})
	if err != nil && !errors.Is(err, accounts.ErrPending) {
		return err
	}

	select {
	case <-secondEnds:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Account implements signin.Node.
func (n signInNode) Account(ctx context.Context, p accounts.Person, token auth.Identity) (string, error) {
	ctx, cancel := progress.WithTimeout(ctx, policy.Timeout)
	defer cancel()
	return n.verifier.Account(ctx, p, token)
}

// BindOwn implements signin.Node.
func (n signInNode) BindOwn(ctx context.Context, user string, p accounts.Person) error {
	ctx, cancel := progress.WithTimeout(ctx, policy.Timeout)
	defer cancel()
	return n.region.Bindings.BindOwn(ctx, user, p)
}
