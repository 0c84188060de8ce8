package engine

import (
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/damagetest"
)

// openWithTable returns a state with one table, and that table's path. Each key has two versions, and Pebble keeps the
// older one in a value block.
func openWithTable(t *testing.T, files vfs.FS, keys int) (*DB, string) {
	s, err := Open(Config{Dir: t.TempDir(), Region: "us-east", FS: files, Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, s.Close()) })
	db := Pebble(s)

	random, value := rand.NewChaCha8([32]byte{}), make([]byte, 1000)
	write := func() {
		for i := range keys {
			_, _ = random.Read(value) // never fails
			require.NoError(t, db.Set(fmt.Appendf(nil, "\xfe%d", i), value, pebble.NoSync))
		}
	}
	write()
	snapshot := s.Snapshot()
	t.Cleanup(func() { require.NoError(t, snapshot.Close()) })
	write()
	require.NoError(t, s.Flush())

	tables := damagetest.Glob(t, filepath.Join(s.dir, "*.sst"))
	require.Len(t, tables, 1)
	return s, tables[0]
}

func openArchive(t *testing.T, s *DB) *Archive {
	a, err := s.Archive(filepath.Join(t.TempDir(), "copy"))
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, a.Close()) })
	return a
}

// meteredFiles counts the bytes that ReadAt requests from its files.
type meteredFiles struct {
	vfs.FS
	read *atomic.Int64
}

func (m meteredFiles) Open(name string, opts ...vfs.OpenOption) (vfs.File, error) {
	file, err := m.FS.Open(name, opts...)
	if err != nil {
		return nil, err
	}
	return meteredFile{file, m.read}, nil
}

type meteredFile struct {
	vfs.File
	read *atomic.Int64
}

func (m meteredFile) ReadAt(p []byte, offset int64) (int, error) {
	m.read.Add(int64(len(p)))
	return m.File.ReadAt(p, offset)
}

// The receiver of a snapshot gives up if a slow disk keeps one Read waiting for too long.
func TestArchiveReadsLittleAheadOfWhatItReturns(t *testing.T) {
	var read atomic.Int64
	s, name := openWithTable(t, meteredFiles{vfs.Default, &read}, 800)
	a := openArchive(t, s)

	var sent bytes.Buffer
	for left := a.Size; left > 0; left = a.Size - int64(sent.Len()) {
		read.Store(0)
		_, err := io.CopyN(&sent, a, min(left, 32<<10))
		require.NoError(t, err)
		require.Less(t, read.Load(), int64(200<<10))
	}

	table, err := os.ReadFile(name)
	require.NoError(t, err)
	require.True(t, bytes.Contains(sent.Bytes(), table))
}

func TestArchiveReturnsNoByteThatIsDamagedWhileItIsRead(t *testing.T) {
	for _, kind := range []damagetest.Kind{damagetest.FlipBit, damagetest.Truncate} {
		s, name := openWithTable(t, nil, 400)
		a := openArchive(t, s)
		_, err := io.CopyN(io.Discard, a, 100_000)
		require.NoError(t, err)

		kind.At(t, name, 300_000)
		n, err := io.Copy(io.Discard, a)
		require.ErrorContains(t, err, name+" is damaged")
		require.Less(t, n, int64(200_000))
		require.Error(t, s.CheckTables())

		_, err = a.Read(make([]byte, 1))
		require.ErrorContains(t, err, name+" is damaged", "another read has skipped the damage")
	}
}

func TestVerificationCoversEveryPartOfATable(t *testing.T) {
	_, original := openWithTable(t, nil, 5)
	table, err := os.ReadFile(original)
	require.NoError(t, err)
	name := filepath.Join(t.TempDir(), "copy.sst")
	require.NoError(t, os.WriteFile(name, table, 0o600))

	for offset := 0; offset < len(table); offset += 1 + (len(table)-offset)/20 { // the last parts are the smallest
		require.NoError(t, verifyTable(vfs.Default, name))
		damagetest.FlipBit.At(t, name, offset)
		require.Error(t, verifyTable(vfs.Default, name), "byte %d of %d", offset, len(table))
		damagetest.FlipBit.At(t, name, offset)
	}
}
