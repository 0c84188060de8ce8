package search

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"strings"
	"sync/atomic"
	"syscall"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/parley-chat/parley/region/internal/lsm"
)

const (
	// memtableBytes is how much is written before Pebble flushes, if memory is plentiful.
	memtableBytes = 4 << 20
	// flushesPerCompaction is high because each flush has words of the whole alphabet, so that a compaction rewrites a
	// whole level.
	flushesPerCompaction = 8
	// MaxOpenFiles bounds the open files of an index.
	MaxOpenFiles = 100
	// maxRecentBytes is the size of the recent messages at which they become a segment, however few they are.
	maxRecentBytes = 2 << 20
	// format rises when an index must be built again, after an upgrade or a rollback.
	format = 6
	// revision rises when an index must be compared with all messages. It answers searches meanwhile.
	revision = 4
)

// meta describes an index. It is written with each change.
type meta struct {
	Format   int
	Revision int
	Origin   string // of the log
	Row      uint64 // the index has all changes up to this row
	Messages int64
	// NextSegment is the number of the next segment. Numbers are never reused.
	NextSegment uint32
	// BuiltUpTo is the key in the state up to which the messages before the first row are in the index. With
	// IsComplete, all of them are.
	BuiltUpTo  []byte
	IsComplete bool

	pending int64 // the number of messages that count as indexed above, but are pending
}

// storedMeta is a meta on disk. While messages are pending, its revision moves to PendingRevision. After a rollback, a
// release that doesn't know tablePending therefore sees revision 0, and compares the index with all messages.
type storedMeta struct {
	meta
	PendingRevision int `json:",omitempty"`
}

func (m *meta) encode() ([]byte, error) {
	stored := storedMeta{meta: *m}
	if m.pending > 0 {
		stored.PendingRevision = m.Revision
		stored.Revision = 0
	}
	return json.Marshal(stored)
}

func (m *meta) decode(value []byte) error {
	var stored storedMeta
	if err := json.Unmarshal(value, &stored); err != nil {
		return err
	}

	*m = stored.meta
	m.Revision = max(stored.Revision, stored.PendingRevision)
	return nil
}

// index is the index of one shard on disk. One goroutine writes it.
type index struct {
	db       *pebble.DB
	limits   limits
	meta     atomic.Pointer[meta]
	contents atomic.Pointer[contents]
	damage   atomic.Pointer[error] // what a reader or Pebble has found damaged, or nil

	// headStart makes the first segment smaller. Otherwise equally busy shards would all write their segments at once,
	// and delay each other's new messages.
	headStart int

	inUse  context.Context // ends before the index is closed, which cancels any purge
	endUse context.CancelFunc
}

// limits decide how an index is written and read. They don't change the results of a search.
type limits struct {
	// recent is the number of recent messages at which they become a segment.
	recent int
	// bytesPerDocument is how much of a list can be read in the time that reading one document takes.
	bytesPerDocument uint64
	// prefix bounds the size of the lists for a word prefix, in bytes. If they are larger, the search reads documents,
	// many of which match. If it reaches the documents limit without filling the page, it falls back to lists of up to
	// longPrefix bytes.
	prefix, longPrefix uint64
	documents          int
	// fewMessages is how many documents are read for each segment, rather than the lists of a prefix.
	fewMessages int
	// occurrences bounds the memory of a wave with several segments.
	occurrences int
}

var defaultLimits = limits{
	recent:           8192,
	bytesPerDocument: 400,
	prefix:           256 << 10,
	longPrefix:       16 << 20,
	documents:        20_000,
	fewMessages:      1,
	occurrences:      200_000,
}

// comparer orders keys by their bytes. Its name keeps Pebble from opening an index of format 5 or earlier, whose tables
// need another comparer, and those versions from opening this one.
var comparer = func() pebble.Comparer {
	c := *pebble.DefaultComparer
	c.Name = "parley.search.segments"
	return c
}()

// openIndex opens the index in a folder, or creates it. needsRebuild tells whether it must be built again.
func openIndex(
	dir string, files vfs.FS, memory *lsm.Memory, logger *slog.Logger, observeWrite func(error),
) (*index, error) {
	x := &index{limits: defaultLimits}
	opts := &pebble.Options{
		FS:                    files,
		Comparer:              &comparer,
		Logger:                pebbleLogger{logger},
		FormatMajorVersion:    pebble.FormatTableFormatV6,
		MaxOpenFiles:          MaxOpenFiles,
		DisableWAL:            true, // the log has what a crash loses
		MemTableSize:          memtableBytes,
		L0CompactionThreshold: flushesPerCompaction,
		MaxManifestFileSize:   lsm.ManifestBytes,
		EventListener: &pebble.EventListener{
			DataCorruption: func(pebble.DataCorruptionInfo) {}, // the reader gets an error too
			BackgroundError: func(err error) {
				if err = x.checkDamage(err); !errors.Is(err, errDamaged) {
					observeWrite(err)
				}
			},
			FlushEnd: func(info pebble.FlushInfo) {
				if info.Err == nil {
					observeWrite(nil)
				}
			},
		},
	}

	for i := range opts.Levels {
		opts.Levels[i].FilterPolicy = bloom.FilterPolicy(10)
	}
	opts.Levels[len(opts.Levels)-1].FilterPolicy = pebble.NoFilterPolicy // iterators don't use it there
	// The lowest level has nearly everything. Zstandard would make it a fifth smaller, and indexing a fifth slower.
	opts.Levels[len(opts.Levels)-1].BlockSize = 16 << 10
	// The same scheduler as in package state.
	opts.Experimental.CompactionScheduler = pebble.NewConcurrencyLimitSchedulerWithNoPeriodicGrantingForTest()
	opts.EnsureDefaults()

	var err error
	if x.db, err = lsm.Open(dir, opts, memory); err != nil {
		return nil, openError(err)
	}
	if err := x.load(); err != nil {
		return nil, errors.Join(openError(err), x.db.Close())
	}

	x.inUse, x.endUse = context.WithCancel(context.Background())
	return x, nil
}

// load reads what the index keeps in memory. An index of another format has no contents.
func (x *index) load() error {
	m := &meta{}
	value, closer, err := x.db.Get([]byte{tableMeta})
	if err == nil {
		err = errors.Join(m.decode(value), closer.Close())
	}
	if err != nil && !errors.Is(err, pebble.ErrNotFound) {
		return fmt.Errorf("read the position: %w", err)
	}

	c := &contents{}
	if m.Format == format {
		if c, err = loadContents(x.db, m.NextSegment); err != nil {
			return fmt.Errorf("read the contents: %w", err)
		}
		if m.pending, err = countPending(x.db); err != nil {
			return fmt.Errorf("count the pending messages: %w", err)
		}
	}

	x.meta.Store(m)
	x.contents.Store(c)
	return nil
}

// openError marks an error on opening an index as damage, unless the system refused something, such as space or a file
// descriptor.
func openError(err error) error {
	if strings.Contains(err.Error(), "comparer name from file") { // Pebble has no value for this error
		return errOtherLog
	}
	if errors.As(err, new(syscall.Errno)) && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return fmt.Errorf("%w: %w", errDamaged, err)
}

// checkDamage marks an error of a damaged index with errDamaged, and records it for the indexer, which builds the index
// again.
func (x *index) checkDamage(err error) error {
	if !errors.Is(err, errDamaged) && !pebble.IsCorruptionError(err) {
		return err
	}
	x.damage.CompareAndSwap(nil, &err)
	return fmt.Errorf("%w: %w", errDamaged, err)
}

// close flushes pending writes to disk, and closes the index. The caller ensures that nothing reads the index any more.
func (x *index) close() error { return errors.Join(x.db.Flush(), x.db.Close()) }

// bytes returns the size of the index on disk.
func (x *index) bytes() uint64 { return x.db.Metrics().DiskSpaceUsage() }

// pebbleLogger logs Pebble's errors only.
type pebbleLogger struct{ log *slog.Logger }

func (pebbleLogger) Infof(string, ...any) {}

func (l pebbleLogger) Errorf(format string, args ...any) {
	l.log.Warn("search index: pebble: " + fmt.Sprintf(format, args...))
}

// Fatalf must not return.
func (l pebbleLogger) Fatalf(format string, args ...any) {
	panic("search index: pebble: " + fmt.Sprintf(format, args...))
}
