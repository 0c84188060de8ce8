package login_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestChangingThePasswordTakesAProofAndSignsOutOtherDevices(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	alice, other, change := s.founder(), s.browser(), object{"password": otherPassword}
	alice.setEmail("alice@example.net")
	other.signIn("alice", password).want(http.StatusOK)

	assert.Equal(t, "proof", other.do("PUT /v1/account/password", change).want(http.StatusForbidden)["field"])
	other.header.Set("Parley-Proof", alice.header.Get("Parley-Proof"))
	other.do("PUT /v1/account/password", change).want(http.StatusForbidden)
	other.do("PUT /v1/account/email", object{"email": ""}).want(http.StatusForbidden)
	for _, want := range []int{403, 403, 403, 403, 403, 429} {
		other.do("POST /v1/account/proof", change).want(want)
	}

	alice.do("PUT /v1/account/password", object{"password": "short"}).want(http.StatusBadRequest)
	alice.do("PUT /v1/account/password", change).want(http.StatusNoContent)
	assert.Equal(t, "Your Parley password was changed", s.mail.Next().Subject)
	assert.True(t, alice.isSignedIn())
	assert.False(t, other.isSignedIn())
	other.signIn("alice", password).want(http.StatusUnauthorized)
	other.signIn("alice", otherPassword).want(http.StatusOK)
}

func TestAResetLinkGoesToTheConfirmedAddressAndWorksOnce(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	alice, b := s.founder(), s.browser()
	alice.setEmail("alice@example.net")
	alice.do("PUT /v1/account/email", object{"email": "a@b.net\r\nBcc: c@d.net"}).want(http.StatusBadRequest)
	alice.do("PUT /v1/account/email", object{"email": "next@example.net"}).want(http.StatusAccepted)
	confirmation := linkIn(t, s.mail.Next().Text)
	asReset := object{"link": strings.Replace(confirmation, "email=", "reset=", 1), "password": otherPassword}
	b.do("POST /v1/login/reset", asReset).want(http.StatusNotFound)

	for _, who := range []string{"nobody", "next@example.net", "Alice@Example.net"} {
		assert.Empty(t, b.do("POST /v1/login/forgot", object{"user": who}).want(http.StatusAccepted))
	}
	mail := s.mail.Next() // the queue is in order, so the first two caused none
	require.Contains(t, mail.To, "alice@example.net")
	reset := object{"link": linkIn(t, mail.Text), "password": "passwordpassword"}
	assert.Equal(t, object{"kind": "reset", "user": "alice"}, b.do("POST /v1/login/link", reset).want(http.StatusOK))
	b.do("POST /v1/login/reset", reset).want(http.StatusBadRequest)
	reset["password"] = otherPassword
	b.do("POST /v1/login/reset", reset).want(http.StatusOK)
	assert.Equal(t, "Your Parley password was reset", s.mail.Next().Subject)
	b.do("POST /v1/login/reset", reset).want(http.StatusNotFound)
	b.do("POST /v1/login/email", object{"link": confirmation}).want(http.StatusNotFound)

	assert.False(t, alice.isSignedIn())
	assert.False(t, b.isSignedIn())
	b.signIn("alice", otherPassword).want(http.StatusOK)
	assert.True(t, b.isSignedIn())
}

func TestThePreviousAddressLearnsOfAChange(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	alice := s.founder()
	alice.setEmail("old@example.net")
	alice.setEmail("new@example.net")
	assert.Contains(t, s.mail.Next().To, "old@example.net")
	alice.do("PUT /v1/account/email", object{"email": ""}).want(http.StatusNoContent)
	assert.Contains(t, s.mail.Next().To, "new@example.net")
	assert.Empty(t, alice.do("GET /v1/account", nil).want(http.StatusOK)["email"])
}

func TestAnAdministratorsLinkRemovesTheAddress(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.founder().setEmail("intruder@example.net")
	url, _, err := s.server.ResetLink(t.Context(), "alice")
	require.NoError(t, err)
	b := s.browser()
	b.do("POST /v1/login/reset", object{"link": linkIn(t, url), "password": otherPassword}).want(http.StatusOK)
	assert.Equal(t, "Your Parley password was reset", s.mail.Next().Subject)
	b.signIn("alice", otherPassword).want(http.StatusOK)
	assert.Empty(t, b.do("GET /v1/account", nil).want(http.StatusOK)["email"])
}

func TestAnAdministratorsLinkEndsALockout(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.founder()
	for _, want := range []int{401, 401, 401, 401, 401, 429} {
		s.browser().signIn("alice", otherPassword).want(want)
	}
	url, _, err := s.server.ResetLink(t.Context(), "alice")
	require.NoError(t, err)
	reset := object{"link": linkIn(t, url), "password": otherPassword}
	s.browser().do("POST /v1/login/reset", reset).want(http.StatusOK)
	s.browser().signIn("alice", otherPassword).want(http.StatusOK)
}

func TestAResetLinkOutlastsAMailServerThatDefers(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	alice := s.founder()
	alice.confirm()
	for range 6 { // more than the day's limit
		s.mail.ReplyOnce("RCPT", "451 4.7.1 Try again later")
		alice.do("PUT /v1/account/email", object{"email": "alice@example.net"}).want(http.StatusServiceUnavailable)
	}
	alice.setEmail("alice@example.net")

	s.mail.ReplyOnce("RCPT", "451 4.7.1 Try again later")
	s.browser().do("POST /v1/login/forgot", object{"user": "alice"}).want(http.StatusAccepted)
	s.browser().do("POST /v1/login/link", object{"link": linkIn(t, s.mail.Next().Text)}).want(http.StatusOK)
}
