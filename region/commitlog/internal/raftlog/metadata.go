package raftlog

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime/debug"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/types"
	"go.etcd.io/bbolt"

	"github.com/parley-chat/parley/internal/util/atomicfile"
	"github.com/parley-chat/parley/region/internal/disk"
)

// fileMode is the mode that raft-wal gives its files.
const fileMode = 0o644

// metadata lists the segments of a log, and has Raft's term and vote. It is never modified.
type metadata struct {
	types.PersistentState

	// raft-wal's store ignores these fields. An earlier version drops them, and the checksum, when it opens the log.
	Revision uint64 // counts the changes
	Stable   map[string][]byte
}

// metaStore is raft-wal's metadata store, in the same bbolt file, but with a checksum. bbolt doesn't checksum its data,
// and crashes on damaged pages.
type metaStore struct {
	watermark *watermark
	current   atomic.Pointer[metadata] // nil before Load

	writing sync.Mutex // held during a change
	name    string
	db      *bbolt.DB
	damage  error // found by a change; db may then still hold its locks
}

var _ types.MetaStore = (*metaStore)(nil)

// Load implements types.MetaStore.
func (s *metaStore) Load(dir string) (types.PersistentState, error) {
	if s.current.Load() == nil {
		if err := s.open(dir); err != nil {
			return types.PersistentState{}, err
		}
	}
	return s.current.Load().PersistentState, nil
}

// open reads and verifies the metadata. It then rewrites the metadata to a new file, because damage to bbolt's list of
// free pages would show only in a later change.
func (s *metaStore) open(dir string) error {
	s.name = filepath.Join(dir, metadb.FileName)
	if err := s.watermark.open(dir); err != nil {
		return disk.Damaged(dir, err)
	}
	segments, err := listSegments(dir)
	if err != nil {
		return err
	}

	mark := s.watermark.get()
	m, err := readMetadata(s.name)
	switch {
	case errors.Is(err, fs.ErrNotExist) && len(segments) == 0 && mark.Revision == 0:
		m = &metadata{}
		err = nil
	case err != nil:
	case len(m.Segments) == 0 && len(segments) > 0:
		err = errors.New("it lists no segment")
	case m.Revision > 0 && m.Revision < mark.Revision: // bbolt falls back to its previous transaction
		err = fmt.Errorf("it is at revision %d, but had revision %d", m.Revision, mark.Revision)
	}
	if err != nil {
		return disk.Damaged(s.name, err)
	}

	m.Revision = max(m.Revision, mark.Revision) + 1
	if err := s.replaceFile(m); err != nil {
		return err
	}
	s.current.Store(m)
	return nil
}

// replaceFile atomically replaces the file, and leaves the new one open.
func (s *metaStore) replaceFile(m *metadata) (err error) {
	temporary := s.name + ".tmp"
	if err := os.RemoveAll(temporary); err != nil {
		return err
	}
	if s.db, err = bbolt.Open(temporary, fileMode, nil); err != nil {
		return err
	}
	if err := s.db.Update(m.write); err != nil {
		return err
	}
	if err := os.Rename(temporary, s.name); err != nil {
		return err
	}

	return atomicfile.SyncDir(filepath.Dir(s.name))
}

// guard runs code that follows bbolt's pages in a file, and turns a panic or a memory fault into damage.
func guard(name string, use func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if r := recover(); r != nil {
			err = disk.Damaged(name, errors.New("it is truncated, or has an invalid page"))
		}
	}()
	return use()
}

// readMetadata reads a file without changing it.
func readMetadata(name string) (*metadata, error) {
	info, err := os.Stat(name)
	if err != nil {
		return nil, err
	}
	if info.Size() == 0 {
		return nil, errors.New("it is empty")
	}

	m := &metadata{}
	err = guard(name, func() error {
		db, err := bbolt.Open(name, fileMode, &bbolt.Options{ReadOnly: true})
		if err != nil {
			return err
		}
		defer func() { _ = db.Close() }() // it was only read
		return db.View(m.read)
	})
	return m, err
}

// read fills in m. It must run in guard.
func (m *metadata) read(tx *bbolt.Tx) error {
	key := []byte(metadb.MetaKey)
	if encoded := tx.Bucket([]byte(metadb.MetaBucket)).Get(key); encoded != nil {
		if err := disk.UnmarshalChecked(encoded, m); err != nil || m.Revision > 0 {
			return err
		}
	}

	m.Stable = make(map[string][]byte)
	stable := tx.Bucket([]byte(metadb.StableBucket))
	stable.Get(key) // panics on a zeroed page, which ForEach would follow forever
	return stable.ForEach(func(key, value []byte) error {
		if int64(len(key)+len(value)) > tx.Size() {
			return errors.New("a value is larger than the file")
		}
		m.Stable[string(key)] = bytes.Clone(value)
		return nil
	})
}

// write stores m, and copies its stable values to where an earlier version reads them: that version may go on with a
// log whose conversion was refused.
func (m *metadata) write(tx *bbolt.Tx) error {
	stable, err := tx.CreateBucketIfNotExists([]byte(metadb.StableBucket))
	if err != nil {
		return err
	}
	for key, value := range m.Stable {
		if err := stable.Put([]byte(key), value); err != nil {
			return err
		}
	}

	encoded, err := disk.MarshalChecked(m)
	if err != nil {
		return err
	}
	meta, err := tx.CreateBucketIfNotExists([]byte(metadb.MetaBucket))
	if err != nil {
		return err
	}
	return meta.Put([]byte(metadb.MetaKey), encoded)
}

// change durably replaces the metadata with an edited copy.
func (s *metaStore) change(edit func(*metadata)) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	if s.damage != nil {
		return s.damage
	}

	next := *s.current.Load()
	next.Revision++
	edit(&next)
	if err := guard(s.name, func() error { return s.db.Update(next.write) }); err != nil {
		if disk.DamageOf(err) != nil {
			s.damage = err
		}
		return err
	}

	s.current.Store(&next)
	s.watermark.setRevision(next.Revision)
	return nil
}

// CommitState implements types.MetaStore.
func (s *metaStore) CommitState(state types.PersistentState) error {
	return s.change(func(m *metadata) { m.PersistentState = state })
}

// SetStable implements types.MetaStore.
func (s *metaStore) SetStable(key, value []byte) error {
	return s.change(func(m *metadata) {
		stable := make(map[string][]byte)
		maps.Copy(stable, m.Stable)
		stable[string(key)] = bytes.Clone(value)
		m.Stable = stable
	})
}

// GetStable implements types.MetaStore.
func (s *metaStore) GetStable(key []byte) ([]byte, error) {
	return bytes.Clone(s.current.Load().Stable[string(key)]), nil
}

// Close implements types.MetaStore.
func (s *metaStore) Close() error {
	s.writing.Lock()
	defer s.writing.Unlock()
	err := s.watermark.close()
	if s.db == nil || s.damage != nil {
		return err
	}
	return errors.Join(err, s.db.Close())
}
