package engine

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"regexp"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/internal/disk"
)

// Pebble verifies each block of a table when it reads it, but mistakes a damaged manifest for a torn write. This file
// checks a state before Pebble opens it. A checkpoint includes the tables without reading them, so verifiedTable checks
// them as an archive is read.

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

// Verify reads all files of a closed state without changing them, starting with cfg.SuspectFiles, and returns the first
// damage or I/O error. It also returns the state's metadata, unless the state is new or too damaged to open.
func Verify(ctx context.Context, cfg Config) (meta *logpb.Meta, err error) {
	if cfg.FS == nil {
		cfg.FS = vfs.Default
	}
	known, err := checkBeforeOpen(cfg)
	if err != nil {
		return nil, err
	}
	names, err := cfg.FS.List(cfg.Dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if isNew(names) {
		return nil, nil
	}

	db, err := openToCheck(cfg.FS, cfg.Dir)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	if meta, err = ReadMeta(db); err != nil {
		return nil, err
	}

	if err := known.checkTables(); err != nil {
		return meta, err
	}
	return meta, verifyTables(ctx, db, cfg.FS, cfg.Dir)
}

// verifyTables reads the tables in the manifest. A crash may have left others, which are incomplete.
func verifyTables(ctx context.Context, db *pebble.DB, files vfs.FS, dir string) error {
	levels, err := db.SSTables()
	if err != nil {
		return err
	}

	for _, table := range slices.Concat(levels...) {
		if err := ctx.Err(); err != nil {
			return err
		}
		name := files.PathJoin(dir, table.BackingSSTNum.String()+tableSuffix)
		if err := verifyTable(files, name); err != nil {
			return disk.Damaged(name, err)
		}
	}
	return nil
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
	if isNew(names) && minApplied == 0 {
		return nil, nil
	}

	manifest, err := findManifest(files, dir, names)
	if err != nil {
		return nil, err
	}
	if err := checkOptions(files, dir, names); err != nil {
		return nil, err
	}

	db, err := openToCheck(files, dir)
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

	meta, err := ReadMeta(db)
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

// isNew reports whether the names in a directory are those of a state that Pebble has yet to create.
func isNew(names []string) bool {
	return !slices.ContainsFunc(names, isTable) && !slices.ContainsFunc(names, isOptions)
}

// openToCheck opens a state for reading, even if a table is missing.
func openToCheck(files vfs.FS, dir string) (*pebble.DB, error) {
	options := readOnlyOptions(files, slog.New(slog.DiscardHandler))
	options.DisableConsistencyCheck = true // see compareTables
	return pebble.Open(dir, options)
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
