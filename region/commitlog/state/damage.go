package state

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/record"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/parley-chat/parley/region/internal/disk"
)

// Pebble verifies each block of a table when it reads it. This file covers what that leaves out: a copy of the state
// takes the files unread, and Pebble takes a damaged manifest for a torn write.

const (
	tableSuffix = ".sst"
	// damageDelay is how long a read of a damaged block takes, because Pebble repeats its own reads at once, and
	// without limit.
	damageDelay = 100 * time.Millisecond
	// damagedSublevels is the depth of level 0 at which writes wait for a compaction if a table is known to be damaged.
	// That compaction may never succeed.
	damagedSublevels = 1000
)

// DamageOf returns the damage because of which a read of the state has failed, or nil.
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
	observe func(error) // may be nil
	table   atomic.Pointer[disk.DamageError]
}

// record reports the error of a read, and returns it.
func (d *damageLog) record(err error) error {
	if damage := disk.DamageOf(err); damage != nil && isTable(damage.File) {
		d.table.CompareAndSwap(nil, damage)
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

// checkTables returns an error if a table is known to be damaged. Work that reads all tables checks that first, because
// each of its attempts would flush one more table that can't be compacted.
func (d *damageLog) checkTables() error {
	if damage := d.table.Load(); damage != nil {
		return damage
	}
	return nil
}

// CheckTables returns an error if a table of the state is known to be damaged.
func (s *State) CheckTables() error { return s.damage.checkTables() }

// listen makes Pebble report damage instead of ending the process. The read that has found it fails.
func (d *damageLog) listen(to *pebble.EventListener, observeStall func(*disk.DamageError)) {
	to.DataCorruption = func(info pebble.DataCorruptionInfo) {
		_ = d.recordAndWait(tableDamage(info))
	}
	to.WriteStallBegin = func(info pebble.WriteStallBeginInfo) {
		if damage := d.table.Load(); damage != nil && observeStall != nil && strings.HasPrefix(info.Reason, "L0") {
			observeStall(damage)
		}
	}
}

// watchedFiles reports the failed reads of tables that Pebble doesn't count as corruption: those of a file that was
// truncated while it was open, and I/O errors.
type watchedFiles struct {
	vfs.FS
	damage *damageLog
}

// Open implements vfs.FS.
func (w watchedFiles) Open(name string, opts ...vfs.OpenOption) (vfs.File, error) {
	file, err := w.FS.Open(name, opts...)
	if err != nil || !isTable(name) {
		return file, err
	}
	return watchedTable{file, name, w.damage}, nil
}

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
		err = disk.Damaged(t.name, errors.New("it is truncated"))
	}
	return n, t.damage.recordAndWait(err)
}

func isTable(name string) bool { return strings.HasSuffix(name, tableSuffix) }

// verifyTable reads all blocks of a table.
func verifyTable(files vfs.FS, name string) error {
	file, err := files.Open(name)
	if err != nil {
		return err
	}
	readable, err := sstable.NewSimpleReadable(file)
	if err != nil {
		return errors.Join(err, file.Close())
	}

	table, err := sstable.NewReader(context.Background(), readable, pebble.DefaultOptions().MakeReaderOptions())
	if err != nil {
		return errors.Join(err, readable.Close())
	}
	return errors.Join(table.ValidateBlockChecksums(), table.Close())
}

// checkBeforeOpen returns an error if the files of a state must not be opened, and otherwise their known damage.
func checkBeforeOpen(cfg Config) (*damageLog, error) {
	lost, err := checkFiles(cfg.FS, cfg.Dir, cfg.MinApplied)
	if err != nil {
		return nil, err
	}

	d := &damageLog{observe: cfg.ObserveReadError}
	_ = d.record(lost)
	for _, name := range cfg.SuspectFiles {
		if !isTable(name) || cfg.FS.PathDir(name) != cfg.Dir {
			continue
		}
		if err := verifyTable(cfg.FS, name); !errors.Is(err, fs.ErrNotExist) { // checkFiles knows whether it must exist
			_ = d.record(disk.Damaged(name, err))
		}
	}
	return d, nil
}

// checkFiles checks, without changing them, that the files in dir are a state that includes the entries up to
// minApplied. Opening them for writing would delete the tables that a damaged manifest no longer lists.
//
// If only a table is missing or truncated, the rest can be used, so checkFiles returns that as lost.
func checkFiles(files vfs.FS, dir string, minApplied uint64) (lost, err error) {
	names, err := files.List(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if !slices.ContainsFunc(names, isTable) && !slices.ContainsFunc(names, isOptions) && minApplied == 0 {
		return nil, nil // a new state
	}
	manifest, err := findManifest(files, dir, names)
	if err != nil {
		return nil, err
	}
	if err := checkOptions(files, dir, names); err != nil {
		return nil, err
	}

	options := readOnlyOptions(files, slog.New(slog.DiscardHandler))
	options.DisableConsistencyCheck = true // see compareTables
	db, err := pebble.Open(dir, options)
	if err != nil {
		return nil, disk.Damaged(manifest, err)
	}
	defer func() { err = errors.Join(err, db.Close()) }()

	lost = compareTables(db, files, dir)
	if disk.IsIOError(lost) {
		return nil, lost
	}
	if lost != nil && checkManifest(files, dir) != nil {
		return nil, &disk.DamageError{File: manifest, Err: fmt.Errorf("it doesn't match the tables: %s", lost.Error())}
	}

	meta, err := Reader{r: db}.Meta()
	switch damage := DamageOf(err); {
	case err != nil && lost != nil:
		return nil, lost
	case damage != nil:
		return nil, damage
	case err == nil && meta.GetApplied() < minApplied:
		err = fmt.Errorf("the state has applied entries up to %d, want %d", meta.GetApplied(), minApplied)
	}
	return lost, disk.Damaged(manifest, err)
}

// findManifest returns the path of the current manifest, which the name of an empty marker file selects.
func findManifest(files vfs.FS, dir string, names []string) (string, error) {
	for _, marker := range []string{"marker.manifest.", "marker.format-version."} {
		if !slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(name, marker) }) {
			return "", disk.Damaged(files.PathJoin(dir, marker+"*"), disk.ErrMissing)
		}
	}
	db, err := pebble.Peek(dir, files)
	if err != nil {
		return "", err
	}
	return db.ManifestFilename, nil
}

func isOptions(name string) bool { return strings.HasPrefix(name, "OPTIONS-") }

// checkOptions checks the files in which Pebble keeps its options.
func checkOptions(files vfs.FS, dir string, names []string) error {
	for _, name := range names {
		if !isOptions(name) {
			continue
		}
		path := files.PathJoin(dir, name)
		file, err := files.Open(path)
		if err != nil {
			return err
		}
		text, err := io.ReadAll(file)
		if err := errors.Join(err, file.Close()); err != nil {
			return err
		}
		if pebble.DefaultOptions().CheckCompatibility(dir, string(text)) != nil { // the error may quote binary data
			return disk.Damaged(path, errors.New("it has invalid options"))
		}
	}
	return nil
}

// unknownTable matches Pebble's error for a missing table, which has the table's number nowhere else.
var unknownTable = regexp.MustCompile(`^file (\d+) .* unknown`)

// compareTables returns an error for a table in the manifest that is missing or has another size.
func compareTables(db *pebble.DB, files vfs.FS, dir string) error {
	levels, err := db.SSTables()
	if err != nil {
		number := "*"
		if match := unknownTable.FindStringSubmatch(err.Error()); match != nil {
			number = match[1]
		}
		return disk.Damaged(files.PathJoin(dir, number+tableSuffix), err)
	}

	for _, table := range slices.Concat(levels...) {
		name := files.PathJoin(dir, table.BackingSSTNum.String()+tableSuffix)
		info, err := files.Stat(name)
		if err == nil && !table.Virtual && uint64(info.Size()) != table.Size {
			err = fmt.Errorf("it has %d bytes, want %d", info.Size(), table.Size)
		}
		if err != nil {
			return disk.Damaged(name, err)
		}
	}
	return nil
}

// blameOriginal records damage in a copy of the state as damage of the state's own file, and returns it.
func (s *State) blameOriginal(err error) error {
	if damage := disk.DamageOf(err); damage != nil {
		err = &disk.DamageError{File: s.fs.PathJoin(s.dir, s.fs.PathBase(damage.File)), Err: damage.Err}
	}
	return s.damage.record(err)
}

// explainCheckpoint returns the damage behind the error of a checkpoint, or else the error.
func (s *State) explainCheckpoint(err error) error {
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
	names, _ := s.fs.List(s.dir) // without them, err stays as it is
	return cmp.Or(checkOptions(s.fs, s.dir, names), err)
}
