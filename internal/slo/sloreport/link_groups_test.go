package sloreport

import (
	"bytes"
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/slo"
)

// isolation returns what both ends of each link record while a region is cut off from some others.
func isolation(ago, lasted time.Duration, region string, others []string) (all []slo.Incident) {
	for _, other := range others {
		for _, p := range []Pair{{region, other}, {other, region}} {
			if other != region {
				i := faultAt(ago, lasted, slo.KindLinkDown, p.To, p.From, "")
				i.Text = i.Describe()
				all = append(all, i)
			}
		}
	}
	return all
}

func TestRegionThatLosesMostLinksIsOneCause(t *testing.T) {
	t.Parallel()
	regions := manyRegions(8)
	lasting := isolation(3*time.Minute, 100*time.Second, "eu-west", regions[7:])
	for name, test := range map[string]struct {
		regions   []string
		faults    []slo.Incident
		incidents int
		cause     string
	}{
		"all links": {
			regions, isolation(3*time.Minute, 30*time.Second, "eu-west", regions),
			1, "100% of late messages: links between eu-west and 7 regions down for 30",
		},
		"one stays down": {
			regions, append(isolation(3*time.Minute, 30*time.Second, "eu-west", regions[:7]), lasting...),
			3, "links between eu-west and 6 regions down for 30",
		},
		"a few links": {regions, isolation(3*time.Minute, 30*time.Second, "eu-west", regions[:4]), 6, "link between"},
		"few regions": {regions[:3], isolation(3*time.Minute, 30*time.Second, "eu-west", regions[:3]), 4, "link between"},
	} {
		r := simulate(t, test.regions, 4*time.Minute, test.faults...)
		require.Len(t, r.Incidents, test.incidents, name)
		require.Contains(t, r.Causes[0].Text, test.cause, name)
	}
}

func TestJSONHasAnIncidentForEachLink(t *testing.T) {
	t.Parallel()
	regions := manyRegions(8)
	r := simulate(t, regions, 4*time.Minute, isolation(3*time.Minute, 30*time.Second, "eu-west", regions)...)
	var written bytes.Buffer
	require.NoError(t, r.JSON(&written))
	var read struct{ Incidents []struct{ Peer string } }
	require.NoError(t, json.Unmarshal(written.Bytes(), &read))
	require.Len(t, read.Incidents, 14)
	for _, i := range read.Incidents {
		require.NotEmpty(t, i.Peer)
	}
}
