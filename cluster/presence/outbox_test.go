package presence

import (
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/presence/presencepb"
)

func TestPayloadsAreBoundedBySenderAndByMessage(t *testing.T) {
	t.Parallel()
	var dropped atomic.Uint64
	o := newOutbox[*presencepb.Presence](&dropped)
	const size = 32 << 10
	large := &presencepb.Signal{From: "ann", Payload: strings.Repeat("x", size)}
	for range maxPayloads {
		require.True(t, o.signal(large))
	}
	require.False(t, o.signal(large))
	require.EqualValues(t, 1, dropped.Load())
	require.True(t, o.signal(&presencepb.Signal{From: "bob", Payload: "ring"}), "others still have room")

	_, signals, err := o.take(t.Context(), slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	require.Len(t, signals, maxBatchBytes/size)
	require.True(t, o.signal(large))
}
