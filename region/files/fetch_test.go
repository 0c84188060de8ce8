package files

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

// testCopyBytes is the limit for the copies of a site.
const testCopyBytes = 1 << 20

var testRoom = event.KeyedRoom("ann", "files")

// site is a region with a log and a store. Tests write its messages, and do the work of Run, themselves.
type site struct {
	*Files
	t     *testing.T
	store store
	shard shard.Shard
	conn  *grpc.ClientConn // to this site
}

// startSites starts us-east, where ann uploads files, and eu-west, which fetches them.
func startSites(t *testing.T, newStore func(*testing.T) store) (home, other *site) {
	t.Helper()
	home, other = startSite(t, "us-east", newStore(t)), startSite(t, "eu-west", newStore(t))
	other.cfg.Conn = func(string) (grpc.ClientConnInterface, error) { return linkConn{home.conn}, nil }
	other.cfg.Regions = func() []string { return []string{"us-east"} }
	return home, other
}

const testPurgeWithin = 24 * time.Hour

func startSite(t *testing.T, name string, s store) *site {
	t.Helper()
	logger := slog.New(slog.DiscardHandler)
	shards := regiontest.OpenLog(t, commitlog.Config{Region: name}).Set
	calls, server := regioncall.NewServer()
	x := &site{t: t, store: s, shard: shards[0]}
	x.Files = New(server, Config{
		Region: name, Bucket: s, MaxBytes: 10 << 20, CopyBytes: testCopyBytes, Logger: logger,
		PurgeWithin: testPurgeWithin,
		Log: func(ctx context.Context) (commitlog.LogID, error) {
			b, err := shards[0].Bootstrap(ctx)
			return commitlog.IDOf(b), err
		},
	})
	calls.Serve(x.Files)
	x.region.Store(region.New(name, shards, nil))
	port, err := transport.TCP().Listen(t.Context(), "127.0.0.1:0")
	require.NoError(t, err)
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(port) }) // until it is stopped
	t.Cleanup(func() { server.Stop(); serving.Wait() })
	x.conn, err = rpc.Dial(transport.TCP(), port.Addr().String())
	require.NoError(t, err)
	t.Cleanup(func() { _ = x.conn.Close() }) // the test may have closed it
	x.execute(&logpb.Command{CreateConversation: &logpb.ConversationChange{
		Conv: testRoom[:], By: "ann", Kind: event.ConvRoom, Members: []*logpb.Member{{User: "ann", Home: name, Role: event.RoleOwner}},
	}})
	return x
}

func (s *site) execute(command *logpb.Command) event.ID {
	s.t.Helper()
	return regiontest.Execute(s.t, s.shard, command)
}

func (s *site) upload(content []byte) event.File {
	s.t.Helper()
	u, err := upload(s.t, s.Files, "a", "", content)
	require.NoError(s.t, err)
	return u.File
}

// sent uploads a file and sends it.
func (s *site) sent(content []byte) event.File {
	s.t.Helper()
	file := s.upload(content)
	s.send(file)
	return file
}

// send writes a message with a file, and returns the command that deletes it.
func (s *site) send(file event.File) (deletion *logpb.Command) {
	s.t.Helper()
	id := s.execute(&logpb.Command{PostEvent: logpb.FromEvent(&event.Event{Conv: testRoom, From: "ann", Key: rand.Text(), Kind: event.KindMessage, Files: []event.File{file}})})
	return &logpb.Command{PostEvent: logpb.FromEvent(&event.Event{Conv: testRoom, From: "ann", Key: rand.Text(), Kind: event.KindDelete, Ref: id})}
}

func (s *site) download(id string) (string, error) {
	_, object, err := s.Open(s.t.Context(), id)
	if err != nil {
		return "", err
	}
	content, err := io.ReadAll(object)
	return string(content), errors.Join(err, object.Close())
}

func (s *site) requireContent(id, want string) {
	s.t.Helper()
	got, err := s.download(id)
	require.NoError(s.t, err)
	require.True(s.t, got == want, "%d bytes, want %d", len(got), len(want)) //nolint:testifylint // too long to print
}

func (s *site) requireError(id string, want error) {
	s.t.Helper()
	_, err := s.download(id)
	require.ErrorIs(s.t, err, want)
}

// list returns the names of the objects below a prefix.
func (s *site) list(prefix string) (names []string) {
	s.t.Helper()
	for o, err := range s.store.List(s.t.Context(), prefix) {
		require.NoError(s.t, err)
		names = append(names, o.Name)
	}
	return names
}

// hookedBucket calls a function before and after each Put.
type hookedBucket struct {
	Bucket

	hook func(name string, isDone bool)
}

func (b hookedBucket) Put(ctx context.Context, name string, content io.Reader, size int64) error {
	b.hook(name, false)
	defer b.hook(name, true)
	return b.Bucket.Put(ctx, name, content, size)
}

func TestCopyIsFetchedOnceAndRemovedWithItsMessage(t *testing.T) {
	stores(t, func(t *testing.T, newStore func(*testing.T) store) {
		home, other := startSites(t, newStore)
		file := home.upload([]byte("hello"))
		deletions := map[*site]*logpb.Command{home: home.send(file), other: other.send(file)}
		other.requireContent(file.ID, "hello")
		require.NoError(t, home.conn.Close())
		other.requireContent(file.ID, "hello")
		for s, deletion := range deletions {
			s.execute(deletion)
			require.NoError(t, s.removeDeleted(t.Context(), s.shard))
			require.Empty(t, append(s.list(fileDir), s.list(copyDir)...))
			s.requireError(file.ID, ErrNotFound)
		}
	})
}

// The region of a roaming user has a copy of the file, but not its message, and so never receives the deletion.
func TestRegionWithoutTheMessageDoesNotServeADeletedFile(t *testing.T) {
	stores(t, func(t *testing.T, newStore func(*testing.T) store) {
		home, other := startSites(t, newStore)
		file, unchecked := home.upload([]byte("hello")), home.sent([]byte("hello"))
		deletion := home.send(file)
		for _, id := range []string{file.ID, file.ID, unchecked.ID} {
			other.requireContent(id, "hello")
		}
		home.execute(deletion)
		other.requireError(file.ID, ErrNotFound)
		require.NoError(t, newSweeper(other.Files).sweep(t.Context()))
		require.Equal(t, []string{copyDir + unchecked.ID, copyDir + unchecked.ID + infoSuffix}, other.list(copyDir))

		require.NoError(t, home.conn.Close())
		other.requireError(unchecked.ID, shard.ErrUnavailable)
	})
}

func TestDeletionDuringAFetchLeavesNoCopy(t *testing.T) {
	stores(t, func(t *testing.T, newStore func(*testing.T) store) {
		home, other := startSites(t, newStore)
		for _, suffix := range []string{"", infoSuffix} { // before the content is written, and before the description
			file := home.upload([]byte("hello"))
			deletion := other.send(file)
			paused, resumed, fetched := make(chan struct{}), make(chan struct{}), make(chan error, 1)
			other.cfg.Bucket = hookedBucket{other.store, func(name string, isDone bool) {
				if name == copyDir+file.ID+suffix && !isDone {
					close(paused)
					<-resumed
				}
			}}
			go func() { fetched <- other.Fetch(t.Context(), file.ID) }()
			<-paused
			other.execute(deletion)
			require.NoError(t, other.removeDeleted(t.Context(), other.shard))
			close(resumed)
			require.ErrorIs(t, <-fetched, ErrNotFound)
			require.Empty(t, other.list(copyDir))
			other.requireError(file.ID, ErrNotFound)
		}
	})
}

func TestFileAboveTheLimitOfCopiesDisplacesNone(t *testing.T) {
	stores(t, func(t *testing.T, newStore func(*testing.T) store) {
		home, other := startSites(t, newStore)
		content := make([]byte, testCopyBytes+1)
		_, _ = rand.Read(content[100:]) // never fails
		small, large := home.sent([]byte("hello")), home.upload(content)
		deletion := home.send(large)
		other.requireContent(small.ID, "hello")
		copies := other.list(copyDir)
		other.requireContent(large.ID, string(content))
		require.Equal(t, copies, other.list(copyDir))

		_, object, err := other.Open(t.Context(), large.ID)
		require.NoError(t, err)
		for ranges, want := range map[string][]byte{"bytes=500000-500099": content[500_000:500_100], "bytes=-7": content[len(content)-7:]} {
			r, w := httptest.NewRequest(http.MethodGet, "/", nil), httptest.NewRecorder()
			r.Header.Set("Range", ranges)
			http.ServeContent(w, r, "", time.Time{}, object)
			require.Equal(t, want, w.Body.Bytes(), ranges)
		}
		require.NoError(t, object.Close())

		// A copy from the time of a higher limit is the first to be removed.
		require.NoError(t, other.store.Put(t.Context(), copyDir+large.ID, bytes.NewReader(content), large.Size))
		require.NoError(t, other.cleanCopies(t.Context()))
		require.Equal(t, copies, other.list(copyDir))

		home.execute(deletion)
		other.requireError(large.ID, ErrNotFound)
	})
}

// Other copies may displace a copy between its fetch and its first use. The file exists nevertheless.
func TestDisplacedCopyIsNotReportedAsDeleted(t *testing.T) {
	home, other := startSites(t, newFolder)
	file, removals := home.sent([]byte("hello")), maxOpenFetches+1
	other.cfg.Bucket = hookedBucket{other.store, func(name string, isDone bool) {
		if isDone && strings.HasSuffix(name, infoSuffix) && removals > 0 {
			removals--
			_ = other.remove(t.Context(), file.ID) // else the test fails below
		}
	}}
	other.requireError(file.ID, shard.ErrUnavailable)
	other.requireContent(file.ID, "hello")
}

// While a store is away, its files are unavailable, not missing. Deletions take effect when it is back.
func TestStoreIsAwayAndReturns(t *testing.T) {
	stores(t, func(t *testing.T, newStore func(*testing.T) store) {
		home, other := startSites(t, newStore)
		copied, kept, deleted := home.sent([]byte("copied")), home.sent([]byte("kept")), home.upload([]byte("deleted"))
		other.requireContent(copied.ID, "copied")
		home.execute(home.send(deleted))

		home.store.stop()
		_, err := home.UploadsTo("us-east").Create(t.Context(), "ann", event.File{Name: "a", Size: 1})
		require.ErrorIs(t, err, shard.ErrUnavailable)
		home.requireError(kept.ID, shard.ErrUnavailable)
		other.requireError(kept.ID, shard.ErrUnavailable)
		require.ErrorIs(t, home.removeDeleted(t.Context(), home.shard), shard.ErrUnavailable)
		require.NoError(t, newSweeper(other.Files).sweep(t.Context()))
		other.requireContent(copied.ID, "copied")

		home.store.start()
		other.requireContent(kept.ID, "kept")
		require.NoError(t, home.removeDeleted(t.Context(), home.shard))
		home.requireError(deleted.ID, ErrNotFound)
	})
}
