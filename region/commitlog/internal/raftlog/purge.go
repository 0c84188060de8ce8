package raftlog

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"slices"

	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/types"
)

// Purge removes the entries before the first one from the files of the log. DeleteRange removes only whole segments,
// and a quiet log takes months to fill one. Purge copies the rest of the first segment and reopens the log; reads and
// writes wait for that.
func (l *ReopeningLog) Purge() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	// After a failure the metadata may name the copy already, so the log must be reopened before the next write.
	return l.writeLocked(func(w *wal.WAL) error {
		if err := w.DeleteRange(math.MaxUint64, math.MaxUint64); err != nil { // only waits for a rotation in progress
			return err
		}
		cfg := l.cfg
		cfg.rewritesHead = true
		next, err := l.open(cfg)
		if err != nil {
			return err
		}
		l.wal = next
		return w.Close()
	})
}

// rewriteHead replaces the first segment with a copy that lacks its deleted entries, if it has any. raft-wal removes
// the file that the metadata does not name when it opens the log: the original, or the copy if a crash comes first.
func (r *repairingMetaStore) rewriteHead(state types.PersistentState) (types.PersistentState, error) {
	old := state.Segments[0]
	if old.MinIndex <= old.BaseIndex {
		return state, nil
	}
	entries, err := r.readSegment(old)
	if err != nil {
		return state, fmt.Errorf("read the first segment: %w", err)
	}
	head := old
	head.ID, head.BaseIndex, head.IndexStart = state.NextSegmentID, old.MinIndex, 0
	w, err := r.filer.Create(head)
	if err == nil {
		if err = w.Append(entries); err == nil && !old.SealTime.IsZero() {
			head.IndexStart, err = w.ForceSeal()
		}
		err = errors.Join(err, w.Close())
	}
	if err != nil {
		return state, fmt.Errorf("copy the first segment: %w", err)
	}
	state.Segments = slices.Concat([]types.SegmentInfo{head}, state.Segments[1:])
	state.NextSegmentID++
	return state, r.CommitState(state)
}

// readSegment returns the entries of a segment that were not deleted.
func (r *repairingMetaStore) readSegment(info types.SegmentInfo) (entries []types.LogEntry, err error) {
	var file types.SegmentReader
	last := info.MaxIndex
	if info.SealTime.IsZero() {
		tail, err := r.filer.RecoverTail(info)
		if err != nil {
			return nil, err
		}
		file, last = tail, tail.LastIndex()
	} else if file, err = r.filer.Open(info); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	for i := info.MinIndex; i <= last; i++ {
		raw, err := file.GetLog(i)
		if err != nil {
			return nil, err
		}
		entries = append(entries, types.LogEntry{Index: i, Data: bytes.Clone(raw.Bs)})
		_ = raw.Close() // returns the buffer to its pool
	}
	return entries, nil
}
