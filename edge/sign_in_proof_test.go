package edge

import (
	"encoding/json"
	"html"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/signin"
	"github.com/parley-chat/parley/internal/test/issuertest"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// matchNames allows matching by name for some time from now, which may be negative.
func (b *browser) matchNames(period time.Duration) {
	b.t.Helper()
	require.NoError(b.t, b.server.region.Bindings.MatchNames(b.t.Context(), b.server.IssuerURL(), time.Now().Add(period)))
}

func TestNameAloneOpensNoExistingAccount(t *testing.T) {
	t.Parallel()
	eachWay(t, nil, func(t *testing.T, b *browser, signIn func(issuertest.Script) outcome) {
		as := func(subject, name string) outcome { return signIn(issuertest.Script{IDToken: named(subject, name)}) }
		_, _ = b.connect("bob")
		_, _ = b.connect("cid")
		for _, name := range []string{"Bob", "bob"} {
			require.Contains(t, as("stranger", name).refusal, "parley admin match-names", name)
		}
		require.False(t, b.isBound("bob"))

		b.matchNames(time.Hour)
		require.NotEmpty(t, as("stranger", "Bob").refusal, "only the exact name matches")
		require.Equal(t, outcome{user: "bob"}, as("1", "bob"))

		b.matchNames(-time.Second)
		require.Equal(t, outcome{user: "bob"}, as("1", "bob"))
		require.NotEmpty(t, as("2", "cid").refusal)

		require.NoError(t, b.server.region.Bindings.MatchNames(t.Context(), "https://old.example.net", time.Now().Add(time.Hour)))
		require.NotEmpty(t, as("2", "cid").refusal, "the period belongs to one provider")
	})
}

func TestOnlyAVerifiedAddressOpensTheAccountWithThatName(t *testing.T) {
	t.Parallel()
	byEmail := func(c *signin.Config) { c.UserClaim = "email" }
	eachWay(t, byEmail, func(t *testing.T, b *browser, signIn func(issuertest.Script) outcome) {
		_, _ = b.connect("Ann@example.net")
		require.Contains(t, signIn(withEmail(nil)).refusal, "parley admin bind")
		require.Contains(t, signIn(failing(withEmail(nil), http.StatusUnauthorized)).refusal, "parley admin bind")
		require.Regexp(t, "[Tt]ry again", signIn(failing(withEmail(true), http.StatusServiceUnavailable)).refusal)
		require.Equal(t, outcome{user: "Ann@example.net"}, signIn(withEmail(true)))
	})
}

func TestVerifiedAddressOpensAnImportedAccount(t *testing.T) {
	t.Parallel()
	eachWay(t, nil, func(t *testing.T, b *browser, signIn func(issuertest.Script) outcome) {
		r := b.server.region
		require.NoError(t, r.Logins.BeginImport(t.Context(), accounts.ImportedUser{Source: "slack:U1", Name: "ada", Email: "ada@example.net"}))
		require.NoError(t, r.Homes.RegisterLocally(t.Context(), "ada"))
		as := func(subject, name string, isVerified bool) outcome {
			token := named(subject, name)
			token["email"], token["email_verified"] = "Ada@example.net", isVerified
			return signIn(issuertest.Script{IDToken: token})
		}

		require.NotEmpty(t, as("stranger", "ada", false).refusal)
		require.Equal(t, outcome{user: "ada"}, as("1", "alovelace", true))
		require.Equal(t, outcome{user: "successor"}, as("2", "successor", true), "a bound account stays its owner's")
	})
}

func TestPersonWhoCannotBindKeepsTheirAccountAfterMatchingEnds(t *testing.T) {
	t.Parallel()
	b, provider := startWithIssuerConfig(t, func(c *signin.Config) { c.UserClaim = "email" }, false)
	_, _ = b.connect("ann@example.net")
	ann, stranger := failing(withEmail(nil), http.StatusUnauthorized), failing(withEmail(nil), http.StatusUnauthorized)
	stranger.IDToken["sub"] = "2"

	b.matchNames(time.Hour)
	require.Equal(t, outcome{user: "ann@example.net"}, b.asProgram(provider, ann))
	b.matchNames(-time.Second)
	require.Equal(t, outcome{user: "ann@example.net"}, b.asProgram(provider, ann))
	require.NotEmpty(t, b.asProgram(provider, stranger).refusal)

	require.NoError(t, b.server.region.Bindings.Unbind(t.Context(), "ann@example.net"))
	require.NotEmpty(t, b.asProgram(provider, ann).refusal, "an operator has taken the account back")
}

// connectAs connects the account of a token to a person. between runs while the browser is at the provider.
func (b *browser) connectAs(provider *issuertest.Provider, token string, person claims, between func()) outcome {
	b.t.Helper()
	provider.Follow(issuertest.Script{IDToken: person})
	status, body := b.request(http.MethodPost, "/v1/signin", "", "Authorization", "Bearer "+token)
	if status != http.StatusOK {
		return outcome{refusal: body}
	}
	var answer struct{ URL string }
	require.NoError(b.t, json.Unmarshal([]byte(body), &answer))

	_, form := b.request(http.MethodGet, answer.URL, "")
	between()
	if status, page := b.submitForm(provider, form, "login"); status != http.StatusNotFound { // as in inBrowser
		return outcome{refusal: html.UnescapeString(page)}
	}
	return outcome{user: b.user()}
}

func TestOwnerConnectsTheirAccountWhileSignedIn(t *testing.T) {
	t.Parallel()
	b, provider := startWithIssuer(t, false, "login")
	tokenOf := func(user string) string {
		_, _ = b.connect(user)
		token, err := auth.IssueWithID(auth.Key{Secret: secret}, user, user, "", time.Now().Add(time.Hour))
		require.NoError(t, err)
		return token
	}
	bob, cid := tokenOf("bob"), tokenOf("cid")
	nothing := func() {}

	require.Contains(t, b.connectAs(provider, "forged", named("1", "robert"), nothing).refusal, "unauthenticated")
	require.Equal(t, outcome{user: "bob"}, b.connectAs(provider, bob, named("1", "robert"), nothing))
	require.Equal(t, outcome{user: "bob"}, b.asProgram(provider, issuertest.Script{IDToken: named("1", "robert")}))
	require.Contains(t, b.connectAs(provider, bob, named("2", "bob"), nothing).refusal, "connected to a different person")
	require.Contains(t, b.connectAs(provider, cid, named("1", "cid"), nothing).refusal, "a different Parley account")

	revoke := func() { b.revoke(&logpb.Revocation{TokenId: "cid"}) }
	require.Contains(t, b.connectAs(provider, cid, named("3", "cid"), revoke).refusal, "You were signed out")
	require.False(t, b.isBound("cid"))
}
