package audit

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state/internal/kv"
)

// Table has the entries: inverted time in Unix microseconds, ID -> AuditEntry.
const Table = '7'

const (
	// MaxAge is how long the audit log keeps an entry, and MaxEntries how many it keeps.
	MaxAge     = 400 * 24 * time.Hour
	MaxEntries = 500_000
	// MaxEntryBytes bounds an entry.
	MaxEntryBytes = 8 << 10
	// maxPruned is how many entries one call of Prune removes.
	maxPruned = 100
)

// Key returns the key of an entry. The latest entry sorts first.
func Key(x *logpb.AuditEntry) []byte {
	return kv.TimeKey(Table, math.MaxInt64-x.GetTime(), x.GetId())
}

// Expiry returns when an entry may be removed, in Unix milliseconds, or 0 for nil.
func Expiry(x *logpb.AuditEntry) int64 {
	if x == nil {
		return 0
	}
	return x.GetTime()/1000 + MaxAge.Milliseconds()
}

// Check returns an error if an entry is incomplete or too large.
func Check(x *logpb.AuditEntry) error {
	if x.GetTime() <= 0 || x.GetId() == "" || x.SizeVT() > MaxEntryBytes {
		return fmt.Errorf("audit entry: want a time, an ID and at most %d bytes", MaxEntryBytes)
	}
	return nil
}

// Add stores a new entry or its outcome, and writes a row for the destinations, or for all regions if there are
// none.
func Add(t kv.Txn, x *logpb.AuditEntry, destinations ...string) error {
	old := &logpb.AuditEntry{}
	isKnown, err := t.Get(Key(x), old)
	addsNothing := isKnown && (old.GetIsFinished() || !x.GetIsFinished())
	if err != nil || addsNothing || Expiry(x) < t.Now() {
		return err
	}

	if !isKnown {
		t.Meta().AuditEntries++
	}
	if err := errors.Join(t.Put(Key(x), x), Prune(t)); err != nil {
		return err
	}
	return t.Replicate(x, destinations...)
}

// Prune removes the oldest entries until the audit log is within its age and count limits.
func Prune(t kv.Txn) error {
	var keys [][]byte
	err := t.ScanBackward([]byte{Table}, []byte{Table + 1}, func(key, _ []byte) (more bool, _ error) {
		at := math.MaxInt64 - int64(binary.BigEndian.Uint64(key[1:]))
		if t.Meta().GetAuditEntries() <= MaxEntries && Expiry(&logpb.AuditEntry{Time: at}) >= t.Now() {
			return false, nil
		}
		keys = append(keys, bytes.Clone(key))
		t.Meta().AuditEntries--
		return len(keys) < maxPruned, nil
	})

	for _, key := range keys {
		err = errors.Join(err, t.Delete(key))
	}
	return err
}
