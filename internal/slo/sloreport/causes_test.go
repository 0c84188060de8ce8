package sloreport

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo"
)

// scene is a record that a test writes as nodes do. Its times are seconds since 06:50.
type scene struct {
	*slo.Aggregator
}

var eastToWest = Pair{"us-east", "eu-west"}

func newScene() *scene {
	s := &scene{Aggregator: slo.NewAggregator()}
	s.SlowAbove = func(string) time.Duration { return 30 * time.Millisecond }
	return s
}

func sceneTime(second int) time.Time {
	return morning.Add(time.Duration(second)*time.Second - 10*time.Minute)
}

func (s *scene) deliver(p Pair, n, second int, took time.Duration, stage string) {
	for range n {
		s.Add(sceneTime(second), p.From, p.To, 0, slo.Timing{What: slo.Delivery, Time: took, Stage: stage})
	}
}

// report returns the report with incidents that are diagnosed already.
func (s *scene) report(t *testing.T, incidents ...Incident) *Report {
	return reportWith(t, s.Drain(), incidents...)
}

func reportWith(t *testing.T, aggregates []slo.Aggregate, incidents ...Incident) *Report {
	o, err := config.LoadObjectives("")
	require.NoError(t, err)
	b := New(Config{Objectives: o, From: morning.Add(-time.Hour), To: morning})
	for _, m := range slo.Pack(aggregates) {
		stored, err := slo.Unpack(m)
		require.NoError(t, err)
		require.NoError(t, b.Add(stored))
	}
	r := b.Report()
	r.Incidents, r.Summary = incidents, Summary{}
	slices.SortStableFunc(r.Incidents, func(a, b Incident) int { return b.Start.Compare(a.Start) })
	b.explain(r)
	writable(t, r)
	return r
}

func incidentIn(region, kind, text string, from, to int) Incident {
	end := sceneTime(to)
	return Incident{Start: sceneTime(from), End: &end, Region: region, Kind: kind, Text: text}
}

func linkIncident(p Pair, kind string, from, to int) Incident {
	i := incidentIn(p.To, kind, "link "+p.From+" to "+p.To+" down", from, to)
	i.Peer = p.From
	return i
}

func causeTexts(r *Report) []string {
	var all []string
	for _, c := range r.Causes {
		all = append(all, strings.ReplaceAll(c.Text, "\u00a0", " "))
	}
	return all
}

func TestLinkCutGetsItsShareOfLateMessages(t *testing.T) {
	s := newScene()
	s.deliver(eastToWest, 1000, 0, 40*time.Millisecond, slo.Link)
	s.deliver(eastToWest, 8, -180, 400*time.Millisecond, slo.Commit)
	for second := 10; second < 33; second++ {
		s.deliver(eastToWest, 4, second, time.Duration(49-second)*time.Second, slo.Link)
	}
	r := s.report(t, linkIncident(Pair{"eu-west", "us-east"}, slo.KindLinkDown, 9, 49),
		linkIncident(eastToWest, slo.KindLinkDown, 10, 49), linkIncident(eastToWest, slo.KindDetour, 48, 55),
		incidentIn("eu-west", slo.KindElection, "election", 20, 20))
	require.Equal(t, []string{
		"92% of late messages: link us-east to eu-west down for 39 s at 06:50",
		"8% of late messages: slow commits in us-east",
	}, causeTexts(r))
	require.Equal(t, []Effect{{What: LateMessages, Bad: 92, Share: .92}}, r.Causes[0].Effects)
	require.Len(t, r.Causes[0].Consequences, 2)
	require.InDelta(t, 1, r.Causes[0].Share+r.Causes[1].Share, .001)
	require.Contains(t, r.Summary.Text, "not met, and 92% of late messages had one cause: link us-east to eu-west down")
	require.InEpsilon(t, 37_000, *r.Summary.P99MS, .03)
	require.Equal(t, find(t, r, "between-regions-slowest", eastToWest).BudgetLeft, *r.Summary.BudgetLeft)
	require.Len(t, r.Timeline, 60)
	require.Equal(t, Interval{Start: sceneTime(0), Messages: 1092, Late: 92}, r.Timeline[50])
}

func TestIncidentGetsOnlyMessagesThatItCouldHaveDelayed(t *testing.T) {
	cut := linkIncident(eastToWest, slo.KindLinkDown, 10, 20)
	database := incidentIn("eu-west", slo.KindDatabase, "", 0, 60)
	down := incidentIn("eu-west", slo.KindNodeDown, "", 10, 500)
	for name, test := range map[string]struct {
		incident Incident
		pair     Pair
		second   int
		took     time.Duration
		stage    string
		isBlamed bool
	}{
		"during a cut":               {cut, eastToWest, 12, 8 * time.Second, slo.Link, true},
		"before it was noticed":      {cut, eastToWest, 5, 15 * time.Second, slo.Link, true},
		"earlier in the minute":      {cut, eastToWest, 2, time.Second, slo.Link, false},
		"later in the minute":        {cut, eastToWest, 40, time.Second, slo.Link, false},
		"on another link":            {cut, Pair{"ap-south", "eu-west"}, 12, time.Second, slo.Link, false},
		"in another stage":           {cut, eastToWest, 12, time.Second, slo.Commit, false},
		"much longer than the cut":   {cut, eastToWest, 12, 5 * time.Minute, slo.Link, false},
		"without the database":       {database, eastToWest, 12, time.Second, "", false},
		"as a node goes down":        {down, eastToWest, 12, time.Second, "", true},
		"long after a node has gone": {down, eastToWest, 99, time.Second, "", false},
	} {
		s := newScene()
		s.deliver(test.pair, 10, test.second, test.took, test.stage)
		causes := s.report(t, test.incident).Causes
		require.Len(t, causes, 1, name)
		require.Equal(t, test.isBlamed, causes[0].Incident != nil, name)
	}
}

func TestLinkThatFailsBothWaysIsOneCause(t *testing.T) {
	s, back := newScene(), Pair{"eu-west", "us-east"}
	s.deliver(eastToWest, 10, 12, 8*time.Second, slo.Link)
	s.deliver(back, 10, 12, 8*time.Second, slo.Link)
	r := s.report(t, linkIncident(eastToWest, slo.KindLinkDown, 10, 20), linkIncident(back, slo.KindLinkDown, 11, 20))
	require.Equal(t, []string{"100% of late messages: link between eu-west and us-east down for 10 s at 06:50"},
		causeTexts(r))
}

func TestConsequencesFailuresAndWaitsGoToTheFault(t *testing.T) {
	s, east := newScene(), Pair{"us-east", "us-east"}
	s.deliver(east, 10, 22, 2*time.Second, slo.Commit) // after the node is back, but before the election
	for range 30 {
		s.AddFailure(sceneTime(11), "us-east", "us-east", slo.Send)
		s.Add(sceneTime(10), "us-east", "us-east", 0, slo.Timing{What: slo.Wait, Time: 12 * time.Second})
	}
	s.AddFailure(sceneTime(50), "us-east", "us-east", slo.Send)
	r := s.report(t, incidentIn("us-east", slo.KindNodeHung, "node us-east-1 unresponsive", 10, 15),
		incidentIn("us-east", slo.KindNoLeader, "no leader", 11, 24),
		incidentIn("us-east", slo.KindElection, "", 24, 24))
	require.Len(t, r.Causes, 2)
	require.Equal(t, slo.KindNodeHung, r.Causes[0].Incident.Kind)
	require.Len(t, r.Causes[0].Consequences, 2)
	require.ElementsMatch(t, []Effect{{FailedRequests, 30, .968}, {LongWaits, 30, 1}, {LateMessages, 10, 1}},
		r.Causes[0].Effects)
	require.Equal(t, "3% of failed requests: no known cause in us-east", r.Causes[1].Text)
}

func TestLeadNamesLongWaitsEvenIfNoObjectiveIsMissed(t *testing.T) {
	s := newScene()
	s.deliver(Pair{"us-east", "us-east"}, 100, 0, time.Millisecond, "")
	for range 30 {
		s.Add(sceneTime(10), "us-east", "us-east", 0, slo.Timing{What: slo.Wait, Time: 40 * time.Second})
	}
	r := s.report(t, incidentIn("us-east", slo.KindNodeCutOff, "node us-east-1 cut off", 10, 50))
	require.Contains(t, r.Summary.Text, "; clients reported 30 long waits: node us-east-1 cut off for 40\u00a0s")
}

func TestWaitsOfALoneUserNameAnIncidentButSpendNothing(t *testing.T) {
	s := newScene()
	s.deliver(Pair{"us-east", "us-east"}, 100, 0, time.Millisecond, "")
	for _, second := range []int{10, 11, 12, 50} {
		s.Add(sceneTime(second), "us-east", "us-east", 0, slo.Timing{What: slo.ReportedWait(""), Time: 2 * time.Second})
	}
	r := s.report(t, incidentIn("us-east", slo.KindNodeDown, "node us-east-1 down", 10, 20))
	require.Len(t, r.Causes, 1)
	require.Equal(t, "node us-east-1 down", r.Causes[0].Incident.Text)
	require.Equal(t, []Effect{{ReportedWaits, 3, .75}}, r.Causes[0].Effects)
	require.Zero(t, r.Causes[0].Share)
}

func TestDowntimeIsDividedAmongOutages(t *testing.T) {
	r := &Report{From: morning.Add(-time.Hour), To: morning, Incidents: []Incident{
		incidentIn("us-east", slo.KindOutage, "region us-east down", 300, 310),
		incidentIn("us-east", slo.KindOutage, "region us-east down", 0, 40),
	}, Objectives: []Result{{
		Name: "availability", Measure: config.Availability, Pair: Pair{"us-east", "us-east"}, State: Spent,
		Target: .999, Hours: 1, Events: 1000, Bad: 50, BudgetLeft: -49,
	}}}
	New(Config{Objectives: &config.Objectives{}, From: r.From, To: r.To}).explain(r)
	require.Equal(t, []string{
		"80% of downtime: region us-east down for 40 s at 06:50",
		"20% of downtime: region us-east down for 10 s at 06:55",
	}, causeTexts(r))
	require.InDelta(t, .95, *r.Summary.Availability, 1e-9)
}

// Released binaries record neither the second nor, above 10 s, the delay.
func TestRecordsOfReleasedBinariesAreAttributedByMinute(t *testing.T) {
	all := cells(sceneTime(0), "us-east", "eu-west", 90, 45*time.Millisecond).Aggregates
	commit := cells(sceneTime(0), "us-east", "eu-west", 0, 41*time.Millisecond).Aggregates[0]
	commit.What = slo.Commit
	r := reportWith(t, append(all, commit), linkIncident(eastToWest, slo.KindLinkDown, 10, 49))
	require.Equal(t, []string{"100% of late messages: link us-east to eu-west down for 39 s at 06:50"}, causeTexts(r))
	require.Empty(t, r.Worst[0].Slowest)
	require.Equal(t, "over 10\u00a0s", formatPercentile(r.Summary.P99MS))
}

func TestSmallLossesKeepTheirCountWhenMerged(t *testing.T) {
	a := account{Pair: eastToWest, stage: slo.Link}
	b := &Builder{}
	for _, n := range []float64{1, 9, 2, 8} {
		b.losses = append(b.losses, loss{account: a, count: n, start: morning})
	}
	b.mergeSmallLosses()
	require.Equal(t, []loss{
		{account: a, count: 9, start: morning}, {account: a, count: 8, start: morning}, {account: a, count: 3},
	}, b.losses)
}

func TestSmallSamplesAreJudgedOnlyIfPlainlyMissed(t *testing.T) {
	for _, test := range []struct {
		late, events int
		state        State
		isTooFew     bool
	}{
		{0, 41, Met, true},
		{2, 41, NoData, true},
		{3, 41, Spent, false},
		{30, 41, Spent, false},
		{1, 1000, Met, false},
		{2, 1000, Spent, false},
	} {
		s := newScene()
		for _, p := range []Pair{{"us-east", "us-east"}, {"eu-west", "eu-west"}, {"eu-west", "us-east"}} {
			s.deliver(p, 100, 0, time.Millisecond, "")
		}
		s.deliver(eastToWest, test.events-test.late, 0, 40*time.Millisecond, "")
		s.deliver(eastToWest, test.late, 0, time.Second, "")
		r := s.report(t)
		o := find(t, r, "between-regions-slowest", eastToWest)
		require.Equal(t, []any{test.state, test.isTooFew}, []any{o.State, o.TooFew}, test)
		require.Equal(t, test.state != Spent, r.CheckGate(100) == nil, test)
		require.Equal(t, test.state != Spent, strings.Contains(r.Summary.Text, "too few events to judge"), test)
	}
}

func TestEveryReportListsTheSameObjectives(t *testing.T) {
	list := func(late Pair, request string) (names []string, verdict string) {
		s := newScene()
		s.deliver(late, 50, 0, time.Second, "")
		s.Add(sceneTime(0), "us-east", "us-east", 0, slo.Timing{What: request})
		s.Add(sceneTime(0), "us-east", "us-east", 0, slo.Timing{What: slo.Send})
		r := s.report(t)
		for _, o := range r.InOrder() {
			names = append(names, o.Name+" "+o.Pair.String())
		}
		return names, r.Verdict()
	}
	names, verdict := list(eastToWest, slo.Send)
	otherNames, otherVerdict := list(Pair{"eu-west", "us-east"}, slo.Resume)
	require.Equal(t, names, otherNames)
	require.Equal(t, verdict, otherVerdict)
}
