package presence

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/presence/presencepb"
)

func TestTypingInARoomTakesOneMessageForEachNode(t *testing.T) {
	names := []string{"us-east-1", "us-east-2", "us-east-3", "eu-west-1", "eu-west-2"}
	runRegions(t, names, func(t *testing.T, w *testRegions) {
		users := make(map[string][]string)
		for _, n := range w.nodes {
			for i := range 20 {
				user := fmt.Sprint(n.cfg.Node, "-", 10+i)
				n.AddSession(user, ignore)
				users[n.cfg.Region] = append(users[n.cfg.Region], user)
			}
		}
		pass(time.Second)

		w.find("us-east-3").Tracker.Signal(users, &presencepb.Signal{Kind: "typing", From: "eve"})
		pass(time.Second)
		for _, n := range w.nodes {
			require.Equal(t, []string{"typing eve > " + strings.Join(users[n.cfg.Region], " ")}, n.heard())
		}
	})
}

func TestTypingReachesANodeWithoutAStreamToTheSender(t *testing.T) {
	runRegions(t, []string{"us-east-1", "us-east-2", "us-east-3"}, func(t *testing.T, w *testRegions) {
		w.nodes[0].AddSession("ann", ignore) // opens a stream only to her owner
		pass(time.Second)

		for _, from := range []*node{w.nodes[1], w.nodes[2]} {
			from.Tracker.Signal(map[string][]string{"us-east": {"ann", "ben", "cem"}}, &presencepb.Signal{Kind: "typing"})
			pass(time.Second)
			require.Len(t, w.nodes[0].heard(), 1)
		}
	})
}
