package engine

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/record"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/parley-chat/parley/region/internal/disk"
)

const (
	tableSuffix = ".sst"
	// damageDelay slows down each read of a damaged block, because Pebble retries its background reads immediately and
	// forever.
	damageDelay = 100 * time.Millisecond
	// damagedSublevels is the depth of level 0 at which writes wait for a compaction if a table is known to be damaged.
	// That compaction may never succeed.
	damagedSublevels = 1000
)

// DamageOf returns the damage that caused a read of the state to fail, or nil.
func DamageOf(err error) *disk.DamageError {
	if err == nil {
		return nil
	}
	if info := pebble.ExtractDataCorruptionInfo(err); info != nil {
		return tableDamage(*info)
	}
	return disk.DamageOf(err)
}

func tableDamage(info pebble.DataCorruptionInfo) *disk.DamageError {
	return &disk.DamageError{File: info.Path, Err: info.Details}
}

// damageLog reports the damage of a state, and remembers a damaged table. Pebble can't compact such a table away.
type damageLog struct {
	observe   func(error) // may be nil
	table     atomic.Pointer[disk.DamageError]
	isStalled atomic.Bool // writes wait for a flush or a compaction

	mu       sync.Mutex      // also held to change table
	suspects map[string]bool // the tables whose reads have failed, until Recheck has verified them
	failures uint64          // counts those reads
}

// record reports the error of a read, and returns it.
func (d *damageLog) record(err error) error {
	if damage := disk.DamageOf(err); damage != nil && isTable(damage.File) {
		d.suspect(damage.File, damage)
	} else if failed, ok := errors.AsType[readError](err); ok {
		d.suspect(failed.table, nil)
	}
	if err != nil && d.observe != nil {
		d.observe(err)
	}
	return err
}

// recordAndWait is record for a read that may be Pebble's own: see damageDelay.
func (d *damageLog) recordAndWait(err error) error {
	_ = d.record(err)
	<-time.After(damageDelay)
	return err
}

// checkTables returns an error if a table is known to be damaged. Operations that read all tables call it first,
// because each failed attempt would flush one more table that can't be compacted.
func (d *damageLog) checkTables() error {
	if damage := d.table.Load(); damage != nil {
		return damage
	}
	return nil
}

// CheckTables returns an error if a table of the state is known to be damaged.
func (s *DB) CheckTables() error { return s.damage.checkTables() }

// listen makes Pebble report damage instead of ending the process. The read that finds the damage fails.
func (d *damageLog) listen(to *pebble.EventListener, observeStall func(*disk.DamageError)) {
	to.DataCorruption = func(info pebble.DataCorruptionInfo) {
		_ = d.recordAndWait(tableDamage(info))
	}

	to.WriteStallEnd = func() { d.isStalled.Store(false) }
	to.WriteStallBegin = func(info pebble.WriteStallBeginInfo) {
		d.isStalled.Store(true)
		if damage := d.table.Load(); damage != nil && observeStall != nil && strings.HasPrefix(info.Reason, "L0") {
			observeStall(damage)
		}
	}
}

// failsWrites reports whether an error of Pebble's background work counts as a failed write. Damage and failed reads
// were reported already, but a failed read counts again while writes wait for that work.
func (d *damageLog) failsWrites(err error) bool {
	return DamageOf(err) == nil && (!IsReadError(err) || d.isStalled.Load())
}

// watchedFiles reports the failed reads of tables that Pebble doesn't count as corruption: those of a file that was
// truncated while it was open, and I/O errors. It also lets a checkpoint do without files that hold no data.
type watchedFiles struct {
	vfs.FS
	damage *damageLog
}

// Open implements vfs.FS.
func (w watchedFiles) Open(name string, opts ...vfs.OpenOption) (vfs.File, error) {
	file, err := w.FS.Open(name, opts...)
	if errors.Is(err, fs.ErrNotExist) && isDispensable(w.PathBase(name)) {
		return vfs.NewMemFile(nil), nil
	}
	if err != nil || !isTable(name) {
		return file, err
	}
	return watchedTable{file, name, w.damage}, nil
}

// isDispensable reports whether the state is whole without a file. Pebble's write-ahead log is disabled, so its files
// are empty, and each start writes the options again.
func isDispensable(name string) bool { return strings.HasSuffix(name, ".log") || isOptions(name) }

// Unwrap implements vfs.FS.
func (w watchedFiles) Unwrap() vfs.FS { return w.FS }

// watchedTable is a table of watchedFiles.
type watchedTable struct {
	vfs.File
	name   string
	damage *damageLog
}

// ReadAt implements vfs.File.
func (t watchedTable) ReadAt(p []byte, offset int64) (int, error) {
	n, err := t.File.ReadAt(p, offset)
	if n == len(p) {
		return n, err
	}
	if errors.Is(err, io.EOF) {
		err = disk.Damaged(t.name, errTruncated)
	}
	return n, t.damage.recordAndWait(readError{err, t.name})
}

// readError is the error from reading a table.
type readError struct {
	error
	table string
}

// Unwrap returns the cause.
func (e readError) Unwrap() error { return e.error }

// IsReadError reports whether the cause of an error is that a table couldn't be read.
func IsReadError(err error) bool { return errors.As(err, new(readError)) }

func isTable(name string) bool { return strings.HasSuffix(name, tableSuffix) }

// blameOriginal records damage in a copy of the state as damage of the state's own file, and returns it.
func (s *DB) blameOriginal(err error) error {
	if damage := disk.DamageOf(err); damage != nil {
		err = &disk.DamageError{File: s.fs.PathJoin(s.dir, s.fs.PathBase(damage.File)), Err: damage.Err}
	} else if failed, ok := errors.AsType[readError](err); ok {
		err = readError{failed.error, s.fs.PathJoin(s.dir, s.fs.PathBase(failed.table))}
	}
	return s.damage.record(err)
}

// explainCheckpoint turns a checkpoint's error into a damage report if a damaged file caused it. Otherwise it returns
// err.
func (s *DB) explainCheckpoint(err error) error {
	missing, isOfFile := errors.AsType[*fs.PathError](err)
	link, isOfLink := errors.AsType[*os.LinkError](err)
	switch {
	case isOfFile && s.fs.PathDir(missing.Path) == s.dir:
		return disk.Damaged(missing.Path, err)
	case isOfLink:
		_, lost := s.fs.Stat(link.Old)
		return cmp.Or(disk.Damaged(link.Old, lost), err)
	case record.IsInvalidRecord(err):
		return disk.Damaged(s.fs.PathJoin(s.dir, "MANIFEST-*"), err)
	}

	names, _ := s.fs.List(s.dir) // if listing fails, err is returned unchanged
	return cmp.Or(checkOptions(s.fs, s.dir, names), err)
}
