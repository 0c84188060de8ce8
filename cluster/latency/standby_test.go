package latency

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/peers"
)

func TestEventsThatAStandbyDeliveredAreNotCounted(t *testing.T) {
	// Times are relative to when a backlog arrives, which was accepted 40 s earlier.
	type answer struct {
		isActive bool
		since    time.Duration // of the decision; 0 if there is none
		silent   time.Duration // since when the standby is silent; 0 if it isn't
	}
	const s = time.Second
	for name, c := range map[string]struct {
		before, after []answer
		want          int
	}{
		"it serves":                   {before: []answer{{isActive: true, since: -50 * s}}},
		"the users have returned":     {before: []answer{{since: -s}}},
		"they returned earlier":       {after: []answer{{since: -50 * s}}, want: 1},
		"its first answer is late":    {after: []answer{{isActive: true, since: -50 * s}}},
		"its last answer is stale":    {before: []answer{{since: -90 * s}}, after: []answer{{since: s}}},
		"it never answers":            {want: 1},
		"it has just been set up":     {after: []answer{{}, {since: s}}, want: 1},
		"it was lost while it serves": {before: []answer{{isActive: true, since: -90 * s, silent: -50 * s}}, want: 1},
	} {
		t.Run(name, func(t *testing.T) {
			clocktest.Bubble(t, func(t *testing.T) {
				d := newTestCollector(t, "a")
				arrival := d.now
				wait := func(duration time.Duration, answers []answer) int {
					for _, a := range answers {
						info := peers.Info{IsKnown: true, AnsweredAt: time.Now()}
						if a.since != 0 {
							since := arrival.Add(a.since).UnixMilli()
							info.Failovers = []*logpb.Failover{{Region: "us-east", Active: a.isActive, Since: since}}
						}
						if a.silent != 0 {
							info.SilentSince = arrival.Add(a.silent)
						}
						d.recorder.standby.update("us-east", info)
					}
					time.Sleep(duration) // virtual time
					d.now = d.now.Add(duration)
					times, _ := d.counted()
					return len(times)
				}
				d.recorder.standby.update("us-east", peers.Info{})
				wait(s, c.before)

				acceptedAt := arrival.Add(-40 * s).UnixMicro()
				trace := &logpb.DeliveryTrace{AcceptedAt: acceptedAt, Commit: 1, Link: 1, Write: 1}
				d.addRows([]*state.Row{{Change: &state.EventAdded{Event: &event.Event{Origin: "eu.1"}, Trace: trace}}})
				d.tell("a", 100, d.now.UnixMicro())
				require.Zero(t, wait(s, nil), "it waits for the standby")
				require.Equal(t, c.want, wait(s, c.after)+wait(MaxDelivery, nil))
				require.EqualValues(t, 101, d.countedUpTo)
			})
		})
	}
}

func TestLongTakeoverIsRecordedDayByDay(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		rec := newTally(t)
		l := takeoverLog{recorder: rec, ongoing: make(map[takeover]takeoverRecord)}
		for lasted := time.Hour; lasted < 30*time.Hour; lasted += time.Hour {
			l.update(map[takeover]time.Duration{{"eu-west", "ap-south"}: lasted})
			time.Sleep(time.Hour) // virtual time
		}
		l.update(nil)

		require.Len(t, rec.incidents, 2)
		first, second := rec.incidents[0], rec.incidents[1]
		require.Equal(t, "standby eu-west serving the users of ap-south", first.Text)
		require.Equal(t, maxTakeoverRecord, first.ended.Sub(first.began))
		require.Equal(t, first.ended, second.began)
		require.Equal(t, 30*time.Hour, second.ended.Sub(first.began))
	})
}
