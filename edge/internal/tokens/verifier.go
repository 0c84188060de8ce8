package tokens

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/signin"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/signup"
)

// Verifier checks the tokens that clients present.
type Verifier struct {
	region   *region.Region
	registry *Registry
	now      func() time.Time
	log      *slog.Logger
	signers  atomic.Pointer[signers]
	cache    cache
}

// signers are the keys and the OpenID provider that may sign people's tokens.
type signers struct {
	keys   *auth.Verifier
	issuer *signin.Issuer // nil for none
}

// NewVerifier returns a Verifier for the region of a registry. now returns the time by which tokens expire. SetSigners
// must precede the first token.
func NewVerifier(r *Registry, now func() time.Time, log *slog.Logger) *Verifier {
	return &Verifier{region: r.region, registry: r, now: now, log: log}
}

// SetSigners sets the keys and the OpenID provider whose tokens are accepted from now on. issuer may be nil.
func (v *Verifier) SetSigners(keys *auth.Verifier, issuer *signin.Issuer) {
	v.signers.Store(&signers{keys, issuer})
	v.ForgetCached(0) // the keys that signed the cached tokens may have been removed
}

// IsRejection reports whether an error means that a token is invalid, expired or revoked, and not that it could not be
// checked.
func IsRejection(err error) bool {
	return errors.Is(err, auth.ErrInvalid) || errors.Is(err, auth.ErrExpired) || errors.Is(err, ErrRevoked)
}

// Verify returns the identity in a valid token and, for a bot's token, its scope. It does not look for revocations:
// Registry.Register does. A person's token ends any bot with that person's name.
func (v *Verifier) Verify(ctx context.Context, token string) (auth.Identity, *policy.Scope, error) {
	if t, isBot := parseBotToken(token); isBot {
		return v.verifyBot(ctx, t)
	}

	identity, err := v.VerifyPerson(ctx, token)
	if err != nil {
		return identity, nil, err
	}
	return identity, nil, v.region.People.Admit(ctx, identity.User)
}

// VerifyPerson verifies the token of a person and returns the identity in it. The token is signed with one of
// auth.keys, or by the issuer. The error wraps auth.ErrInvalid or auth.ErrExpired, unless the issuer or the log is
// unavailable.
func (v *Verifier) VerifyPerson(ctx context.Context, token string) (auth.Identity, error) {
	by := v.signers.Load()
	if user, ok := strings.CutPrefix(token, signin.TokenPrefix); ok {
		return auth.Identity{}, fmt.Errorf("%w: this browser is not signed in as %s", auth.ErrInvalid, user)
	}

	if by.issuer != nil && signin.IsIssuerToken(token) {
		identity, person, err := by.issuer.Verify(ctx, token, by.keys)
		if accounts.IsDeviceID(identity.TokenID) {
			return auth.Identity{}, fmt.Errorf("%w: jti: this prefix is reserved for built-in accounts",
				auth.ErrInvalid)
		}
		if err == nil {
			identity.User, err = v.Account(ctx, person, identity)
		}
		return identity, err
	}

	return by.keys.Verify(token)
}

// CheckNotRevoked returns an error that wraps auth.ErrInvalid if a token is revoked.
func (v *Verifier) CheckNotRevoked(ctx context.Context, token auth.Identity) error {
	validity, err := v.registry.Register(ctx, token)
	if errors.Is(err, ErrRevoked) {
		return fmt.Errorf("%w: %w", auth.ErrInvalid, err)
	}
	if err == nil {
		validity.Close()
	}
	return err
}

// Account returns the user that a person at the issuer signs in as, and binds the account at their first sign-in.
// Browsers and other clients both pass through it. token describes the token that they present or are about to get; its
// User is ignored. The error wraps auth.ErrInvalid if the person is refused.
func (v *Verifier) Account(ctx context.Context, p accounts.Person, token auth.Identity) (string, error) {
	account, err := v.region.Bindings.FindAccount(ctx, p)
	switch {
	case err != nil || !account.NeedsClaim():
	case errors.Is(p.Doubt, signin.ErrUnavailable): // the issuer may yet say that the name is not theirs
		return "", signin.ErrUnavailable
	default:
		token.User = account.User
		err = v.claimAccount(ctx, p, account, token)
	}

	if errors.Is(err, accounts.ErrUnproven) && errors.Is(p.Doubt, signin.ErrUnavailable) { // or that it is theirs
		return "", signin.ErrUnavailable
	}
	if errors.Is(err, accounts.ErrUnproven) {
		return "", signin.Unproven(p, err)
	}
	if errors.Is(err, accounts.ErrNameTaken) {
		return "", signin.NameTaken(p, err)
	}
	if errors.Is(err, accounts.ErrNoSignUp) {
		return "", signin.NoSignUp(p, err)
	}
	if errors.Is(err, accounts.ErrReservedName) {
		return "", signin.NameReserved(p, err)
	}
	if errors.Is(err, signup.ErrNotRegistered) {
		return "", signin.NotRegistered(p, err)
	}
	return account.User, err
}

// claimAccount binds an account, unless the token is revoked: the client of a person who has lost the account must not
// take it back by reconnecting.
func (v *Verifier) claimAccount(
	ctx context.Context, p accounts.Person, account accounts.Account, token auth.Identity,
) error {
	if err := v.CheckNotRevoked(ctx, token); err != nil {
		return err
	}

	if err := v.region.Bindings.ClaimAccount(ctx, account); err != nil {
		return err
	}
	if account.Claim != nil {
		v.log.Info("account bound", "user", account.User, "issuer", p.Issuer, "subject", p.Subject)
	}
	return nil
}
