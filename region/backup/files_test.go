package backup

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/files"
)

// fileStorage is the folder of a region. Its files are as released versions store them.
type fileStorage struct {
	files.Bucket

	t      *testing.T
	isAway bool
	copies atomic.Int64 // objects that were written to a backup
}

func newFileStorage(t *testing.T) *fileStorage {
	return &fileStorage{Bucket: files.NewFolder(t.TempDir(), 0), t: t}
}

func (s *fileStorage) add(id, content string) {
	info, err := json.Marshal(map[string]any{"ID": id, "Name": "a", "Type": "text/plain", "Size": len(content), "User": "ann", "Uploaded": 1})
	require.NoError(s.t, err)
	require.NoError(s.t, s.Put(s.t.Context(), "files/"+id, strings.NewReader(content), int64(len(content))))
	require.NoError(s.t, s.Put(s.t.Context(), "files/"+id+".json", bytes.NewReader(info), int64(len(info))))
}

func (s *fileStorage) remove(id string) {
	require.NoError(s.t, errors.Join(s.Remove(s.t.Context(), "files/"+id), s.Remove(s.t.Context(), "files/"+id+".json")))
}

func (s *fileStorage) copyFiles(ctx context.Context, to files.Sink) ([]string, error) {
	if s.isAway {
		return nil, errors.New("the folder is away")
	}
	f := files.New(rpc.NewServer(), files.Config{Region: "us-east", Bucket: s.Bucket, Logger: slog.New(slog.DiscardHandler)})
	return f.BackUp(ctx, countingSink{to, &s.copies}, func(*logpb.Zone) bool { return false })
}

type countingSink struct {
	files.Sink

	count *atomic.Int64
}

func (c countingSink) Put(ctx context.Context, name string, content io.Reader, size int64) error {
	if !strings.HasSuffix(name, ".json") { // a description is copied again if the store's clock is coarse
		c.count.Add(1)
	}
	return c.Sink.Put(ctx, name, content, size)
}

// contentOf returns the files in a bucket, by ID.
func contentOf(t *testing.T, b files.Bucket) map[string]string {
	t.Helper()
	ids, err := files.InBackup(t.Context(), b)
	require.NoError(t, err)
	all := make(map[string]string)
	for _, id := range ids {
		object, err := b.Open(t.Context(), "files/"+id)
		require.NoError(t, err)
		content, err := io.ReadAll(object)
		require.NoError(t, errors.Join(err, object.Close()))
		all[id] = string(content)
	}
	return all
}

// restored returns the files that a recovery from a target gets.
func restored(t *testing.T, target Target) map[string]string {
	t.Helper()
	_, address, err := Source{Target: target, Region: "us-east"}.Find(t.Context())
	require.NoError(t, err)
	to := newFileStorage(t)
	n, err := RestoreFiles(t.Context(), target, "us-east", address, to, nil, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	all := contentOf(t, to)
	require.Len(t, all, n)
	return all
}

// testFiles makes a backup a day. below returns the address of one of them as a target.
func testFiles(t *testing.T, target Target, below func(name string) Target, first string) {
	const day = 24 * time.Hour
	storage, now := newFileStorage(t), time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	s := New(Config{
		Region: "us-east", Log: logNamed(ownLog), Target: target, Every: day, Keep: 2 * day, Shards: 1, Copy: (&source{}).copy,
		Now: func() time.Time { return now }, Logger: slog.New(slog.DiscardHandler),
	})
	backUp := func(after time.Duration) error {
		now = now.Add(after)
		_, err := s.backUpIfDue(t.Context())
		return err
	}
	storage.add("us-east.1", first)
	storage.add("eu-west.2", "moved here")
	require.NoError(t, backUp(0))
	require.Empty(t, restored(t, target), "as a backup of an earlier version")

	s.cfg.CopyFiles = storage.copyFiles
	require.NoError(t, backUp(time.Hour))
	storage.remove("us-east.1")
	storage.add("us-east.3", "new")
	require.NoError(t, backUp(day))
	require.EqualValues(t, 3, storage.copies.Load(), "each file is copied once")
	current := map[string]string{"eu-west.2": "moved here", "us-east.3": "new"}
	require.Equal(t, current, restored(t, target))
	earlier := restored(t, below("us-east-20200101T000000Z"))
	require.Len(t, earlier, 2)
	require.True(t, earlier["us-east.1"] == first) //nolint:testifylint // too long to print

	storage.isAway = true
	require.ErrorContains(t, backUp(day), "back up files: the folder is away")
	require.Equal(t, now, s.last.Began, "the log is backed up")
	require.Contains(t, restored(t, target), "us-east.3")
	storage.isAway = false
	require.NoError(t, backUp(time.Minute))
	pool, err := target.Files("us-east", false)
	require.NoError(t, err)
	require.Equal(t, current, contentOf(t, pool), "the deleted file has expired with its backup")

	s.cfg.CopyFiles = nil // the files are in S3 now
	require.NoError(t, backUp(2*day))
	require.Empty(t, contentOf(t, pool))
}

func TestFilesAreBackedUpOnceAndExpireInAFolder(t *testing.T) {
	dir := t.TempDir()
	testFiles(t, Folder(dir), func(name string) Target { return Folder(dir + "/" + name + "/") }, "first")
}

func TestFilesAreBackedUpOnceAndExpireInS3(t *testing.T) {
	s := startS3(t)
	below := func(name string) Target {
		return &S3{s.at(s.bucket.Prefix + name + "/")}
	}
	testFiles(t, s, below, strings.Repeat("in several parts ", 1<<20))
}

func TestFilesReachTheMachineThatAsks(t *testing.T) {
	storage, dir := newFileStorage(t), Folder(t.TempDir())
	storage.add("us-east.1", "hello")
	var stream bytes.Buffer
	require.NoError(t, SendFiles(t.Context(), &stream, storage.copyFiles))
	_, err := ReceiveFiles(t.Context(), bytes.NewReader(stream.Bytes()[:515]), dir, "us-east", nil)
	require.ErrorIs(t, err, io.ErrUnexpectedEOF)
	_, err = ReceiveFiles(t.Context(), &stream, dir, "us-east", nil)
	require.NoError(t, err)
	to := newFileStorage(t)
	for _, want := range []int{1, 0} { // it may be repeated
		n, err := RestoreFiles(t.Context(), dir, "us-east", dir.String(), to, nil, slog.New(slog.DiscardHandler))
		require.NoError(t, err)
		require.Equal(t, want, n)
	}
	require.Equal(t, map[string]string{"us-east.1": "hello"}, contentOf(t, to))

	pool, err := dir.Files("us-east", false)
	require.NoError(t, err)
	require.NoError(t, pool.Put(t.Context(), "files/us-east.1", strings.NewReader("he"), 2))
	var logged bytes.Buffer
	n, err := RestoreFiles(t.Context(), dir, "us-east", dir.String(), newFileStorage(t), nil, slog.New(slog.NewTextHandler(&logged, nil)))
	require.NoError(t, err)
	require.Zero(t, n)
	require.Contains(t, logged.String(), `file=us-east.1 err="2 bytes, want 5: the backup is corrupt"`)

	stream.Reset()
	require.NoError(t, SendFiles(t.Context(), &stream, func(ctx context.Context, to files.Sink) ([]string, error) {
		return nil, to.Put(ctx, "files/../x", strings.NewReader(""), 0)
	}))
	_, err = ReceiveFiles(t.Context(), &stream, dir, "us-east", nil)
	require.ErrorContains(t, err, "want a file or its metadata")
}

func TestAManualBackupAmongScheduledOnesHasItsOwnFiles(t *testing.T) {
	dir := Folder(t.TempDir())
	e := newEncrypted(t, dir)
	e.backUp()
	log, err := e.cfg.Log(t.Context())
	require.NoError(t, err)
	manual, err := e.write(t.Context(), log, e.now.Add(time.Hour))
	require.NoError(t, err)
	storage := newFileStorage(t)
	storage.add("us-east.2", "newer")
	var stream bytes.Buffer
	require.NoError(t, SendFiles(t.Context(), &stream, storage.copyFiles))
	_, err = ReceiveFiles(t.Context(), &stream, dir+"/"+Folder(manual.Name), "us-east", nil)
	require.NoError(t, err)
	require.Equal(t, map[string]string{"us-east.2": "newer"}, restored(t, dir))
}

// slowTarget is a folder that takes half a minute for each byte of a file's content.
type slowTarget struct{ Folder }

func (s slowTarget) Files(region string, create bool) (files.Bucket, error) {
	pool, err := s.Folder.Files(region, create)
	return slowPool{pool}, err
}

type slowPool struct{ files.Bucket }

func (p slowPool) Put(ctx context.Context, name string, content io.Reader, size int64) error {
	if files.IsBackupName(name) && !strings.HasSuffix(name, ".json") {
		for range size {
			retry.Sleep(ctx, 30*time.Second)
			progress.Report(ctx)
		}
	}
	return p.Bucket.Put(ctx, name, content, size)
}

func TestFilesThatTakeLongerThanTheIntervalAreBackedUp(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		const count = 20
		storage, dir := newFileStorage(t), Folder(t.TempDir())
		for i := range count {
			storage.add(fmt.Sprint("us-east.", i), strings.Repeat("a", 6+i%2))
		}
		s := New(Config{
			Region: "us-east", Log: logNamed(ownLog), Target: slowTarget{dir}, Every: time.Minute, Keep: time.Hour,
			Shards: 1, Copy: (&source{}).copy, CopyFiles: storage.copyFiles, Logger: slog.New(slog.DiscardHandler),
		})
		began := time.Now()
		_, err := s.backUpIfDue(t.Context())
		require.ErrorContains(t, err, "the next attempt copies the remaining files")
		require.Equal(t, 7*30*time.Second, time.Since(began), "the files in progress are finished, and no others")
		for attempts := 1; err != nil; attempts++ {
			require.Less(t, attempts, count)
			_, err = s.backUpIfDue(t.Context())
		}
		require.Len(t, restored(t, dir), count)
	})
}
