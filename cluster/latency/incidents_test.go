package latency

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

func TestGapBetweenHeartbeatsIsAnOutage(t *testing.T) {
	start, rec := time.Unix(1_800_000_000, 0).UTC(), newTally(t)
	leader := &heart{recorder: rec}
	first := leader.next(nil, "us-east.1", start)
	require.Empty(t, first.GetIncidents(), "the region did not exist before")
	after := func(h *heart, origin string, gap time.Duration) []*logpb.Incident {
		m := h.next(first.GetHeartbeat(), origin, start.Add(gap))
		require.Equal(t, start.UnixMilli(), m.GetHeartbeat().GetSince())
		require.Equal(t, start.UnixMilli(), m.GetHeartbeat().GetPrevious())
		return m.GetIncidents()
	}
	require.Empty(t, after(leader, "us-east.1", time.Hour), "the leader's clock was set")
	require.Empty(t, after(&heart{recorder: rec}, "us-east.1", 4*time.Second), "an election")
	require.Equal(t, slo.Incident{
		Start: start.Add(time.Second), End: start.Add(41 * time.Second), Region: "us-east", Kind: slo.KindOutage,
		Text: "region us-east down", Observer: "us-east-1",
	}, slo.UnpackIncident(after(&heart{recorder: rec}, "us-east.1", 41*time.Second)[0]))
	require.Equal(t, slo.KindRecovery, after(&heart{recorder: rec}, "us-east.2", time.Hour)[0].GetKind())
}

func TestLongOutageExpiresDayByDay(t *testing.T) {
	const day = 24 * time.Hour
	now := time.Unix(1_800_000_000, 0)
	parts := (&heart{recorder: newTally(t)}).next(&logpb.Heartbeat{At: 1}, "", now).GetIncidents()
	require.Len(t, parts, int(slo.Retention/day))
	for _, i := range parts {
		require.Equal(t, now.UnixMilli(), i.GetEnd())
		now = now.Add(-day)
		require.Equal(t, now.UnixMilli(), i.GetStart())
	}
}

func TestStaleReplicaReportsOnlyTheOutageThatItHasSeen(t *testing.T) {
	rec, now := newTally(t), time.Unix(1_800_000_000, 0)
	rec.createdAt = time.Now().Add(-time.Hour)
	since := func(ago time.Duration) []*logpb.Incident {
		return rec.presentOutage(&logpb.Heartbeat{At: now.Add(-ago).UnixMilli()}, now)
	}
	require.Empty(t, since(heartbeatInterval))
	require.Equal(t, now.Add(-40*time.Second).UnixMilli(), since(41 * time.Second)[0].GetStart())
	require.WithinDuration(t, now.Add(-time.Hour), time.UnixMilli(since(48 * time.Hour)[0].GetStart()), time.Minute)
}

type fixedHealth struct {
	silent             [2]bool // us-east-2 and us-east-3
	clock, disk        error
	speed              commitlog.DiskSpeed
	nodeLoss, linkLoss []transport.Loss
}

func (h *fixedHealth) Responding() map[string]bool {
	return map[string]bool{"us-east-2": !h.silent[0], "us-east-3": !h.silent[1]}
}
func (h *fixedHealth) ClockError() error              { return h.clock }
func (h *fixedHealth) DiskError() error               { return h.disk }
func (h *fixedHealth) DiskSpeed() commitlog.DiskSpeed { return h.speed }

func TestWatcherNamesWhatIsWrong(t *testing.T) {
	lossTo := func(peer string) []transport.Loss { return []transport.Loss{{To: peer, Since: time.Now()}} }
	for _, test := range []struct {
		health fixedHealth
		checks int
		pause  time.Duration
		want   []string
	}{
		{health: fixedHealth{}, checks: 9},
		{health: fixedHealth{silent: [2]bool{true}}, checks: 2},
		{health: fixedHealth{silent: [2]bool{true}}, checks: 9, want: []string{"node us-east-2 down"}},
		{health: fixedHealth{silent: [2]bool{true, true}}, checks: 3, want: []string{
			"node us-east-2 down", "node us-east-3 down", "node us-east-1 cut off from its region",
		}},
		{health: fixedHealth{clock: errors.New("ahead")}, checks: 1, want: []string{"clock of node us-east-1 wrong"}},
		{health: fixedHealth{disk: errors.New("full")}, checks: 2, want: []string{"disk of node us-east-1 failing"}},
		{health: fixedHealth{speed: commitlog.DiskSpeed{SlowFor: time.Minute}}, checks: 1, want: []string{"disk of node us-east-1 slow"}},
		{health: fixedHealth{nodeLoss: lossTo("us-east-2")}, checks: 3, want: []string{"packet loss from node us-east-1 to node us-east-2"}},
		{health: fixedHealth{linkLoss: lossTo("eu-west")}, checks: 3, want: []string{"link us-east to eu-west losing packets"}},
		{pause: 10 * time.Second, checks: 1, want: []string{"node us-east-1 unresponsive"}},
	} {
		rec, now := newTally(t), time.Now()
		w := &watcher{recorder: rec, health: &test.health, checkedAt: now, conditions: map[slo.Incident]*condition{}}
		w.nodeLoss = func() []transport.Loss { return test.health.nodeLoss }
		w.linkLoss = func() []transport.Loss { return test.health.linkLoss }
		now = now.Add(test.pause)
		for i := range test.checks + 4 {
			if i == test.checks {
				test.health = fixedHealth{}
			}
			now = now.Add(watchInterval)
			w.check(now)
		}
		var got []string
		for _, i := range rec.incidents {
			require.NotZero(t, i.ended, i.Text)
			got = append(got, i.Text)
		}
		require.ElementsMatch(t, test.want, got)
	}
}
