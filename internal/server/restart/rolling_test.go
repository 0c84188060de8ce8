package restart

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// scriptedRegion has the voters a, b and c, and the non-voter d. The operator talks to a. It has the faults that the
// process tests can't time.
type scriptedRegion struct {
	nodes     [4]admin.ProcessState
	restarted []string
	// onRestart runs after a node has got a new process ID, and returns the request's error.
	onRestart func(r *scriptedRegion, node string) error
}

func (r *scriptedRegion) Status(context.Context) (admin.Status, error) {
	nodes := []report.Node{
		{Name: "a", Role: "voter"}, {Name: "b", Role: "voter"}, {Name: "c", Role: "voter"}, {Name: "d"},
	}
	return admin.Status{Asked: "a", Region: report.Region{Nodes: nodes}}, nil
}

func (r *scriptedRegion) Processes(_ context.Context, nodes ...string) ([]admin.ProcessState, error) {
	return slices.DeleteFunc(slices.Clone(r.nodes[:]), func(p admin.ProcessState) bool {
		return len(nodes) > 0 && !slices.Contains(nodes, p.Node)
	}), nil
}

func (*scriptedRegion) CheckRestart(context.Context, []string) (admin.RestartReply, error) {
	return admin.RestartReply{}, nil
}

func (r *scriptedRegion) Restart(_ context.Context, p admin.ProcessState) (admin.RestartReply, error) {
	r.restarted = append(r.restarted, p.Node)
	r.nodes[p.Node[0]-'a'].ID += "+"
	return admin.RestartReply{}, r.onRestart(r, p.Node)
}

func TestRollingRestartStopsAtTheFirstProblem(t *testing.T) {
	for name, c := range map[string]struct {
		at        string // the node whose restart causes the fault, or "" for one that is there from the start
		fault     func(*scriptedRegion) error
		restarted []string
		want      string
	}{
		"a lost response is no problem": {
			"a", func(*scriptedRegion) error { return errors.New("EOF") }, []string{"d", "b", "c", "a"}, "",
		},
		"a node that doesn't respond": {
			"", func(r *scriptedRegion) error {
				r.nodes[2] = admin.ProcessState{Node: "c", Why: "c: it is stopped or unreachable"}
				return nil
			}, nil, "c: it is stopped or unreachable",
		},
		"a request that never arrived": {
			"b", func(r *scriptedRegion) error { r.nodes[1].ID = "1"; return errors.New("denied") },
			[]string{"d", "b"}, "stopped at b: denied\ndone: d\nto continue, use --node b,c,a",
		},
		"a node that keeps its process": {
			"b", func(r *scriptedRegion) error { r.nodes[1].ID = "1"; return nil },
			[]string{"d", "b"}, "stopped at b: timed out after 1m0s: b has not stopped\ndone: d",
		},
		"a node that never catches up": {
			"b", func(r *scriptedRegion) error { r.nodes[1].Why = "b is behind"; return nil },
			[]string{"d", "b"}, "stopped at b: timed out after 1m0s: b is behind\ndone: d",
		},
		"a crash of a node that is done": {
			"b", func(r *scriptedRegion) error { r.nodes[3].ID = "other"; return nil },
			[]string{"d", "b"}, "stopped at c: d has restarted unexpectedly",
		},
		"another operator": {
			"d", func(r *scriptedRegion) error { r.nodes[2].IsRestarting = true; return nil },
			[]string{"d"}, "stopped at b: c is restarting: someone else",
		},
		"a closed gate at the end": {
			"a", func(r *scriptedRegion) error { r.nodes[2].Why = "c is not ready"; return nil },
			[]string{"d", "b", "c", "a"}, "after the last node: timed out after 1m0s: c is not ready\ndone: d, b, c, a",
		},
	} {
		t.Run(name, func(t *testing.T) {
			clocktest.Bubble(t, func(t *testing.T) {
				region := &scriptedRegion{onRestart: func(r *scriptedRegion, node string) error {
					if node != c.at {
						return nil
					}
					return c.fault(r)
				}}
				for i, node := range []string{"a", "b", "c", "d"} {
					region.nodes[i] = admin.ProcessState{Node: node, ID: "1"}
				}
				require.NoError(t, region.onRestart(region, ""))
				r := Rolling{API: region, Timeout: time.Minute, Pause: time.Second, Progress: func(string) {}}
				nodes, err := r.Plan(t.Context())
				if err == nil {
					err = r.Run(t.Context(), nodes)
				}
				require.Equal(t, c.restarted, region.restarted)
				if c.want == "" {
					require.NoError(t, err)
				} else {
					require.ErrorContains(t, err, c.want)
				}
			})
		})
	}
}
