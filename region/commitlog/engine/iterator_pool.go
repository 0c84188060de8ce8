package engine

import (
	"bytes"
	"errors"
	"io"

	"github.com/cockroachdb/pebble/v2"
)

// iteratorPool reads a snapshot for one query, and keeps one idle iterator for each table. Queries read the same few
// tables for each conversation or message, and moving an iterator costs much less than opening one, which Pebble does
// even for a Get. It isn't safe for concurrent use.
type iteratorPool struct {
	snapshot *snapshotReader
	tables   []*pooledTable
}

// pooledTable is an iteratorPool's state for one table.
type pooledTable struct {
	id   byte
	gets int
	idle *pebble.Iterator // may be nil
	held *pebble.Iterator // owns the value that Get has returned, until that is closed
	// missing is the latest key that wasn't found. Queries ask for settings again with each conversation.
	missing []byte
}

// Iterator is a Pebble iterator that may belong to an iteratorPool.
type Iterator struct {
	*pebble.Iterator

	owner *pooledTable // may be nil
	step  func()       // see WithSteps; may be nil
}

// Close returns the iterator to its pool, or closes it. It returns the iterator's error.
func (it Iterator) Close() error {
	if it.owner == nil || it.owner.idle != nil || it.Error() != nil {
		return it.Iterator.Close()
	}
	it.owner.idle = it.Iterator
	return nil
}

func (p *iteratorPool) table(id byte) *pooledTable {
	for _, t := range p.tables {
		if t.id == id {
			return t
		}
	}

	t := &pooledTable{id: id}
	p.tables = append(p.tables, t)
	return t
}

// take returns an unpositioned iterator over [low, high).
func (p *iteratorPool) take(t *pooledTable, low, high []byte) (Iterator, error) {
	it := t.idle
	if it == nil {
		opened, err := p.snapshot.NewIter(&pebble.IterOptions{LowerBound: low, UpperBound: high})
		return Iterator{Iterator: opened, owner: t}, err
	}

	t.idle = nil
	it.SetBounds(low, high)
	it.ResetStats() // for CloseScan
	return Iterator{Iterator: it, owner: t}, nil
}

// Get implements Reader.
func (p *iteratorPool) Get(key []byte) ([]byte, io.Closer, error) {
	t := p.table(key[0])
	if bytes.Equal(key, t.missing) {
		return nil, nil, pebble.ErrNotFound
	}

	t.gets++
	if t.gets == 1 || t.held != nil { // an iterator doesn't pay for a single key
		value, closer, err := p.snapshot.Get(key)
		if errors.Is(err, pebble.ErrNotFound) {
			t.missing = append(t.missing[:0], key...)
		}
		return value, closer, err
	}

	it, err := p.take(t, nil, nil)
	if err != nil {
		return nil, nil, err
	}
	if it.SeekPrefixGE(key) && bytes.Equal(it.Key(), key) {
		var value []byte
		if value, err = it.ValueAndErr(); err == nil {
			t.held = it.Iterator
			return value, t, nil
		}
	}

	if errors.Join(err, it.Close()) != nil {
		return p.snapshot.Get(key) // it stops at the newest value, so a damaged file below that doesn't matter
	}
	t.missing = append(t.missing[:0], key...)
	return nil, nil, pebble.ErrNotFound
}

// Close releases the value that Get has returned.
func (t *pooledTable) Close() error {
	it := Iterator{Iterator: t.held, owner: t}
	t.held = nil
	return it.Close()
}

// Close closes the idle iterators, but not the snapshot.
func (p *iteratorPool) Close() (err error) {
	for _, t := range p.tables {
		if t.idle != nil {
			err = errors.Join(err, t.idle.Close())
		}
	}
	p.tables = nil
	return err
}
