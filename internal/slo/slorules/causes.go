package slorules

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// pagePolicy says how an alert with the severity page relates to the others. Each such alert needs one.
type pagePolicy struct {
	alert    string
	causes   []cause       // while one of them fires, this alert is a symptom and sends no page
	isGlobal bool          // one fault fires it in several regions, so they share a page
	rise     time.Duration // how long after a fault its condition becomes true, if not at once
	fall     time.Duration // how long after the repair its condition stays true
}

// cause is an alert that explains another one.
type cause struct {
	alert  string
	scopes []scope
	// isPassing says that the cause explains only the start of the symptom. A region works with a node down, so a node
	// that stays down must not hide an outage on the next day.
	isPassing bool
}

// scope selects the instances of a symptom that an instance of a cause explains.
type scope struct {
	equal         string // the labels that the symptom shares with the knownCause alert, separated by spaces
	isOnlySignIns bool   // only the objectives for connects and resumes
}

var (
	everywhere = scope{}
	inRegion   = scope{equal: "region"}
	onNode     = scope{equal: "region node"}
	toRegion   = scope{equal: "to"}
	fromRegion = scope{equal: "from"}
	onLink     = scope{equal: "region from"}
	// A sign-in fails in the region that the user connects to, if that region can't reach their home.
	signInsEverywhere = scope{isOnlySignIns: true}
	signInsInRegion   = scope{equal: "region", isOnlySignIns: true}
)

func lasting(alert string, scopes ...scope) cause { return cause{alert: alert, scopes: scopes} }

func passing(alert string, scopes ...scope) cause {
	return cause{alert: alert, scopes: scopes, isPassing: true}
}

// pagePolicies has each alert after all of its causes, so that no two alerts can mute each other.
var pagePolicies = []pagePolicy{
	{alert: "ParleyAllRegionsGone", isGlobal: true},
	{alert: "ParleySignInDown", isGlobal: true},
	{alert: "ParleyCertificateEnds", isGlobal: true},
	{alert: "ParleyStoreNearLimit", isGlobal: true},
	{alert: "ParleyDiskLow"},
	{alert: "ParleyDiskDamaged"},
	{alert: "ParleyLogRolledBack"},
	{alert: "ParleyTwoCommitLogs"},
	{alert: "ParleyRegionGone", causes: []cause{lasting("ParleyAllRegionsGone", everywhere)}},
	{alert: "ParleyNoLeader", causes: []cause{lasting("ParleyRegionGone", inRegion)}},
	{alert: "ParleyLinkDown", isGlobal: true, causes: []cause{
		lasting("ParleyRegionGone", inRegion, toRegion),
		lasting("ParleyNoLeader", inRegion, toRegion),
		lasting("ParleyLogRolledBack", inRegion, toRegion),
	}},
	{alert: "ParleyNodeNotReady", causes: []cause{
		lasting("ParleyRegionGone", inRegion),
		lasting("ParleyNoLeader", inRegion),
		lasting("ParleyLogRolledBack", inRegion),
		lasting("ParleyDiskLow", onNode),
		passing("ParleyCertificateEnds", onNode),
	}},
	{alert: "ParleyNodeGone", causes: []cause{
		lasting("ParleyRegionGone", inRegion),
		lasting("ParleyNoLeader", inRegion),
		lasting("ParleyNodeNotReady", onNode),
	}},
	{alert: "ParleyFeedSilent", causes: []cause{
		lasting("ParleyRegionGone", inRegion),
		lasting("ParleyNoLeader", inRegion),
		lasting("ParleyNodeNotReady", onNode),
	}},
	{alert: "ParleyOverloaded", fall: baseWindow, causes: []cause{
		lasting("ParleyRegionGone", inRegion),
		lasting("ParleyNoLeader", inRegion),
	}},
	{alert: "ParleyProbesFailing", rise: 90 * time.Second, fall: baseWindow, causes: []cause{
		lasting("ParleyRegionGone", inRegion),
		lasting("ParleyNoLeader", inRegion),
		lasting("ParleyLogRolledBack", inRegion),
		lasting("ParleyOverloaded", inRegion),
		passing("ParleyStoreNearLimit", inRegion),
		passing("ParleyDiskLow", inRegion),
		passing("ParleyCertificateEnds", inRegion),
	}},
	// Its short period is 35 minutes long, and messages are late until the links have caught up.
	{alert: "ParleyBudgetBurnsFast", isGlobal: true, fall: 43 * time.Minute, causes: []cause{
		lasting("ParleyRegionGone", inRegion, fromRegion, signInsEverywhere),
		lasting("ParleyNoLeader", inRegion, fromRegion, signInsEverywhere),
		lasting("ParleyLogRolledBack", inRegion, fromRegion, signInsEverywhere),
		lasting("ParleyLinkDown", onLink, signInsInRegion),
		lasting("ParleyProbesFailing", inRegion),
		lasting("ParleyOverloaded", inRegion, fromRegion),
		lasting("ParleyFeedSilent", inRegion),
		passing("ParleyStoreNearLimit", inRegion, fromRegion),
		passing("ParleyNodeGone", inRegion, fromRegion),
		passing("ParleyNodeNotReady", inRegion, fromRegion),
		passing("ParleyDiskLow", inRegion, fromRegion),
	}},
}

const (
	// skew is how much later Prometheus may see a fault on one node than on another: the manual's scrape interval, plus
	// the default timeout.
	skew = 25 * time.Second
	// recovery is the time that nodes get to start and reconnect after a repair.
	recovery = 2 * time.Minute
	// onset is how long a passing cause explains its symptoms.
	onset = 45 * time.Minute
)

// delay returns the time from a fault until an alert with the severity page fires.
func (w *writer) delay(alert string) (d time.Duration) {
	for _, a := range w.nodeAlerts() {
		if a.name == alert && a.severity == page {
			d += a.after
		}
	}
	for _, p := range pagePolicies {
		if p.alert == alert {
			d += p.rise
		}
	}
	return d
}

// wait returns how long Alertmanager holds an alert: until its slowest cause, and the same alert for the other nodes
// and shards, would have fired.
func (w *writer) wait(p pagePolicy) time.Duration {
	var lead time.Duration
	for _, c := range p.causes {
		lead = max(lead, w.delay(c.alert)-w.delay(p.alert))
	}
	return lead + skew
}

// knownCause is the alert that inhibits symptoms. A cause can't do that itself: Alertmanager compares only labels of
// the same name, whereas a link to a lost region has that region in the label to, and an inhibition ends with its
// source, whereas symptoms outlast their cause.
const knownCause = "ParleyKnownCause"

// causeSeries exists while a cause fires. It is 0 while Alertmanager holds the cause, and 1 once it has paged.
const causeSeries = "parley:cause_paged"

// withKnownCauses returns a group of paging alerts, with the rules for causeSeries and knownCause between them.
//
// Prometheus evaluates and sends a group's rules in order, so each knownCause comes after its causes and before its
// symptom. Alertmanager's wait isn't enough for that: if the symptom has fired in the last 15 minutes, its group may
// still exist, and send a page just as the symptom arrives.
func (w *writer) withKnownCauses(alerts []rule) []rule {
	var all []rule
	for _, p := range pagePolicies {
		if len(p.causes) > 0 {
			all = append(all, w.knownCauseRule(p))
		}
		for _, r := range alerts {
			if r.Alert == p.alert {
				all = append(all, r)
			}
		}
		if isCause(p.alert) {
			all = append(all, w.causeRule(p))
		}
	}
	return all
}

// causeRule returns the rule that records causeSeries for a cause.
func (w *writer) causeRule(p pagePolicy) rule {
	firing := fmt.Sprintf(`ALERTS{alertname=%q, alertstate="firing", severity=%q}`, p.alert, page)
	return rule{
		Record: causeSeries,
		Expr: fmt.Sprintf("max by (region, node, to) (\n  %[1]s\n  and %[1]s offset %[2]s\n  or 0 * %[1]s\n)",
			firing, w.time(w.wait(p))),
		Labels: map[string]string{"cause": p.alert},
	}
}

// knownCauseRule returns the knownCause alert for a symptom.
func (w *writer) knownCauseRule(p pagePolicy) rule {
	r := alert(knownCause, "none", w.knownCauseQuery(p), "",
		"{{ $labels.cause }}{{ with $labels.region }} in {{ . }}{{ end }} explains "+p.alert,
		"No action is needed. Alertmanager uses this alert to send one page for each fault.")
	const peer = "{{ or $labels.to $labels.region }}" // the other end of a link, or else the region itself
	r.Labels["symptom"], r.Labels["from"], r.Labels["to"] = p.alert, peer, peer
	return r
}

// knownCauseQuery returns the query for the causes of a symptom that fire, or that have ended so recently that the
// symptom may remain. A cause that ended before it paged has no such aftermath: nobody would hear of the fault.
//
// A Prometheus that reaches no node explains nothing after onset. It may be the only one that can't, and would
// otherwise mute the pages of all others for a day.
func (w *writer) knownCauseQuery(p pagePolicy) string {
	var queries []string
	for _, isPassing := range []bool{false, true} {
		var names []string
		for _, c := range p.causes {
			if c.isPassing == isPassing {
				names = append(names, c.alert)
			}
		}
		if len(names) == 0 {
			continue
		}

		series := fmt.Sprintf("%s{cause=~%q}", causeSeries, strings.Join(names, "|"))
		recent := fmt.Sprintf("%s[%s]", series, w.time(p.fall+recovery))
		query := fmt.Sprintf("(%s\n  or max_over_time(%s) == 1)", series, recent)
		if isPassing {
			query += fmt.Sprintf("\nunless max_over_time(%s offset %s)", recent, w.time(onset))
		}
		queries = append(queries, query)
	}

	return fmt.Sprintf("(%s)\nunless on () (%[2]s and %[2]s offset %[3]s)",
		strings.Join(queries, "\nor\n"), causeSeries+`{cause="ParleyAllRegionsGone"}`, w.time(onset))
}

// isCause reports whether an alert explains any other.
func isCause(alert string) bool {
	return slices.ContainsFunc(pagePolicies, func(p pagePolicy) bool {
		return slices.ContainsFunc(p.causes, func(c cause) bool { return c.alert == alert })
	})
}
