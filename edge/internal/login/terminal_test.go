package login_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/oauth2"

	"github.com/parley-chat/parley/edge"
	"github.com/parley-chat/parley/edge/auth"
)

const redeemCode = "POST /v1/terminal/token"

// approveTerminal returns the request with which a new terminal redeems its code.
func (b *browser) approveTerminal() object {
	b.t.Helper()
	verifier := oauth2.GenerateVerifier()
	approved := b.do("POST /v1/terminal/code", object{"challenge": oauth2.S256ChallengeFromVerifier(verifier)})
	return object{"code": approved.want(http.StatusOK)["code"], "verifier": verifier, "device": "parley chat"}
}

func TestATerminalBecomesADeviceOfTheUserWhoApprovedIt(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	alice, terminal := s.founderWithPasskey(newAuthenticator()), s.browser()
	s.configure(func(a *edge.Accounts) { a.SessionLife *= 2 })
	request, late := alice.approveTerminal(), alice.approveTerminal()
	terminal.do(redeemCode, object{"code": request["code"], "verifier": late["verifier"]}).want(http.StatusBadRequest)
	token := terminal.do(redeemCode, request).want(http.StatusOK)["token"]
	terminal.do(redeemCode, request).want(http.StatusBadRequest)
	require.Empty(t, terminal.cookies)

	terminal.header.Set("Authorization", "Bearer "+token.(string))
	devices := terminal.do("GET /v1/account/devices", nil).want(http.StatusOK)["devices"].([]any)
	require.Len(t, devices, 2)
	first, second := devices[0].(object), devices[1].(object)
	require.ElementsMatch(t, []any{"parley chat", "Firefox on Linux"}, []any{first["name"], second["name"]})
	require.Equal(t, first["expires"], second["expires"], "it doesn't outlast the browser")

	alice.do("DELETE /v1/session", nil).want(http.StatusNoContent)
	require.True(t, terminal.isSignedIn())
	s.browser().do(redeemCode, late).want(http.StatusUnauthorized)
}

func TestWithoutABuiltInAccountATerminalSharesTheBrowsersToken(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.rules.Accounts = nil
	s.server.SetRules(s.rules)
	token, err := auth.IssueWithID(key, "t1", "bob", "", time.Now().Add(time.Hour))
	require.NoError(t, err)
	bob := s.browser()
	bob.do("POST /v1/terminal/code", object{}).want(http.StatusUnauthorized)
	bob.header.Set("Authorization", "Bearer "+token)
	bob.do("POST /v1/terminal/code", object{"challenge": "short"}).want(http.StatusBadRequest)
	require.Equal(t, token, s.browser().do(redeemCode, bob.approveTerminal()).want(http.StatusOK)["token"])
}
