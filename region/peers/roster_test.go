package peers

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/shard"
)

// countingClient counts the commands that a shard is asked to write.
type countingClient struct {
	shard.Client

	commands int
}

func (c *countingClient) AppendSync(ctx context.Context, command *logpb.Command) (state.Result, error) {
	c.commands++
	return c.Client.AppendSync(ctx, command)
}

func TestRepeatedNewsOfAnUnlinkedRegionsUsersIsWrittenOnce(t *testing.T) {
	t.Parallel()
	for name, wasLinked := range map[string]bool{"never linked": false, "once linked": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			client := &countingClient{Client: regiontest.Open(t, 1, nil)[0].Client}
			p := New("aa", shard.Set{{Client: client}}, versionLinks{})
			if wasLinked {
				reconciled := &logpb.ReplicationBatch{Origin: "dd.1", Reconciliation: &logpb.Reconciliation{Done: true}}
				result, err := client.Replicate(t.Context(), reconciled)
				require.NoError(t, err)
				require.Nil(t, result.Refusal)
			}
			repeat := func(hasUsers bool) {
				for range 3 {
					_, err := p.Refresh(t.Context())
					require.NoError(t, err)
					require.NoError(t, p.NoteUsers(t.Context(), "dd", hasUsers))
				}
			}

			repeat(false)
			require.Equal(t, 1, client.commands)
			require.Equal(t, !wasLinked, p.isUnused("dd"))

			repeat(true)
			require.Equal(t, 2, client.commands)
			require.False(t, p.isUnused("dd"))
		})
	}
}
