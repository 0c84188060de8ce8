package slorules

import (
	"bytes"
	"cmp"
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/slo/slorules/alertmanagertest"
)

// The alerts of faults, each as a name without "Parley" and with its labels. The regions are us, eu and ap.
var (
	lostRegion = []string{
		"RegionGone region=eu", "NodeGone region=eu node=eu-1", "NodeGone region=eu node=eu-2",
		"LinkDown region=us to=eu", "LinkDown region=ap to=eu", "BudgetBurnsFast slo=availability region=eu",
		"BudgetBurnsFast slo=between-regions from=eu region=us", "BudgetBurnsFast slo=connect region=ap",
	}
	lostQuorum = []string{
		"NoLeader region=us shard=0", "NoLeader region=us shard=1", "NodeNotReady region=us node=us-1",
		"NodeGone region=us node=us-2", "NodeGone region=us node=us-3", "ProbesFailing region=us",
		"BudgetBurnsFast slo=send region=us", "BudgetBurnsFast slo=resume region=ap",
	}
	cutLink = []string{
		"LinkDown region=us to=ap", "LinkDown region=ap to=us",
		"BudgetBurnsFast slo=between-regions from=us region=ap", "BudgetBurnsFast slo=connect region=us",
	}
	slowLink = []string{
		"BudgetBurnsFast slo=between-regions from=us region=ap", "BudgetBurnsFast slo=between-regions from=ap region=us",
	}
	fullDisk = []string{"DiskLow region=us node=us-1", "NodeNotReady region=us node=us-1"}
)

func TestAlertmanagerSendsOnePageForEachFault(t *testing.T) {
	t.Parallel()
	var generated strings.Builder
	require.NoError(t, WriteAlertmanager(&generated, pagingConfig(t)))
	server := alertmanagertest.Start(t, generated.String())
	// Each case is a deployment, so the cases also show that deployments don't mute each other.
	for _, c := range []struct {
		name          string
		firing, ended []string
		want          []string // the pages, and the groups of other receivers with the receiver's name
	}{
		{name: "a lost region", firing: lostRegion, want: []string{"RegionGone eu"}},
		{name: "a lost quorum", firing: lostQuorum, want: []string{"NoLeader us"}},
		{name: "a cut link", firing: cutLink, want: []string{"LinkDown"}},
		{name: "a slow link", firing: slowLink, want: []string{"BudgetBurnsFast"}},
		{name: "a full disk", firing: fullDisk, want: []string{"DiskLow us"}},
		{
			name:   "a region that was rolled back",
			firing: []string{"LogRolledBack region=us", "NodeNotReady region=us node=us-1", "LinkDown region=eu to=us"},
			want:   []string{"LogRolledBack us"},
		}, {
			name:   "a region that is starting again",
			ended:  lostRegion[:1],
			firing: append([]string{"NoLeader region=eu shard=0", "LinkDown region=eu to=us"}, lostRegion[1:]...),
		}, {
			name: "a node that is cut off",
			firing: []string{
				"FeedSilent region=us node=us-1 shard=0", "NodeNotReady region=us node=us-1",
				"NodeGone region=us node=us-1",
			},
			want: []string{"NodeNotReady us"},
		}, {
			name:   "a Prometheus without targets",
			firing: []string{"AllRegionsGone", "RegionGone region=us", "RegionGone region=eu"},
			want:   []string{"AllRegionsGone"},
		}, {
			name:   "a provider that no region reaches",
			firing: []string{"SignInDown region=us", "SignInDown region=eu"},
			want:   []string{"SignInDown"},
		}, {
			name:   "two lost regions",
			firing: append([]string{"RegionGone region=ap"}, lostRegion...),
			want:   []string{"RegionGone ap", "RegionGone eu"},
		}, {
			name:   "a lost region and a lost quorum",
			firing: slices.Concat(lostRegion, lostQuorum),
			want:   []string{"NoLeader us", "RegionGone eu"},
		}, {
			name:   "a lost region and a cut link between the others",
			firing: slices.Concat(lostRegion, cutLink),
			want:   []string{"LinkDown", "RegionGone eu"},
		}, {
			name:   "a lost region and a slow link between the others",
			firing: slices.Concat(lostRegion, slowLink),
			want:   []string{"BudgetBurnsFast", "RegionGone eu"},
		}, {
			name:   "a lost quorum and a full disk",
			firing: slices.Concat(lostQuorum, fullDisk),
			want:   []string{"DiskLow us", "NoLeader us"},
		}, {
			name:   "a full disk and another node that is not ready",
			firing: append([]string{"NodeNotReady region=us node=us-2"}, fullDisk...),
			want:   []string{"DiskLow us", "NodeNotReady us"},
		}, {
			name: "tickets and other services keep the user's routes",
			firing: []string{
				"RegionGone region=eu", "DiskLow region=eu severity=ticket", "Shop alertname=Shop region=eu",
			},
			want: []string{"RegionGone eu", "inbox: DiskLow", "inbox: Shop"},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			var all []map[string]string
			for _, text := range c.firing {
				all = append(all, parseAlert(text))
			}
			// Alertmanager handles alerts in order, so it is done when it has inhibited the last one.
			for _, text := range slices.Concat(c.firing, c.ended, []string{"NodeNotReady region=last"}) {
				all = append(all, knownCausesOf(parseAlert(text))...)
			}
			for _, alerts := range [][]map[string]string{all, {parseAlert("NodeGone region=last")}} {
				postAlerts(t, server, c.name, alerts)
			}
			require.Eventually(t, func() bool {
				return slices.Contains(groupsOf(t, server, c.name, "active=false"), "NodeGone last")
			}, time.Minute, 10*time.Millisecond)
			assert.ElementsMatch(t, c.want, groupsOf(t, server, c.name, "inhibited=false"))
		})
	}
}

// parseAlert returns the labels of an alert such as "NodeGone region=eu".
func parseAlert(text string) map[string]string {
	words := strings.Fields(text)
	labels := map[string]string{"alertname": "Parley" + words[0], "severity": page}
	for _, word := range words[1:] {
		name, value, _ := strings.Cut(word, "=")
		labels[name] = value
	}
	return labels
}

// knownCausesOf returns the alerts that Prometheus derives from an alert, as testdata/causes.yml shows.
func knownCausesOf(alert map[string]string) (all []map[string]string) {
	peer := cmp.Or(alert["to"], alert["region"])
	for _, p := range pagePolicies {
		for _, c := range p.causes {
			if c.alert == alert["alertname"] && alert["severity"] == page {
				all = append(all, map[string]string{
					"alertname": knownCause, "severity": "none", "cause": c.alert, "symptom": p.alert,
					"region": alert["region"], "node": alert["node"], "from": peer, "to": peer,
				})
			}
		}
	}
	return all
}

func postAlerts(t *testing.T, s *alertmanagertest.Server, deployment string, alerts []map[string]string) {
	t.Helper()
	var list []map[string]any
	for _, labels := range alerts {
		labels[deploymentLabel] = deployment
		list = append(list, map[string]any{"labels": labels})
	}
	body, err := json.Marshal(list)
	require.NoError(t, err)
	r, err := http.Post("http://"+s.Address+"/api/v2/alerts", "application/json", bytes.NewReader(body))
	require.NoError(t, err)
	require.NoError(t, r.Body.Close())
	require.Equal(t, http.StatusOK, r.StatusCode)
}

// groupsOf returns the groups of a deployment that have alerts in some state, unless they are discarded.
func groupsOf(t *testing.T, s *alertmanagertest.Server, deployment, state string) (names []string) {
	t.Helper()
	filter := url.QueryEscape(matcher(deploymentLabel, deployment))
	r, err := http.Get("http://" + s.Address + "/api/v2/alerts/groups?" + state + "&filter=" + filter)
	require.NoError(t, err)
	defer func() { _ = r.Body.Close() }()
	var groups []struct {
		Labels   map[string]string
		Receiver struct{ Name string }
	}
	require.NoError(t, json.NewDecoder(r.Body).Decode(&groups))
	for _, g := range groups {
		name := strings.TrimPrefix(alertmanagertest.GroupName(g.Labels), "Parley")
		if g.Receiver.Name == alertmanagertest.Pager {
			names = append(names, name)
		} else if g.Receiver.Name != discard {
			names = append(names, g.Receiver.Name+": "+name)
		}
	}
	return names
}
