package files

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files/internal/filespb"
	"github.com/parley-chat/parley/region/shard"
)

// The new home has no replica of the room, which ann has left.
func TestFileMovesWithItsUserAndOutlivesItsFirstRegion(t *testing.T) {
	w := newWorld(t)
	file, room := w.sites[us].upload([]byte("hello")), w.room(ap)
	message := room.send(file)
	w.work()
	w.requireKept(file, us)
	w.setHomes(us, eu)
	w.work()
	w.requireKept(file, us, eu)
	w.setHomes(eu, "")
	w.work()
	w.requireKept(file, eu)
	w.sites[us].requireContent(file.ID, "hello")

	w.remove(us)
	w.sites[ap].requireContent(file.ID, "hello")
	require.NoError(t, w.sites[eu].CheckUse(t.Context(), room.id(), file.ID))
	require.ErrorIs(t, w.sites[eu].CheckUse(t.Context(), testRoom, file.ID), ErrNotFound, "a removed region is not waited for")
	room.delete(message)
	require.NoError(t, w.sites[ap].removeDeleted(t.Context(), w.sites[ap].shard))
	w.requireGone(file)
}

func TestStandbyKeepsEarlierAndNewFilesOfAnySize(t *testing.T) {
	w := newWorld(t)
	large := strings.Repeat("x", testCopyBytes+1)
	earlier, later, unsent := w.sites[us].upload([]byte(large)), w.sites[us].upload([]byte(large)), w.sites[us].upload([]byte("a"))
	w.room(us, ap).send(earlier)
	w.work()
	w.setHomes(us, eu)
	w.work()
	w.room(us, eu, ap).send(later)
	w.sites[eu].prefetch(t.Context(), later, true)
	require.NoError(t, w.sites[eu].Clean(t.Context()))
	w.requireKept(earlier, us, eu)
	w.requireKept(later, us, eu)
	w.requireKept(unsent, us)

	w.setDown(us, true)
	for _, file := range []event.File{earlier, later} {
		w.sites[ap].requireContent(file.ID, large)
	}
	w.setDown(us, false)
	w.setHomes(us, "")
	w.work()
	w.requireKept(earlier, us)
}

func TestStandbyThatWasAwayGetsFilesAndDeletions(t *testing.T) {
	w := newWorld(t)
	w.setHomes(us, eu)
	room, deleted, missed := w.room(us), w.sites[us].upload([]byte("a")), w.sites[us].upload([]byte("b"))
	message := room.send(deleted)
	w.work()
	w.requireKept(deleted, us, eu)
	w.setDown(eu, true)
	room.delete(message)
	room.send(missed)
	w.work()
	require.NoError(t, w.sweepers[eu].step(t.Context()))
	w.requireKept(deleted, us, eu) // us holds it
	unsettled := w.sites[us].metrics.unsettled.WithLabelValues("sent")
	require.Equal(t, 2.0, testutil.ToFloat64(unsettled))
	w.setDown(eu, false)
	w.work()
	w.requireGone(deleted)
	w.requireKept(missed, us, eu)
	require.Empty(t, w.sites[us].list(unsentDir))
	require.Zero(t, testutil.ToFloat64(unsettled))
}

// Each of two regions believes that only the other one keeps the file.
func TestRegionsThatDisagreeBothKeepTheFile(t *testing.T) {
	w := newWorld(t)
	file := w.sites[us].upload([]byte("hello"))
	w.room(ap).send(file)
	w.setHomes(us, eu)
	w.work()
	w.setHomes(us, "", eu)
	w.setHomes(eu, "", us)
	for _, name := range []string{us, eu} {
		require.ErrorContains(t, w.sweepers[name].sweep(t.Context()), "does not consider itself a keeper")
	}
	w.requireKept(file, us, eu)
}

// withoutFiles is the connection to a region without file storage.
type withoutFiles struct{ grpc.ClientConnInterface }

func (withoutFiles) Invoke(context.Context, string, any, any, ...grpc.CallOption) error {
	return shard.ErrUnsupported
}

func TestFileStaysWhileItsNewHomeCannotKeepIt(t *testing.T) {
	w := newWorld(t)
	file := w.sites[us].upload([]byte("hello"))
	w.room(us).send(file)
	w.setHomes(eu, "", us)
	w.sites[us].cfg.Conn = func(string) (grpc.ClientConnInterface, error) { return withoutFiles{}, nil }
	require.NoError(t, w.sweepers[us].step(t.Context()))
	w.requireKept(file, us)
	d, err := w.sites[us].Depending(t.Context(), us, false)
	require.NoError(t, err)
	require.Equal(t, Dependence{Remaining: 1, RemainingBytes: 5}, d)
}

func TestUploadIsSentAfterAMove(t *testing.T) {
	w := newWorld(t)
	file := w.sites[us].upload([]byte("hello"))
	w.setHomes(eu, "")
	w.work()
	_, err := w.sites[eu].Uploaded(t.Context(), file.ID, "ben")
	require.ErrorIs(t, err, ErrNotFound)
	found, err := w.sites[eu].Uploaded(t.Context(), file.ID, "ann")
	require.NoError(t, err)
	require.Equal(t, file, found)
	w.room(eu).send(file)

	w.sites[us].cfg.Now = func() time.Time { return time.Now().Add(2 * unsentTime) }
	w.setDown(eu, true)
	require.ErrorIs(t, w.sites[us].Clean(t.Context()), shard.ErrUnavailable)
	w.setDown(eu, false)
	require.NoError(t, w.sites[us].Clean(t.Context()))
	require.NoError(t, w.sweepers[us].sweep(t.Context()))
	w.requireKept(file, eu)
}

func TestFileIsDeletedWithItsLastMessageInAnyRegion(t *testing.T) {
	w := newWorld(t)
	file, first, second := w.sites[us].upload([]byte("hello")), w.room(ap), w.room(us, eu)
	original, forwarded := first.send(file), second.forward(file)
	w.work()
	w.setDown(ap, true)
	second.delete(forwarded, us) // eu lags
	w.work()
	w.requireKept(file, us)
	w.setDown(ap, false)
	w.work()
	w.sites[ap].requireContent(file.ID, "hello")
	first.delete(original)
	w.work()
	w.requireKept(file, us) // eu can still forward it
	second.catchUp(eu)
	w.work()
	w.requireGone(file)
}

func TestErasureReachesAFileWhoseMessageIsOutOfReach(t *testing.T) {
	w := newWorld(t)
	file := w.sites[us].upload([]byte("hello"))
	w.room(ap).send(file)
	w.setHomes(eu, "")
	w.work()
	w.setDown(ap, true)
	require.NoError(t, w.sites[eu].EraseUploads(t.Context(), "ann:bot"))
	w.requireKept(file, eu)
	require.NoError(t, w.sites[eu].EraseUploads(t.Context(), "ann"))
	w.requireGone(file)
}

func TestRegionThatLostEverythingGetsItsFilesBackFromCaches(t *testing.T) {
	w := newWorld(t)
	file, room := w.sites[us].upload([]byte("hello")), w.room(us, eu)
	room.send(file)
	w.sites[eu].requireContent(file.ID, "hello")
	w.work()
	w.work() // eu remembers that the file is settled

	w.start(us, newFolder(t))
	w.sites[eu].cfg.CopyBytes = 1
	require.NoError(t, w.sites[eu].Clean(t.Context()))
	require.Equal(t, []string{eu}, w.holders(copyDir, file), "the last copy is not evicted")

	w.work()
	w.requireKept(file, us)
	require.NoError(t, w.sites[eu].Clean(t.Context()))
	require.Empty(t, w.holders(copyDir, file))
	w.sites[eu].requireContent(file.ID, "hello")
}

// The bucket is from a time before some deletions, and the log has none of the messages yet.
func TestRecoveredRegionRemovesOnlyWhatWasDeleted(t *testing.T) {
	w := newWorld(t)
	s, local, shared := w.sites[us], w.room(us), w.room(us, eu)
	deleted, forwarded, fresh := s.upload([]byte("a")), s.upload([]byte("b")), s.upload([]byte("c"))
	local.send(forwarded)
	messages := []event.ID{shared.send(deleted), shared.forward(forwarded)}
	w.work()
	local.send(fresh) // and still listed as unsent
	for _, message := range messages {
		shared.delete(message, eu)
	}

	s = w.start(us, s.store)
	s.cfg.Now = func() time.Time { return time.Now().Add(2 * unsentTime) }
	shared.catchUp(us)
	require.NoError(t, s.Clean(t.Context()))
	w.work()
	w.requireGone(deleted)
	w.requireKept(forwarded, us)
	w.requireKept(fresh, us)
}

func TestDependingHandsOverAndCountsTheRest(t *testing.T) {
	w := newWorld(t)
	room := w.room(us, eu, ap)
	room.send(w.sites[us].upload([]byte("hello")))
	w.sites[us].upload([]byte("never sent"))
	depending := func() (Dependence, error) { return w.sites[ap].Depending(t.Context(), us, false) }
	d, err := depending()
	require.NoError(t, err)
	require.Equal(t, Dependence{Remaining: 1, RemainingBytes: 5}, d, "ann has not moved")
	w.setHomes(eu, "")
	w.setDown(us, true)
	_, err = depending()
	require.ErrorIs(t, err, shard.ErrUnavailable)
	w.setDown(us, false)
	d, err = depending()
	require.NoError(t, err)
	require.Zero(t, d)
	require.Len(t, w.sites[eu].list(fileDir), 2)
}

func TestDependingRescuesCachedCopiesAndNamesLostFiles(t *testing.T) {
	w := newWorld(t)
	room, cached, lost := w.room(us, eu, ap), w.sites[us].upload([]byte("a")), w.sites[us].upload([]byte("b"))
	room.send(cached)
	message := room.send(lost)
	room.delete(room.send(w.sites[us].upload([]byte("deleted"))))
	w.sites[ap].requireContent(cached.ID, "a")
	w.setDown(us, true)
	w.setHomes(eu, "", eu, ap)
	d, err := w.sites[eu].Depending(t.Context(), us, true)
	require.NoError(t, err)
	require.Equal(t, Dependence{Lost: 1, LostExamples: []LostFile{{lost.ID, room.id().String(), message.String(), "ann"}}}, d)
	w.remove(us)
	w.requireKept(cached, eu)
}

func TestMembersKeepTheFileOfAUserWhoWasLeftBehind(t *testing.T) {
	w := newWorld(t)
	file := w.sites[us].upload([]byte("hello"))
	w.room(us, ap).send(file)
	w.sites[ap].requireContent(file.ID, "hello")
	w.work()
	w.remove(us)
	w.work()
	w.requireKept(file, ap)
	require.Empty(t, w.holders(copyDir, file))
}

func TestPinnedFileStaysInItsZone(t *testing.T) {
	w := newWorld(t)
	file, room := w.sites[us].upload([]byte("hello")), w.pinnedRoom("west", us, eu)
	w.setHomes(us, ap)
	w.work()
	w.sites[ap].requireContent(file.ID, "hello") // no message says where it may be
	room.send(file)
	w.work()
	w.sites[ap].requireContent(file.ID, "hello") // for a roaming member
	require.NoError(t, w.sites[ap].Fetch(t.Context(), file.ID))
	isKeeper, err := w.sites[ap].answerSettle(t.Context(), file.ID)
	require.NoError(t, err)
	require.False(t, isKeeper)
	w.requireKept(file, us)

	w.setHomes(ap, "") // after she has left the room
	w.work()
	w.requireKept(file, us, eu)
	require.Empty(t, w.holders(copyDir, file))
}

func TestRegionWhoseStorageIsOutsideTheZoneCachesNothing(t *testing.T) {
	w := newWorld(t)
	file := w.sites[us].upload([]byte("hello"))
	w.pinnedRoom("west", us).send(file)
	w.sites[eu].region.Load().Zones.Set(nil)
	w.setHomes(us, eu)
	w.work()
	w.sites[eu].requireContent(file.ID, "hello")
	w.requireKept(file, us)
	require.Empty(t, w.holders(copyDir, file))
}

func TestFileForwardedToAPinnedRoomEntersTheZoneWhenTheOriginalIsDeleted(t *testing.T) {
	w := newWorld(t)
	file, open := w.sites[us].upload([]byte("hello")), w.room(us)
	original := open.send(file)
	w.pinnedRoom("eu", eu).forward(file)
	w.work()
	require.NoError(t, w.sweepers[us].sweep(t.Context()))
	w.requireKept(file, us)
	open.delete(original)
	w.work()
	w.requireKept(file, eu)
}

func TestUploadDoesNotCrossTheBorderOfAZone(t *testing.T) {
	w := newWorld(t)
	file, open, west, inner := w.sites[us].upload([]byte("hello")), w.room(eu), w.pinnedRoom("west", eu), w.pinnedRoom("eu", eu)
	refusal := func(c *testConv) string {
		err := w.sites[eu].CheckZone(t.Context(), c.id(), file.ID)
		if err == nil {
			return ""
		}
		var refusal *coded.Error
		require.ErrorAs(t, err, &refusal)
		return refusal.Message
	}
	require.Empty(t, refusal(open))
	require.Empty(t, refusal(west))
	require.Contains(t, refusal(inner), "uploaded outside this room's zone")
	west.send(file)
	require.Empty(t, refusal(west))
	for _, c := range []*testConv{open, inner} {
		require.Contains(t, refusal(c), "pinned to the west zone")
	}
}

func TestPinnedFileGoesOnlyToRegionsThatKnowItsRoom(t *testing.T) {
	w := newWorld(t)
	open, pinned := w.sites[us].upload([]byte("a")), w.sites[us].upload([]byte("b"))
	read := func(file event.File) error {
		_, content, err := w.sites[ap].readFrom(t.Context(), us, &filespb.ReadRequest{Id: file.ID})
		if err != nil {
			return err
		}
		return content.Close()
	}
	room := w.pinnedRoom("west", us)
	room.send(pinned)
	room.forward(open)
	w.room(eu).send(open)
	require.ErrorIs(t, read(pinned), ErrNotFound)
	w.work()
	require.NoError(t, read(open))
	w.setHomes(ap, "") // after she has left the room
	_, err := w.sites[ap].Uploaded(t.Context(), pinned.ID, "ann")
	require.ErrorIs(t, err, ErrNotFound, "she could send it to any conversation")
}

func TestRequestsOfOtherRegionsNameOnlyFiles(t *testing.T) {
	conn, f := linkConn{startSite(t, us, newFolder(t)).conn}, newFiles(t, newFolder(t), nil)
	f.cfg.Conn = func(string) (grpc.ClientConnInterface, error) { return conn, nil }
	_, err := locateCall.Ask(t.Context(), f, us, &filespb.LocateRequest{Ids: []string{"../parley-files"}})
	require.ErrorContains(t, err, "want the ID of an uploaded file")
	_, err = locateCall.Ask(t.Context(), f, us, &filespb.LocateRequest{Ids: make([]string, maxLocated+1)})
	require.ErrorContains(t, err, "want at most 200")
	_, err = settleCall.Ask(t.Context(), f, us, &filespb.SettleRequest{Id: "../parley-files"})
	require.ErrorContains(t, err, "want the ID of an uploaded file")
	_, err = dependingCall.Ask(t.Context(), f, us, &filespb.DependingRequest{})
	require.ErrorContains(t, err, "leaving_region")
}
