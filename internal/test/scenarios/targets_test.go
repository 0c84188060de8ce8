package scenarios

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// discover returns the names of the nodes that Prometheus gets from the region, or the status and text of an error.
func (s *site) discover() string {
	s.t.Helper()
	response, err := s.w.HTTP.Get(s.nodes.Admin().URL + admin.TargetsPath)
	require.NoError(s.t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	require.NoError(s.t, err)
	if response.StatusCode != http.StatusOK {
		return fmt.Sprint(response.StatusCode, " ", string(body))
	}

	var groups []struct{ Labels map[string]string }
	require.NoError(s.t, json.Unmarshal(body, &groups))
	var names []string
	for _, g := range groups {
		names = append(names, g.Labels["__meta_parley_node"])
	}
	return strings.Join(names, " ")
}

func (s *site) waitForTargets(want string) {
	s.t.Helper()
	s.w.WaitUntil(s.Name()+" lists "+want, func(context.Context) error {
		if got := s.discover(); got != want {
			return fmt.Errorf("it lists %s", got)
		}
		return nil
	})
}

// requireTargetsStay checks the targets after every node has had time to check its listing.
func (s *site) requireTargetsStay(want string) {
	s.t.Helper()
	time.Sleep(90 * time.Second) // virtual time
	require.Equal(s.t, want, s.discover())
}

func TestLostRegionIsATargetUntilItIsRemoved(t *testing.T) {
	run(t, worldtest.Config{VotersIn: map[string]int{"aa": 2}}, func(t *testing.T, w *world) {
		w.bb.waitForTargets("aa-1 aa-2 bb-1 cc-1")
		w.aa.destroy()
		w.bb.restart()
		w.bb.requireTargetsStay("aa-1 aa-2 bb-1 cc-1")

		w.bb.removeLost("aa")
		w.bb.waitForTargets("bb-1 cc-1")
		w.cc.waitForTargets("bb-1 cc-1")

		// A new region takes the name, with fewer nodes.
		w.unlink(w.aa, w.bb, w.cc)
		for _, s := range w.running() {
			w.Eventually(s.Name()+" may link the name again", func() bool {
				roster, err := s.Shards()[0].Roster(w.ctx)
				return err == nil && len(roster.GetLost()) == 0
			})
		}
		w.unlinked = nil
		w.aa.nodes.Nodes = w.aa.nodes.Nodes[:1]
		w.aa.start()
		w.bb.restart()
		w.cc.restart()
		for _, s := range w.sites {
			s.waitForTargets("aa-1 bb-1 cc-1")
		}
	})
}

func TestRegionIsNoTargetAfterAPlannedRemoval(t *testing.T) {
	var listings atomic.Int64
	cfg := worldtest.Config{ObserveCommand: func(_ string, c *logpb.Command) {
		if c.GetListNode() != nil {
			listings.Add(1)
		}
	}}
	run(t, cfg, func(t *testing.T, w *world) {
		w.bb.waitForTargets("aa-1 bb-1 cc-1")
		_, err := w.aa.removeRegion(admin.RemovalRequest{Region: "aa", To: "bb"})
		require.NoError(t, err)

		w.bb.requireTargetsStay("bb-1 cc-1")
		require.EqualValues(t, 3, listings.Load(), "each node has listed itself once")
	})
}

func TestVoterIsATargetUntilItIsRemovedAndStopped(t *testing.T) {
	run(t, worldtest.Config{Regions: []string{"aa"}, Voters: 3}, func(t *testing.T, w *world) {
		aa, nodes := w.aa, w.aa.nodes.Nodes
		remove := func(node string) {
			_, err := aa.nodes.Admin().Voters(w.ctx, admin.VotersChange{Remove: node})
			require.NoError(t, err)
		}
		aa.waitForTargets("aa-1 aa-2 aa-3")
		nodes[2].Stop()
		aa.requireTargetsStay("aa-1 aa-2 aa-3")
		remove("aa-3")
		aa.waitForTargets("aa-1 aa-2")

		remove("aa-2")
		require.Len(t, aa.targets(), 2, "it keeps running as an edge node")
		nodes[1].Stop()
		aa.waitForTargets("aa-1")
	})
}

// targets returns what parley admin targets prints in this region.
func (s *site) targets() []admin.Target {
	s.t.Helper()
	all, err := whenAvailable(s.w, func() ([]admin.Target, error) { return s.nodes.Admin().Targets(s.w.ctx) })
	require.NoError(s.t, err)
	return all
}

func TestEdgeNodeIsATargetUntilItShutsDownOrIsRemoved(t *testing.T) {
	cfg := worldtest.Config{Regions: []string{"aa"}, Voters: 2}
	cfg.Configure = func(c *config.Config) { c.Log.Voters = []string{"aa-1"} }
	run(t, cfg, func(t *testing.T, w *world) {
		aa, voter, edge := w.aa, w.aa.nodes.Nodes[0], w.aa.nodes.Nodes[1]
		aa.waitForTargets("aa-1 aa-2")
		edge.Stop()
		aa.waitForTargets("aa-1")

		edge.Start()
		aa.waitForTargets("aa-1 aa-2")
		require.ErrorContains(t, voter.Admin().RemoveTarget(w.ctx, "aa-2"), "aa-2 is running")
		edge.Crash()
		aa.requireTargetsStay("aa-1 aa-2")
		require.NoError(t, voter.Admin().RemoveTarget(w.ctx, "aa-2"))
		aa.waitForTargets("aa-1")
		require.ErrorContains(t, voter.Admin().RemoveTarget(w.ctx, "aa-2"), "is not listed in aa")

		edge.Start()
		aa.requireTargetsStay("aa-1 aa-2")
		voter.Crash()
		began := time.Now()
		require.Contains(t, aa.discover(), "503 cannot read the commit log")
		require.LessOrEqual(t, time.Since(began), 4*time.Second, "in virtual time")

		began = time.Now()
		edge.Running().Retire()
		require.LessOrEqual(t, time.Since(began), time.Second, "in virtual time")
	})
}
