package store

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
)

// An idle writer of 1.2.0 does nothing but read its position.
func TestReadingAPositionIsASignOfUseButWatchingIsNot(t *testing.T) {
	t.Parallel()
	url := migratedDatabase(t)
	awaitOtherSessions(t, url)
	st := openReader(t, url+"&pool_max_conns=1", 0)
	look := func() (p partition) {
		t.Helper()
		require.NoError(t, st.runUnchecked(t.Context(), func(ctx context.Context, queries map[string]string) (err error) {
			if _, err := st.pool.Exec(ctx, "SELECT pg_stat_force_next_flush()"); err != nil {
				return err
			}
			p, err = st.readPartition(ctx, queries)
			return err
		}))
		return p
	}
	readPosition := func(region string) {
		t.Helper()
		_, err := st.pool.Exec(t.Context(), "SELECT upto FROM written WHERE region = $1 AND shard = 0", region)
		require.NoError(t, err)
	}

	first := look()
	readPosition("eu-west")
	require.True(t, look().isUnchanged(first))

	readPosition("us-east")
	require.False(t, look().isUnchanged(first))
}
