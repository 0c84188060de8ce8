package engine

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/parley-chat/parley/region/internal/disk"
	"github.com/parley-chat/parley/region/internal/lsm"
)

// memtableBytes is how much is written before Pebble flushes, if memory is plentiful: see lsm.Memory.Scale.
const memtableBytes = 16 << 20

// Config configures a DB.
type Config struct {
	Dir    string
	Region string // the region of this log
	// FS replaces the operating system's file system, for tests. It may be nil.
	FS vfs.FS
	// MaxOpenFiles bounds the open files of the state; 0 means 1000.
	MaxOpenFiles int
	// Memory is shared with the other databases of the node. It may be nil.
	Memory *lsm.Memory
	// ObserveFlush receives the error of each failed flush or compaction, and nil after each that succeeded. Pebble
	// repeats a failed flush at once, and without limit. ObserveFlush must not block. It may be nil.
	// It never receives damage errors, and receives read errors only while writes are stalled.
	ObserveFlush func(error)
	// ObserveReadError receives the error from reading a file, such as damage, before that read fails. It may be nil.
	ObserveReadError func(error)
	// ObserveStall is called when Apply has to wait for a compaction that a damaged table may prevent forever. Writes
	// resume once the state is reopened with that table in SuspectFiles. ObserveStall may be nil.
	ObserveStall func(*disk.DamageError)
	// SuspectFiles lists files that were found damaged earlier. Open verifies each file that is a table of this state.
	SuspectFiles []string
	// MinApplied is an entry that the state on disk is known to include. Open refuses an older state as damaged.
	MinApplied uint64
	Logger     *slog.Logger
}

// DB is the state of one shard on disk.
type DB struct {
	// Cleaner counts the steps that the scans of this DB waste.
	Cleaner *Cleaner

	handle       any // see Pebble
	fs           vfs.FS
	dir          string
	replacements *replaceCounter
	damage       *damageLog
	region       string
	log          *slog.Logger
}

// newListener returns a listener that reports the results of background work to cfg.ObserveFlush.
func newListener(cfg Config, damage *damageLog) *pebble.EventListener {
	report := cfg.ObserveFlush
	if report == nil {
		report = func(error) {}
	}
	reportSuccess := func(err error) {
		if err == nil {
			report(nil)
		}
	}

	return &pebble.EventListener{
		BackgroundError: func(err error) {
			if damage.failsWrites(err) {
				report(err)
			}
		},
		FlushEnd:      func(info pebble.FlushInfo) { reportSuccess(info.Err) },
		CompactionEnd: func(info pebble.CompactionInfo) { reportSuccess(info.Err) },
	}
}

// Open opens the state in cfg.Dir, or creates an empty one.
func Open(cfg Config) (*DB, error) {
	if cfg.FS == nil {
		cfg.FS = vfs.Default
	}
	damage, err := checkBeforeOpen(cfg)
	if err != nil {
		return nil, err
	}

	opts := &pebble.Options{
		FS:                    watchedFiles{cfg.FS, damage},
		DisableWAL:            true, // Raft's log replaces Pebble's
		FormatMajorVersion:    pebble.FormatTableFormatV6,
		MemTableSize:          memtableBytes,
		L0CompactionThreshold: 2,
		MaxManifestFileSize:   lsm.ManifestBytes,
		MaxOpenFiles:          cfg.MaxOpenFiles,
		EventListener:         newListener(cfg, damage),
		Logger:                pebbleLogger{cfg.Logger},
	}
	damage.listen(opts.EventListener, cfg.ObserveStall)
	if damage.checkTables() != nil {
		opts.DisableConsistencyCheck = true
		opts.DisableTableStats = true // Pebble would try to load them forever
		opts.L0StopWritesThreshold = damagedSublevels
	}

	for i := range opts.Levels {
		opts.Levels[i].FilterPolicy = bloom.FilterPolicy(10)
	}
	// Pebble's default scheduler checks ten times a second whether more compactions may run. This scheduler always
	// permits one compaction at a time, without checks.
	opts.Experimental.CompactionScheduler = pebble.NewConcurrencyLimitSchedulerWithNoPeriodicGrantingForTest()
	opts.EnsureDefaults()

	db, err := lsm.Open(cfg.Dir, opts, cfg.Memory)
	if err != nil {
		return nil, fmt.Errorf("state in %s: %w", cfg.Dir, err)
	}

	s := &DB{
		handle:       &handle{DB: db, options: opts},
		fs:           cfg.FS,
		dir:          cfg.Dir,
		replacements: &replaceCounter{},
		damage:       damage,
		region:       cfg.Region,
		log:          cfg.Logger,
	}
	s.Cleaner = &Cleaner{Budget: maxWastedSteps, compact: s.compactRange}
	return s, nil
}

// Flush waits until everything applied is on disk.
func (s *DB) Flush() error {
	if err := Pebble(s).Flush(); err != nil {
		return fmt.Errorf("flush state: %w", err)
	}
	return nil
}

// Close flushes and closes the state. No reader may be active.
func (s *DB) Close() error {
	s.Cleaner.close()
	return errors.Join(s.Flush(), Pebble(s).Close())
}

// Bytes returns the size of the state's tables on disk.
func (s *DB) Bytes() uint64 { return Pebble(s).Metrics().Table.Local.LiveSize }

// Checkpoint writes a copy of the current state into the new directory dir.
func (s *DB) Checkpoint(dir string) error {
	if err := s.Flush(); err != nil {
		return err
	}
	if err := Pebble(s).Checkpoint(dir); err != nil {
		return fmt.Errorf("checkpoint to %s: %w", dir, s.damage.record(s.explainCheckpoint(err)))
	}
	return nil
}

// Purge removes deleted and overwritten data from the files of the state. Any goroutine may call it.
func (s *DB) Purge(ctx context.Context) error {
	if err := s.damage.checkTables(); err != nil {
		return err
	}
	return lsm.Purge(ctx, Pebble(s), s.fs, s.dir)
}

// pebbleLogger logs Pebble's errors only.
type pebbleLogger struct{ log *slog.Logger }

func (pebbleLogger) Infof(string, ...any) {}

func (l pebbleLogger) Errorf(format string, args ...any) {
	l.log.Error("pebble: " + fmt.Sprintf(format, args...))
}

// Fatalf must not return: the state on disk is no longer reliable.
func (l pebbleLogger) Fatalf(format string, args ...any) {
	panic("pebble: " + fmt.Sprintf(format, args...))
}
