package scenarios

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestResetLinkEndsWithItsAdministratorsAuthority(t *testing.T) {
	setRole := func(w *world, isAdministrator bool) {
		require.NoError(w.t, w.bb.Logins.SetAdministrator(w.ctx, "ann", isAdministrator))
	}
	for name, c := range map[string]struct {
		change func(w *world)
		want   int
	}{
		"demoted": {func(w *world) { setRole(w, false) }, http.StatusNotFound},
		"demoted and promoted again": {func(w *world) {
			setRole(w, false)
			setRole(w, true)
		}, http.StatusNotFound},
		"deactivated": {func(w *world) {
			_, err := w.bb.nodes.Admin().Deactivate(w.ctx, "ann")
			require.NoError(w.t, err)
		}, http.StatusNotFound},
		"signed out everywhere": {func(w *world) { w.bb.revoke("ann") }, http.StatusNotFound},
		"only promoted again":   {func(w *world) { setRole(w, true) }, http.StatusOK},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, twoWithAccounts, func(t *testing.T, w *world) {
				w.signInAnn("register")
				w.bb.signUp("ben", proceed)
				w.waitUntilReplicated()
				setRole(w, false) // what came before the link doesn't count
				setRole(w, true)
				w.aa.revoke("ann")
				w.waitUntilReplicated()

				made := w.aa.postJSON(w.signInAnn("password"), "/v1/admin/reset-link", map[string]any{"user": "ben"})
				_, link, _ := strings.Cut(fmt.Sprint(made["url"]), "#")
				w.waitUntilReplicated()
				c.change(w)
				w.waitUntilReplicated()

				use := func(s *site, path string) int {
					body := map[string]any{"link": link, "password": "quiet anvil of moss"}
					status, _ := w.call(s.nodes.Nodes[0], http.MethodPost, path, http.Header{}, body)
					return status
				}
				require.Equal(t, c.want, use(w.bb, "/v1/login/link"))
				require.Equal(t, c.want, use(w.aa, "/v1/login/reset"))
				require.Equal(t, c.want == http.StatusNotFound, w.bb.login("ben").PasswordHash == "old")
			})
		})
	}
}
