package scenarios

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
)

func TestRaisingMaxLifeRevivesNoToken(t *testing.T) {
	maxLife := time.Minute
	cfg := worldtest.Config{Regions: []string{"aa"}, Configure: func(c *config.Config) { c.Auth.MaxLife = maxLife }}
	run(t, cfg, func(t *testing.T, w *world) {
		issue := func(user string, life time.Duration) string {
			token, err := auth.IssueWithID(w.Key, user+life.String(), user, "", time.Now().Add(life))
			require.NoError(t, err)
			return token
		}
		wants := map[string]int{issue("kept", time.Hour): http.StatusOK}
		for _, user := range []string{"revoked", "single", "deactivated", "departed"} {
			wants[issue(user, time.Hour)] = http.StatusUnauthorized
		}

		operator := w.aa.nodes.Admin()
		w.aa.revoke("revoked")
		_, err := operator.Revoke(w.ctx, admin.RevokeRequest{TokenID: "single" + time.Hour.String()})
		require.NoError(t, err)
		_, err = operator.Deactivate(w.ctx, "deactivated")
		require.NoError(t, err)
		_, err = operator.Reactivate(w.ctx, "deactivated")
		require.NoError(t, err)
		status := w.aa.statusOf(issue("departed", time.Minute), http.MethodDelete, "/v1/sessions")
		require.Equal(t, http.StatusNoContent, status)

		time.Sleep(3 * time.Minute) // virtual time, after which all tokens within the limit have expired
		w.aa.revoke("other")        // each revocation removes those that have expired
		maxLife = 2 * time.Hour
		w.aa.nodes.Restart()

		for token, want := range wants {
			require.Equal(t, want, w.aa.statusOf(token, http.MethodGet, "/v1/conversations"))
		}
	})
}
