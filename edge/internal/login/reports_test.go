package login_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAdministratorsLearnOfAReport(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	alice, bob := s.founder(), s.browser()
	alice.setEmail("alice@example.net")
	conv, link := alice.invite(1)
	bob.register("bob", link).want(http.StatusOK)
	report := func(author, reporter *browser) {
		path := "POST /v1/conversations/" + conv
		sent := author.do(path+"/messages", object{"text": "Cheap watches"})
		require.Less(t, sent.Code, 300, sent.Body.String())
		ref := fmt.Sprint(sent.body["origin"], "/", sent.body["seq"])
		reporter.do(path+"/reports", object{"ref": ref, "reason": "spam"}).want(http.StatusNoContent)
	}
	report(alice, bob)
	require.NotContains(t, alice.do("GET /v1/account", nil).want(http.StatusOK), "open_reports", "it is about her")

	report(bob, alice)
	require.EqualValues(t, 1, alice.do("GET /v1/account", nil).want(http.StatusOK)["open_reports"])
	require.NotContains(t, bob.do("GET /v1/account", nil).want(http.StatusOK), "open_reports")
	mail := s.mail.Next()
	require.Equal(t, "/admin/reports", linkIn(t, mail.Text))
	require.NotContains(t, mail.Text, "watches")
}
