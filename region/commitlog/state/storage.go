package state

import (
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/parley-chat/parley/region/commitlog/internal/authority"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/internal/disk"
	"github.com/parley-chat/parley/region/internal/lsm"
)

// These sizes apply if memory is plentiful: see lsm.Memory.Scale.
const (
	// memtableBytes is how much is written before Pebble flushes.
	memtableBytes = 16 << 20
	// maxConvs bounds the decoded conversations that Apply caches. Each takes a few hundred bytes.
	maxConvs = 50_000
	// maxMemberships bounds the memberships that Apply caches with these conversations. Each takes about 300 bytes.
	maxMemberships = 100_000
)

// Config configures a State.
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

// State is the state of one shard.
type State struct {
	Reader

	Partial PartialReplicas

	engine       any // see engineOf
	memory       *lsm.Memory
	fs           vfs.FS
	dir          string
	replacements *replaceCounter
	damage       *damageLog
	region       string
	log          *slog.Logger
	// version and bootstrapVersion copy the versions in meta and in its bootstrap, so that any goroutine may read them.
	version, bootstrapVersion atomic.Uint32
	tenure                    atomic.Uint64                  // likewise
	rollback                  atomic.Pointer[logpb.Rollback] // likewise

	// Owned by the goroutine of Apply.
	meta  *logpb.Meta
	convs map[event.Conv]*conversation
	// membershipCount is the number of memberships that were added to convs.
	membershipCount int
	// ledgers caches the ledgers of some rooms, and changeCount is the number of changes of rights that were added to
	// them.
	ledgers     map[event.Conv]*authority.Ledger
	changeCount int
	recentKeys  recentKeys
	scratch     scratch
}

// clearCache drops the parts of the state that Apply has cached.
func (s *State) clearCache() {
	clear(s.convs)
	s.membershipCount = 0
	s.clearLedgers()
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
func Open(cfg Config) (*State, error) {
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

	s := &State{
		engine:       &engine{DB: db, options: opts},
		memory:       cfg.Memory,
		fs:           cfg.FS,
		dir:          cfg.Dir,
		replacements: &replaceCounter{},
		damage:       damage,
		region:       cfg.Region,
		log:          cfg.Logger,
		convs:        make(map[event.Conv]*conversation),
	}
	s.Reader = Reader{
		r:       &liveReader{DB: db, replacements: s.replacements},
		region:  cfg.Region,
		cleaner: &tombstoneCleaner{budget: maxWastedSteps, compact: s.compactRange},
	}

	if s.meta, err = s.Meta(); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	s.publishVersions()
	if origin := s.meta.GetBootstrap().GetOrigin(); origin != "" && event.RegionOf(origin) != cfg.Region {
		return nil, errors.Join(fmt.Errorf("state in %s: belongs to region %s, want %s",
			cfg.Dir, event.RegionOf(origin), cfg.Region), db.Close())
	}
	return s, nil
}

// Version returns the highest version of the entries applied. All voters can read that version: otherwise the leader
// would not have written it.
func (s *State) Version() uint32 { return s.version.Load() }

// BootstrapVersion returns the highest version of entries that may be written without an upgrade, or 0 if the bootstrap
// does not name one.
func (s *State) BootstrapVersion() uint32 { return s.bootstrapVersion.Load() }

// publishVersions copies the versions, the tenure and the rollback after a change of meta.
func (s *State) publishVersions() {
	s.version.Store(s.meta.GetVersion())
	s.tenure.Store(s.meta.GetTenure())
	s.rollback.Store(s.meta.GetRollback())
	s.bootstrapVersion.Store(s.meta.GetBootstrap().GetVersion())
}

// Flush waits until everything applied is on disk.
func (s *State) Flush() error {
	if err := engineOf(s).Flush(); err != nil {
		return fmt.Errorf("flush state: %w", err)
	}
	return nil
}

// Close flushes and closes the state. No reader may be active.
func (s *State) Close() error {
	s.cleaner.close()
	return errors.Join(s.Flush(), engineOf(s).Close())
}

// Bytes returns the size of the state's tables on disk.
func (s *State) Bytes() uint64 { return engineOf(s).Metrics().Table.Local.LiveSize }

// Checkpoint writes a copy of the current state into the new directory dir.
func (s *State) Checkpoint(dir string) error {
	if err := s.Flush(); err != nil {
		return err
	}
	if err := engineOf(s).Checkpoint(dir); err != nil {
		return fmt.Errorf("checkpoint to %s: %w", dir, s.damage.record(s.explainCheckpoint(err)))
	}
	return nil
}

// Snapshot returns a view of the current state. The caller must close it.
func (s *State) Snapshot() *Snapshot {
	at := s.replacements.n.Load()
	snap := engineOf(s).NewSnapshot()
	return &Snapshot{
		Reader: Reader{
			r:       &snapshotReader{Snapshot: snap, replacements: s.replacements, at: at},
			region:  s.region,
			cleaner: s.cleaner,
		},
	}
}

// Snapshot is the state between two entries.
type Snapshot struct {
	Reader
}

// Close releases the view.
func (s *Snapshot) Close() error { return s.r.Close() }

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
