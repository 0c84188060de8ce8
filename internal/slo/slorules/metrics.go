package slorules

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo"
)

// The metrics of the nodes, see package latency. For a delivery, the label from is the region where the event was
// accepted, and the label region is where it arrived. Events that did not arrive before the timeout are only in
// buckets above all limits.
const (
	deliverySeconds = "parley_event_seconds"
	requestSeconds  = "parley_request_seconds"
	failedRequests  = "parley_request_failures_total"
)

// homeSeries has one series for each region, with the region's name in the labels from and region. A join with it
// selects the events that stayed in their region.
const homeSeries = "parley:home"

// upSeries is 1 while a region has a ready node, or its standby has one and serves its users. Otherwise it is 0.
const upSeries = "parley:region_up"

// failedProbesSeries is the share of a region's probes that have failed, as seen by the region that reaches it best.
const failedProbesSeries = "parley:probes_failed:ratio5m"

// requests are the values of the label what for requests.
var requests = map[string]string{config.Sending: slo.Send, config.Connecting: slo.Connect, config.Resuming: slo.Resume}

// eventRates returns queries for the events of an objective per second, and for the bad ones.
func (w *writer) eventRates(o config.Objective) (events, bad string) {
	if o.Measure == config.Availability { // each second is an event
		// Probes also fail while no node is ready, so only the larger share counts.
		down := fmt.Sprintf("1 - avg_over_time(%s[%s])", upSeries, w.time(baseWindow))
		return upSeries + " * 0 + 1", fmt.Sprintf("(%s > %s\nor\n%[2]s) and %[3]s", failedProbesSeries, down, upSeries)
	}

	if what, ok := requests[o.Measure]; ok {
		what = fmt.Sprintf("what=%q", what)
		failed := w.rate("region", failedRequests, what)
		events = w.rate("region", requestSeconds+"_count", what) + " + " + failed
		if o.Within.Plus == 0 {
			return events, failed
		}
		return events, events + " - " + w.rate("region", requestSeconds+"_bucket", what, le(o.Within.Of(0)))
	}

	which := " unless on (from, region) " + homeSeries
	if o.Measure == config.InRegion {
		which = " and on (from, region) " + homeSeries
	}
	events = w.rate("from, region", deliverySeconds+"_count") + which
	if !o.Within.OneWay {
		return events, "(" + w.slowRate(o.Within.Of(0)) + ")" + which
	}

	var pairs []string
	for _, from := range w.Objectives.Regions() {
		for _, to := range w.Objectives.Regions() {
			if limit, ok := w.Objectives.Limit(o, from, to); ok {
				pairs = append(pairs, w.slowRate(limit, fmt.Sprintf("from=%q", from), fmt.Sprintf("region=%q", to)))
			}
		}
	}
	if way := w.Objectives.DefaultOneWay; way > 0 { // last, because "or" keeps the first result for each pair
		pairs = append(pairs, w.slowRateByNode(o.Within.Of(way))+which)
	}

	return events, strings.Join(pairs, "\nor ")
}

// regionUp returns the query for upSeries. A region that is gone has no metrics. It counts as down if it has been up
// before, and until it is removed from the other regions' links.
func (w *writer) regionUp() string {
	const standby = `label_replace(parley_standby_serving * on (region, node) group_left max by (region, node) ` +
		`(parley_ready) == 1, "region", "$1", "name", "(.+)")`
	return fmt.Sprintf("max by (region) (parley_ready or %s)\nor\n(0 * (%s) and on (region) last_over_time(%s[%s]))",
		standby, w.regionGone(), upSeries, w.time(24*time.Hour))
}

// failedProbes returns the query for failedProbesSeries. It leaves out a region that has lost its link to the target,
// because either of them may be at fault.
func (w *writer) failedProbes() string {
	const by, probes = "region, to", "parley_probes_total"
	return fmt.Sprintf(`max by (region) (label_replace(min by (to) (
  %s / (%s > 0)
  unless max by (region, to) (min_over_time(parley_link_up[%s])) == 0
), "region", "$1", "to", "(.+)"))`,
		w.rate(by, probes, `result="failed"`), w.rate(by, probes, `result!="skipped"`), w.time(baseWindow))
}

// slowRate returns a query for the events per second that exceed a limit.
func (w *writer) slowRate(limit time.Duration, which ...string) string {
	return w.rate("from, region", deliverySeconds+"_count", which...) + " - " +
		w.rate("from, region", deliverySeconds+"_bucket", append(which, le(limit))...)
}

// slowRateByNode is like slowRate, but leaves out the nodes that lack the limit's bucket, such as nodes running an
// earlier release. All their events would count as slow.
func (w *writer) slowRateByNode(limit time.Duration) string {
	return fmt.Sprintf("sum by (from, region) (rate(%[1]s_count[%[2]s]) - "+
		"sum without (le) (rate(%[1]s_bucket{%[3]s}[%[2]s])))", deliverySeconds, w.time(baseWindow), le(limit))
}

// rate returns a query for the increase of a counter per second, summed over all nodes.
func (w *writer) rate(by, metric string, which ...string) string {
	selector := ""
	if len(which) > 0 {
		selector = "{" + strings.Join(which, ", ") + "}"
	}
	return fmt.Sprintf("sum by (%s) (rate(%s%s[%s]))", by, metric, selector, w.time(baseWindow))
}

// le selects the bucket of a limit. Depending on its version, Prometheus writes whole seconds as 1 or as 1.0.
func le(limit time.Duration) string {
	text := strconv.FormatFloat(limit.Seconds(), 'g', -1, 64)
	if !strings.Contains(text, ".") {
		return fmt.Sprintf(`le=~"%s|%[1]s[.]0"`, text)
	}
	return fmt.Sprintf("le=%q", text)
}
