package commitlog

import (
	"log/slog"
	"os"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/damagetest"
	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// Without the mark, a damaged manifest can pass for an older state, and Pebble then deletes the newer tables.
func TestStateIsNotOpenedWhileItsMarkCannotBeRead(t *testing.T) {
	t.Parallel()
	v := newOnlyVoter(t)
	v.stop("n1")
	require.NoError(t, os.Mkdir(v.path("snapshots/mark"), 0o750))
	before := damagetest.Glob(t, v.path("state/*"))

	_, err := Open(t.Context(), v.config("n1"))
	require.ErrorIs(t, err, syscall.EISDIR)
	require.Equal(t, before, damagetest.Glob(t, v.path("state/*")))
}

func TestStateThatIsOlderThanItsMarkIsDamaged(t *testing.T) {
	t.Parallel()
	fs, logger := vfs.NewMem(), slog.New(slog.DiscardHandler)
	st, err := state.Open(engine.Config{Dir: "shard/state", Region: "us-east", FS: fs, Logger: logger})
	require.NoError(t, err)
	defer func() { require.NoError(t, st.Close()) }()
	s, err := openSnapshots(fs, "shard/snapshots", st, raft.NewInmemStore(), logger)
	require.NoError(t, err)
	require.NoError(t, s.writeMarkLocked(&flushMark{Meta: raft.SnapshotMeta{Index: 7}, Applied: 7}))

	_, err = openSnapshots(fs, "shard/snapshots", st, raft.NewInmemStore(), logger)
	require.ErrorContains(t, err, "shard/state is damaged: it has applied entries up to 0, want 7")
	require.False(t, isRaftDamage(err, "shard"), "a salvage would discard the mark")
}
