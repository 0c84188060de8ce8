package files

import (
	"log/slog"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/keyringtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/keyring"
	"github.com/parley-chat/parley/region/shard"
)

// The region keeps the file of a pinned room that its log does not have: ann has left the room.
func TestBackupHasSentFilesThatItsPlaceMayHold(t *testing.T) {
	w := newWorld(t)
	s := w.sites[us]
	open, pinned, fresh := s.upload([]byte("a")), s.upload([]byte("b")), s.upload([]byte("c"))
	s.upload([]byte("never sent"))
	room := w.room(us, ap)
	message := room.send(open)
	w.pinnedRoom("west", eu).send(pinned)
	w.work()
	room.send(fresh)
	var backup Bucket
	for place, want := range map[string][]string{ap: {open.ID, fresh.ID}, eu: {open.ID, fresh.ID, pinned.ID}} {
		backup = newFolder(t)
		ids, err := s.BackUp(t.Context(), backup, func(zone *logpb.Zone) bool { return zone.Allows(place) })
		require.NoError(t, err)
		require.ElementsMatch(t, want, ids)
		require.Len(t, (&site{t: t, store: store{Bucket: backup}}).list(fileDir), 2*len(want))
	}

	room.delete(message)
	w.work()
	empty := newFolder(t)
	_, err := Restore(t.Context(), backup, empty, nil, []string{open.ID, fresh.ID}, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	w.start(us, empty)
	w.requireKept(open, us)
	w.work()
	w.requireGone(open) // deleted after the backup
	w.requireKept(fresh, us)
}

func TestBackupFailsIfTheLogCannotTellWhichFilesWereSent(t *testing.T) {
	t.Parallel()
	s := startSite(t, us, newFolder(t))
	s.sent([]byte("hello"))
	s.region.Store(nil)
	_, err := s.BackUp(t.Context(), newFolder(t), func(*logpb.Zone) bool { return true })
	require.ErrorIs(t, err, shard.ErrUnavailable)
}

// A file leaves the backup while it is rewritten, and is copied again just before the rotation takes its write back.
func TestBackupListsNoFileThatARotationRemoves(t *testing.T) {
	t.Parallel()
	s := startSite(t, us, newFolder(t))
	id, ctx := s.sent([]byte("hello")).ID, t.Context()
	for _, name := range []string{fileDir + id + infoSuffix, fileDir + id} {
		pool := newFolder(t)
		backUp := func() ([]string, error) { return s.BackUp(ctx, pool, func(*logpb.Zone) bool { return true }) }
		_, err := backUp()
		require.NoError(t, err)
		spied := &spiedBucket{Bucket: pool, beforePut: func(written string) {
			if written == name {
				assert.NoError(t, Prune(ctx, pool, func(string) bool { return false }))
			}
		}}
		rotating := &interruptedBucket{spied, name, func() { _, err = backUp() }}
		pass, countErr := new(Census).Count(ctx, rotating, keyringtest.New(t, 1), keyringtest.ID(1))
		require.NoError(t, countErr)
		require.NoError(t, pass.Rewrite(ctx, func(keyring.Counts) {}))
		require.ErrorContains(t, err, "is being removed", name)

		ids, err := backUp()
		require.NoError(t, err)
		require.Equal(t, []string{id}, ids)
	}
}
