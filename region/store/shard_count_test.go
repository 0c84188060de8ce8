package store

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

// The log had four shards, and the last one never had a row.
func TestIdleShardsOfTheFirstReleasesCountAlthoughTheyHaveNoPosition(t *testing.T) {
	t.Parallel()
	url := migratedDatabase(t)
	rows(t, url, `INSERT INTO written (region, shard, origin, upto)
		SELECT 'us-east', shard, 'us-east.1', 9 FROM generate_series(0, 2) AS shard`)
	for stored := 0; stored < 60; {
		if room := event.NewRoom(); room.Shard(4) < 3 {
			rows(t, url, "INSERT INTO conversations (region, conv, kind, name) VALUES ('us-east', $1, 'room', '')", room)
			stored++
		}
	}
	st := openReader(t, url, 0)
	var p partition
	wanted := func(has int) (want int) {
		t.Helper()
		err := st.runUnchecked(t.Context(), func(ctx context.Context, queries map[string]string) (err error) {
			p, err = st.readPartition(ctx, queries)
			if err == nil {
				want, err = st.wantedShards(ctx, queries, p, has)
			}
			return err
		})
		require.NoError(t, err)
		return want
	}

	require.Equal(t, 4, wanted(4))
	require.Equal(t, 3, wanted(2))
	require.Equal(t, 3, wanted(12))
	require.ErrorContains(t, &ShardsError{Has: 12, Want: 3, found: p},
		"with at least 3: stop all nodes, empty their data_dir, and set log.shards to the value that the region had")

	rows(t, url, `INSERT INTO records VALUES ('us-east', 0, '\x00', '', 0)`)
	require.Equal(t, 3, wanted(4), "with records, every shard has a position")
	require.ErrorContains(t, &ShardsError{Has: 4, Want: 3, found: p}, "set log.shards to 3.")
}
