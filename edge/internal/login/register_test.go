package login_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge"
	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/internal/request"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

func TestTheSetupLinkCreatesOneAdministrator(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	url, err := s.server.SetupLink(t.Context())
	require.NoError(t, err)
	link, b := linkIn(t, url), s.browser()
	assert.Equal(t, object{"kind": "setup"}, b.do("POST /v1/login/link", object{"link": link}).want(http.StatusOK))
	b.register("alice", link+"x").want(http.StatusNotFound)
	weak := b.do("POST /v1/login/register", object{"user": "alice", "password": "passwordpassword", "link": link})
	assert.Equal(t, "password", weak.want(http.StatusBadRequest)["field"])

	assert.Equal(t, "alice", b.register("Alice", link).want(http.StatusOK)["user"])
	assert.Equal(t, object{
		"user": "alice", "admin": true, "built_in": true, "can_invite": true, "password": true, "email": "",
		"passkeys": []any{},
	}, b.do("GET /v1/account", nil).want(http.StatusOK))
	s.browser().register("mallory", link).want(http.StatusNotFound)
	url, err = s.server.SetupLink(t.Context())
	require.NoError(t, err)
	assert.Empty(t, url)
}

func TestAnInvitationAdmitsAsManyNewcomersAsItHasUses(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	conv, link := s.founder().invite(2)
	assert.Equal(t, object{"kind": "join", "room": "Tea", "inviter": "alice", "newcomers": true},
		s.browser().do("POST /v1/login/link", object{"link": link}).want(http.StatusOK))
	assert.Equal(t, "user", s.browser().register("ALICE", link).want(http.StatusConflict)["field"])

	bob := s.browser()
	assert.Equal(t, conv, bob.register("bob", link).want(http.StatusOK)["conv"])
	assert.Equal(t, "Tea", bob.do("GET /v1/conversations/"+conv, nil).want(http.StatusOK)["name"])
	assert.Equal(t, false, bob.do("GET /v1/account", nil).body["admin"])

	registered, signedIn := make([]int, 4), make([]int, 4)
	var racing sync.WaitGroup
	for i := range registered {
		racing.Go(func() {
			name := fmt.Sprint("racer", i)
			registered[i], signedIn[i] = s.browser().register(name, link).Code, s.browser().signIn(name, password).Code
		})
	}
	racing.Wait()
	assert.ElementsMatch(t, []int{200, 404, 404, 404}, registered)
	assert.ElementsMatch(t, []int{200, 401, 401, 401}, signedIn)
	s.browser().do("POST /v1/login/link", object{"link": link}).want(http.StatusNotFound)
}

// Before entry version 5, a registration joins the room before its account exists.
func TestNobodyInheritsTheRoomOfAFailedRegistration(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	alice := s.founder()
	room, link := alice.invite(1)
	_, otherLink := alice.invite(1)
	regionName, conv, secret, _ := request.ParseInvitation(strings.TrimPrefix(link, "join="))
	_, err := s.region.Logins.Register(t.Context(), accounts.Registration{
		Name: "bob", PasswordHash: "hash",
		Admit: func(ctx context.Context, user, home string) error {
			require.NoError(t, s.region.Invitations.Change(ctx, regionName, &logpb.InvitationChange{
				Invitation: &logpb.Invitation{Conv: conv[:], Secret: secret},
				Joins:      &logpb.Member{User: user, Home: home},
			}))
			return context.DeadlineExceeded // the response was lost
		},
	})
	require.ErrorIs(t, err, context.DeadlineExceeded)
	s.browser().register("bob", otherLink).want(http.StatusConflict)

	alice.do("DELETE /v1/conversations/"+room+"/members/bob", nil).want(http.StatusNoContent)
	bob := s.browser()
	bob.register("bob", otherLink).want(http.StatusOK)
	assert.NotEqual(t, http.StatusOK, bob.do("GET /v1/conversations/"+room, nil).Code)
}

func TestSettingsDecideWhoMayRegister(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	_, ofAdmin := s.founder().invite(5)
	token, err := auth.Issue(key, "Bob", "us-east", time.Now().Add(time.Hour))
	require.NoError(t, err)
	bob := s.browser()
	bob.header.Set("Authorization", "Bearer "+token)
	_, ofMember := bob.invite(5)
	assert.Equal(t, false, bob.do("GET /v1/account", nil).want(http.StatusOK)["built_in"])
	bob.do("GET /v1/account/devices", nil).want(http.StatusForbidden)
	s.browser().register("bob", ofAdmin).want(http.StatusConflict)

	taken, free := s.browser().register("alice", ""), s.browser().register("carol", "")
	assert.Equal(t, taken.want(http.StatusForbidden), free.want(http.StatusForbidden))

	s.configure(func(a *edge.Accounts) { a.Inviters = "admins" })
	assert.Equal(t, false, bob.do("GET /v1/account", nil).body["can_invite"])
	assert.Equal(t, false, s.browser().do("POST /v1/login/link", object{"link": ofMember}).body["newcomers"])
	s.browser().register("carol", ofMember).want(http.StatusForbidden)
	s.browser().register("carol", ofAdmin).want(http.StatusOK)

	s.configure(func(a *edge.Accounts) { a.Inviters = "none" })
	s.browser().register("dave", ofAdmin).want(http.StatusForbidden)

	s.configure(func(a *edge.Accounts) { a.SignUp, a.AttemptsPerAddress = true, 1 })
	for i, want := range []int{200, 200, 200, 200, 200, 429} {
		b := s.browser()
		b.address = "198.51.100.7:1"
		b.register(fmt.Sprint("guest", i), "").want(want)
	}

	s.rules.Accounts = nil
	s.server.SetRules(s.rules)
	assert.Equal(t, object{"accounts": false}, s.browser().do("GET /v1/login", nil).want(http.StatusOK))
	s.browser().register("erin", ofAdmin).want(http.StatusNotImplemented)
	s.browser().signIn("alice", password).want(http.StatusNotImplemented)
}

func TestOnlyTheSetupLinkRegistersAReservedName(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	url, err := s.server.SetupLink(t.Context())
	require.NoError(t, err)
	founder := s.browser()
	founder.register("here", linkIn(t, url)).want(http.StatusBadRequest)
	founder.register("Admin", linkIn(t, url)).want(http.StatusOK)

	_, link := founder.invite(1)
	for _, name := range []string{"here", "Channel", "ROOM", "everyone", "operator", "admin_", "me."} {
		require.Contains(t, s.browser().register(name, link).want(http.StatusBadRequest)["detail"], "reserved", name)
	}
	s.browser().do(creationOptions, object{"user": "here", "link": link}).want(http.StatusBadRequest)
	s.browser().register("hereward", link).want(http.StatusOK)
}

func TestAnInvitationExplainsItselfBeforeTheForm(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	alice := s.founder()
	conv, link := alice.invite(5)
	preview := func(link string) response { return s.browser().do("POST /v1/login/link", object{"link": link}) }
	require.Equal(t, "Tea", preview(link + ").").want(http.StatusOK)["room"])
	require.Equal(t, conv, s.browser().register("bob", link+"。").want(http.StatusOK)["conv"])

	alice.do("PATCH /v1/conversations/"+conv+"/settings", object{"archived": true})
	require.Contains(t, preview(link).want(http.StatusNotFound)["detail"], "archived")
	alice.do("DELETE /v1/conversations/"+conv, nil)
	require.Contains(t, preview(link).want(http.StatusNotFound)["detail"], "Ask for a new one")
}
