package login_test

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAnOlderResetLinkSaysThatANewerOneWasSent(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.founder()
	links := make([]string, 3)
	for i := range links {
		url, _, err := s.server.ResetLink(t.Context(), "alice")
		require.NoError(t, err)
		links[i] = linkIn(t, url)
	}
	refusal := func(link string) any {
		return s.browser().do("POST /v1/login/link", object{"link": link}).want(http.StatusNotFound)["detail"]
	}
	require.Contains(t, refusal(links[0]), "A newer link was sent")
	require.Contains(t, refusal(links[1]), "A newer link was sent")
	require.NotContains(t, refusal(links[1]+"x"), "newer", "a guess reveals nothing")
	s.browser().do("POST /v1/login/reset", object{"link": links[2], "password": otherPassword}).want(http.StatusOK)
	require.NotContains(t, refusal(links[0]), "newer", "that one is spent too")
}
