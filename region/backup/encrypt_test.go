package backup

import (
	"bytes"
	"context"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/keyringtest"
	"github.com/parley-chat/parley/internal/util/s3/s3test"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/keyring"
)

// encrypted is a schedule whose backups have two shards and a file.
type encrypted struct {
	*Schedule

	t   *testing.T
	now time.Time
}

func newEncrypted(t *testing.T, target Target, keys ...byte) *encrypted {
	t.Helper()
	storage, e := newFileStorage(t), &encrypted{t: t, now: time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)}
	storage.add("us-east.1", "hello")
	e.Schedule = New(Config{
		Region:    "us-east",
		Log:       logNamed(ownLog),
		Target:    target,
		Every:     time.Hour,
		Keep:      24 * time.Hour,
		Shards:    2,
		Keys:      keyringtest.New(t, keys...),
		Copy:      (&source{}).copy,
		CopyFiles: storage.copyFiles,
		Now:       func() time.Time { return e.now },
		Logger:    slog.New(slog.DiscardHandler),
	})
	return e
}

func (e *encrypted) backUp() (name string) {
	e.t.Helper()
	e.now = e.now.Add(time.Hour)
	_, err := e.backUpIfDue(e.t.Context())
	require.NoError(e.t, err)
	return e.last.Name
}

// rotate makes the first key primary, runs a pass, and returns its last counts.
func (e *encrypted) rotate(keys ...byte) (counts keyring.Counts, err error) {
	keyringtest.Use(e.t, e.cfg.Keys, keys...)
	err = e.Reencrypt(e.t.Context(), keyringtest.ID(keys[0]), func(c keyring.Counts) { counts = maps.Clone(c) })
	maps.DeleteFunc(counts, func(_ keyring.ID, n int64) bool { return n == 0 })
	return counts, err
}

func (e *encrypted) requireRestorable(name string, key byte) {
	e.t.Helper()
	stored, keys := e.cfg.Target.Open(e.t.Context(), name), keyring.New(keyringtest.Keys(key))
	plain, err := Decrypt(stored, keys)
	require.NoError(e.t, err)
	for _, file := range []string{"shard-0", "shard-1"} {
		data, err := fs.ReadFile(plain, file)
		require.NoError(e.t, err)
		require.Equal(e.t, "the copy", string(data))
		data, err = fs.ReadFile(stored, file)
		require.NoError(e.t, err)
		require.Equal(e.t, key == 0, bytes.Contains(data, []byte("the copy")))
	}
	address := e.cfg.Target.String() + "/" + name
	n, err := RestoreFiles(e.t.Context(), e.cfg.Target, "us-east", address, newFileStorage(e.t), keys, slog.New(slog.DiscardHandler))
	require.NoError(e.t, err)
	require.Equal(e.t, 1, n)
}

func targets(t *testing.T, test func(*testing.T, Target)) {
	t.Helper()
	t.Run("folder", func(t *testing.T) { test(t, Folder(t.TempDir())) })
	t.Run("minimal store", func(t *testing.T) {
		test(t, &S3{s3test.New(s3test.Quirks{RefusesConditions: true}).Bucket(t)})
	})
	t.Run("s3", func(t *testing.T) { test(t, startS3(t)) })
}

func TestRotationRewritesBackups(t *testing.T) {
	targets(t, func(t *testing.T, target Target) {
		e := newEncrypted(t, target)
		names := []string{e.backUp()}
		keyringtest.Use(t, e.cfg.Keys, 1)
		names = append(names, e.backUp())
		e.requireRestorable(names[1], 1)
		for _, keys := range [][]byte{{1}, {2, 1}, {0, 2}} {
			counts, err := e.rotate(keys...)
			require.NoError(t, err)
			require.Equal(t, keyring.Counts{keyringtest.ID(keys[0]): 6}, counts)
			for _, name := range names {
				e.requireRestorable(name, keys[0])
			}
		}
	})
}

// expiringTarget removes a backup while one of its files is replaced.
type expiringTarget struct{ Target }

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }

func (x expiringTarget) Replace(ctx context.Context, name, file string, content io.Reader, size int64) error {
	data, err := io.ReadAll(content)
	if err != nil {
		return err
	}
	remove := readerFunc(func([]byte) (int, error) {
		if err := x.Remove(ctx, name); err != nil {
			return 0, err
		}
		return 0, io.EOF
	})
	return x.Target.Replace(ctx, name, file, io.MultiReader(remove, bytes.NewReader(data)), size)
}

func TestRotationRevivesNoBackup(t *testing.T) {
	targets(t, func(t *testing.T, target Target) {
		e := newEncrypted(t, target)
		e.backUp()
		e.cfg.Target = expiringTarget{target}
		counts, err := e.rotate(1)
		require.NoError(t, err)
		require.Zero(t, counts[keyring.Plaintext])
		all, err := target.List(t.Context(), "us-east")
		require.NoError(t, err)
		require.Empty(t, all)
	})
}

func TestAnUnreadableBackupIsRefusedAndStays(t *testing.T) {
	dir := t.TempDir()
	e := newEncrypted(t, Folder(dir), 1)
	other, name := e.backUp(), e.backUp()
	read := func(name, file string) []byte {
		data, err := fs.ReadFile(os.DirFS(dir), name+"/"+file)
		require.NoError(t, err)
		return data
	}
	stored, good := os.DirFS(filepath.Join(dir, name)), read(name, "shard-1")
	_, err := Decrypt(stored, keyringtest.New(t, 2))
	require.ErrorContains(t, err, "shard-0: encryption key "+keyringtest.ID(1).String()+" is missing")
	counts, err := e.rotate(2)
	require.ErrorIs(t, err, keyring.ErrMissingKey)
	require.EqualValues(t, 4, counts[keyringtest.ID(1)])
	require.ErrorIs(t, CheckFiles(t.Context(), Folder(dir), "us-east", dir+"/"+name, newFileStorage(t), nil),
		keyring.ErrMissingKey)

	for _, damage := range []struct {
		content []byte
		want    string
	}{
		{read(other, "shard-1"), "the shards are from different backups"},
		{read(name, "shard-0"), keyring.ErrCorrupt.Error()},
		{good[:20], "the backup is corrupt"},
		{good[:len(good)-1], keyring.ErrCorrupt.Error()},
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name, "shard-1"), damage.content, 0o600))
		_, err := Decrypt(stored, keyringtest.New(t, 1))
		require.ErrorContains(t, err, damage.want)
	}
	counts, err = e.rotate(2, 1)
	require.ErrorIs(t, err, keyring.ErrCorrupt)
	require.EqualValues(t, 1, counts.Remaining(keyringtest.ID(2)))
	require.Equal(t, good[:len(good)-1], read(name, "shard-1"))
	e.requireRestorable(other, 2)
}

func TestABackupEndsWithItsKey(t *testing.T) {
	e := newEncrypted(t, Folder(t.TempDir()), 1)
	e.cfg.Copy = func(context.Context, int) (io.ReadCloser, int64, error) {
		keyringtest.Use(t, e.cfg.Keys, 2, 1)
		return io.NopCloser(strings.NewReader("the copy")), 8, nil
	}
	_, err := e.backUpIfDue(t.Context())
	require.ErrorIs(t, err, keyring.ErrPrimaryChanged)
	e.requireRestorable(e.backUp(), 2)
	isBackup, err := commitlog.IsBackup(e.cfg.Target.Open(t.Context(), "us-east-20200101T000000Z"))
	require.NoError(t, err)
	require.False(t, isBackup)
}
