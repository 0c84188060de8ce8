package signin

import (
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/region/accounts"
)

// configured returns an issuer that is not connected to anything.
func configured(t *testing.T, cfg Config) *Issuer {
	t.Helper()
	cfg.Keys, cfg.Logger = []auth.Key{{Secret: []byte(strings.Repeat("s", 32))}}, slog.New(slog.DiscardHandler)
	issuer, err := New(cfg)
	require.NoError(t, err)
	issuer.http.Transport = &provider{}
	return issuer
}

func TestWhoIsAdmitted(t *testing.T) {
	t.Parallel()
	byEmail, strict := Config{UserClaim: "email"}, Config{UserClaim: "email", RequireVerifiedEmail: true}
	domains := Config{Domains: []string{"example.net", "work.example"}}
	atGoogle := Config{Issuer: google, UserClaim: "email", Domains: []string{"example.net"}}
	groups := Config{Groups: []string{"staff", "guests"}, GroupsClaim: "roles"}
	verified := func(email string) claimSet { return claimSet{"email": email, "email_verified": true} }
	for name, c := range map[string]struct {
		cfg     Config
		claims  claimSet
		problem string // "" if the person is admitted
	}{
		"an unused address needs no proof": {Config{UserClaim: "name"}, claimSet{"email_verified": false}, ""},
		"unverified":                       {byEmail, claimSet{"email_verified": false}, "email_verified: false"},
		"unverified, as a string":          {byEmail, claimSet{"email_verified": "false"}, "email_verified: false"},
		"Entra ID":                         {byEmail, claimSet{"xms_edov": false}, ""},
		"Entra ID, strictly":               {strict, claimSet{}, "email_verified: missing"},
		"Entra ID with a verified domain":  {strict, claimSet{"xms_edov": true}, ""},
		"Entra ID with a foreign domain":   {strict, claimSet{"xms_edov": false}, "email_verified: missing"},
		"a claim of the wrong type":        {strict, claimSet{"email_verified": []any{true}}, "email_verified: missing"},

		"in a domain":            {domains, verified("a@Example.NET"), ""},
		"in a longer domain":     {domains, verified("a@notexample.net"), "auth.oidc.domains"},
		"in a subdomain":         {domains, verified("a@x.example.net"), "auth.oidc.domains"},
		"domain in local part":   {domains, verified(`"a@example.net"@other.example`), "auth.oidc.domains"},
		"domain without address": {domains, verified("example.net"), "auth.oidc.domains"},
		"a lookalike domain":     {domains, verified("a@wor\u212a.example"), "auth.oidc.domains"},
		"a domain without proof": {domains, claimSet{"email": "a@example.net"}, "email_verified: missing"},
		"hd of another provider": {domains, claimSet{"hd": "example.net", "email_verified": true}, "auth.oidc.domains"},
		"Google Workspace":       {atGoogle, claimSet{"hd": "example.net", "email_verified": true}, ""},
		"private Google account": {atGoogle, verified("a@example.net"), "hd: domain"},

		"in a group":        {groups, claimSet{"roles": []any{1, "other", "guests"}}, ""},
		"in a single group": {groups, claimSet{"roles": "staff"}, ""},
		"in other groups":   {groups, claimSet{"roles": []any{"Staff", "staff2"}}, "roles: want one of auth.oidc.groups"},
		"without groups":    {groups, claimSet{"groups": []any{"staff"}}, "The provider sent none"},
		"too many groups":   {groups, claimSet{"_claim_names": map[string]any{"roles": "src1"}}, "too many groups"},
	} {
		issuer := configured(t, c.cfg)
		if err := issuer.admit(c.claims); c.problem == "" {
			require.NoError(t, err, name)
		} else {
			require.ErrorIs(t, err, auth.ErrInvalid, name)
			require.ErrorContains(t, err, c.problem, name)
		}
	}
}

func TestUserInfoVouchesOnlyForItsOwnAddress(t *testing.T) {
	t.Parallel()
	token := claimSet{"email": "ceo@example.net"}
	require.Equal(t, token, withUserInfo(token, claimSet{"email": "me@example.net", "email_verified": true}))
	require.Equal(t, claimSet{"email": "ceo@example.net", "email_verified": false},
		withUserInfo(token, claimSet{"email_verified": false}))
	info := claimSet{"email": "ceo@example.net", "email_verified": false}
	require.Equal(t, info, withUserInfo(claimSet{"email_verified": true}, info))
}

func TestAPersonHasOneSubjectInAllTokens(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		claim      string
		isPairwise bool
		claims     claimSet
	}{
		"standard":          {"", false, claimSet{"sub": "id", "oid": "x", "uid": "x", "cid": "x"}},
		"Okta access token": {"", false, claimSet{"sub": "ann@example.net", "uid": "id", "cid": "app", "jti": "AT.1"}},
		"Entra ID":          {"", true, claimSet{"sub": "for one application", "oid": "id"}},
		"configured":        {"employee", true, claimSet{"sub": "x", "oid": "x", "employee": "id"}},
	} {
		issuer := configured(t, Config{UserClaim: "name", SubjectClaim: c.claim})
		c.claims["name"] = "ann"
		person, err := issuer.personIn(&metadata{isPairwise: c.isPairwise}, c.claims)
		require.NoError(t, err, name)
		require.Equal(t, "id", person.Subject, name)
	}
	issuer := configured(t, Config{UserClaim: "name", SubjectClaim: "employee"})
	_, err := issuer.personIn(&metadata{}, claimSet{"sub": "id", "name": "ann"})
	require.ErrorContains(t, err, "auth.oidc.subject_claim")
}

// Entra ID sends oid in ID tokens only with the profile scope.
func TestPairwiseIssuerIsAskedForTheProfile(t *testing.T) {
	t.Parallel()
	issuer := issuerAt(t, &provider{subjectTypes: `"pairwise"`})
	require.NoError(t, issuer.update(t.Context()))
	require.Equal(t, []string{oidc.ScopeOpenID, "profile"}, issuer.oauth(issuer.lastMetadata.Load(), "").Scopes)
	issuer = issuerAt(t, &provider{subjectTypes: `"public","pairwise"`})
	require.NoError(t, issuer.update(t.Context()))
	require.Equal(t, []string{oidc.ScopeOpenID}, issuer.oauth(issuer.lastMetadata.Load(), "").Scopes)
}

func TestOperatorLearnsWhatGoogleNeeds(t *testing.T) {
	t.Parallel()
	issuer := configured(t, Config{Issuer: google, UserClaim: "preferred_username"})
	_, err := issuer.personIn(&metadata{}, claimSet{"sub": "1", "email": "a@example.net", "email_verified": true})
	var refused *refusal
	require.ErrorAs(t, err, &refused)
	require.Equal(t, http.StatusForbidden, refused.failure().status)
	require.Contains(t, refused.detail, "With Google, set it to email, and restrict sign-in with auth.oidc.domains")
}

func TestGoogleAccountsAreStrangersUnlessTheDomainsAreRestricted(t *testing.T) {
	t.Parallel()
	personAt := func(domains []string, claims claimSet) accounts.Person {
		issuer := configured(t, Config{Issuer: google, UserClaim: "email", Domains: domains})
		p, err := issuer.personIn(&metadata{}, claims)
		require.NoError(t, err)
		return p
	}

	private := personAt(nil, claimSet{"sub": "1", "email": "a@example.net", "email_verified": true})
	require.True(t, private.NeedsAccount)
	require.False(t, private.IsNameVerified, "Google doesn't host that mailbox")

	managed := personAt([]string{"example.net"}, claimSet{"sub": "1", "email": "a@example.net", "email_verified": true, "hd": "example.net"})
	require.False(t, managed.NeedsAccount)
	require.True(t, managed.IsNameVerified)
}
