package processtest

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestStatusNamesANodeThatKeepsRestarting(t *testing.T) {
	t.Parallel()
	r := newProcesses(t)
	r.startAlone("").Close()
	for _, signal := range []os.Signal{os.Kill, os.Interrupt, os.Kill, os.Kill} {
		r.nodes[0].end(signal)
		r.start(0)
	}

	require.Contains(t, parley(t, "status", "--admin", r.admin(0)).Out, "has crashed or was killed 3 times")
	require.Contains(t, parley(t, "status", "--json", "--admin", r.admin(0)).Out, `"live_bytes"`)
}
