package processtest

import (
	"encoding/json"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
)

func TestStatusAnswersWhileANodeHangs(t *testing.T) {
	t.Parallel()
	r := startProcesses(t, 1)
	r.signal(2, syscall.SIGSTOP)
	require.EventuallyWithT(t, func(t *assert.CollectT) {
		asked := parley(r.t, "status", "--json", "--admin", r.admin(0))
		require.Zero(t, asked.Code, asked.Errors)
		var s admin.Status
		require.NoError(t, json.Unmarshal([]byte(asked.Out), &s))
		require.Len(t, s.Nodes, 3)
		require.False(t, s.Nodes[2].Ready)
		require.NotEmpty(t, s.Nodes[2].Why)
		require.True(t, s.Nodes[1].Ready, s.Nodes[1].Why)
		require.NotNil(t, s.Nodes[1].Clock)
		require.Len(t, s.Shards, 2)
		for _, shard := range s.Shards {
			require.Equal(t, &commitlog.Format{InUse: state.Version, Possible: state.Version}, shard.Format)
		}
	}, time.Minute, 50*time.Millisecond)

	asked := parley(t, "status", "--admin", r.admin(2))
	require.Equal(t, exitFailed, asked.Code)
	require.Contains(t, asked.Errors, "did not respond within 2s")
}
