package commitlog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft-wal/types"

	"github.com/parley-chat/parley/internal/util/admission"
	"github.com/parley-chat/parley/internal/util/atomicfile"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/internal/disk"
	"github.com/parley-chat/parley/region/internal/lsm"
)

// Config configures a region's log.
type Config struct {
	Region string
	Dir    string // created if necessary
	// Shards is the number of shards of a new log. An existing log keeps its number. It must be the same in all
	// regions.
	Shards int
	// Node is the name of this voter; "" means the name of the region.
	Node string
	// Peers connects this voter to the others; nil means that it is the only one.
	Peers Peers
	// ElectionTimeout is how long a follower waits for its leader before it starts an election. The leader's lease has
	// the same length, and must outlast the pauses of a busy machine. 0 means DefaultElectionTimeout.
	ElectionTimeout time.Duration
	// Now is the node's clock; nil means time.Now.
	Now func() time.Time
	// StampClock is the clock for the stamps and traces of events; nil means a clock.Steady on top of Now.
	StampClock *clock.Steady
	Logger     *slog.Logger
	// ObserveCommit receives the time from proposing an entry until it was applied. It must not block. It may be nil.
	ObserveCommit func(time.Duration)
	// ObserveCommand receives each command that this voter has applied as the leader, unless it was refused. It must
	// not block or change the command. It may be nil.
	ObserveCommand func(*logpb.Command)
	// ObserveTick is called whenever a busy node proposes the commands that it has held for a batch. It must not block.
	// It may be nil.
	ObserveTick func()
	// Load returns the CPU load since its last call, from 0 to 1; nil means the machine's load.
	Load func() float64
	// ObserveWrite receives the time that this voter's disk took to write entries. It must not block. It may be nil.
	ObserveWrite func(time.Duration)
	// ObserveLeaderless receives how long a shard had no leader, when it has one again. Each voter that took part in
	// the election calls it, if that voter was without a leader for LeaderTimeout or more. It must not block. It may be
	// nil.
	ObserveLeaderless func(shard int, lasted time.Duration)
	// HasDatabase means that the region has a database, from which the log is restored after a recovery.
	HasDatabase bool
	// IsBacklogFull reports whether a shard must refuse new messages because too many wait to be written to the
	// database. It must not block. Nil means never.
	IsBacklogFull func(shard int) bool
	// CheckFitness returns an error while this voter must not lead any shard. It is called several times a second and
	// must not block. Nil means that the voter may always lead.
	CheckFitness func() error
	// OnFailure is called once if this voter can't continue, because a file is damaged or an I/O error has kept it from
	// applying an entry. It leads no shard from then on, and its process should exit. OnFailure must not block. It may
	// be nil.
	OnFailure func(error)
	// SegmentBytes is the size of Raft's preallocated files. An empty shard has one such file. 0 means 16 MiB.
	SegmentBytes int
	// SnapshotEvery is the number of entries after which the log is truncated to the last TrailingEntries. A voter
	// that is at most that far behind catches up from the log; a voter that is further behind receives a copy of the
	// state. 0 means 50,000 and 1,000.
	SnapshotEvery, TrailingEntries uint64
	// TruncateBytes is the size of new entries after which the log is truncated too. The log then keeps at most
	// TruncateBytes of its last entries. 0 means 64 MiB.
	TruncateBytes int64
	// ReserveBytes is how much of the disk must stay free. Below that, another voter leads or, if none can, the shard
	// refuses new messages. 0 means 2 % of the disk, at most 1 GiB.
	ReserveBytes uint64
	// MaxOpenFiles bounds the open files of each shard's state; 0 means 1000.
	MaxOpenFiles int
	// CacheBytes bounds the cache and the memtables of all shards and their search indexes. 0 means 80 MiB per shard.
	CacheBytes int64
	// AllowEmptyShards lets Recover start shards empty if it finds no copy of them.
	AllowEmptyShards bool
	// LostVoters are the voters of a placed region without whose data Recover may continue.
	LostVoters []string
	// Pool has the configured voters of a placed region. Recover asks for their data if no saved placement table lists
	// the voters.
	Pool []string
	// SharedVersion returns the highest version of entries that all voters can read; nil means the version of this
	// binary.
	SharedVersion func() uint32
	// CheckConversion is called by a leader before it converts a shard to state.MinVersion. If it returns an error, the
	// shard stays as it is, and this voter doesn't lead it. It may be nil.
	CheckConversion func() error

	// FS and RaftFS replace the operating system's file system for Pebble and raft-wal, for tests.
	FS     vfs.FS
	RaftFS types.VFS

	reads        *admission.Queue // shared by all shards
	tick         *commitTick      // shared by all shards
	faults       *faults          // shared by all shards
	memory       *lsm.Memory      // shared by all shards; nil during a recovery
	damage       *damageHandler   // of the shard that is being opened, or nil
	suspectFiles []string         // see engine.Config
	rebootstrap  bool             // see Recover
	formerID     LogID            // of the log that is being recovered, for shards that have no data
	isSparse     bool             // shards are never bootstrapped, and the log checks its own identity
	mustExist    bool             // a shard without Raft's state fails with errLost
	isOwnerKnown bool             // the folder names this node as its owner
	disk         *disk.Disk       // the disk of Dir; nil during a recovery
}

// Peers connects a voter to the others.
type Peers interface {
	// Transport returns the transport for a shard's Raft calls. It connects only voters whose logs have the same
	// bootstrap or none yet. bootstrappedAt returns LogID.BootstrappedAt of this voter's log. The log closes the
	// transport.
	Transport(shard int, bootstrappedAt func() int64) Transport
	// Bootstrap returns how a voter without a log must start. It may wait for other voters. It returns ErrNoVoter if
	// this node is not to be a voter.
	Bootstrap(ctx context.Context, shard int) (BootstrapPlan, error)
	// CheckCurrent returns ErrSuperseded if the region was recovered from the same log without this voter.
	CheckCurrent(f LogID) error
}

// LogID identifies a log by the bootstrap of its shard 0. Logs that were recovered from the same log share FirstOrigin
// and differ in BootstrappedAt.
type LogID struct {
	FirstOrigin    string // origin of the first bootstrap; "" while it is unknown
	BootstrappedAt int64  // time of the latest bootstrap, in Unix milliseconds
}

// IsRecovered reports whether the log was bootstrapped again with the data of an earlier log.
func (id LogID) IsRecovered() bool {
	return id.FirstOrigin != "" && id.BootstrappedAt > event.Founded(id.FirstOrigin)
}

// IDOf returns the identity of the log whose shard 0 has the bootstrap b.
func IDOf(b *logpb.Bootstrap) LogID {
	return LogID{FirstOrigin: cmp.Or(b.GetFirstOrigin(), b.GetOrigin()), BootstrappedAt: event.Founded(b.GetOrigin())}
}

// ErrSuperseded means that the region was recovered without this voter, whose log must not be used again.
var ErrSuperseded = errors.New("the region's commit log was bootstrapped again without this node")

// maxShards bounds the shards of a log.
const maxShards = 64

// Log is a region's log on one of its voters. It holds all shards, unless it is sparse.
type Log struct {
	cfg    Config
	count  int                      // number of shards in the region
	lock   io.Closer                // lock of the folder
	shards atomic.Pointer[[]*Shard] // the shards on this voter, ascending; the slice is never modified

	manifest atomic.Pointer[manifest] // nil unless the log is sparse
	writing  sync.Mutex               // serializes changes of shards and manifest
	changing [maxShards]sync.Mutex    // held while a shard is added or dropped; taken before writing
	closed   context.Context          // ends with Close, which cancels AddShard
	cancel   context.CancelFunc
}

// setDefaults replaces zero values with the defaults.
func (cfg *Config) setDefaults() {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.StampClock == nil {
		cfg.StampClock = clock.NewSteady(cfg.Now)
	}
	if cfg.ObserveCommit == nil {
		cfg.ObserveCommit = func(time.Duration) {}
	}
	if cfg.ObserveTick == nil {
		cfg.ObserveTick = func() {}
	}
	if cfg.Load == nil {
		cfg.Load = newLoadMeter()
	}
	cfg.reads = newReadQueue()
	cfg.tick = &commitTick{observe: cfg.ObserveTick, load: cfg.Load}
	cfg.faults = &faults{}
	if cfg.ObserveLeaderless == nil {
		cfg.ObserveLeaderless = func(int, time.Duration) {}
	}
	if cfg.SharedVersion == nil {
		cfg.SharedVersion = func() uint32 { return state.Version }
	}

	cfg.Node = cmp.Or(cfg.Node, cfg.Region)
	cfg.SegmentBytes = cmp.Or(cfg.SegmentBytes, 16<<20)
	cfg.SnapshotEvery = cmp.Or(cfg.SnapshotEvery, snapshotEvery)
	cfg.TrailingEntries = cmp.Or(cfg.TrailingEntries, trailingEntries)
	cfg.TruncateBytes = cmp.Or(cfg.TruncateBytes, truncateBytes)
}

// Open opens a region's log. If the folder has none, it bootstraps one with all shards.
func Open(ctx context.Context, cfg Config) (*Log, error) {
	return openWith(ctx, cfg, func(l *Log) error { return l.open(ctx) })
}

// openWith locks the folder of a log, and calls open to fill the Log.
func openWith(ctx context.Context, cfg Config, open func(*Log) error) (_ *Log, err error) {
	defer func() { err = addRemedy(disk.Explain(cfg.Dir, err), cfg.Dir, cfg.Peers == nil) }()
	if err := event.CheckRegion(cfg.Region); err != nil {
		return nil, err
	}
	if err := checkShardCount(cfg.Shards); err != nil {
		return nil, err
	}

	cfg.setDefaults()
	if err := makeDir(cfg.Dir); err != nil {
		return nil, err
	}
	lock, err := lockDir(cfg.Dir)
	if err != nil {
		return nil, err
	}

	cfg.disk, err = disk.Watch(disk.Config{Dir: cfg.Dir, FS: cfg.FS, Reserve: cfg.ReserveBytes, Logger: cfg.Logger})
	if err != nil {
		return nil, errors.Join(err, lock.Close())
	}

	l := &Log{cfg: cfg, lock: lock}
	l.shards.Store(new([]*Shard))
	l.closed, l.cancel = context.WithCancel(context.Background())
	if err := cfg.disk.Check(); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	if err := cfg.disk.Measure(cfg.LeaderTimeout()); err != nil {
		return nil, errors.Join(err, l.Close())
	}

	if r, err := readRecovery(cfg.Dir); err != nil || r != nil {
		return nil, errors.Join(fmt.Errorf("%s: a recovery was interrupted: finish it with parley serve --recover, "+
			"or empty the directory if the region is running without this node", cfg.Dir), err, l.Close())
	}
	if err := l.cfg.checkDamageRecord(ctx); err != nil {
		return nil, errors.Join(err, l.Close())
	}

	if err := open(l); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return l, nil
}

// lockDir locks the directory of a log.
func lockDir(dir string) (io.Closer, error) {
	lock, err := pebble.LockDirectory(dir, vfs.Default)
	if errors.As(err, new(*fs.PathError)) { // the file for the lock can't be created
		return nil, err
	}
	if err != nil {
		return nil, fmt.Errorf("%s is in use by another process: each node needs its own directory: %w", dir, err)
	}
	return lock, nil
}

// CheckUnused returns an error if a directory has a log that is open.
func CheckUnused(dir string) error {
	if !Exists(dir) {
		return nil
	}
	lock, err := lockDir(dir)
	if err != nil {
		return err
	}
	return lock.Close()
}

func checkShardCount(shards int) error {
	if shards < 1 || shards > maxShards {
		return fmt.Errorf("shards: %d, want 1 to %d", shards, maxShards)
	}
	return nil
}

func (l *Log) open(ctx context.Context) (err error) {
	if l.cfg.isOwnerKnown, err = checkOwner(l.cfg); err != nil {
		return err
	}

	m, err := readManifest(l.cfg.Dir)
	if err != nil {
		return err
	}
	if m != nil {
		return l.openSparse(ctx, m)
	}

	count, err := loadShardCount(l.cfg.Dir, l.cfg.Shards)
	if err != nil {
		return err
	}

	l.setCount(count)
	for i := range l.count {
		s, err := openOrSalvage(ctx, l.cfg, i, l.count)
		if err != nil {
			return fmt.Errorf("commit log shard %d: %w", i, err)
		}
		l.setShard(i, s)
	}

	if l.cfg.isOwnerKnown {
		return nil
	}
	return writeOwner(l.cfg, false)
}

// setCount sets the number of shards in the region, and divides the memory among them: any of them may move here.
func (l *Log) setCount(shards int) {
	l.count = shards
	l.cfg.memory = lsm.NewMemory(l.cfg.CacheBytes, shards)
}

// loadShardCount returns the number of shards of the log in dir. A new log has the number that the configuration names:
// loadShardCount creates all their folders before any shard is opened, so that a later start finds the same number.
func loadShardCount(dir string, configured int) (int, error) {
	n := 0
	isUsed := false
	for i := range maxShards {
		files, err := os.ReadDir(filepath.Join(dir, shardDir(i)))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return 0, err
		}

		if n < i && (isUsed || len(files) > 0) {
			return 0, disk.Damaged(filepath.Join(dir, shardDir(n)), disk.ErrMissing)
		}
		n = i + 1
		isUsed = isUsed || len(files) > 0
	}
	if isUsed {
		return n, nil // the bootstrap shows later whether shards are missing
	}

	for i := range configured {
		if err := makeDir(filepath.Join(dir, shardDir(i))); err != nil {
			return 0, err
		}
	}
	return configured, nil
}

func shardDir(shard int) string { return "shard-" + strconv.Itoa(shard) }

// WaitLeadership waits until this voter leads all shards. Use it only in a region with a single voter: otherwise
// another voter may lead a shard, and the wait never ends.
func (l *Log) WaitLeadership(ctx context.Context) error {
	for _, s := range l.Shards() {
		if _, err := s.WaitLeadership(ctx); err != nil {
			return fmt.Errorf("commit log shard %d: %w", s.number, err)
		}
	}
	return nil
}

// Close closes the log. The outcome of unanswered requests is unknown. No reader may be active.
func (l *Log) Close() error {
	l.cancel()
	for i := range l.changing { // waits for AddShard and DropShard; later calls find the log closed
		l.changing[i].Lock()
		defer l.changing[i].Unlock() // all are held until the log is closed
	}

	shards := l.Shards()
	errs := make([]error, len(shards))
	var closing sync.WaitGroup // in parallel, because each may wait for another voter to take over
	for i, s := range shards {
		closing.Go(func() { errs[i] = s.close() })
	}
	closing.Wait()
	l.cfg.recordFinalProgress()
	l.cfg.memory.Close()

	return errors.Join(append(errs, l.cfg.disk.Close(), l.lock.Close())...)
}

// brokenCloseTimeout is how long CloseForExit waits while the disk cannot be written.
const brokenCloseTimeout = time.Second

// CloseForExit is Close for a process that ends afterwards. It does not wait for a disk that cannot be written, because
// Pebble does not close without a write. The folder then stays locked until the process ends or the write succeeds, and
// the next start replays the log, as after a crash.
func (l *Log) CloseForExit() error {
	closed := make(chan error, 1)
	go func() { closed <- l.Close() }() // may end only with the process

	select {
	case err := <-closed:
		return err
	case <-l.cfg.disk.Broken():
	}

	select {
	case err := <-closed:
		return err
	case <-time.After(brokenCloseTimeout):
		l.cfg.Logger.Warn("stopping without flushing the state: the commit log will be replayed at the next start",
			"err", l.cfg.disk.Err())
		return nil
	}
}

// Exists reports whether a folder has a log, even if that log is incomplete, or is sparse and has no shards.
func Exists(dir string) bool {
	if IsSparse(dir) {
		return true
	}
	for i := range maxShards {
		if files, err := os.ReadDir(filepath.Join(dir, shardDir(i))); err == nil && len(files) > 0 {
			return true
		}
	}
	return false
}

// Retire closes the log of a node that is no longer a voter, and moves it aside.
func (l *Log) Retire(reason string) (aside string, err error) {
	if err := l.Close(); err != nil {
		return "", err
	}
	return MoveAside(l.cfg.Dir, reason)
}

// asideTime is the format of the time in the name of a folder from MoveAside.
const asideTime = "20060102T150405"

// MoveAside moves a closed log into a subfolder that is named after the reason and the time.
func MoveAside(dir, reason string) (aside string, err error) {
	aside = reason + "-" + time.Now().UTC().Format(asideTime)
	return aside, moveAside(dir, aside)
}

func moveAside(dir, aside string) error {
	if err := makeDir(filepath.Join(dir, aside)); err != nil {
		return err
	}

	// The first shard is moved last. If a crash interrupts the move, the next start must not mistake the remaining
	// shards for a complete log.
	for i := maxShards - 1; i >= 0; i-- {
		err := os.Rename(filepath.Join(dir, shardDir(i)), filepath.Join(dir, aside, shardDir(i)))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}

	// The manifest is moved after all shards, so that an interrupted move leaves a sparse log with the same identity.
	err := os.Rename(filepath.Join(dir, manifestFile), filepath.Join(dir, aside, manifestFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return errors.Join(atomicfile.SyncDir(filepath.Join(dir, aside)), atomicfile.SyncDir(dir))
}

// ID returns the identity of the log. It is the same on all voters, whichever shards they hold.
func (l *Log) ID() LogID {
	first := l.Shard(0) // before the manifest, which exists by the time that the shard is dropped
	if m := l.manifest.Load(); m != nil {
		return m.ID
	}
	return first.logID()
}

// Region returns the region of the log.
func (l *Log) Region() string { return l.cfg.Region }

// ShardCount returns the number of shards in the region, including those that this voter does not hold.
func (l *Log) ShardCount() int { return l.count }

// Shards returns the shards that this voter holds, in ascending order. The caller must not modify the slice.
func (l *Log) Shards() []*Shard { return *l.shards.Load() }

// Shard returns a shard by its number, or nil if this voter does not hold it.
func (l *Log) Shard(number int) *Shard { return Find(l.Shards(), number) }

// Find returns the shard with a number, or nil if it is not among shards.
func Find(shards []*Shard, number int) *Shard {
	for _, s := range shards {
		if s.number == number {
			return s
		}
	}
	return nil
}

// setShard publishes a shard, or withdraws it if s is nil.
func (l *Log) setShard(number int, s *Shard) {
	l.writing.Lock()
	defer l.writing.Unlock()
	shards := slices.DeleteFunc(slices.Clone(l.Shards()), func(s *Shard) bool { return s.number == number })
	if s != nil {
		shards = append(shards, s)
		slices.SortFunc(shards, func(a, b *Shard) int { return a.number - b.number })
	}
	l.shards.Store(&shards)
}
