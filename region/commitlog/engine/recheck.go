package engine

import (
	"errors"
	"io/fs"
	"maps"
	"slices"

	"github.com/parley-chat/parley/region/internal/disk"
)

// Recheck returns nil if the failed reads of an open state have no lasting cause: their tables verify or are no longer
// in use, and the state can be copied. CheckTables then succeeds again. Recheck creates the directory dir for its work,
// and removes it.
func (s *DB) Recheck(dir string) error {
	suspects, failures := s.damage.listSuspects()
	for _, name := range suspects {
		err := verifyTable(s.fs, name)
		if err == nil || errors.Is(err, fs.ErrNotExist) { // compareTables knows whether it must exist
			continue
		}

		err = disk.Damaged(name, err)
		if s.damage.checkTables() == nil { // an I/O error may have hidden damage
			return s.damage.record(err)
		}
		return err
	}

	// This error isn't recorded as damage, because a compaction may just have removed the table.
	if err := compareTables(Pebble(s), s.fs, s.dir); err != nil {
		return err
	}
	if !s.damage.clearSuspects(failures) {
		return errors.New("another read has failed meanwhile")
	}

	archive, err := s.Archive(dir) // verifies all files but the tables
	if err != nil {
		return err
	}
	return archive.Close()
}

// suspect records that a read of a table has failed. damage is nil after an I/O error.
func (d *damageLog) suspect(table string, damage *disk.DamageError) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.suspects == nil {
		d.suspects = make(map[string]bool)
	}
	d.suspects[table] = true
	d.failures++
	d.table.CompareAndSwap(nil, damage)
}

// listSuspects returns the tables whose reads have failed, and the number of failures so far.
func (d *damageLog) listSuspects() (tables []string, failures uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Sorted(maps.Keys(d.suspects)), d.failures
}

// clearSuspects forgets all failed reads. It returns false instead if there were more since listSuspects.
func (d *damageLog) clearSuspects(failures uint64) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.failures != failures {
		return false
	}
	d.suspects = nil
	d.table.Store(nil)
	return true
}
