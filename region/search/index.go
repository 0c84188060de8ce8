package search

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"sync/atomic"
	"syscall"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/internal/lsm"
)

const (
	// memtableBytes is how much is written before Pebble flushes.
	memtableBytes = 4 << 20
	// flushesPerCompaction is high because each flush has words of the whole alphabet, so that a compaction rewrites a
	// whole level.
	flushesPerCompaction = 8
	// cacheBytes is the size of the cache that the indexes of a node share. Pebble takes the memtables out of it.
	cacheBytes = 64 << 20
	// MaxOpenFiles bounds the open files of an index.
	MaxOpenFiles = 100
	// format rises when earlier versions must build an index again, and oldestFormat when this one must.
	format, oldestFormat = 5, 4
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
	// BuiltUpTo is the place in the state up to which the messages before the first row are in the index. With
	// IsComplete, all of them are.
	BuiltUpTo  []byte
	IsComplete bool
}

// index is the index of one shard on disk. One goroutine writes it.
type index struct {
	db     *pebble.DB
	limits limits
	meta   atomic.Pointer[meta]
	damage atomic.Pointer[error] // what a reader or Pebble has found damaged, or nil

	inUse  context.Context // ends before the index is closed, and with it a purge
	endUse context.CancelFunc
}

// comparer orders keys by their bytes. A Bloom filter has only what Split returns: the terms without their documents,
// which are never looked up alone.
var comparer = func() pebble.Comparer {
	c := *pebble.DefaultComparer
	c.Name = "parley.search"
	c.Split = func(key []byte) int {
		if len(key) == 0 || key[0] != tableTerm {
			return len(key)
		}
		if end := bytes.IndexByte(key, 0); end >= 0 {
			return end + 1
		}
		return len(key)
	}
	return c
}()

// openIndex opens the index in a folder, or creates it. It returns errDamaged if the index must be built again.
func openIndex(
	dir string, files vfs.FS, cache *pebble.Cache, logger *slog.Logger, observeWrite func(error),
) (*index, error) {
	x := &index{limits: defaultLimits}
	opts := &pebble.Options{
		FS:                    files,
		Cache:                 cache,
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
	// The lowest level has nearly everything. Zstandard would make it a fifth smaller, and indexing a fifth slower.
	opts.Levels[len(opts.Levels)-1].BlockSize = 16 << 10
	// As the state does.
	opts.Experimental.CompactionScheduler = pebble.NewConcurrencyLimitSchedulerWithNoPeriodicGrantingForTest()
	opts.EnsureDefaults()
	var err error
	if x.db, err = pebble.Open(dir, opts); err != nil {
		return nil, openError(err)
	}
	m := &meta{}
	value, closer, err := x.db.Get([]byte{tableMeta})
	if err == nil {
		err = errors.Join(json.Unmarshal(value, m), closer.Close())
	} else if errors.Is(err, pebble.ErrNotFound) {
		err = nil
	}
	if err != nil {
		return nil, errors.Join(openError(fmt.Errorf("read the position: %w", err)), x.db.Close())
	}
	x.meta.Store(m)
	x.inUse, x.endUse = context.WithCancel(context.Background())
	return x, nil
}

// openError marks an error on opening an index as damage, unless the system refused something, such as space or a file
// descriptor.
func openError(err error) error {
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

// close writes the rest to disk, and closes the index. The caller ensures that nothing reads the index any more.
func (x *index) close() error { return errors.Join(x.db.Flush(), x.db.Close()) }

// bytes returns the size of the index on disk.
func (x *index) bytes() uint64 { return x.db.Metrics().DiskSpaceUsage() }

// batch collects changes, with at most one document of each message.
type batch struct {
	x        *index
	b        *pebble.Batch
	messages int64 // by how many the index grows
	key      []byte
}

func (x *index) batch() *batch { return &batch{x: x, b: x.db.NewBatch()} }

func (b *batch) close() { _ = b.b.Close() } // it was committed, or is given up

// put replaces the document of a message; nil removes it.
func (b *batch) put(e *event.Event, d *document) error {
	place := placeOf(e)
	key := documentKey(e.Conv, place)
	old, err := b.x.document(key)
	if err != nil {
		return err
	}
	var remove, add []term
	if old != nil {
		remove = old.terms()
		b.messages--
	}
	if d != nil {
		add = d.terms()
		b.messages++
		err = b.b.Set(key, d.encode(), nil)
	} else if old != nil {
		err = b.b.Delete(key, nil)
	}
	for err == nil && len(add)+len(remove) > 0 {
		switch {
		case len(remove) == 0 || (len(add) > 0 && add[0].text < remove[0].text):
			err = b.setTerm(add[0], e.Conv, place)
			add = add[1:]
		case len(add) == 0 || add[0].text > remove[0].text:
			err = b.deleteTerm(remove[0], e.Conv, place)
			remove = remove[1:]
		default:
			if !bytes.Equal(add[0].places, remove[0].places) {
				err = b.setTerm(add[0], e.Conv, place)
			}
			add, remove = add[1:], remove[1:]
		}
	}
	return err
}

func (b *batch) setTerm(t term, conv event.Conv, place []byte) error {
	b.key = appendTermKey(b.key[:0], t.text, conv, place)
	return b.b.Set(b.key, t.places, nil)
}

func (b *batch) deleteTerm(t term, conv event.Conv, place []byte) error {
	b.key = appendTermKey(b.key[:0], t.text, conv, place)
	return b.b.Delete(b.key, nil)
}

// maxDropped is how many messages of a conversation are removed in one write.
const maxDropped = 1_000

// drop removes messages of a conversation, in a write of its own. It reports whether none are left.
func (x *index) drop(conv event.Conv) (isDone bool, err error) {
	b := x.batch()
	defer b.close()
	all := documentKey(conv, nil)
	it, err := x.db.NewIter(&pebble.IterOptions{LowerBound: all, UpperBound: endOf(all)})
	if err != nil {
		return false, err
	}
	ok := it.First()
	start := all
	if ok {
		start = bytes.Clone(it.Key()) // overlapping range deletions take quadratic memory
	}
	for ; ok && b.messages > -maxDropped && err == nil; ok = it.Next() {
		b.messages--
		place := it.Key()[len(all):]
		value, valueErr := it.ValueAndErr()
		d, decodeErr := decodeDocument(value)
		if err = errors.Join(valueErr, decodeErr); err != nil {
			break
		}
		for _, t := range d.terms() {
			err = errors.Join(err, b.deleteTerm(t, conv, place))
		}
	}
	end := endOf(all)
	if ok {
		end = bytes.Clone(it.Key())
	}
	if err = errors.Join(err, it.Close()); err != nil || b.messages == 0 {
		return err == nil, err
	}
	if err := b.b.DeleteRange(start, end, nil); err != nil {
		return false, err
	}
	return !ok, b.commit(*x.meta.Load())
}

// dropMissing removes messages of the conversations between two places of the state, except those that the state has
// there. It reports whether none are left.
func (x *index) dropMissing(after, upto []byte, present map[event.Conv]struct{}) (isDone bool, err error) {
	low, high := []byte{tableDocument}, []byte{tableDocument + 1}
	if after != nil {
		low = endOf(documentKey(event.Conv(after[:len(event.Conv{})]), nil))
	}
	if upto != nil {
		high = documentKey(event.Conv(upto[:len(event.Conv{})]), nil)
	}
	if bytes.Compare(low, high) >= 0 {
		return true, nil
	}
	keep := make(map[string]struct{}, len(present))
	for conv := range present {
		keep[string(documentKey(conv, nil))] = struct{}{}
	}
	it, err := x.db.NewIter(&pebble.IterOptions{LowerBound: low, UpperBound: high})
	if err != nil {
		return false, err
	}
	isDone = true
	for ok := it.First(); ok && err == nil && isDone; {
		all := bytes.Clone(it.Key()[:1+convBytes])
		if _, isPresent := keep[string(all)]; !isPresent {
			var conv event.Conv
			copy(conv[:], all[1:])
			isDone, err = x.drop(conv)
		}
		ok = it.SeekGE(endOf(all))
	}
	return isDone, errors.Join(err, it.Close())
}

// commit writes the changes with the position after them.
func (b *batch) commit(m meta) error {
	m.Format, m.Messages = format, m.Messages+b.messages
	value, err := json.Marshal(&m)
	if err == nil {
		err = b.b.Set([]byte{tableMeta}, value, nil)
	}
	if err == nil {
		err = b.b.Commit(pebble.NoSync)
	}
	if err == nil {
		b.x.meta.Store(&m)
	}
	return err
}

// document returns a document, or nil.
func (x *index) document(key []byte) (*document, error) {
	value, closer, err := x.db.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	d, err := decodeDocument(value)
	return d, errors.Join(err, closer.Close())
}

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
