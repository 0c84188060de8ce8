package state

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Nearly every idempotency key is new. Pebble's tables have Bloom filters that show this quickly, but its memtables
// have none, and a search for a random key in them misses the processor's cache at each step. recentKeys is that
// filter.
//
// It must have every key that a memtable may have. Otherwise a voter would accept a message again that others, which
// flush at other times, recognize. These rules ensure that:
//
//   - txn.set, through which all keys are written, adds them.
//   - A generation of keys is dropped only when the tables have the last entry that has added to it.
//   - The memtables are empty when the state is opened, and after Restore.
//
// The filter needs no deletions, because only its answer "certainly new" is used.

const (
	// generationKeys is how many keys a generation takes before the next one may begin. A memtable has fewer, unless
	// its messages are tiny. More keys only make the filter answer "certainly new" less often.
	generationKeys = 1 << 15
	// generationBits and bitsPerKey make that answer miss one new key in a hundred, when both generations are full.
	generationBits = 1 << 19
	bitsPerKey     = 3
)

// keyFilter is a Bloom filter of database keys in tableKey. They are hashes already.
type keyFilter [generationBits / 8]byte

// bitOf returns the place of one of a key's bits.
func bitOf(dbKey []byte, i int) (index uint32, mask byte) {
	bit := binary.LittleEndian.Uint32(dbKey[1+4*i:]) % generationBits
	return bit / 8, 1 << (bit % 8)
}

func (f *keyFilter) add(dbKey []byte) {
	for i := range bitsPerKey {
		index, mask := bitOf(dbKey, i)
		f[index] |= mask
	}
}

// mayHave accepts a nil filter.
func (f *keyFilter) mayHave(dbKey []byte) bool {
	if f == nil {
		return false
	}
	for i := range bitsPerKey {
		if index, mask := bitOf(dbKey, i); f[index]&mask == 0 {
			return false
		}
	}
	return true
}

// recentKeys has the idempotency keys that may not be flushed yet, in two generations. The zero value is empty.
type recentKeys struct {
	current, previous *keyFilter // nil without keys
	previousUpto      uint64     // the last entry that has added to previous
	added             int        // since the last attempt to drop previous
}

func (r *recentKeys) add(dbKey []byte) {
	if r.current == nil {
		r.current = &keyFilter{}
	}
	r.current.add(dbKey)
	r.added++
}

func (r *recentKeys) mayHave(dbKey []byte) bool {
	return r.current.mayHave(dbKey) || r.previous.mayHave(dbKey)
}

// rotateRecentKeys begins a new generation, if the current one is full and the previous one is flushed. It runs between
// two txns.
func (s *State) rotateRecentKeys() error {
	r := &s.recentKeys
	if r.added < knob.RecentKeys.Or(generationKeys) {
		return nil
	}
	flushed, err := s.lastFlushedEntry()
	if err != nil {
		return fmt.Errorf("read the last flushed entry: %w", err)
	}
	if flushed < r.previousUpto {
		r.added -= r.added / 8 // try again a little later
		return nil
	}
	*r = recentKeys{previous: r.current, previousUpto: s.meta.GetApplied()}
	return nil
}

// lastFlushedEntry returns the index of the last entry whose changes are all in Pebble's tables.
func (s *State) lastFlushedEntry() (index uint64, err error) {
	it, err := s.db.NewIter(&pebble.IterOptions{OnlyReadGuaranteedDurable: true})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	key, meta := []byte{tableMeta}, &logpb.Meta{}
	if !it.SeekPrefixGE(key) || !bytes.Equal(it.Key(), key) {
		return 0, nil
	}
	value, err := it.ValueAndErr()
	if err == nil {
		err = meta.UnmarshalVT(value)
	}
	return meta.GetApplied(), err
}

// isCertainlyNew reports whether neither a memtable nor a table has an idempotency key.
func (t *txn) isCertainlyNew(dbKey []byte) (bool, error) {
	if t.s.recentKeys.mayHave(dbKey) {
		return false, nil
	}
	isFound, err := t.seekKey(&t.flushedKeys, dbKey)
	if err != nil || isFound { // a memtable may have its deletion
		return false, err
	}
	if !knob.RecentKeys.IsTurned() {
		return true, nil
	}
	isFound, err = t.seekKey(&t.committedKeys, dbKey)
	if isFound {
		err = fmt.Errorf("the filter of recent keys lacks %x", dbKey)
	}
	return true, err
}

// keyIterator reads the idempotency keys from before a txn.
type keyIterator struct {
	*pebble.Iterator // nil until the first use

	skipsMemtables bool
}

// seekKey reports whether an iterator has a key, and then leaves it there. An iterator uses the Bloom filters of all
// levels, whereas Get wouldn't use those of the lowest one.
func (t *txn) seekKey(it *keyIterator, dbKey []byte) (isFound bool, err error) {
	if it.Iterator == nil {
		it.Iterator, err = t.s.db.NewIter(&pebble.IterOptions{
			LowerBound:                []byte{tableKey},
			UpperBound:                []byte{tableKey + 1},
			UseL6Filters:              true,
			OnlyReadGuaranteedDurable: it.skipsMemtables,
		})
		if err != nil {
			return false, fmt.Errorf("read idempotency keys: %w", err)
		}
	}
	return it.SeekPrefixGE(dbKey) && bytes.Equal(it.Key(), dbKey), it.Error()
}

func (it *keyIterator) close() error {
	if it.Iterator == nil {
		return nil
	}
	return it.Close()
}
