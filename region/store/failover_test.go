package store

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/storetest"
)

func TestPromotedStandbyKeepsThePartitionAndGetsTheRowsThatItLacks(t *testing.T) {
	t.Parallel()
	primary := storetest.New(t)
	url := primary.Database(t)
	migrate(t, url)
	standby := primary.Standby(t)
	standbyURL := standby.URL(rows(t, url, "SELECT current_database()::text")[0])

	us := newTestRegion(t, "us-east", url+","+standby.SocketDir()+"&target_session_attrs=read-write")
	st := us.open()
	defer func() { require.NoError(t, st.Close()) }()
	room := us.room("ann")
	us.say(room, "ann", "replicated")
	us.written(st)
	const replicated = "SELECT text FROM events WHERE text = 'replicated'"
	for len(rows(t, standbyURL, replicated)) == 0 { // polls the standby
	}
	id := rows(t, url, "SELECT id FROM claims")
	require.Len(t, id, 1)

	require.NoError(t, standby.Stop())
	us.say(room, "ann", "only on the primary")
	us.written(st)
	require.NoError(t, primary.Stop())
	us.say(room, "ann", "during the failover")
	require.NoError(t, standby.Start(t.Context()))
	require.Equal(t, []string{"true"}, rows(t, standbyURL, "SELECT pg_promote()::text"))

	us.written(st)
	us.holds(standbyURL, room)
	require.NoError(t, st.Mismatch())
	require.Equal(t, id, rows(t, standbyURL, "SELECT id FROM claims"))
}
