package engine

import (
	"context"
	"errors"
	"io"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
)

// ErrReplaced means that the state was replaced by another voter's state during the read, or after the snapshot was
// taken. This happens to a voter that does not lead and has fallen far behind.
var ErrReplaced = errors.New("the state was replaced by a snapshot from another voter: read from the leader")

// replaceCounter counts the replacements of a database's content. It is incremented before and after each replacement,
// so it is odd while one is in progress.
//
// An open Pebble iterator keeps its view. But a snapshot finds nothing after a replacement, and for a moment no
// reader finds anything. So each read checks the counter afterwards, and fails if it has changed. This costs an
// atomic load; a lock would make readers and the log wait for each other.
type replaceCounter struct{ n atomic.Uint64 }

// unchangedSince reports whether the content is still the same as when the counter had the value at.
func (c *replaceCounter) unchangedSince(at uint64) bool { return at%2 == 0 && c.n.Load() == at }

// liveReader reads the current content of a database.
type liveReader struct {
	*pebble.DB
	replacements *replaceCounter
}

// Get implements pebble.Reader.
func (l *liveReader) Get(key []byte) ([]byte, io.Closer, error) {
	at := l.replacements.n.Load()
	return get(l.DB, l.replacements, at, key)
}

// NewIter returns an iterator. It keeps its view if the content is replaced.
func (l *liveReader) NewIter(o *pebble.IterOptions) (*pebble.Iterator, error) {
	return l.NewIterWithContext(context.Background(), o)
}

// NewIterWithContext is NewIter with a context for tracing.
func (l *liveReader) NewIterWithContext(ctx context.Context, o *pebble.IterOptions) (*pebble.Iterator, error) {
	at := l.replacements.n.Load()
	return iterate(ctx, l.DB, l.replacements, at, o)
}

// snapshotReader reads a snapshot of a database.
type snapshotReader struct {
	*pebble.Snapshot
	replacements *replaceCounter
	at           uint64 // counter from before the snapshot was taken
}

// Get implements pebble.Reader.
func (r *snapshotReader) Get(key []byte) ([]byte, io.Closer, error) {
	return get(r.Snapshot, r.replacements, r.at, key)
}

// NewIter returns an iterator. It keeps its view if the content is replaced.
func (r *snapshotReader) NewIter(o *pebble.IterOptions) (*pebble.Iterator, error) {
	return r.NewIterWithContext(context.Background(), o)
}

// NewIterWithContext is NewIter with a context for tracing.
func (r *snapshotReader) NewIterWithContext(ctx context.Context, o *pebble.IterOptions) (*pebble.Iterator, error) {
	return iterate(ctx, r.Snapshot, r.replacements, r.at, o)
}

// Consistent returns a reader of r's state between two entries, and a function that releases it. That reader is for one
// goroutine.
func Consistent(r Reader) (Reader, func() error) {
	switch source := r.(type) {
	case steppedReader:
		r, done := Consistent(source.Reader)
		return WithSteps(r, source.step), done
	case *liveReader:
		at := source.replacements.n.Load()
		snap := source.NewSnapshot()
		pool := &iteratorPool{snapshot: &snapshotReader{Snapshot: snap, replacements: source.replacements, at: at}}
		return pool, func() error { return errors.Join(pool.Close(), snap.Close()) }
	case *snapshotReader:
		pool := &iteratorPool{snapshot: source}
		return pool, pool.Close
	default:
		return r, func() error { return nil } // r is already consistent, as a batch is
	}
}

func get(r pebble.Reader, e *replaceCounter, at uint64, key []byte) ([]byte, io.Closer, error) {
	value, closer, err := r.Get(key)
	if e.unchangedSince(at) {
		return value, closer, err
	}

	if err == nil {
		err = closer.Close()
	} else if errors.Is(err, pebble.ErrNotFound) {
		err = nil
	}
	return nil, nil, errors.Join(ErrReplaced, err)
}

func iterate(
	ctx context.Context, r pebble.Reader, e *replaceCounter, at uint64, o *pebble.IterOptions,
) (*pebble.Iterator, error) {
	it, err := r.NewIterWithContext(ctx, o)
	if err != nil || e.unchangedSince(at) {
		return it, err
	}
	return nil, errors.Join(ErrReplaced, it.Close())
}
