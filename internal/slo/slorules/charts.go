package slorules

import "fmt"

// section is a row of the dashboard.
type section struct {
	title  string
	charts []chart
}

// chart shows lines over time or, as a gauge, the latest value between 0 and 1.
type chart struct {
	title, unit, help string // the unit as Grafana names it
	gauge             bool
	lines             []line
}

// line is a query with the legend of its series.
type line struct{ name, expr string }

func lineChart(title, unit, help string, all ...line) chart {
	return chart{title: title, unit: unit, help: help, lines: all}
}

// sections returns the sections of the dashboard, the most important first. The rules record the budgets and burn
// rates.
func sections() []section {
	const pair = "{{from}} to {{region}}"
	budget := lineChart("Error budget remaining", "percentunit",
		"Fraction of the error budget that remains. With several regions, the lowest is shown.",
		line{"{{slo}}", "min by (slo) (parley:slo_budget_left)"})
	budget.gauge = true

	return []section{
		{"Objectives", []chart{
			budget,
			lineChart("Burn rate (1 hour)", "none",
				"How fast the error budget is being spent. At 1, it lasts exactly one SLO window. "+onlyHighest,
				line{"{{slo}}: " + pair, highest(selectRegions("parley:slo_burn:1h") + " > 0")}),
			lineChart("Bad events", "cps", "Late messages, failed requests and seconds of downtime. "+onlyHighest,
				line{"{{slo}}: " + pair, highest(selectRegions("parley:slo_bad:rate5m") + " > 0")}),
			lineChart("Availability (1 hour)", "percentunit",
				"Fraction of the time in which the region had a ready node, and of the probes that it answered.",
				line{"{{region}}", "avg_over_time(" + selectRegions(upSeries) + "[1h])"},
				line{"{{region}}: probes", "1 - avg_over_time(" + selectRegions(failedProbesSeries) + "[1h])"}),
		}},
		{"Messages", []chart{
			lineChart("Delivery latency (p99)", "s",
				"Time from accepting a message in one region to delivering it to all online members in the other. "+
					onlyHighest,
				line{pair, highest(quantile(.99, "from, region", deliverySeconds))}),
			lineChart("Delivery latency (p50)", "s", onlyHighest,
				line{pair, highest(quantile(.5, "from, region", deliverySeconds))}),
			lineChart("Commit latency (p99)", "s", "Time until a majority of voters have the entry on disk.",
				line{"{{region}}", quantile(.99, "region", "parley_commit_seconds")}),
		}},
		{"Clients", []chart{
			lineChart("Connections", "short", "", line{"{{node}}", aggregate("sum", "node", "parley_connections")}),
			lineChart("Sessions", "short", "Sessions of users homed in the region.",
				line{"{{node}}", aggregate("sum", "node", "parley_sessions")}),
			lineChart("Request latency (p99)", "s", "Client requests: send, connect and resume.",
				line{"{{region}} {{what}}", quantile(.99, "region, what", requestSeconds)}),
			lineChart("Errors", "cps",
				"Errors, rejected connections and failed requests. See docs/reference/protocol.md for the codes.",
				line{"{{region}} {{code}}", ratePerSecond("region, code", "parley_refusals_total") + " > 0"},
				line{"{{region}} rejected: {{reason}}",
					ratePerSecond("region, reason", "parley_connections_refused_total") + " > 0"},
				line{"{{region}} failed: {{what}}", ratePerSecond("region, what", failedRequests) + " > 0"}),
			lineChart("Rejected requests", "cps",
				"Requests rejected by per-user rate limits (rate) or load shedding (load), by type.",
				line{
					"{{region}} {{type}}: {{reason}}",
					ratePerSecond("region, type, reason", "parley_frames_refused_total") + " > 0",
				}),
			lineChart("Closed connections", "cps",
				"By close code. 0 means that the client or the network closed the connection.",
				line{"{{region}} {{code}}", ratePerSecond("region, code", "parley_closes_total") + " > 0"}),
			lineChart("Traffic", "Bps", "", line{"{{region}} sent", ratePerSecond("region", "parley_sent_bytes_total")},
				line{"{{region}} received", ratePerSecond("region", "parley_received_bytes_total")}),
		}},
		{"Nodes, commit log and links", []chart{
			lineChart("Ready nodes", "short", "", line{"{{region}}", aggregate("sum", "region", "parley_ready")}),
			lineChart("Shards with a leader", "short", "", line{
				"{{region}}", aggregate("sum", "region", "parley_shard_leader"),
			}),
			lineChart("Replicas up", "short", "Voters that are up and can vote, in the shard that has the fewest.",
				line{"{{region}}",
					"min by (region) (" + aggregate("max", "region, shard", "parley_shard_replicas") + ")"}),
			lineChart("Shards per voter", "short", "",
				line{"{{node}}", aggregate("sum", "node", "parley_shard_votes")}),
			lineChart("Time since the last commit log read", "s", "Normally under a second.",
				line{"{{node}}", aggregate("max", "node", "parley_feed_silent_seconds")}),
			lineChart("Links up", "short",
				"1 if any node in the region can reach the other region. "+
					"Of many links, those that are down come first.",
				line{"{{region}} to {{to}}", lowest(aggregate("max", "region, to", "parley_link_up"))}),
			lineChart("Round-trip time to other regions", "s", onlyHighest,
				line{"{{region}} to {{to}}",
					highest(aggregate("min", "region, to", "parley_link_round_trip_seconds"))}),
			lineChart("Replication lag (rows)", "short", onlyHighest,
				line{"{{region}} from {{to}}", highest(aggregate("min", "region, to", "parley_link_lag_rows"))}),
		}},
		{"Processes", []chart{
			lineChart("CPU usage (cores)", "short", "",
				line{"{{instance}}", "rate(process_cpu_seconds_total[$__rate_interval])"}),
			lineChart("Memory", "bytes", "", line{"{{instance}}", "process_resident_memory_bytes"}),
			lineChart("Memory pressure", "percentunit", "Live memory as a share of the node's limit.",
				line{"{{node}}", "parley_memory_live_bytes / parley_memory_limit_bytes"}),
			lineChart("Open file descriptors", "short", "Each connection uses one.",
				line{"{{instance}}", "process_open_fds"}),
		}},
	}
}

// maxPairLines bounds the lines of a chart that has one for each pair of regions, of which 32 regions have 1,024.
const maxPairLines = 16

// onlyHighest is the help for a chart that uses highest.
var onlyHighest = fmt.Sprintf("Shows the %d highest at each time. Select a region to see others.", maxPairLines)

// highest limits a query to the series with the highest values at each time.
func highest(query string) string { return fmt.Sprintf("topk(%d, %s)", maxPairLines, query) }

// lowest limits a query to the series with the lowest values at each time.
func lowest(query string) string { return fmt.Sprintf("bottomk(%d, %s)", maxPairLines, query) }

// selectRegions limits a metric to the regions that are selected in the dashboard.
func selectRegions(metric string) string { return metric + `{region=~"$region"}` }

func aggregate(how, labels, metric string) string {
	return fmt.Sprintf("%s by (%s) (%s)", how, labels, selectRegions(metric))
}

// ratePerSecond returns the query for the rate of a counter.
func ratePerSecond(labels, metric string) string {
	return fmt.Sprintf("sum by (%s) (rate(%s[$__rate_interval]))", labels, selectRegions(metric))
}

func quantile(q float64, labels, histogram string) string {
	return fmt.Sprintf("histogram_quantile(%s, %s)", decimal(q), ratePerSecond(labels+", le", histogram+"_bucket"))
}
