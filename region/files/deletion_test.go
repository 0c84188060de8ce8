package files

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// Only eu has the forwarded message, and us has no reason to examine the file again.
func TestForwardedFileOutlivesItsOriginalWhileTheOtherRegionIsAway(t *testing.T) {
	w := newWorld(t)
	file, first := w.sites[us].upload([]byte("hello")), w.room(us, eu)
	original := first.send(file)
	w.work()
	w.room(eu).forward(file)
	var requests sync.WaitGroup
	forwarded := &event.Event{Origin: eu + ".1", From: "ben", Forwarded: "ann", Files: []event.File{file}}
	w.sites[eu].requestFiles(t.Context(), &state.EventAdded{Event: forwarded}, &requests)
	requests.Wait()
	w.work()
	require.Empty(t, w.sites[eu].list(unsentDir))
	w.setDown(eu, true)
	first.delete(original, us)
	w.work()
	w.requireKept(file, us)
}

func TestKeeperThatWasAwayLearnsOfTheLastDeletionInAnotherRegion(t *testing.T) {
	w := newWorld(t)
	file, first, second := w.sites[us].upload([]byte("hello")), w.room(us), w.room(eu)
	original, forwarded := first.send(file), second.forward(file)
	w.work() // us remembers that the file is settled
	first.delete(original)
	w.work()
	w.setDown(us, true)
	second.delete(forwarded)
	w.work()
	require.NoError(t, w.sweepers[us].step(t.Context()))
	w.setDown(us, false)
	w.work()
	w.requireGone(file)
}

// settleFailure is a link on which only Settle requests fail.
type settleFailure struct{ grpc.ClientConnInterface }

func (c settleFailure) Invoke(ctx context.Context, method string, args, reply any, opts ...grpc.CallOption) error {
	if method == settleCall.Name() {
		return shard.ErrUnavailable
	}
	return c.ClientConnInterface.Invoke(ctx, method, args, reply, opts...)
}

// Eu has a cached copy, but not the message. The fault is too brief for its sweeper to notice.
func TestHolderThatMissesADeletionIsToldAgain(t *testing.T) {
	for name, faulty := range map[string]string{"the request fails": us, "the holder can't ask back": eu} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			home, room := w.sites[us], w.room(us)
			file := home.upload([]byte("hello"))
			message := room.send(file)
			w.sites[eu].requireContent(file.ID, "hello")
			w.work()

			healthy := w.sites[faulty].cfg.Conn
			w.sites[faulty].cfg.Conn = func(other string) (grpc.ClientConnInterface, error) {
				if faulty == eu {
					return nil, shard.ErrUnavailable
				}
				conn, err := healthy(other)
				return settleFailure{conn}, err
			}
			room.delete(message)
			require.NoError(t, home.removeDeleted(t.Context(), home.shard))
			require.NoError(t, w.sweepers[us].step(t.Context()))
			require.Equal(t, []string{eu}, w.holders(copyDir, file))

			w.sites[faulty].cfg.Conn = healthy
			w.work()
			w.requireGone(file)
			require.Empty(t, home.list(unsentDir))
		})
	}
}

// Only eu had the message, so us still lists the file as unsent.
func TestSentFileDoesNotExpireWhenItsMessageIsLost(t *testing.T) {
	w := newWorld(t)
	file := w.sites[us].upload([]byte("hello"))
	w.room(eu).send(file)
	w.work()
	w.start(eu, newFolder(t))
	w.sites[us].cfg.Now = func() time.Time { return time.Now().Add(2 * unsentTime) }
	require.NoError(t, w.sites[us].Clean(t.Context()))
	w.requireKept(file, us)
}

// No deletion will ever name the file.
func TestErasureRemovesACachedCopyWhoseMessageIsLost(t *testing.T) {
	w := newWorld(t)
	file := w.sites[us].upload([]byte("hello"))
	w.room(us).send(file)
	w.sites[eu].requireContent(file.ID, "hello")
	w.start(us, newFolder(t))
	require.NoError(t, w.sites[eu].EraseUploads(t.Context(), "ben"))
	require.Equal(t, []string{eu}, w.holders(copyDir, file))
	require.NoError(t, w.sites[eu].EraseUploads(t.Context(), "ann"))
	w.requireGone(file)
}
