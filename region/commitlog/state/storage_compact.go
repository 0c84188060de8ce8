package state

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"sort"

	"github.com/cockroachdb/pebble/v2"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state/internal/kv"
	"github.com/parley-chat/parley/region/event"
)

// Rows are removed once all readers have applied them. For a reader that is unavailable, the log keeps rows up to a
// maximum age and size; after that the reader reconciles (see Reconcile) or starts again from the current state.

// ErrCompacted means that rows which the reader needs were removed.
var ErrCompacted = errors.New("the rows after this position were compacted")

// compactRows is how many rows one Compact removes at most.
const compactRows = 100_000

// compact removes rows that all readers have applied, and rows beyond the limits of age and size. Result.Progress is
// the last row removed.
func (t *txn) compact(x *logpb.Compact) (Result, error) {
	meta := t.s.meta
	if err := t.set(kv.TimeKey(tableAge, t.now, ""), binary.BigEndian.AppendUint64(nil, meta.GetRows())); err != nil {
		return Result{}, err
	}

	settled, _, err := t.lastRowOlderThan(x.GetSettled())
	if err != nil {
		return Result{}, err
	}
	old, noteKey, err := t.lastRowOlderThan(x.GetOldest())
	if err == nil && noteKey != nil {
		err = t.deleteRange([]byte{tableAge}, noteKey) // older age markers are no longer needed
	}
	if err != nil {
		return Result{}, err
	}
	oversized, err := t.lastRowOverSize(x.GetBytes())
	if err != nil {
		return Result{}, err
	}

	expired := max(old, oversized) // rows up to this one are removed even if a reader lacks them
	applied := settled             // rows up to this one were applied by all readers
	for _, region := range x.GetRegions() {
		var p logpb.ReaderPosition
		if _, err := t.get(readerKey(region), &p); err != nil {
			return Result{}, err
		}
		applied = min(applied, p.GetRow())
	}
	for _, target := range x.GetExports() {
		p, err := t.ExportPosition(target)
		if err != nil {
			return Result{}, err
		}
		applied = min(applied, p.GetRow())
	}
	if next := meta.GetMeasured(); next > 0 {
		applied = min(applied, next-1)
	}

	upto := min(settled, max(applied, expired), x.GetUpto(), meta.GetCompacted()+compactRows)
	if upto >= meta.GetRows() { // keep the last row, so that a reader can tell whether rows before it are missing
		upto = max(meta.GetRows(), 1) - 1
	}
	if upto <= meta.GetCompacted() {
		return Result{Progress: meta.GetCompacted()}, nil
	}
	return Result{Progress: upto}, t.removeRows(upto)
}

// removeRows removes all rows up to and including upto.
func (t *txn) removeRows(upto uint64) error {
	meta := t.s.meta
	var last logpb.Row
	if _, err := t.get(rowKey(upto), &last); err != nil {
		return err
	}

	if err := t.deleteRange(rowKey(meta.GetCompacted()+1), rowKey(upto+1)); err != nil {
		return fmt.Errorf("remove rows: %w", err)
	}
	if meta.GetCompacted() < meta.GetLastRowWithContent() {
		t.recordDeletion() // these rows may hold the last copy of an erased profile or topic, or a deleted room's name
	}

	meta.Compacted = upto
	meta.CompactedBytes = last.GetBytes()
	if meta.GetMeasured() > 0 {
		meta.Measured = max(meta.GetMeasured(), upto+1)
	}
	return nil
}

// lastRowOlderThan returns the last row that is known to be older than age, in milliseconds, and the key of the marker
// in tableAge that shows its age.
func (t *txn) lastRowOlderThan(age uint64) (row uint64, noteKey []byte, err error) {
	it, err := t.b.NewIter(&pebble.IterOptions{
		LowerBound: kv.TimeKey(tableAge, 0, ""),
		UpperBound: kv.TimeKey(tableAge, t.now-int64(min(age, uint64(max(0, t.now))))+1, ""),
	})
	if err != nil {
		return 0, nil, fmt.Errorf("read ages: %w", err)
	}

	if it.Last() {
		row = binary.BigEndian.Uint64(it.Value())
		noteKey = bytes.Clone(it.Key())
	}
	return row, noteKey, it.Close()
}

// lastRowOverSize returns the last row that is followed by more than size bytes of rows.
func (t *txn) lastRowOverSize(size uint64) (uint64, error) {
	meta := t.s.meta
	if meta.GetBytes()-meta.GetCompactedBytes() <= size {
		return 0, nil
	}

	var failed error
	n := sort.Search(int(meta.GetRows()-meta.GetCompacted()), func(i int) bool {
		var x logpb.Row
		_, err := t.get(rowKey(meta.GetCompacted()+1+uint64(i)), &x)
		failed = errors.Join(failed, err)
		return meta.GetBytes()-x.GetBytes() <= size
	})
	return meta.GetCompacted() + uint64(n), failed
}

// setReaderPosition records how far another region has replicated this log, and when it began to reconcile.
func (t *txn) setReaderPosition(x *logpb.ReaderPosition) (Result, error) {
	if err := event.CheckRegion(x.GetRegion()); err != nil || x.GetRow() > t.s.meta.GetRows() {
		return refuse(coded.BadRequest, "read position: region %q, row %d: want a region, and a row up to %d",
			x.GetRegion(), x.GetRow(), t.s.meta.GetRows()), nil
	}

	p := &logpb.ReaderPosition{}
	if _, err := t.get(readerKey(x.GetRegion()), p); err != nil {
		return Result{}, err
	}

	p.Region = x.GetRegion()
	if x.HasUsers != nil && t.version >= versionUnusedRegions {
		p.HasUsers = new(x.GetHasUsers())
		return Result{}, t.put(readerKey(x.GetRegion()), p)
	}

	p.Row = x.GetRow()
	if x.GetReconciles() {
		p.ReconciledAt = t.s.meta.GetRows()
	}
	return Result{}, t.put(readerKey(x.GetRegion()), p)
}

func readerKey(region string) []byte { return append([]byte{tableReader}, region...) }
