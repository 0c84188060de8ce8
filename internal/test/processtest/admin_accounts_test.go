package processtest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// openLink submits the form behind a one-time link with a new password, and returns the response's status. The action
// is register, which needs a user, or reset.
func openLink(t *testing.T, action, link, user string) int {
	t.Helper()
	url, fragment, _ := strings.Cut(strings.TrimSpace(link), "/#")
	form := map[string]string{"link": fragment, "password": "a kettle hums after each " + action}
	if user != "" {
		form["user"] = user
	}
	body, err := json.Marshal(form)
	require.NoError(t, err)
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url+"/v1/login/"+action, bytes.NewReader(body))
	require.NoError(t, err)
	req.Header.Set("Content-Type", "application/json")
	resp, err := http.DefaultClient.Do(req)
	require.NoError(t, err)
	require.NoError(t, resp.Body.Close())
	return resp.StatusCode
}

func TestOperatorsManageTheAdministratorsOfANewInstallation(t *testing.T) {
	t.Parallel()
	b := openRunbook(t)
	b.output(fmt.Sprint("./parley init --out trial us-east=127.0.0.1:", b.port))
	node := b.launch("./parley serve --config trial/us-east-1/parley.yaml")
	awaitServing(t, node)
	hint, err := node.readLine("To create the first administrator, run ")
	require.NoError(t, err)
	setup := strings.TrimSpace(b.output("./" + hint))

	admin := func(line string) result {
		return parley(t, strings.Fields(fmt.Sprintf("admin --admin http://127.0.0.1:%d %s", b.port+1000, line))...)
	}
	require.Empty(t, admin("administrators").Out)
	require.Equal(t, http.StatusOK, openLink(t, "register", setup, "alice"))
	require.Equal(t, http.StatusNotFound, openLink(t, "register", setup, "mallory"))
	require.Contains(t, admin("setup-link").Errors, "there already is an administrator")

	require.Contains(t, admin("promote --user bob").Errors, "not registered")
	b.connect("bob")
	require.Equal(t, "promoted: bob\n", admin("promote --user bob").Out)
	require.Equal(t, "alice\nbob\n", admin("administrators").Out)
	require.Equal(t, "demoted: bob\n", admin("demote --user bob").Out)
	require.Contains(t, admin("demote --user bob").Errors, "not an administrator")

	require.Contains(t, admin("reset-link --user bob").Errors, "has no built-in account")
	reset := admin("reset-link --user alice").Out
	require.Equal(t, http.StatusOK, openLink(t, "reset", reset, ""))
	require.Equal(t, http.StatusNotFound, openLink(t, "reset", reset, ""))

	node.log.until(t, "action=/reset-link", 2)
	require.NotContains(t, node.log.String(), "#reset=", "links are secrets")
	require.NotContains(t, node.log.String(), "#setup=")
}
