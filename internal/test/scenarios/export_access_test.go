package scenarios

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/internal/test/worldtest"
)

// requestAs returns a request to aa with a token.
func (w *world) requestAs(token, method, path string, body io.Reader) *http.Request {
	w.t.Helper()
	r, err := http.NewRequestWithContext(w.ctx, method, w.aa.nodes.URL()+path, body)
	require.NoError(w.t, err)
	r.Header.Set("Authorization", "Bearer "+token)
	return r
}

func TestExportStopsWhenItsRecipientLosesAccess(t *testing.T) {
	const own, anothers = "/v1/export", "/v1/admin/export?user=abe"
	cfg := worldtest.Config{Regions: twoRegions.Regions, Configure: func(c *config.Config) { c.Auth.Leeway = 0 }}
	revoke := func(w *world) { w.aa.revoke("ann") }
	demote := func(w *world) { require.NoError(w.t, w.aa.Logins.SetAdministrator(w.ctx, "ann", false)) }
	for name, c := range map[string]struct {
		path       string
		change     func(*world)
		isComplete bool
	}{
		"own, revoked":           {own, revoke, false},
		"own, demoted":           {own, demote, true},
		"administrator, revoked": {anothers, revoke, false},
		"administrator, demoted": {anothers, demote, false},
		"only the token expires": {anothers, func(*world) {}, true},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, cfg, func(t *testing.T, w *world) {
				w.open("ann", "abe", "ben")
				require.NoError(t, w.aa.Logins.SetAdministrator(w.ctx, "ann", true))
				w.waitUntilReplicated()
				token, err := auth.Issue(w.Key, "ann", "", time.Now().Add(2*time.Second))
				require.NoError(t, err)

				response, err := w.HTTP.Do(w.requestAs(token, http.MethodGet, c.path, nil))
				require.NoError(t, err)
				defer response.Body.Close()
				require.Equal(t, http.StatusOK, response.StatusCode)
				w.Cut("aa", "bb") // the export waits for bb, and then continues without it
				c.change(w)

				_, err = io.ReadAll(response.Body)
				require.Equal(t, c.isComplete, err == nil, err)
			})
		})
	}
}

func TestCommandWhoseBodyArrivesAfterARevocationIsRefused(t *testing.T) {
	run(t, worldtest.Config{Regions: []string{"aa"}}, func(t *testing.T, w *world) {
		w.aa.user("ann")
		w.aa.user("abe")
		require.NoError(t, w.aa.Logins.SetAdministrator(w.ctx, "ann", true))

		body, rest := io.Pipe()
		request := w.requestAs(w.Token("ann", "aa"), http.MethodPost, "/v1/admin/promote",
			io.MultiReader(strings.NewReader("{"), body))
		status := make(chan int)
		go func() {
			defer close(status)
			if response, err := w.HTTP.Do(request); err == nil {
				_ = response.Body.Close()
				status <- response.StatusCode
			}
		}()

		time.Sleep(time.Second) // virtual time, in which the node accepts the token
		w.aa.revoke("ann")
		_, err := fmt.Fprint(rest, `"user":"abe"}`)
		require.NoError(t, err)
		require.NoError(t, rest.Close())
		require.Equal(t, http.StatusUnauthorized, <-status)
	})
}
