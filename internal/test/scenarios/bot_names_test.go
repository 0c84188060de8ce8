package scenarios

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestBotThatReusesANameWorksInARegionThatKnowsOnlyTheRemoval(t *testing.T) {
	cfg := twoRegions
	cfg.Delay = 40 * time.Millisecond
	run(t, cfg, func(t *testing.T, w *world) {
		w.Region("aa").SignIn("ann")
		ann := w.Token("ann", "aa")

		// Revocations count in whole seconds, so all of this happens within one.
		time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(time.Second))) // virtual time
		w.aa.addAndRemoveBot(ann, "deploys")
		w.Eventually("bb has the revocation", func() bool {
			found, err := w.bb.Accounts.BotRevocations(w.ctx, "ann:deploys")
			return err == nil && len(found) > 0
		})
		token := w.aa.postJSON(ann, "/v1/bots", map[string]any{"name": "deploys"})["token"]

		header := http.Header{"Authorization": {fmt.Sprint("Bearer ", token)}}
		status, answer := w.call(w.bb.nodes.Nodes[0], http.MethodGet, "/v1/conversations", header, struct{}{})
		require.Equal(t, http.StatusOK, status, answer)
	})
}
