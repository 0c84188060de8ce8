package engine

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/objstorage/objstorageprovider"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// tableBytes is the approximate size of the tables that Restore writes. It matches the size of Pebble's own tables on
// the lowest level.
const tableBytes = 64 << 20

// Restore replaces the state on disk with the state in an archive. The replacement is atomic: after a crash the state
// is either the old or the new one. Restore creates the directory dir for its work, and removes it. It must run on the
// goroutine that writes. Concurrent readers get ErrReplaced if they would see parts of both states.
func (s *DB) Restore(archive io.Reader, dir string) (err error) {
	defer func() {
		if err = errors.Join(err, s.fs.RemoveAll(dir)); err != nil {
			err = fmt.Errorf("restore state: %w", err)
		}
	}()

	if err := s.fs.RemoveAll(dir); err != nil { // left by a crash
		return err
	}
	copied := s.fs.PathJoin(dir, "copy")
	sorted := s.fs.PathJoin(dir, "sorted")
	if err := unpack(s.fs, copied, archive); err != nil {
		return fmt.Errorf("unpack: %w", err)
	}

	if err := s.fs.MkdirAll(sorted, 0o750); err != nil {
		return err
	}
	tables, err := s.sort(copied, sorted)
	if err != nil {
		return err
	}

	return s.replace(tables)
}

// sort writes the database in dir as tables that Pebble can ingest: each key once, in order.
func (s *DB) sort(dir, to string) (tables []string, err error) {
	db, err := openUnpacked(s.fs, dir, s.region, s.log)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()

	it, err := db.NewIter(nil)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, it.Close()) }()

	for ok := it.First(); ok; {
		name := s.fs.PathJoin(to, fmt.Sprint(len(tables)))
		if ok, err = writeTable(s, name, it); err != nil {
			return nil, err
		}
		tables = append(tables, name)
	}
	return tables, it.Error()
}

// writeTable writes one table, starting at the iterator's position, and reports whether there is more.
func writeTable(s *DB, name string, it *pebble.Iterator) (more bool, err error) {
	file, err := s.fs.Create(name, vfs.WriteCategoryUnspecified)
	if err != nil {
		return false, err
	}

	const lowest = 6 // level
	w := sstable.NewWriter(objstorageprovider.NewFileWritable(file),
		optionsOf(s).MakeWriterOptions(lowest, Pebble(s).TableFormat()))
	defer func() { err = errors.Join(err, w.Close()) }() // syncs the file

	more = true
	for size := 0; more && size < tableBytes; more = it.Next() {
		value, err := it.ValueAndErr()
		if err != nil {
			return false, err
		}
		if err := w.Set(it.Key(), value); err != nil {
			return false, err
		}
		size += len(it.Key()) + len(value)
	}
	return more, nil
}

// replace replaces all content with the content of the given tables.
func (s *DB) replace(tables []string) error {
	// With empty memtables, Pebble only changes its set of files, in one durable step.
	if err := s.Flush(); err != nil {
		return err
	}

	s.replacements.n.Add(1)
	_, err := Pebble(s).IngestAndExcise(context.Background(), tables, nil, nil, pebble.KeyRange{
		Start: []byte{0},
		End:   []byte{0xff},
	})
	s.replacements.n.Add(1)
	if err == nil {
		err = s.Flush() // a concurrent Purge may have written to the memtable
	}
	return err
}
