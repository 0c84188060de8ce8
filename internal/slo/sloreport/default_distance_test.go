package sloreport

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo"
)

func TestEveryPairHasAnObjectiveByDefault(t *testing.T) {
	s := newScene()
	for _, region := range manyRegions(16) {
		s.deliver(Pair{region, region}, 1, 0, time.Millisecond, "")
	}
	s.deliver(Pair{"sa-east", "ap-east"}, 100, 0, 25*time.Second, slo.Link)
	r := s.report(t)
	require.Empty(t, r.NoObjective)
	require.Contains(t, htmlOf(t, r), `<td class="bad" title="sa-east → ap-east: `)
	require.Contains(t, r.Summary.Text, "Main cause: slow replication from sa-east to ap-east")
	require.Contains(t, markdownOf(t, r), "Thresholds are lenient for 234 pairs")
}

func TestUnlistedPairWithoutMessagesPassesTheGate(t *testing.T) {
	s := newScene()
	for _, pair := range []Pair{{"a", "a"}, {"b", "b"}, {"a", "b"}} {
		s.deliver(pair, 1000, 0, time.Millisecond, "")
	}
	r := s.report(t)
	require.Equal(t, NoData, find(t, r, "between-regions", Pair{"b", "a"}).State)
	require.NoError(t, r.CheckGate(100))
}

func TestFileWithoutADefaultLeavesUnlistedPairsWithoutAnObjective(t *testing.T) {
	o, err := config.LoadObjectives("")
	require.NoError(t, err)
	o.DefaultOneWay = 0
	r, err := makeReport(Config{Objectives: o, From: morning.Add(-time.Hour), To: morning},
		cells(morning.Add(-time.Minute), "a", "b", 0, time.Second))
	require.NoError(t, err)
	require.Equal(t, []Pair{{"a", "b"}, {"b", "a"}}, r.NoObjective)
	require.Contains(t, r.Notes(), Note{false,
		"No objective for a → b, b → a: add default_one_way or a one_way latency to the objectives file."})
}
