package state

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Every region stores the audit log of all regions, so it outlives the region that wrote an entry. An entry changes
// only once, when it gets its outcome. Adding an entry prunes the entries that exceed the age or count limit. Shard 0
// stores all entries, except that an entry about a void grant is stored in the grant's shard.

const (
	// auditAge is how long the audit log keeps an entry, and maxAuditEntries how many it keeps.
	auditAge        = 400 * 24 * time.Hour
	maxAuditEntries = 500_000
	// maxAuditBytes bounds an entry.
	maxAuditBytes = 8 << 10
)

// auditKey returns the key of an entry. The latest entry sorts first.
func auditKey(x *logpb.AuditEntry) []byte {
	return timeKey(tableAudit, math.MaxInt64-x.GetTime(), x.GetId())
}

// auditExpiry returns when an entry may be removed, in Unix milliseconds, or 0 for nil.
func auditExpiry(x *logpb.AuditEntry) int64 {
	if x == nil {
		return 0
	}
	return x.GetTime()/1000 + auditAge.Milliseconds()
}

func checkAudit(x *logpb.AuditEntry) error {
	if x.GetTime() <= 0 || x.GetId() == "" || x.SizeVT() > maxAuditBytes {
		return fmt.Errorf("audit entry: want a time, an ID and at most %d bytes", maxAuditBytes)
	}
	return nil
}

// putAudit writes an entry of this region.
func (t *txn) putAudit(x *logpb.AuditEntry) (Result, error) {
	if err := checkAudit(x); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}
	return Result{}, t.addAudit(x)
}

// addAudit stores a new entry or its outcome, and writes a row for the destinations, or for all regions if there are
// none.
func (t *txn) addAudit(x *logpb.AuditEntry, destinations ...string) error {
	old := &logpb.AuditEntry{}
	isKnown, err := t.get(auditKey(x), old)
	addsNothing := isKnown && (old.GetIsFinished() || !x.GetIsFinished())
	if err != nil || addsNothing || auditExpiry(x) < t.now {
		return err
	}

	if !isKnown {
		t.s.meta.AuditEntries++
	}
	if err := errors.Join(t.put(auditKey(x), x), t.pruneAudit()); err != nil {
		return err
	}
	return t.addRow(&RecordChanged{x}, destinations...)
}

// pruneAudit removes the oldest entries until the audit log is within its age and count limits.
func (t *txn) pruneAudit() error {
	low, high := []byte{tableAudit}, []byte{tableAudit + 1}
	it, err := engine.NewIter(t.r, low, high)
	if err != nil {
		return fmt.Errorf("read the audit log: %w", err)
	}

	var keys [][]byte
	for ok := it.Last(); ok && len(keys) < maxPruned; ok = it.Prev() {
		at := math.MaxInt64 - int64(binary.BigEndian.Uint64(it.Key()[1:]))
		if t.s.meta.GetAuditEntries() <= maxAuditEntries && auditExpiry(&logpb.AuditEntry{Time: at}) >= t.now {
			break
		}
		keys = append(keys, bytes.Clone(it.Key()))
		t.s.meta.AuditEntries--
	}
	err = engine.CloseScan(t.cleaner, it, len(keys), low, high)

	for _, key := range keys {
		err = errors.Join(err, t.delete(key))
	}
	return err
}
