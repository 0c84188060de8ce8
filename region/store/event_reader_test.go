package store

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/event"
)

func TestEventsAboveACursorAreReadInOrder(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	region, _ := migrate(t, url)
	room, empty := event.NewRoom(), event.NewRoom()
	rows(t, url, `INSERT INTO events (region, conv, ts, n, origin, seq, author, key, kind, text)
		SELECT $1, $2, s, 0, substr('aabcaaabbcab', s, 1) || '.1', s, 'ann', '', 'message', ''
		FROM generate_series(1, 12) AS s`, region, room)
	st, err := Open(Config{URL: url, Region: region})
	require.NoError(t, err)
	defer func() { require.NoError(t, st.Close()) }()

	heads, err := (&writer{s: st}).heads(t.Context(), []storedConversation{{id: room}, {id: empty}})
	require.NoError(t, err)
	require.Equal(t, event.Cursor{}.With("a.1", 11).With("b.1", 12).With("c.1", 10), heads[room])
	require.Empty(t, heads[empty])

	reader := st.newEventReader(room, event.Cursor{}.With("a.1", 1).With("c.1", 10), heads[room])
	for _, want := range [][]uint64{{2, 3, 5, 6}, {7, 8, 9, 11}, {12}, nil} {
		page, err := reader.nextPage(t.Context(), 4)
		require.NoError(t, err)
		var seqs []uint64
		for _, e := range page {
			seqs = append(seqs, e.Seq)
		}
		require.Equal(t, want, seqs)
	}
}
