package login_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Bob has created his account with the link to a private room.
func TestExcludedPersonCannotRegisterAgainWithTheirLink(t *testing.T) {
	t.Parallel()
	deactivate := func(s *site, _ *browser, _ string, keeps bool) {
		deactivate := s.region.Accounts.Deactivate
		if keeps {
			deactivate = s.region.Accounts.DeactivateKeepingInvitations
		}
		require.NoError(s.t, deactivate(s.t.Context(), "bob", time.Now()))
	}
	for name, exclude := range map[string]func(s *site, alice *browser, conv string, keeps bool){
		"removed": func(_ *site, alice *browser, conv string, keeps bool) {
			route := "DELETE /v1/conversations/" + conv + "/members/bob"
			if keeps {
				route += "?keep_invitations=true"
			}
			alice.do(route, nil).want(http.StatusNoContent)
		},
		"banned": func(_ *site, alice *browser, conv string, keeps bool) {
			route := "PUT /v1/conversations/" + conv + "/bans/bob"
			alice.do(route, object{"keep_invitations": keeps}).want(http.StatusNoContent)
		},
		"deactivated": deactivate,
	} {
		for outcome, keeps := range map[string]bool{"revoked": false, "kept": true} {
			t.Run(name+" and "+outcome, func(t *testing.T) {
				t.Parallel()
				s := newSite(t)
				alice := s.founder()
				conv, link := alice.invite(9)
				bob := s.browser()
				bob.register("bob", link).want(http.StatusOK)

				exclude(s, alice, conv, keeps)

				rejoin := bob.do("POST /v1/invitations/"+link[len("join="):], object{})
				require.GreaterOrEqual(t, rejoin.Code, http.StatusUnauthorized)
				require.NotEqual(t, http.StatusOK, bob.do("GET /v1/conversations/"+conv, nil).Code)
				if keeps {
					s.browser().register("carol", link).want(http.StatusOK)
				} else {
					s.browser().register("robert", link).want(http.StatusNotFound)
				}
			})
		}
	}
}
