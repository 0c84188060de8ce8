package config

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestObjectivesBuiltIn(t *testing.T) {
	o, err := LoadObjectives("")
	require.NoError(t, err)
	limits := make(map[string]time.Duration)
	for _, objective := range o.List {
		require.Equal(t, 30*24*time.Hour, objective.Window)
		if limit, ok := o.Limit(objective, "ap-south", "us-east"); ok {
			limits[objective.Name] = limit
		}
		if limit, ok := o.Limit(objective, "us-west", "us-west"); ok {
			limits[objective.Name] = limit
		}
	}
	require.Equal(t, map[string]time.Duration{
		"between-regions": 128 * time.Millisecond, "between-regions-slowest": 512 * time.Millisecond,
		"in-region": 30 * time.Millisecond, "send": 0, "connect": 0, "resume": 0, "availability": 0,
	}, limits)
}

func TestUnlistedPairsHaveLimitsOnlyWithADefault(t *testing.T) {
	o, err := LoadObjectives("")
	require.NoError(t, err)
	require.Equal(t, []float64{.235, .94}, o.Bounds("us-west", "us-east"))
	o, err = ParseObjectives("slo.yaml", []byte(strings.Replace(slo, "default_one_way: 200ms", "", 1)))
	require.NoError(t, err)
	require.Empty(t, o.Bounds("us-west", "us-east"))
}

// Another delay for the way back counts there alone.
func TestDistanceBackOverridesDistanceThere(t *testing.T) {
	text := strings.Replace(slo, "eu-west: { ap-south: 60ms }", "eu-west: { ap-south: 60ms, us-east: 41ms }", 1)
	o, err := ParseObjectives("slo.yaml", []byte(text))
	require.NoError(t, err)
	there, _ := o.Distance("us-east", "eu-west")
	back, _ := o.Distance("eu-west", "us-east")
	require.Equal(t, []time.Duration{35 * time.Millisecond, 41 * time.Millisecond}, []time.Duration{there, back})
}

func TestLimitsAreParsedAndPrinted(t *testing.T) {
	for text, want := range map[string]Limit{
		"30ms":                   {Times: 1, Plus: 30 * time.Millisecond},
		" one_way  +  35 ms ":    {Times: 1, OneWay: true, Plus: 35 * time.Millisecond},
		"4*(one_way+35ms)":       {Times: 4, OneWay: true, Plus: 35 * time.Millisecond},
		"2.5 * (one_way + 0.1s)": {Times: 2.5, OneWay: true, Plus: 100 * time.Millisecond},
	} {
		got, err := parseLimit(text)
		require.NoError(t, err, text)
		require.Equal(t, want, got, text)
		again, err := parseLimit(got.String())
		require.NoError(t, err, text)
		require.Equal(t, got, again, text)
	}
	for _, text := range []string{"", "30", "-30ms", "0ms", "one_way", "one_way - 5ms", "4 * one_way + 35ms", "0 * (30ms)", "NaN * (30ms)", "2 * (2 * (30ms))"} {
		_, err := parseLimit(text)
		require.ErrorContains(t, err, limitForm, text)
	}
}

// Each change of slo.yaml makes one error, which names the line and the field.
func TestObjectivesErrorNamesLineAndField(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{"kind: DataSource", "kind: SLI", `kind: "SLI": want SLO or DataSource`},
		{"apiVersion: openslo/v1", "apiVersion: openslo/v2", `apiVersion: "openslo/v2": want openslo/v1`},
		{"name: send", "name: Send", `metadata.name: "Send": want up to 63 lowercase letters, digits or hyphens`},
		{"name: send", "name: connect", `metadata.name: connect: want a unique name for each SLO`},
		{"name: send", "labels: { severity: page }\n  name: send", "metadata.labels.severity: want letters, digits and underscores, and not a label that alerts reserve ("},
		{"name: send", "labels: { team: [a, b] }\n  name: send", "metadata.labels.team: want text"},
		{"type: parley", "type: prometheus", `spec.type: "prometheus": want parley`},
		{"ap-south: 60ms", "ap-south: 60", "spec.connectionDetails.one_way.eu-west.ap-south: want a duration with a unit"},
		{"ap-south: 60ms", "ap-south: 0ms", "spec.connectionDetails.one_way.eu-west.ap-south: 0s: want a one-way latency"},
		{"ap-south: 60ms", "eu-west: 60ms", "spec.connectionDetails.one_way.eu-west.eu-west: want two different regions"},
		{"one_way: 200ms", "one_way: 11s", "spec.connectionDetails.default_one_way: 11s: want a one-way latency"},
		{"one_way: 200ms", "one_way: -1s", "spec.connectionDetails.default_one_way: -1s: want a"},
		{"ap-south: 60ms", "AP: 60ms", `spec.connectionDetails.one_way.eu-west.AP: invalid region "AP"`},
		{"eu-west: { ap-south: 60ms }", "eu-west: 60ms", "spec.connectionDetails.one_way.eu-west: want a map in which each value is a duration"},
		{"within: 30ms", "within: one_way + 35ms", `.metricSource.spec.within: "one_way + 35ms": one_way only applies to delivery-between-regions`},
		{"within: 30ms", "within: 30", `.metricSource.spec.within: "30": want a duration such as 30ms`},
		{"within: 30ms", "within: 11s", `.metricSource.spec.within: "11s": want at most 10s`},
		{"within: 30ms", "withn: 30ms", ".metricSource.spec.withn: unknown key: want one of measure, within"},
		{"measure: send", "measure: sent", `.metricSource.spec.measure: "sent": want one of delivery-between-regions, `},
		{"rawType: success", "rawType: failure", `.ratioMetric.rawType: "failure": want success`},
		{"metricSourceRef: regions", "metricSourceRef: region", `.metricSourceRef: "region": want the name of the DataSource that defines one_way ("regions")`},
		{"target: 0.99 ", "target: 99", "spec.objectives[0].target: 99: want at least 0.5 and less than 1"},
		{"target: 0.99 ", "target: 1", "spec.objectives[0].target: 1: want at least 0.5 and less than 1"},
		{"target: 0.99 ", "target: 99%", "spec.objectives[0].target: want a number, such as 0.99"},
		{"target: 0.99 ", "targetPercent: 0.99", "spec.objectives[0].targetPercent: 0.99: want at least 50 and less than 100"},
		{"objectives: [ { target: 0.99 } ]", "objectives: { target: 0.99 }", "spec.objectives: want a list in which each item is a map with the keys "},
		{"duration: 30d", "duration: 1M", `spec.timeWindow[0].duration: "1M": want 1h to 30d`},
		{"isRolling: true", "isRolling: false", "spec.timeWindow: want a single rolling window"},
		{"budgetingMethod: Occurrences", "budgetingMethod: Timeslices", `spec.budgetingMethod: "Timeslices": want Occurrences`},
		{"budgetingMethod: Occurrences", "alertPolicies: []", "spec.alertPolicies: unknown key: want one of"},
	} {
		at := strings.Index(slo, c.old)
		require.Positive(t, at, c.old)
		_, err := ParseObjectives("slo.yaml", []byte(slo[:at]+c.new+slo[at+len(c.old):]))
		require.ErrorContains(t, err, c.want, c.new)
		require.Regexp(t, `^slo.yaml:\d+: [a-z]`, err.Error())
		require.NotContains(t, err.Error(), "\n", c.new)
	}
	_, err := ParseObjectives("slo.yaml", []byte("# nothing\n"))
	require.EqualError(t, err, "slo.yaml: no SLO is defined")
}

func FuzzObjectives(f *testing.F) {
	f.Add([]byte(slo))
	f.Add([]byte("kind: SLO\nmetadata: { name: a }\nspec: []\n---\n- kind\n--- *a\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		if o, err := ParseObjectives("x", data); err == nil {
			require.NotEmpty(t, o.List)
		}
	})
}
