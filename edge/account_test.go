package edge

import (
	"crypto/rand"
	"html"
	"maps"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/signin"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/issuertest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// claims are the claims of a token.
type claims = map[string]any

func named(subject, name string) claims { return claims{"sub": subject, "preferred_username": name} }

// outcome is how a sign-in ends: with a user, or with the text of a refusal.
type outcome struct{ user, refusal string }

// inBrowser signs in at a provider that follows a script.
func (b *browser) inBrowser(provider *issuertest.Provider, script issuertest.Script) outcome {
	b.t.Helper()
	provider.Follow(script)
	if status, page := b.signInAt(provider, "login"); status != http.StatusNotFound { // the test's node has no start page
		return outcome{refusal: html.UnescapeString(page)}
	}
	return outcome{user: b.user()}
}

// asProgram presents a token of the provider.
func (b *browser) asProgram(provider *issuertest.Provider, script issuertest.Script) outcome {
	b.t.Helper()
	provider.Follow(script)
	token := claims{"jti": rand.Text()} // a new token, so that no userinfo answer is cached for it
	maps.Copy(token, script.IDToken)
	p := b.signIn(provider.Token(b.t, token))
	defer func() { _ = p.ws.Close() }()
	_, msg, err := p.ws.ReadMessage()
	require.NoError(b.t, err)
	frame, err := wire.DecodeServer(msg)
	require.NoError(b.t, err)
	if welcome, ok := frame.(*wire.Welcome); ok {
		return outcome{user: welcome.User}
	}
	require.IsType(b.t, &wire.Error{}, frame)
	return outcome{refusal: frame.(*wire.Error).Message}
}

// eachWay runs a test for browsers and for programs, each with a node of its own.
func eachWay(t *testing.T, change func(*signin.Config), test func(*testing.T, *browser, func(issuertest.Script) outcome)) {
	t.Helper()
	for name, way := range map[string]func(*browser, *issuertest.Provider, issuertest.Script) outcome{
		"browser": (*browser).inBrowser, "program": (*browser).asProgram,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b, provider := startWithIssuerConfig(t, change, false, "login")
			test(t, b, func(s issuertest.Script) outcome { return way(b, provider, s) })
		})
	}
}

func TestAccountBelongsToTheFirstPersonWhoSignsIn(t *testing.T) {
	t.Parallel()
	eachWay(t, nil, func(t *testing.T, _ *browser, signIn func(issuertest.Script) outcome) {
		as := func(subject, name string) outcome { return signIn(issuertest.Script{IDToken: named(subject, name)}) }
		require.Equal(t, outcome{user: "alice"}, as("1", "alice"))
		for _, name := range []string{"alice", "Alice"} {
			refusal := as("2", name).refusal
			require.Contains(t, refusal, "alice belongs to another person")
			require.Contains(t, refusal, `subject "2" an account with parley admin bind`)
		}
		require.Equal(t, outcome{user: "alice"}, as("1", "ALICE"), "a change of case")
		require.Equal(t, outcome{user: "alice"}, as("1", "alice.smith"), "a new name")

		require.Regexp(t, `^jorg-\w{8}$`, as("5", "jörg").user)
		require.Equal(t, outcome{user: "jorg"}, as("6", "jorg"))
		require.Regexp(t, `^oneill-\w{8}@example.net$`, as("7", "o'neill@example.net").user)
		require.Regexp(t, `^dana-chat-\w{8}@example.net$`, as("8", "dana+chat@example.net").user)
		require.NotEmpty(t, as("9", as("5", "jörg").user).refusal, "choosing a derived name does not give its account")
	})
}

func TestRefusedPersonLearnsWhatToDo(t *testing.T) {
	t.Parallel()
	b, provider := startWithIssuer(t, false, "login")
	b.asProgram(provider, issuertest.Script{IDToken: named("1", "alice")})
	provider.Follow(issuertest.Script{IDToken: named("<b>2", "alice")})
	status, page := b.signInAt(provider, "login")
	require.Equal(t, http.StatusForbidden, status)
	require.Contains(t, page, "The username alice belongs to a different account.")
	require.Contains(t, page, "Send the details below to your Parley administrator")
	require.Contains(t, page, "&lt;b&gt;2")
	require.Empty(t, b.user())
}

func TestEveryUseOfATokenChecksTheBinding(t *testing.T) {
	t.Parallel()
	b, provider := startWithIssuer(t, false)
	alice := b.signIn(provider.Token(t, named("1", "alice")))
	next[*wire.Welcome](alice)
	other := provider.Token(t, named("2", "alice"))
	for _, route := range [][2]string{
		{http.MethodGet, "/v1/conversations"}, {http.MethodPost, "/v1/stream"}, {http.MethodDelete, "/v1/sessions"},
	} {
		status, problem := b.request(route[0], route[1], "{}", "Authorization", "Bearer "+other)
		require.Equal(t, http.StatusUnauthorized, status, route)
		require.Contains(t, problem, "belongs to another person", route)
	}
	alice.send(&wire.Hello{ID: 2, Token: other})
	require.Contains(t, next[*wire.Error](alice).Message, "belongs to another person")
	alice.send(&wire.Hello{ID: 3, Token: provider.Token(t, named("1", "renamed"))})
	next[*wire.OK](alice)
}

func TestTokenWithoutSubjectOpensOnlyUnboundAccounts(t *testing.T) {
	t.Parallel()
	b, provider := startWithIssuer(t, false)
	anonymous := issuertest.Script{IDToken: claims{"sub": nil, "preferred_username": "alice"}}
	for range 2 {
		require.Equal(t, outcome{user: "alice"}, b.asProgram(provider, anonymous))
	}
	require.Equal(t, outcome{user: "alice"}, b.asProgram(provider, issuertest.Script{IDToken: named("1", "alice")}))
	require.Contains(t, b.asProgram(provider, anonymous).refusal, "sub: missing")
}

func TestRevokedTokenBindsNoAccount(t *testing.T) {
	t.Parallel()
	b, provider := startWithIssuer(t, false)
	old := named("1", "alice")
	old["iat"] = time.Now().Add(-10 * time.Minute).Unix()
	b.revoke(&logpb.Revocation{User: "alice", Upto: time.Now().Add(-time.Minute).Unix()})
	require.Contains(t, b.asProgram(provider, issuertest.Script{IDToken: old}).refusal, "revoked")
	require.Equal(t, outcome{user: "alice"}, b.asProgram(provider, issuertest.Script{IDToken: named("2", "alice")}))
}

// The account of someone who left before single sign-on is not bound. Deactivating it keeps their successor out.
func TestDeactivatedAccountIsNotBoundToANewcomer(t *testing.T) {
	t.Parallel()
	eachWay(t, nil, func(t *testing.T, b *browser, signIn func(issuertest.Script) outcome) {
		_, _ = b.connect("alice")
		b.deactivate("alice")
		b.matchNames(time.Hour)
		require.Contains(t, signIn(issuertest.Script{IDToken: named("newcomer", "alice")}).refusal, "deactivated")
		binding, err := b.server.region.Bindings.Binding(t.Context(), "alice")
		require.NoError(t, err)
		require.Empty(t, binding.GetSubject())
		require.NoError(t, b.server.region.Bindings.Bind(t.Context(), "alice2", b.server.IssuerURL(), "newcomer"))
		require.Equal(t, outcome{user: "alice2"}, signIn(issuertest.Script{IDToken: named("newcomer", "alice")}))
	})
}

func TestBindEndsTheSessionsOfThePreviousPerson(t *testing.T) {
	t.Parallel()
	b, provider := startWithIssuer(t, false, "login")
	require.Equal(t, outcome{user: "alice"}, b.inBrowser(provider, issuertest.Script{IDToken: named("wrong", "alice")}))
	tab := b.socket(b.http.URL, "alice")
	next[*wire.Welcome](tab)
	require.NoError(t, b.server.region.Bindings.Bind(t.Context(), "alice", provider.URL, "right"))
	require.Equal(t, wire.CloseRevoked, tab.closed())
	require.Empty(t, b.user())
	require.NotEmpty(t, b.inBrowser(provider, issuertest.Script{IDToken: named("wrong", "alice")}).refusal)
}

// withEmail returns the script of a provider whose tokens lack email_verified. verified is what userinfo says.
func withEmail(verified any) issuertest.Script {
	s := issuertest.Script{
		IDToken:  claims{"sub": "1", "email": "ann@example.net", "email_verified": nil},
		UserInfo: claims{"sub": "1", "email": "ann@example.net"},
	}
	if verified != nil { // null would be an invalid answer, not a missing claim
		s.UserInfo["email_verified"] = verified
	}
	return s
}

func failing(s issuertest.Script, status int) issuertest.Script {
	s.UserInfoStatus = status
	return s
}

func TestUserInfoSaysWhetherTheAddressIsVerified(t *testing.T) {
	t.Parallel()
	byEmail := func(c *signin.Config) { c.UserClaim = "email" }
	eachWay(t, byEmail, func(t *testing.T, _ *browser, signIn func(issuertest.Script) outcome) {
		ann := outcome{user: "ann@example.net"}
		require.Contains(t, signIn(withEmail(false)).refusal, "email_verified: false", "Okta")
		require.Equal(t, ann, signIn(withEmail(true)))
		require.Equal(t, ann, signIn(withEmail(nil)), "Entra ID")
		for _, status := range []int{http.StatusUnauthorized, http.StatusServiceUnavailable} {
			require.Equal(t, ann, signIn(failing(withEmail(nil), status)), "it worked without userinfo before")
		}
	})
}

// isBound reports whether an account is bound to a person.
func (b *browser) isBound(user string) bool {
	b.t.Helper()
	binding, err := b.server.region.Bindings.Binding(b.t.Context(), user)
	require.NoError(b.t, err)
	return len(binding.GetSubject()) > 0
}

func TestUnconfirmedAddressBindsNoAccount(t *testing.T) {
	t.Parallel()
	byEmail := func(c *signin.Config) { c.UserClaim = "email" }
	eachWay(t, byEmail, func(t *testing.T, b *browser, signIn func(issuertest.Script) outcome) {
		ann := outcome{user: "ann@example.net"}
		for _, verified := range []any{true, false, nil} {
			s := withEmail(verified)
			s.UserInfo["email"] = "other@example.net"
			require.Contains(t, signIn(s).refusal, "want the same address", "email_verified: %v", verified)
		}
		for _, status := range []int{http.StatusTooManyRequests, http.StatusServiceUnavailable} {
			require.Regexp(t, "[Tt]ry again", signIn(failing(withEmail(false), status)).refusal, status)
		}
		require.Equal(t, ann, signIn(failing(withEmail(nil), http.StatusUnauthorized)), "nobody is locked out")
		require.False(t, b.isBound(ann.user))

		require.Equal(t, ann, signIn(withEmail(nil)))
		require.True(t, b.isBound(ann.user))
		for _, status := range []int{http.StatusUnauthorized, http.StatusServiceUnavailable} {
			for _, email := range []string{"ann@example.net", "Ann@example.net"} {
				other := issuertest.Script{IDToken: claims{"sub": "2", "email": email, "email_verified": nil}}
				require.Contains(t, signIn(failing(other, status)).refusal, "belongs to another person", status)
			}
		}
	})
}

func TestEntraIDBindsInTheBrowserWithoutUserInfo(t *testing.T) {
	t.Parallel()
	b, provider := startWithIssuerConfig(t, func(c *signin.Config) { c.UserClaim = "email" }, true, "login")
	provider.SetPairwise()
	provider.SetAway(false)
	ann, script := outcome{user: "ann@example.net"}, withEmail(nil)
	script.IDToken["oid"] = "ann's ID"
	rejected, down := failing(script, http.StatusUnauthorized), failing(script, http.StatusServiceUnavailable)
	isAccepted := func() bool { return b.asProgram(provider, rejected) == ann }
	require.Eventually(t, isAccepted, time.Minute, 20*time.Millisecond, "the node gets the provider's keys")
	require.Equal(t, ann, b.asProgram(provider, down))
	require.Equal(t, ann, b.inBrowser(provider, down))
	require.False(t, b.isBound(ann.user))
	require.Equal(t, ann, b.inBrowser(provider, rejected))
	require.True(t, b.isBound(ann.user))
	require.Equal(t, ann, b.asProgram(provider, rejected))
}

func TestMissingVerificationIsRefusedOnRequest(t *testing.T) {
	t.Parallel()
	strict := func(c *signin.Config) { c.UserClaim, c.RequireVerifiedEmail = "email", true }
	eachWay(t, strict, func(t *testing.T, _ *browser, signIn func(issuertest.Script) outcome) {
		require.Contains(t, signIn(withEmail(nil)).refusal, "email_verified: missing")
		require.Contains(t, signIn(failing(withEmail(true), http.StatusUnauthorized)).refusal, "email_verified: missing")
		require.Regexp(t, "can't reach|is unreachable", signIn(failing(withEmail(true), http.StatusTooManyRequests)).refusal)
		ofOther := withEmail(true)
		ofOther.UserInfo["sub"] = "2"
		require.NotEmpty(t, signIn(ofOther).refusal)
		require.Equal(t, outcome{user: "ann@example.net"}, signIn(withEmail(true)))
	})
}

func TestSignInIsRestrictedToDomainsAndGroups(t *testing.T) {
	t.Parallel()
	restricted := func(c *signin.Config) {
		c.UserClaim, c.Domains, c.Groups, c.GroupsClaim = "email", []string{"example.net"}, []string{"staff"}, "groups"
	}
	eachWay(t, restricted, func(t *testing.T, _ *browser, signIn func(issuertest.Script) outcome) {
		as := func(email, group string) outcome {
			return signIn(issuertest.Script{
				IDToken:  claims{"sub": email, "email": email, "email_verified": true},
				UserInfo: claims{"sub": email, "groups": []string{group}},
			})
		}
		require.Equal(t, outcome{user: "ann@example.net"}, as("ann@example.net", "staff"))
		require.Contains(t, as("ann@example.org", "staff").refusal, "auth.oidc.domains")
		require.Contains(t, as("ann@example.net", "alumni").refusal, "auth.oidc.groups")
	})
}

func TestUserInfoIsAskedOnceForAProgramsToken(t *testing.T) {
	t.Parallel()
	b, provider := startWithIssuerConfig(t, func(c *signin.Config) { c.UserClaim = "email" }, false)
	provider.Follow(withEmail(true))
	complete := provider.Token(t, claims{"sub": "1", "email": "ann@example.net", "email_verified": true})
	next[*wire.Welcome](b.signIn(complete))
	require.Zero(t, provider.UserInfoRequests())
	ofOkta := provider.Token(t, claims{"sub": "ann", "uid": "1", "cid": "app", "jti": "AT.1", "email": "ann@example.net"})
	for range 3 {
		next[*wire.Welcome](b.signIn(ofOkta))
	}
	require.Equal(t, 1, provider.UserInfoRequests())
}
