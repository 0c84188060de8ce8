package measurements

import (
	"fmt"
	"math"
	"strconv"

	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state/internal/kv"
)

// The tables.
const (
	HeartbeatTable = 'H' // -> Heartbeat
	IncidentTable  = 'I' // start, kind, text and reporter -> Incident
	MinuteTable    = 'M' // minute since 1970, reporter -> Minute
)

// Add stores what a reporter has measured. Storing the same report again changes nothing. hasHeartbeats says whether
// the entry's version knows them.
func Add(t kv.Txn, x *logpb.Measurements, hasHeartbeats bool) (*coded.Error, error) {
	if next := x.GetHeartbeat(); next != nil && hasHeartbeats {
		last, err := Heartbeat(t)
		if err != nil {
			return nil, err
		}

		// A deposed leader does not know the latest heartbeats, and would report an outage.
		if last.GetAt() != next.GetPrevious() {
			return coded.Errorf(coded.WrongPosition, "heartbeat after %d: want it after %d",
				next.GetPrevious(), last.GetAt()), nil
		}
		if x.GetRows() { // the rows could be refused after the heartbeat is stored
			return coded.Errorf(coded.BadRequest, "heartbeat: want it without rows"), nil
		}

		if err := t.Put([]byte{HeartbeatTable}, next); err != nil {
			return nil, err
		}
	}

	reporter := x.GetBy()
	if x.GetRows() {
		next := t.Meta().GetMeasured()
		if (next != 0 && next != x.GetAfter()+1) || x.GetUpto() < x.GetAfter() || x.GetUpto() > t.Meta().GetRows() {
			return coded.Errorf(coded.WrongPosition, "rows %d to %d: want them to start at row %d and to end by row %d",
				x.GetAfter(), x.GetUpto(), next, t.Meta().GetRows()), nil
		}
		t.Meta().Measured = x.GetUpto() + 1
		reporter += strconv.FormatUint(x.GetUpto(), 10)
	}

	for _, m := range x.GetMinutes() {
		if m.GetMinute() < x.GetRemoveBefore() {
			continue
		}
		if err := t.Put(minuteKey(m.GetMinute(), reporter), m); err != nil {
			return nil, err
		}
	}
	for _, i := range x.GetIncidents() {
		if err := t.Put(incidentKey(i.GetStart(), i.GetKind()+"\x00"+i.GetText()+"\x00"+reporter), i); err != nil {
			return nil, err
		}
	}

	if x.GetRemoveBefore() <= 0 {
		return nil, nil
	}
	if err := t.DeleteRange(minuteKey(0, ""), minuteKey(x.GetRemoveBefore(), "")); err != nil {
		return nil, fmt.Errorf("remove old minutes: %w", err)
	}
	if err := t.DeleteRange(incidentKey(0, ""), incidentKey(x.GetRemoveBefore()*60_000, "")); err != nil {
		return nil, fmt.Errorf("remove old incidents: %w", err)
	}
	return nil, nil
}

// Heartbeat returns the latest heartbeat, or nil before the first one.
func Heartbeat(r kv.Reader) (*logpb.Heartbeat, error) {
	h := &logpb.Heartbeat{}
	if found, err := r.Get([]byte{HeartbeatTable}, h); !found {
		return nil, err
	}
	return h, nil
}

// Read calls minute for each stored minute in [from, upto), in order, and then incident for each incident that
// overlaps that time, and each earlier removal of a region, whose effect lasts. from and upto are minutes since 1970.
func Read(
	r kv.Reader, from, upto int64, minute func(*logpb.Minute) error, incident func(*logpb.Incident) error,
) error {
	err := r.Scan(minuteKey(max(0, from), ""), minuteKey(upto, ""), func(key, value []byte) (bool, error) {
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
	return r.Scan(incidentKey(0, ""), end, func(key, value []byte) (bool, error) {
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

func minuteKey(minute int64, by string) []byte { return kv.TimeKey(MinuteTable, minute, by) }

func incidentKey(start int64, what string) []byte { return kv.TimeKey(IncidentTable, start, what) }
