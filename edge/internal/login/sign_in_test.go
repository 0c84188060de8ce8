package login_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge"
)

func TestAPasswordStartsASessionOfWeeks(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.founder()
	b := s.browser()
	assert.NotContains(t, b.signIn(" Alice", password).want(http.StatusOK), "token")
	cookie := b.cookies["__Host-parley-session"]
	assert.True(t, cookie.HttpOnly && cookie.Secure)
	assert.Equal(t, 30*24*60*60, cookie.MaxAge)
	assert.Equal(t, "alice", b.do("GET /v1/session", nil).want(http.StatusOK)["user"])
	b.do("GET /v1/session/copy?region=eu-west", nil).want(http.StatusSeeOther)

	terminal := s.browser()
	body := object{"user": "alice", "password": password, "token": true, "device": "parley chat"}
	token := terminal.do("POST /v1/login/password", body).want(http.StatusOK)["token"].(string)
	assert.Empty(t, terminal.cookies)
	terminal.header.Set("Authorization", "Bearer "+token)
	require.True(t, terminal.isSignedIn())

	ids := map[string]string{}
	for _, d := range b.do("GET /v1/account/devices", nil).want(http.StatusOK)["devices"].([]any) {
		d := d.(object)
		ids[fmt.Sprint(d["name"], " ", d["current"])] = d["id"].(string)
	}
	require.Len(t, ids, 3)
	require.Contains(t, ids, "Firefox on Linux true")
	b.do("DELETE /v1/account/devices/"+ids["parley chat false"], nil).want(http.StatusNoContent)
	assert.False(t, terminal.isSignedIn())
	assert.True(t, b.isSignedIn())
	b.do("DELETE /v1/account/devices/parley-device:unknown", nil).want(http.StatusNotFound)
}

func TestGuessesAreThrottledAlikeForAllNames(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	alice := s.founder()
	for i, want := range []int{401, 401, 401, 401, 401, 429} {
		b := s.browser()
		b.address = fmt.Sprintf("198.51.100.%d:1", i)
		known, unknown := b.signIn("Alice", otherPassword).want(want), b.signIn("nobody", otherPassword).want(want)
		assert.Equal(t, unknown["detail"], known["detail"])
	}
	locked := s.browser().signIn("alice", password)
	locked.want(http.StatusTooManyRequests)
	assert.NotEmpty(t, locked.Header().Get("Retry-After"))
	alice.signIn("alice", password).want(http.StatusOK) // her own browser

	s.configure(func(a *edge.Accounts) { a.AttemptsPerAddress = 1 })
	for i, want := range []int{401, 401, 401, 401, 401, 429} {
		b := s.browser()
		b.address = fmt.Sprintf("[2001:db8::%d]:1", i)
		b.signIn(fmt.Sprint("user", i), password).want(want)
	}
	alice.address = "[2001:db8::99]:1"
	alice.signIn("alice", password).want(http.StatusOK)
}

func TestRetriesOfADelayedAccountDoNotLockOutItsAddress(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.founder()
	s.configure(func(a *edge.Accounts) { a.AttemptsPerAddress = 2 }) // ten at once
	fromOffice := func() *browser {
		b := s.browser()
		b.address = "198.51.100.7:1"
		return b
	}
	for range 5 {
		fromOffice().signIn("script", otherPassword).want(http.StatusUnauthorized)
	}
	for range 30 {
		fromOffice().signIn("script", otherPassword)
	}
	fromOffice().signIn("alice", password).want(http.StatusOK)
}

func TestOtherSitesAndBadBodiesAreRefused(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.founder()
	foreign, form, b := s.browser(), s.browser(), s.browser()
	foreign.header.Set("Origin", "https://other.example")
	foreign.signIn("alice", password).want(http.StatusForbidden)
	form.header.Set("Content-Type", "text/plain")
	form.signIn("alice", password).want(http.StatusBadRequest)
	b.signIn("alice", strings.Repeat("x", 20_000)).want(http.StatusRequestEntityTooLarge)
	b.signIn("alice", "").want(http.StatusUnauthorized)
	assert.Equal(t, "user: want a string", b.do("POST /v1/login/password", object{"user": 1}).body["detail"])
	for _, link := range []string{"", "join=", "join=a~b~c", "reset=alice", "email=.", "token=x"} {
		assert.Equal(t, "link", b.do("POST /v1/login/link", object{"link": link}).want(http.StatusNotFound)["field"])
	}
}

func TestDeactivationEndsSignInsAndInvitations(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	alice := s.founder()
	_, link := alice.invite(1)
	require.NoError(t, s.region.Accounts.Deactivate(t.Context(), "alice", time.Now()))
	assert.False(t, alice.isSignedIn())
	s.browser().signIn("alice", otherPassword).want(http.StatusUnauthorized) // strangers learn nothing
	assert.Contains(t, s.browser().signIn("alice", password).want(http.StatusForbidden)["detail"], "deactivated")
	s.browser().register("bob", link).want(http.StatusNotFound)
}

func TestAConfirmedAddressStandsForItsAccounts(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	alice, bob := s.founder(), s.browser()
	_, link := alice.invite(1)
	bob.register("bob", link).want(http.StatusOK)
	s.browser().signIn("team+chat@example.net", password).want(http.StatusUnauthorized)

	alice.setEmail("team+chat@example.net")
	bob.setEmail("team+chat@example.net")
	bob.do("PUT /v1/account/password", object{"password": otherPassword})
	require.Equal(t, "alice", s.browser().signIn(" Team+Chat@example.net", password).want(http.StatusOK)["user"])
	require.Equal(t, "bob", s.browser().signIn("team+chat@example.net", otherPassword).want(http.StatusOK)["user"])
	s.browser().signIn("team+chat@example.net", "neither of them").want(http.StatusUnauthorized)
}
