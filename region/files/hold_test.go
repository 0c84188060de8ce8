package files

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

// newHeldFile returns a file whose message was deleted in us while eu is cut off.
func newHeldFile(t *testing.T) (w *world, file event.File, room *testConv) {
	w = newWorld(t)
	file, room = w.sites[us].upload([]byte("hello")), w.room(us, eu)
	original := room.send(file)
	w.work()
	w.setDown(eu, true)
	room.delete(original, us)
	w.work()
	w.requireKept(file, us)
	return w, file, room
}

func TestFileSurvivesAForwardThatCrossesTheDeletion(t *testing.T) {
	w, file, room := newHeldFile(t)
	other := w.room(eu)
	forwarded := other.forward(file)
	w.setDown(eu, false)
	room.catchUp(eu)
	w.sites[ap].requireContent(file.ID, "hello")
	w.sites[us].requireContent(file.ID, "hello")
	w.work()

	w.setDown(eu, true) // its hold has ended
	w.sites[us].cfg.Now = func() time.Time { return time.Now().Add(testPurgeWithin) }
	w.work()
	w.sites[us].requireContent(file.ID, "hello")
	w.setDown(eu, false)
	other.delete(forwarded)
	w.work()
	w.requireGone(file)
}

// eu responds, but its link is behind.
func TestDeletedFileStaysUntilAllMembersHaveTheDeletion(t *testing.T) {
	w, file, room := newHeldFile(t)
	w.setDown(eu, false)
	w.work()
	w.requireKept(file, us)
	room.catchUp(eu)
	w.work()
	w.requireGone(file)
}

func TestHeldFileCannotBeOpenedSentOrBackedUp(t *testing.T) {
	w, file, _ := newHeldFile(t)
	for _, name := range []string{us, ap} {
		_, _, err := w.sites[name].Open(t.Context(), file.ID)
		require.ErrorIs(t, err, ErrNotFound, name)
		_, err = w.sites[name].Uploaded(t.Context(), file.ID, "ann")
		require.ErrorIs(t, err, ErrNotFound, name)
	}
	saved, err := w.sites[us].BackUp(t.Context(), newFolder(t), nil)
	require.NoError(t, err)
	require.Empty(t, saved)
}

func TestHeldFileIsRemovedBeforeThePurgeDeadline(t *testing.T) {
	w, file, _ := newHeldFile(t)
	w.sites[us].cfg.Now = func() time.Time { return time.Now().Add(testPurgeWithin / 2) }
	w.work()
	w.requireGone(file)
}

func TestErasureDoesNotWaitForAHeldFile(t *testing.T) {
	w, file, _ := newHeldFile(t)
	require.NoError(t, w.sites[us].EraseUploads(t.Context(), "ann"))
	w.requireGone(file)
}
