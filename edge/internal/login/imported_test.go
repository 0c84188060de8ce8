package login_test

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/accounts"
)

func TestAnInvitationWithAnImportedNameSaysToClaimTheAccount(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	_, invitation := s.founder().invite(1)
	ada := accounts.ImportedUser{Source: "slack:U1", Name: "ada", HasAccount: true}
	require.NoError(t, s.region.Logins.BeginImport(t.Context(), ada))
	refusal := func() any { return s.browser().register("Ada", invitation).want(http.StatusConflict)["detail"] }
	require.Contains(t, refusal(), "claim it with the link")

	url, _, err := s.server.ClaimLink(t.Context(), "ada")
	require.NoError(t, err)
	s.browser().do("POST /v1/login/reset", object{"link": linkIn(t, url), "password": password}).want(http.StatusOK)
	require.Contains(t, refusal(), "This username is taken.")
}
