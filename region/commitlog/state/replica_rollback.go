package state

import (
	"cmp"
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// A log whose disks were replaced by an earlier copy has its old origin, and would issue the same event IDs and row
// numbers again. Only a reader that has seen the lost rows can detect that. Row numbers aren't enough, because the log
// soon grows past its old end.
//
// So each leadership draws a random ID, its tenure, and the log records where each tenure began: 25 bytes for each
// election, which are never removed. A reader's position names the tenure in which it has read. If the log lacks that
// tenure, or the tenure ended before the reader's row, the log was rolled back. It then refuses everything until it is
// recovered with a new origin.
//
// The log also fails to recognize the database's position after a second copy of the disks has written to the database.
// So the database also keeps its latest tenures, which show at which row the two histories diverge. A log that has
// issued no event ID since that row can be recovered. A node that resumes from a machine snapshot that includes memory
// continues its tenure, so its rows up to there may differ too: each tenure therefore also records the time of the last
// event before it.

// maxTenures is how many tenures Reader.Tenures returns, and tenureBytes the size of each.
const maxTenures, tenureBytes = 32, 24

// tenureRandomBits is how many of a tenure's lowest bits are random. The other bits hold its start time, in Unix
// milliseconds.
const tenureRandomBits = 20

// NextTenure returns a tenure for a new leader. It sorts after every tenure in the state.
func (s *State) NextTenure(now time.Time) uint64 {
	start := max(uint64(max(0, now.UnixMilli())), s.Tenure()>>tenureRandomBits+1)
	return start<<tenureRandomBits | rand.Uint64N(1<<tenureRandomBits) //nolint:gosec // only has to differ from others
}

// Tenure returns the tenure of the latest entry that was applied, or 0 if no entry has had a tenure yet. Together with
// any row that the caller has read earlier, it makes a valid position.
func (s *State) Tenure() uint64 { return s.tenure.Load() }

// Rollback returns the evidence that the log was rolled back, or nil. The caller must not change it.
func (s *State) Rollback() *logpb.Rollback { return s.rollback.Load() }

func tenureKey(tenure uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{tableTenure}, tenure)
}

// Tenures returns the latest tenures up to and including upto, for a PositionCheck. Each is an encoded tenureStart.
func (r Reader) Tenures(upto uint64) (list []byte, err error) {
	err = r.scan(tenureKey(0), tenureKey(upto+1), func(key, value []byte) (bool, error) {
		var item [tenureBytes]byte // earlier versions store no time
		copy(item[:], slices.Concat(key[1:], value))
		list = append(list, item[:]...)
		list = list[max(0, len(list)-maxTenures*tenureBytes):]
		return true, nil
	})
	return list, err
}

// tenureStart is an item of Reader.Tenures.
type tenureStart struct {
	id        uint64
	after     uint64 // the last row before the tenure
	eventTime uint64 // the time of the last event before the tenure, or 0 if unknown
}

// tenuresOf returns the tenures of a position. It returns nil if they don't lead up to the position, because an earlier
// release has advanced the position since.
func tenuresOf(x *logpb.PositionCheck) (all []tenureStart) {
	for b := x.GetTenures(); len(b) >= tenureBytes; b = b[tenureBytes:] {
		all = append(all, tenureStart{
			id:        binary.BigEndian.Uint64(b),
			after:     binary.BigEndian.Uint64(b[8:]),
			eventTime: binary.BigEndian.Uint64(b[16:]),
		})
	}

	if len(all) == 0 || all[len(all)-1].id != x.GetTenure() {
		return nil
	}
	return all
}

// recordIssuedID records that the log is issuing an event ID.
func (t *txn) recordIssuedID() {
	t.s.meta.TenureOfLastEvent = t.s.meta.GetTenure()
	if t.version >= versionSecondCopies {
		t.s.meta.RowOfLastEvent = t.s.meta.GetRows() + 1
		t.s.meta.TimeOfLastEvent = t.now
	}
}

// beginTenure records the tenure of an entry, if it is new.
func (t *txn) beginTenure(tenure uint64) error {
	if t.version < versionTenures || tenure <= t.s.meta.GetTenure() {
		return nil
	}

	if t.s.meta.GetTenure() == 0 && t.s.meta.GetRows() > 0 {
		t.s.meta.TenureOfUpgrade = tenure
	}
	t.s.meta.Tenure = tenure

	start := binary.BigEndian.AppendUint64(nil, t.s.meta.GetRows())
	if t.version >= versionSecondCopies {
		start = binary.BigEndian.AppendUint64(start, uint64(t.s.meta.GetTimeOfLastEvent()))
	}
	return t.set(tenureKey(tenure), start)
}

// checkPosition records a rollback if a reader has a position that this log has never been at.
func (t *txn) checkPosition(x *logpb.PositionCheck) (Result, error) {
	meta := t.s.meta
	if !SameLog(x.GetOrigin(), t.origin()) {
		return Result{}, nil
	}

	isKnown, end, next, err := t.findTenure(x.GetTenure())
	if err != nil {
		return Result{}, err
	}
	if isKnown && x.GetRow() <= end {
		return Result{}, nil
	}

	if next == meta.GetTenureOfUpgrade() { // the copy may have run at an earlier version before
		next = 0
	}
	r := &logpb.Rollback{
		Reader:    x.GetReader(),
		Since:     int64(next >> tenureRandomBits),
		HasEvents: meta.GetTenureOfLastEvent() >= next,
	}
	if !isKnown && t.version >= versionSecondCopies {
		if err := t.compareTenures(tenuresOf(x), r); err != nil {
			return Result{}, err
		}
	}

	meta.Rollback = r
	return refuseForRollback(r), nil
}

// findTenure reports whether the log knows a tenure. It also returns the tenure's last row, and the next tenure or 0. A
// reader from a release without tenures sends 0, which stands for the whole log.
func (t *txn) findTenure(id uint64) (isKnown bool, end, next uint64, err error) {
	end = t.s.meta.GetRows()
	if id == 0 {
		return true, end, 0, nil
	}

	err = t.scan(tenureKey(id), []byte{tableTenure + 1}, func(key, value []byte) (bool, error) {
		if tenure := binary.BigEndian.Uint64(key[1:]); tenure != id {
			next = tenure
			end = binary.BigEndian.Uint64(value)
			return false, nil
		}
		isKnown = true
		return true, nil
	})
	return isKnown, end, next, err
}

// compareTenures refines r using the tenures of the reader's history, if this log shares one of them.
func (t *txn) compareTenures(theirs []tenureStart, r *logpb.Rollback) error {
	for i := len(theirs) - 1; i > 0; i-- {
		shared := theirs[i-1].id
		other := theirs[i]
		isKnown, end, next, err := t.findTenure(shared)
		if err != nil {
			return err
		}
		if !isKnown {
			continue
		}

		if next == 0 && end < other.after { // a restored memory snapshot continued the tenure from an unknown row
			r.Since = 0
			r.HasEvents = true
			return nil
		}

		// A copy leaves the shared tenure at an earlier row than the original or, at the same row, at a later time.
		isOriginal := end > other.after || (end == other.after && next < other.id)
		if isOriginal {
			next = other.id
		}
		r.IsSecondCopy = isOriginal
		r.Since = int64(next >> tenureRandomBits)

		meta := t.s.meta
		tenure := meta.GetTenureOfLastEvent()
		row := cmp.Or(meta.GetRowOfLastEvent(), end)
		isUnknownToThem := row > other.after || (isOriginal && uint64(meta.GetTimeOfLastEvent()) != other.eventTime)
		r.HasEvents = tenure > shared || (tenure == shared && isUnknownToThem)
		return nil
	}
	return nil
}

// refuseForRollback returns the result of any request to a log that was rolled back. Clients retry their requests, so
// that the recovered log gets them.
func refuseForRollback(r *logpb.Rollback) Result {
	return refuse(coded.BacklogFull, "%s", DescribeRollback(r))
}

// DescribeRollback says what has happened to a shard, for operators.
func DescribeRollback(r *logpb.Rollback) string {
	if r.GetIsRemoved() {
		return "this commit log was removed from its deployment as lost, and its users have other homes"
	}

	started := ""
	if r.GetSince() != 0 {
		started = ", which started at " + time.UnixMilli(r.GetSince()).UTC().Format(time.DateTime) + " UTC"
	}

	if r.GetIsSecondCopy() {
		return "a second copy of its disk" + started + ", has written to " + r.GetReader()
	}
	return "its disk was rolled back to an earlier copy" + started + ": " + r.GetReader() +
		" has read rows that the commit log no longer has"
}
