package purgetest

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/sstable/colblk"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"
)

// Find returns the files below dir that contain text, relative to dir. It searches the bytes of every file. It also
// decompresses Pebble's tables, and searches all versions of all keys in them, including tombstones.
//
// Files may change meanwhile: Find starts again if one vanishes or a table is incomplete.
func Find(t testing.TB, dir, text string) (files []string) {
	t.Helper()
	var err error
	for range 1000 {
		if files, err = find(t, dir, []byte(text)); err == nil {
			break
		}
	}
	require.NoError(t, err)
	return files
}

func find(t testing.TB, dir string, text []byte) (files []string, err error) {
	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}

		content, err := os.ReadFile(filepath.Join(dir, name))
		if err == nil && filepath.Ext(name) == ".sst" {
			var decoded []byte
			decoded, err = decodeTable(t, content)
			content = append(content, decoded...)
		}

		if bytes.Contains(content, text) {
			files = append(files, name)
		}
		return err
	})
	return files, err
}

// decodeTable returns all keys and values of a table.
func decodeTable(t testing.TB, content []byte) (all []byte, err error) {
	options := sstable.ReaderOptions{Comparers: sstable.Comparers{}, KeySchemas: sstable.KeySchemas{}}
	for _, name := range []string{pebble.DefaultComparer.Name, "parley.search", "parley.search.segments"} {
		comparer := *pebble.DefaultComparer
		comparer.Name = name
		schema := colblk.DefaultKeySchema(&comparer, 16)
		options.Comparers[name], options.KeySchemas[schema.Name] = &comparer, &schema
	}

	file, err := sstable.NewSimpleReadable(vfs.NewMemFile(content))
	if err != nil {
		return nil, err
	}
	table, err := sstable.NewReader(t.Context(), file, options)
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	defer func() { err = errors.Join(err, table.Close()) }()

	it, err := table.NewIter(sstable.NoTransforms, nil, nil, sstable.AssertNoBlobHandles)
	if err != nil {
		return nil, err
	}

	for kv := it.First(); kv != nil && err == nil; kv = it.Next() {
		var value []byte
		value, _, err = kv.Value(nil)
		all = append(append(all, kv.K.UserKey...), value...)
	}
	return all, errors.Join(err, it.Error(), it.Close())
}
