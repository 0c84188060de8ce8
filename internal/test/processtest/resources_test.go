package processtest

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/programtest"
)

// limitMemory tells the nodes that start from now on that they have 1 GiB, of which a node gives 90% to the Go runtime.
func limitMemory(t *testing.T) { t.Setenv("GOMEMLIMIT", "921MiB") }

// requireWithinMemory fails if a running node has ever had more than 1 GiB resident.
func requireWithinMemory(t *testing.T, p *process) {
	t.Helper()
	programtest.Need(t, "Linux")
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.Process.Pid))
	require.NoError(t, err)

	var peakKiB int
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	_, err = fmt.Sscan(rest, &peakKiB)
	require.NoError(t, err)

	t.Logf("peak resident memory: %d MiB", peakKiB>>10)
	require.Less(t, peakKiB>>10, 1024, "peak resident MiB")
}
