package damagetest

import (
	"bytes"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"
)

// InTable is AtText for Pebble's tables, which are compressed. It damages the block with a value that has the text.
func (k Kind) InTable(t testing.TB, pattern, text string) string {
	t.Helper()
	for _, name := range Glob(t, pattern) {
		if offset := findBlock(t, read(t, name), []byte(text)); offset >= 0 {
			k.At(t, name, offset)
			return name
		}
	}
	t.Fatalf("%q is not in %s", text, pattern)
	return ""
}

// findBlock returns the offset of a table's first block with a value that has a text, or -1.
func findBlock(t testing.TB, data, text []byte) int {
	file := &watchedFile{File: vfs.NewMemFile(data)}
	readable, err := sstable.NewSimpleReadable(file)
	require.NoError(t, err)
	table, err := sstable.NewReader(t.Context(), readable, pebble.DefaultOptions().MakeReaderOptions())
	require.NoError(t, err)
	defer func() { require.NoError(t, table.Close()) }()
	it, err := table.NewIter(sstable.NoTransforms, nil, nil, sstable.AssertNoBlobHandles)
	require.NoError(t, err)
	defer func() { require.NoError(t, it.Close()) }()

	for kv := it.First(); kv != nil; kv = it.Next() {
		value, _, err := kv.Value(nil)
		require.NoError(t, err)
		if bytes.Contains(value, text) {
			return int(file.lastRead)
		}
	}
	return -1
}

// watchedFile remembers where it was last read.
type watchedFile struct {
	vfs.File
	lastRead int64
}

// ReadAt implements io.ReaderAt.
func (f *watchedFile) ReadAt(p []byte, offset int64) (int, error) {
	f.lastRead = offset
	return f.File.ReadAt(p, offset)
}
