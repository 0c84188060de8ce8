package state

import (
	"encoding/binary"
	"fmt"
	"math"
	"strconv"

	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Measurements are stored as they were reported: by minute and by reporter. Readers add them up.

// addMeasurements stores what a reporter has measured. Storing the same report again changes nothing.
func (t *txn) addMeasurements(x *logpb.Measurements) (Result, error) {
	if t.receivedAt == 0 {
		return refuse(coded.BadRequest, "measured: not supported in entries of version 1"), nil
	}

	if next := x.GetHeartbeat(); next != nil && t.version >= versionHeartbeats {
		last, err := t.Heartbeat()
		if err != nil {
			return Result{}, err
		}

		// A deposed leader does not know the latest heartbeats, and would report an outage.
		if last.GetAt() != next.GetPrevious() {
			return refuse(coded.WrongPosition, "heartbeat after %d: want it after %d",
				next.GetPrevious(), last.GetAt()), nil
		}
		if x.GetRows() { // the rows could be refused after the heartbeat is stored
			return refuse(coded.BadRequest, "heartbeat: want it without rows"), nil
		}

		if err := t.put([]byte{tableHeartbeat}, next); err != nil {
			return Result{}, err
		}
	}

	reporter := x.GetBy()
	if x.GetRows() {
		next := t.s.meta.GetMeasured()
		if (next != 0 && next != x.GetAfter()+1) || x.GetUpto() < x.GetAfter() || x.GetUpto() > t.s.meta.GetRows() {
			return refuse(coded.WrongPosition, "rows %d to %d: want them to start at row %d and to end by row %d",
				x.GetAfter(), x.GetUpto(), next, t.s.meta.GetRows()), nil
		}
		t.s.meta.Measured = x.GetUpto() + 1
		reporter += strconv.FormatUint(x.GetUpto(), 10)
	}

	for _, m := range x.GetMinutes() {
		if m.GetMinute() < x.GetRemoveBefore() {
			continue
		}
		if err := t.put(minuteKey(m.GetMinute(), reporter), m); err != nil {
			return Result{}, err
		}
	}
	for _, i := range x.GetIncidents() {
		if err := t.put(incidentKey(i.GetStart(), i.GetKind()+"\x00"+i.GetText()+"\x00"+reporter), i); err != nil {
			return Result{}, err
		}
	}

	if x.GetRemoveBefore() <= 0 {
		return Result{}, nil
	}
	if err := t.deleteRange(minuteKey(0, ""), minuteKey(x.GetRemoveBefore(), "")); err != nil {
		return Result{}, fmt.Errorf("remove old minutes: %w", err)
	}
	if err := t.deleteRange(incidentKey(0, ""), incidentKey(x.GetRemoveBefore()*60_000, "")); err != nil {
		return Result{}, fmt.Errorf("remove old incidents: %w", err)
	}
	return Result{}, nil
}

// Heartbeat returns the latest heartbeat, or nil before the first one.
func (r Reader) Heartbeat() (*logpb.Heartbeat, error) {
	h := &logpb.Heartbeat{}
	if found, err := r.get([]byte{tableHeartbeat}, h); !found {
		return nil, err
	}
	return h, nil
}

// Measurements calls minute for each stored minute in [from, upto), in order, and then incident for each incident that
// overlaps that time, and each earlier removal of a region, whose effect lasts. from and upto are minutes since 1970.
func (r Reader) Measurements(
	from, upto int64, minute func(*logpb.Minute) error, incident func(*logpb.Incident) error,
) error {
	err := r.scan(minuteKey(max(0, from), ""), minuteKey(upto, ""), func(key, value []byte) (bool, error) {
		m := &logpb.Minute{}
		if err := m.UnmarshalVT(value); err != nil {
			return false, fmt.Errorf("minute %x: %w", key, err)
		}
		return true, minute(m)
	})
	if err != nil {
		return err
	}

	end := incidentKey(min(upto, math.MaxInt64/60_000)*60_000, "")
	return r.scan(incidentKey(0, ""), end, func(key, value []byte) (bool, error) {
		i := &logpb.Incident{}
		if err := i.UnmarshalVT(value); err != nil {
			return false, fmt.Errorf("incident %x: %w", key, err)
		}
		if max(i.GetStart(), i.GetEnd())/60_000 < from && i.GetKind() != slo.KindRemoval {
			return true, nil
		}
		return true, incident(i)
	})
}

func minuteKey(minute int64, by string) []byte { return timeKey(tableMinute, minute, by) }

func incidentKey(start int64, what string) []byte { return timeKey(tableIncident, start, what) }

// timeKey returns a key that sorts by a time since 1970.
func timeKey(table byte, at int64, rest string) []byte {
	return append(binary.BigEndian.AppendUint64([]byte{table}, uint64(max(0, at))), rest...)
}
