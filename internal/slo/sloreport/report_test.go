package sloreport

import (
	"bytes"
	"flag"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo"
)

var update = flag.Bool("update", false, "write the golden files again")

var morning = time.Date(2026, 12, 23, 7, 0, 0, 0, time.UTC)

// day is one day of three regions, with a slow link in the night. One cell in ten minutes stands for all of them.
func day(t *testing.T) record {
	random := rand.New(rand.NewPCG(1, 2))
	regions := []string{"ap-south", "eu-west", "us-east"}
	o, err := config.LoadObjectives("")
	require.NoError(t, err)
	var record record
	detour := [2]time.Time{morning.Add(-4 * time.Hour), morning.Add(-4*time.Hour + 20*time.Minute)}
	for at := morning.Add(-24 * time.Hour); at.Before(morning); at = at.Add(10 * time.Minute) {
		busy := 30 + int(25*math.Sin(float64(at.Unix())/86400*2*math.Pi))
		cell := func(what, from, to string, sample func() float64) {
			c := slo.Aggregate{Minute: at, What: what, From: from, To: to, Times: slo.NewTimes()}
			if from != to {
				way, _ := o.Distance(from, to)
				c.Skew = way + 2*time.Millisecond
			}
			for range busy {
				require.NoError(t, c.Times.Add(sample()))
			}
			record.Aggregates = append(record.Aggregates, c)
		}
		spread := func(usual float64) func() float64 {
			return func() float64 { return usual * math.Exp(.35*random.NormFloat64()) }
		}
		for _, from := range regions {
			for _, to := range regions {
				way, _ := o.Distance(from, to)
				late := 0.0
				if from == "us-east" && to == "eu-west" && !at.Before(detour[0]) && at.Before(detour[1]) {
					late = .2
				}
				all := func() float64 { return way.Seconds() + late + spread(.006)() }
				cell(slo.Delivery, from, to, all)
				cell(slo.Commit, from, to, spread(.0021))
				if from != to {
					cell(slo.Link, from, to, func() float64 { return way.Seconds() + late + spread(.0008)() })
					cell(slo.Write, from, to, spread(.0022))
				}
				cell(slo.HandOver, from, to, spread(.0009))
			}
			cell(slo.Send, from, from, spread(.003))
			cell(slo.Connect, from, from, spread(.004))
			if from != "ap-south" {
				cell(slo.Resume, from, from, spread(.01))
			}
		}
	}
	record.Incidents = []slo.Incident{
		{ // in the last minutes, so that the JSON has the fields of an incident
			Start: morning.Add(-5 * time.Minute), End: morning.Add(-4 * time.Minute), Region: "eu-west",
			Kind: slo.KindNodeDown, Text: "node eu-west-2 down", Node: "eu-west-2", Observer: "eu-west-1",
		},
		{Start: detour[0].Add(-20 * time.Second), End: detour[1], Region: "eu-west", Kind: "link slow", Text: "us-east: <b>410 ms</b> there and back"},
		{Start: morning.Add(-90 * time.Minute), End: morning.Add(-90*time.Minute + 1400*time.Millisecond), Region: "ap-south", Kind: "election", Text: "ap-south-2 leads shard 0"},
	}
	return record
}

// The three forms of a report: of one day, and for programs of its last minutes.
func TestReportMatchesGoldenFiles(t *testing.T) {
	o, err := config.LoadObjectives("")
	require.NoError(t, err)
	for _, form := range []struct {
		file  string
		since time.Duration
		write func(*Report, io.Writer) error
	}{
		{"day.md", 24 * time.Hour, (*Report).Markdown},
		{"minutes.json", 10 * time.Minute, (*Report).JSON},
	} {
		r, err := makeReport(Config{Objectives: o, From: morning.Add(-form.since), To: morning}, day(t))
		require.NoError(t, err)
		var got bytes.Buffer
		require.NoError(t, form.write(r, &got))
		file := filepath.Join("testdata", form.file)
		if *update {
			require.NoError(t, os.WriteFile(file, got.Bytes(), 0o600))
		}
		want, err := os.ReadFile(file)
		require.NoError(t, err)
		require.True(t, bytes.Equal(want, got.Bytes()), "%s has changed: run the test with -update, and look at the difference", file)
	}
}

// cells returns a minute in which some messages took a time each, and others were lost.
func cells(minute time.Time, from, to string, lost uint64, took ...time.Duration) record {
	c := slo.Aggregate{Minute: minute, What: slo.Delivery, From: from, To: to, Times: slo.NewTimes(), Bad: lost}
	for _, d := range took {
		_ = c.Times.Add(d.Seconds())
	}
	return record{Aggregates: []slo.Aggregate{c}}
}

func find(t *testing.T, r *Report, name string, pair Pair) Result {
	for _, o := range r.Objectives {
		if o.Name == name && o.Pair == pair {
			return o
		}
	}
	require.Fail(t, "no such objective", "%s %s", name, pair)
	return Result{}
}

func make1(t *testing.T, cfg Config, record record) *Report {
	o, err := config.LoadObjectives("")
	require.NoError(t, err)
	cfg.Objectives, cfg.To = o, morning
	if cfg.From.IsZero() {
		cfg.From = morning.Add(-time.Hour)
	}
	r, err := makeReport(cfg, record)
	require.NoError(t, err)
	writable(t, r)
	return r
}

func writable(t *testing.T, r *Report) {
	for _, write := range []func(io.Writer) error{r.HTML, r.Markdown, r.JSON} {
		require.NoError(t, write(io.Discard))
	}
}

// A message that never came is slower than all others.
func TestLostMessagesCountAsSlowest(t *testing.T) {
	pair := Pair{"us-east", "eu-west"}
	took := make([]time.Duration, 98)
	for i := range took {
		took[i] = 40 * time.Millisecond
	}
	r := make1(t, Config{}, cells(morning.Add(-time.Minute), pair.From, pair.To, 2, took...))
	o := find(t, r, "between-regions", pair)
	require.Equal(t, []any{Spent, uint64(100), uint64(2), -1.0}, []any{o.State, o.Events, o.Bad, o.BudgetLeft})
	d := r.Deliveries[slices.IndexFunc(r.Deliveries, func(d Delivery) bool { return d.Pair == pair })]
	require.InEpsilon(t, 40, *d.P90MS, .011)
	require.Nil(t, d.P99MS)
	require.False(t, r.Met)
	require.Len(t, r.Worst, 1)

	r = make1(t, Config{}, cells(morning.Add(-time.Minute), pair.From, pair.To, 3))
	require.Equal(t, Spent, find(t, r, "between-regions", pair).State, "all were lost")
}

func TestMissingMeasurementsFailTheReport(t *testing.T) {
	require.Equal(t, "No data", make1(t, Config{}, record{}).Verdict())
	o, err := config.LoadObjectives("")
	require.NoError(t, err)
	b := New(Config{Objectives: o, From: morning.Add(-time.Hour), To: morning})
	b.AddRegion("us-east", "")
	b.AddRegion("us-west", "")
	b.AddRegion("eu-west", "no answer")
	r := b.Report()
	writable(t, r)
	require.False(t, r.Met)
	require.Equal(t, []string{"eu-west", "us-east", "us-west"}, r.Regions)
	require.Equal(t, NoData, find(t, r, "between-regions", Pair{"us-east", "eu-west"}).State)
	var text []string
	for _, n := range r.Notes() {
		text = append(text, n.Text)
	}
	require.Contains(t, text, "eu-west did not respond, so data for deliveries to it is missing: no answer.")
}

// A report over a longer time than regions record says so.
func TestReportNamesTheEndOfTheRecord(t *testing.T) {
	for days, noted := range map[int]bool{35: false, 60: true} {
		var text strings.Builder
		require.NoError(t, make1(t, Config{From: morning.AddDate(0, 0, -days)}, record{}).Markdown(&text))
		limit := "Regions keep measurements for 35 days, so there is no data before " + morning.AddDate(0, 0, -35).Format("Jan 2 15:04")
		require.Equal(t, noted, strings.Contains(text.String(), limit), text.String())
	}
}

// The window is that of the objective, or the time reported where that is shorter; the latest hours count on their own.
func TestBurnRateCoversItsWindow(t *testing.T) {
	pair := Pair{"us-east", "us-east"}
	record := cells(morning.Add(-5*time.Hour), pair.From, pair.To, 0, slices.Repeat([]time.Duration{time.Millisecond}, 900)...)
	record.Aggregates = append(record.Aggregates, cells(morning.Add(-10*time.Minute), pair.From, pair.To, 0,
		append(slices.Repeat([]time.Duration{time.Millisecond}, 95), slices.Repeat([]time.Duration{time.Second}, 5)...)...).Aggregates...)
	r := make1(t, Config{From: morning.Add(-10 * time.Hour)}, record)
	o := find(t, r, "in-region", pair)
	require.Equal(t, Result{
		Name: "in-region", Title: "In-region p99 latency", Pair: pair, State: Met, Measure: config.InRegion, Target: .99,
		WithinMS: 30, Hours: 10, Events: 1000, Bad: 5, BadSure: 5, BudgetLeft: .5, order: 2,
		Burn: []Burn{{Hours: 1, Events: 100, Rate: 5}, {Hours: 6, Events: 1000, Rate: .5}},
	}, o)
}

func TestNumbersAreFormatted(t *testing.T) {
	for want, got := range map[string]string{
		"2.4 ms": formatMS(.8 + 1.6000000000000003), "0 ms": formatMS(0), "99 ms": formatMS(99.4), "1,235 ms": formatMS(1234.6), "12.3 s": formatMS(12_345),
		"100%": formatPercent(1), "99.9%": formatPercent(.999), "99.99%": formatPercent(.9999), "1%": formatPercent(1 - .99), "0.1%": formatPercent(1 - .999), "42%": formatPercent(.42), "0%": formatPercent(0),
		"1.5×": formatBurnRate(1.5), "33×": formatBurnRate(33.3), "1 hour": formatHours(1), "10 minutes": formatHours(1. / 6), "24 hours": formatHours(24), "30 days": formatHours(720),
		"2.2× over budget": budget(-1.2), "0% ": budget(0) + " ",
	} {
		require.Equal(t, want, strings.ReplaceAll(got, "\u00a0", " "))
	}
}

// What three nodes noted of one cut is one incident, also where it goes on for one of them.
func TestIncidentsOfSeveralNodesAreMerged(t *testing.T) {
	cut := func(start, end int, text string) slo.Incident {
		i := slo.Incident{Start: morning.Add(time.Duration(start) * time.Second), Region: "eu-west", Kind: "link cut", Text: text}
		if end != 0 {
			i.End = morning.Add(time.Duration(end) * time.Second)
		}
		return i
	}
	b := &Builder{incidents: []slo.Incident{
		cut(1, 30, "us-east"), cut(0, 31, "us-east"), cut(2, 3, "ap-south"), cut(33, 0, "us-east"), cut(-60, -50, "us-east"),
	}}
	faults, _ := b.diagnose()
	got := b.toIncidents(faults)
	require.Len(t, got, 3)
	require.Equal(t, Incident{Start: morning, Region: "eu-west", Kind: "link cut", Text: "us-east"}, got[1])
}

// An outage in which requests failed is in the summary, with its time and how long it lasted.
func TestSummaryExplainsFailedRequests(t *testing.T) {
	count := func(what string, ago time.Duration, good, failed uint64) slo.Aggregate {
		c := slo.Aggregate{Minute: morning.Add(-ago), What: what, From: "us-east", To: "us-east", Times: slo.NewTimes(), Bad: failed}
		require.NoError(t, c.Times.AddWithCount(.001, float64(good)))
		return c
	}
	record := record{Aggregates: []slo.Aggregate{
		count(slo.Connect, 20*time.Minute, 10, 0), count(slo.Connect, 10*time.Minute, 1, 3), count(slo.Send, 10*time.Minute, 5, 4), count(slo.Connect, 5*time.Minute, 1, 1),
	}}
	incident := func(kind, text string, ago, lasted time.Duration) {
		start := morning.Add(-ago)
		record.Incidents = append(record.Incidents, slo.Incident{Start: start, End: start.Add(lasted), Region: "us-east", Kind: kind, Text: text})
	}
	for _, shard := range []string{"0", "1"} {
		incident("election", "us-east-1 leads shard "+shard, 10*time.Minute-50*time.Second, 0)
		incident("no leader", "shard "+shard, 10*time.Minute-5*time.Second, 45*time.Second)
		incident("no leader", "shard "+shard, 10*time.Minute-49*time.Second, time.Second) // as a voter saw it that was started again
	}
	var text strings.Builder
	require.NoError(t, make1(t, Config{}, record).Markdown(&text))
	got := strings.ReplaceAll(text.String(), "\u00a0", " ")
	require.Contains(t, got, "Connections in us-east: 25% of 16 connections failed; the objective allows 0.1%. The worst minute was 06:50, when 3 of 4 failed.")
	require.Contains(t, got, "| 06:50 | in us-east | 7 of 13 requests | | "+
		"shard 0 of us-east without a leader (45 s), shard 1 of us-east without a leader (45 s) and 2 more |\n"+
		"| 06:55 | in us-east | 1 of 2 requests | |  |\n")
}

// Where the clocks leave it open whether an objective is missed, the report says so.
func TestReportNamesClockUncertainty(t *testing.T) {
	record := cells(morning.Add(-time.Minute), "us-east", "eu-west", 0,
		slices.Repeat([]time.Duration{80 * time.Millisecond}, 3)...)
	record.Aggregates[0].Skew = 36 * time.Millisecond
	r := make1(t, Config{}, record)
	o := find(t, r, "between-regions", Pair{"us-east", "eu-west"})
	require.Equal(t, []uint64{3, 0}, []uint64{o.Bad, o.BadSure})
	require.Contains(t, r.Notes()[1].Text, "1 of these may actually be met: clocks are compared over the network, so latencies may be off by 36\u00a0ms ")
}

// What people and machines have named stays text.
func TestForeignTextIsEscaped(t *testing.T) {
	record := cells(morning.Add(-time.Minute), "us-east", "eu-west", 9)
	record.Incidents = []slo.Incident{{Start: morning.Add(-time.Minute), Region: "eu-west", Kind: "<script>", Text: "<script>[a](http://b) | `c`\n@here"}}
	o, err := config.ParseObjectives("x", bytes.ReplaceAll(config.SLO(), []byte("Cross-region"), []byte("<i>*Messages*</i>")))
	require.NoError(t, err)
	r, err := makeReport(Config{Objectives: o, From: morning.Add(-time.Hour), To: morning}, record)
	require.NoError(t, err)
	var page, summary bytes.Buffer
	require.NoError(t, r.HTML(&page))
	require.NotContains(t, page.String(), "<script")
	require.NotContains(t, page.String(), "<i>")
	require.NotRegexp(t, `src=|href="[^#]|url\([^#]|@import`, page.String(), "it needs no other file")
	require.NoError(t, r.Markdown(&summary))
	require.Contains(t, summary.String(), "&lt;script&gt;\\[a\\](http://b) \\| \\`c\\` &#64;here")
	require.Contains(t, summary.String(), `&lt;i&gt;\*Messages\*`)
}

// record has the measurements and incidents of a report.
type record struct {
	Aggregates []slo.Aggregate
	Incidents  []slo.Incident
}

// makeReport returns the report for a record.
func makeReport(cfg Config, of record) (*Report, error) {
	b := New(cfg)
	for rest := of.Aggregates; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].Minute.Equal(rest[0].Minute) {
			n++
		}
		if err := b.Add(rest[:n]); err != nil {
			return nil, err
		}
		rest = rest[n:]
	}
	for _, i := range of.Incidents {
		b.AddIncident(i)
	}
	return b.Report(), nil
}
