package engine

import (
	"errors"
	"fmt"
	"io"
	"log/slog"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/record"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/parley-chat/parley/region/event"
)

// Inspect unpacks an archive of a region's state into the empty directory dir, and calls read with that state. It
// rejects the archives that Restore rejects when it opens them. The caller removes dir.
func Inspect(archive io.Reader, dir, region string, read func(Reader) error) error {
	if err := unpack(vfs.Default, dir, archive); err != nil {
		return fmt.Errorf("unpack: %w", err)
	}
	db, err := openUnpacked(vfs.Default, dir, region, slog.New(slog.DiscardHandler))
	if err != nil {
		return err
	}
	return errors.Join(read(db), db.Close())
}

func readOnlyOptions(fs vfs.FS, log *slog.Logger) *pebble.Options {
	return &pebble.Options{
		FS:       fs,
		ReadOnly: true,
		Logger:   pebbleLogger{log},
		// By default, Pebble treats corruption as fatal. The read that detects it also returns an error.
		EventListener: &pebble.EventListener{DataCorruption: func(pebble.DataCorruptionInfo) {}},
	}
}

// openUnpacked opens the files of an archive for reading, and checks that they are a state of the region.
func openUnpacked(fs vfs.FS, dir, region string, log *slog.Logger) (*pebble.DB, error) {
	if err := checkManifest(fs, dir); err != nil {
		return nil, err
	}
	db, err := pebble.Open(dir, readOnlyOptions(fs, log))
	if err != nil {
		return nil, err
	}

	meta, err := ReadMeta(db)
	origin := meta.GetBootstrap().GetOrigin()
	if err == nil && (meta.GetApplied() == 0 || (origin != "" && event.RegionOf(origin) != region)) {
		err = fmt.Errorf("snapshot of the commit log of %q up to entry %d: want a snapshot of %s",
			origin, meta.GetApplied(), region)
	}
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return db, nil
}

// checkManifest reads the whole of Pebble's manifest in dir. Pebble mistakes a corrupt manifest record for a write that
// a crash has truncated, and opens the older state that precedes it. A checkpoint's manifest never contains a truncated
// write.
func checkManifest(fs vfs.FS, dir string) error {
	db, err := pebble.Peek(dir, fs)
	if err != nil || !db.Exists {
		return err // pebble.Open reports a missing database
	}

	file, err := fs.Open(db.ManifestFilename)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }() // it was only read

	for records := record.NewReader(file, 0); ; {
		next, err := records.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			_, err = io.Copy(io.Discard, next)
		}
		if err != nil {
			return fmt.Errorf("%s is damaged: %w", fs.PathBase(db.ManifestFilename), err)
		}
	}
}
