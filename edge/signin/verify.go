package signin

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/golang-jwt/jwt/v5"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/region/accounts"
)

// maxToken is the maximum size of a token, in bytes.
const maxToken = 16 << 10

// IsIssuerToken reports whether a token appears to be signed by an issuer, and not with one of auth.keys. It checks no
// signature.
func IsIssuerToken(token string) bool {
	parsed, _, err := jwt.NewParser().ParseUnverified(token, jwt.MapClaims{})
	return err == nil && parsed.Method.Alg() != jwt.SigningMethodHS256.Alg()
}

// Verify returns the identity and the person in a token of the issuer. The identity has no User: that is the account
// which the caller finds for the person. verifier has the limits that also apply to the region's own tokens. An error
// wraps auth.ErrExpired, auth.ErrInvalid or ErrUnavailable.
func (i *Issuer) Verify(
	ctx context.Context, token string, verifier *auth.Verifier,
) (auth.Identity, accounts.Person, error) {
	claims, err := i.bearerClaims(ctx, token)
	if err != nil {
		return auth.Identity{}, accounts.Person{}, err
	}

	m := i.lastMetadata.Load() // not nil, because its keys have verified the signature
	person, err := i.personIn(m, claims)
	if err != nil {
		return auth.Identity{}, accounts.Person{}, err
	}

	named := maps.Clone(claims)
	named[i.cfg.UserClaim] = person.Name
	identity, err := verifier.Identify(named, i.cfg.UserClaim)
	if err != nil {
		return auth.Identity{}, accounts.Person{}, err
	}
	identity.User = ""

	if !i.lacksClaims(claims) {
		return identity, person, i.admit(claims)
	}
	info, infoErr := i.cachedUserInfo(ctx, m, token, idTokenSubject(claims))
	all := withUserInfo(claims, info)
	person = i.withAddress(person, all)
	person.Doubt = i.doubtAboutName(m, all, infoErr)
	return identity, person, i.admitWithUserInfo(claims, info, infoErr)
}

// bearerClaims returns the claims of a token that the issuer has signed for this service. It does not check their
// times.
func (i *Issuer) bearerClaims(ctx context.Context, token string) (claimSet, error) {
	if len(token) > maxToken {
		return nil, fmt.Errorf("%w: %d bytes long, want at most %d", auth.ErrInvalid, len(token), maxToken)
	}

	parsed, claims, err := i.parse(ctx, token, &oidc.Config{SkipClientIDCheck: true, SkipExpiryCheck: true})
	if err != nil {
		return nil, err
	}

	isForUs := func(audience string) bool {
		return audience == i.cfg.ClientID || slices.Contains(i.cfg.Audiences, audience)
	}
	if !slices.ContainsFunc(parsed.Audience, isForUs) {
		return nil, fmt.Errorf("%w: aud: %q, want %q or one of auth.oidc.audiences",
			auth.ErrInvalid, parsed.Audience, i.cfg.ClientID)
	}
	return claims, nil
}

// parse returns the claims of a token that the issuer has signed.
func (i *Issuer) parse(ctx context.Context, token string, cfg *oidc.Config) (*oidc.IDToken, map[string]any, error) {
	for _, a := range algorithms {
		cfg.SupportedSigningAlgs = append(cfg.SupportedSigningAlgs, string(a))
	}
	cfg.Now = func() time.Time { return time.Now().Add(-i.cfg.Leeway) }

	signed := &signatures{issuer: i}
	parsed, err := oidc.NewVerifier(i.cfg.Issuer, signed, cfg).Verify(ctx, token)
	switch {
	case signed.err != nil:
		return nil, nil, signed.err
	case err != nil:
		return nil, nil, fmt.Errorf("%w: %w", auth.ErrInvalid, err)
	}

	var claims map[string]any
	if err := parsed.Claims(&claims); err != nil {
		return nil, nil, fmt.Errorf("%w: %w", auth.ErrInvalid, err)
	}
	return parsed, claims, nil
}
