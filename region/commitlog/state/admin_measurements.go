package state

import (
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state/internal/measurements"
)

// addMeasurements stores what a reporter has measured.
func (t *txn) addMeasurements(x *logpb.Measurements) (Result, error) {
	if t.receivedAt == 0 {
		return refuse(coded.BadRequest, "measured: not supported in entries of version 1"), nil
	}
	return resultOf(measurements.Add(t.forFeature(), x, t.version >= versionHeartbeats))
}

// Heartbeat returns the latest heartbeat, or nil before the first one.
func (r Reader) Heartbeat() (*logpb.Heartbeat, error) {
	return measurements.Heartbeat(featureReader{r})
}

// Measurements visits the stored minutes from one minute since 1970 up to another, and their incidents, as
// measurements.Read does.
func (r Reader) Measurements(
	from, upto int64, minute func(*logpb.Minute) error, incident func(*logpb.Incident) error,
) error {
	return measurements.Read(featureReader{r}, from, upto, minute, incident)
}
