package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Measurements of rows continue where the previous ones ended, so that each row counts once. Old ones are removed.
func TestMeasurementsCountEachRowOnce(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.sites[0]
	room := aa.room("a0", "a1")
	aa.say(room, "a0", "hello")
	aa.say(room, "a0", "again")
	write := func(m *logpb.Measurements) *coded.Error {
		return aa.apply(&logpb.Entry{ReceivedAt: 1, Commands: []*logpb.Command{{Measurements: m}}})[0].Refusal
	}
	rows := func(after, upto uint64, minutes ...int64) *logpb.Measurements {
		m := &logpb.Measurements{Rows: true, After: after, Upto: upto}
		for _, at := range minutes {
			m.Minutes = append(m.Minutes, &logpb.Minute{Minute: at})
		}
		return m
	}
	kept := func() (minutes, incidents []int64) {
		require.NoError(t, aa.Measurements(0, 100, func(m *logpb.Minute) error {
			minutes = append(minutes, m.GetMinute())
			return nil
		}, func(i *logpb.Incident) error {
			incidents = append(incidents, i.GetEnd())
			return nil
		}))
		return minutes, incidents
	}
	require.Nil(t, write(rows(1, 2, 10, 11)), "the first may begin anywhere")
	require.Equal(t, coded.WrongPosition, write(rows(1, 2, 10, 11)).Code, "it came twice")
	require.Equal(t, coded.WrongPosition, write(rows(2, 9, 11)).Code, "rows that are not there")
	require.Nil(t, write(rows(2, 3, 11)))
	minutes, _ := kept()
	require.Equal(t, []int64{10, 11, 11}, minutes)

	own := &logpb.Measurements{By: "aa-1", Minutes: []*logpb.Minute{{Minute: 11}}, Incidents: []*logpb.Incident{{Start: 11 * 60_000, End: 1, Kind: "drain"}}}
	require.Nil(t, write(own))
	own.Incidents[0].End = 2
	require.Nil(t, write(own))
	minutes, incidents := kept()
	require.Equal(t, []int64{10, 11, 11, 11}, minutes, "the same twice counts once")
	require.Equal(t, []int64{2}, incidents, "the latest word counts")

	require.Nil(t, write(&logpb.Measurements{RemoveBefore: 11}))
	minutes, _ = kept()
	require.Equal(t, []int64{11, 11, 11}, minutes)
	require.Nil(t, write(&logpb.Measurements{RemoveBefore: 12}))
	minutes, incidents = kept()
	require.Empty(t, minutes)
	require.Empty(t, incidents)
}

func TestHeartbeatOfADeposedLeaderRecordsNoOutage(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.sites[0]
	beat := func(previous, at int64) *coded.Error {
		m := &logpb.Measurements{
			Heartbeat: &logpb.Heartbeat{At: at, Previous: previous},
			Incidents: []*logpb.Incident{{Start: previous, End: at}},
		}
		return aa.apply(&logpb.Entry{ReceivedAt: 1, Commands: []*logpb.Command{{Measurements: m}}})[0].Refusal
	}
	require.Nil(t, beat(0, 1000))
	require.Nil(t, beat(1000, 5*60_000))
	require.Equal(t, coded.WrongPosition, beat(1000, 6*60_000).Code)

	var ends []int64
	require.NoError(t, aa.Measurements(3, 100, nil, func(i *logpb.Incident) error {
		ends = append(ends, i.GetEnd())
		return nil
	}))
	require.Equal(t, []int64{5 * 60_000}, ends, "an incident that began before the period, and lasted into it")

	aa.version, aa.meta.Version = 3, 3
	require.Nil(t, beat(7, 8), "as in a released binary")
	last, err := aa.Heartbeat()
	require.NoError(t, err)
	require.Equal(t, int64(5*60_000), last.GetAt())
}
