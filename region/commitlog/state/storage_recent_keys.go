package state

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Nearly every idempotency key is new. Pebble's tables have Bloom filters that show this quickly, but its memtables
// have none, and a search for a random key in them misses the CPU cache at each step. recentKeys provides the missing
// filter.
//
// The filter must contain every key that may be in a memtable. Otherwise one voter would store a message again
// that other voters, which flush at different times, recognize as a duplicate. These rules ensure that:
//
//   - txn.set, through which all keys are written, adds each key to the filter.
//   - A keyFilter is dropped only after the last entry that added to it has been flushed to Pebble's tables.
//   - The memtables are empty when the state is opened, and after Restore.
//
// The filter needs no deletions, because only its answer "certainly new" is used.

const (
	// keysPerFilter is how many keys a keyFilter receives before it may be rotated. A memtable holds fewer keys,
	// unless its messages are tiny. More keys only make the filter answer "certainly new" less often.
	keysPerFilter = 1 << 15
	// bitsPerFilter and bitsPerKey give a false positive rate of 1% when both filters are full.
	bitsPerFilter = 1 << 19
	bitsPerKey    = 3
)

// keyFilter is a Bloom filter of database keys in tableKey. Those keys are already hashes, so it doesn't hash them
// again.
type keyFilter [bitsPerFilter / 8]byte

// bitOf returns the byte index and mask of one of a key's bits.
func bitOf(dbKey []byte, i int) (index uint32, mask byte) {
	bit := binary.LittleEndian.Uint32(dbKey[1+4*i:]) % bitsPerFilter
	return bit / 8, 1 << (bit % 8)
}

func (f *keyFilter) add(dbKey []byte) {
	for i := range bitsPerKey {
		index, mask := bitOf(dbKey, i)
		f[index] |= mask
	}
}

// mayHave reports whether the filter may contain a key. A nil filter is empty.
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

// recentKeys tracks the idempotency keys that may not be flushed yet, in two rotating filters. The zero value is empty.
type recentKeys struct {
	current, previous *keyFilter // nil while empty
	previousUpto      uint64     // the last entry that has added to previous
	added             int        // keys added since the last attempt to drop previous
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

// rotateRecentKeys starts a new filter if the current filter is full and the previous filter's keys are flushed. It
// runs between two txns.
func (s *State) rotateRecentKeys() error {
	r := &s.recentKeys
	if r.added < knob.RecentKeys.Or(keysPerFilter) {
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
	it, err := engine.Pebble(s.DB).NewIter(&pebble.IterOptions{OnlyReadGuaranteedDurable: true})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, it.Close()) }()

	key := []byte{tableMeta}
	meta := &logpb.Meta{}
	if !it.SeekPrefixGE(key) || !bytes.Equal(it.Key(), key) {
		return 0, nil
	}

	value, err := it.ValueAndErr()
	if err == nil {
		err = meta.UnmarshalVT(value)
	}
	return meta.GetApplied(), err
}

// isCertainlyNew reports whether neither a memtable nor a table contains an idempotency key.
func (t *txn) isCertainlyNew(dbKey []byte) (bool, error) {
	if t.s.recentKeys.mayHave(dbKey) {
		return false, nil
	}

	isFound, err := t.seekKey(&t.flushedKeys, dbKey)
	if err != nil || isFound { // a memtable may contain the key's deletion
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

// seekKey reports whether a key exists and, if so, leaves the iterator positioned on it. An iterator uses the Bloom
// filters of all levels, whereas Get would skip the lowest level's filters.
func (t *txn) seekKey(it *keyIterator, dbKey []byte) (isFound bool, err error) {
	if it.Iterator == nil {
		it.Iterator, err = engine.Pebble(t.s.DB).NewIter(&pebble.IterOptions{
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
