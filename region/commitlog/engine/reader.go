package engine

import (
	"errors"
	"fmt"
	"io"

	"github.com/cockroachdb/pebble/v2"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// No exported type of package state mentions Pebble's types in its fields or method signatures, not even in unexported
// ones, and neither does a type that it reaches here. The compiler instantiates Pebble's generics again in every
// package that can reach them that way, which takes seconds for each package. The types therefore hold interfaces,
// and only functions return Pebble's types or an Iterator.

// handle is the Pebble database of a DB.
type handle struct {
	*pebble.DB
	options *pebble.Options
}

// Pebble returns the database, for writes and for special iterators.
func Pebble(s *DB) *pebble.DB { return s.handle.(*handle).DB }

func optionsOf(s *DB) *pebble.Options { return s.handle.(*handle).options }

// MetaTable is the key of the state's metadata.
const MetaTable = '!'

// ReadMeta returns the state's metadata, which is empty for a new state.
func ReadMeta(r Reader) (*logpb.Meta, error) {
	meta := &logpb.Meta{}
	value, closer, err := r.Get([]byte{MetaTable})
	if errors.Is(err, pebble.ErrNotFound) {
		return meta, nil
	}
	if err == nil {
		err = errors.Join(meta.UnmarshalVT(value), closer.Close())
	}
	if err != nil {
		return meta, fmt.Errorf("read the metadata: %w", err)
	}
	return meta, nil
}

// Current returns a reader of the current state. It may see part of an entry.
func (s *DB) Current() Reader { return &liveReader{DB: Pebble(s), replacements: s.replacements} }

// Snapshot returns a reader of the state between two entries. The caller must close it.
func (s *DB) Snapshot() Reader {
	at := s.replacements.n.Load()
	return &snapshotReader{Snapshot: Pebble(s).NewSnapshot(), replacements: s.replacements, at: at}
}

// Reader is a pebble.Reader, without the methods that mention Pebble's types.
type Reader interface {
	Get(key []byte) ([]byte, io.Closer, error)
	io.Closer
}

// NewIter returns an iterator over the keys of r in [low, high). A nil bound is no bound.
func NewIter(r Reader, low, high []byte) (Iterator, error) {
	if stepped, ok := r.(steppedReader); ok {
		it, err := NewIter(stepped.Reader, low, high)
		it.step = stepped.step
		return it, err
	}

	if pool, ok := r.(*iteratorPool); ok {
		var table byte
		if len(low) > 0 {
			table = low[0]
		}
		return pool.take(pool.table(table), low, high)
	}

	it, err := r.(pebble.Reader).NewIter(&pebble.IterOptions{LowerBound: low, UpperBound: high})
	return Iterator{Iterator: it}, err
}
