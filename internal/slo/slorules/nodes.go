package slorules

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

const (
	page   = "page"
	ticket = "ticket"
)

// nodeAlert is an alert for the state of nodes, disks and links.
type nodeAlert struct {
	name, severity string
	expr           string
	after          time.Duration // how long the condition must hold; longer than a restart if a restart causes it too
	summary        string
	description    string
	// drainedIn has the labels that name the regions whose drain makes the alert expected, separated by spaces.
	drainedIn string
}

// query returns the condition of the alert, apart from drains.
func (a nodeAlert) query() string {
	if a.drainedIn == "" {
		return a.expr
	}

	query := "(" + a.expr + ")"
	for label := range strings.FieldsSeq(a.drainedIn) {
		query += fmt.Sprintf("\nunless on (%s) %s", label, drained(label))
	}
	return query
}

// drained returns a query for the drained regions, with their names in a label. All nodes must agree, so that a region
// that has missed the end of its drain can't mute its own alerts.
func drained(label string) string {
	return fmt.Sprintf(`min by (%s) (label_replace(parley_region_drained, %[1]q, "$1", "name", "(.+)")) == 1`, label)
}

// nodeAlerts returns the alerts for the metrics that nodes export about themselves and about each other.
func (w *writer) nodeAlerts() []nodeAlert {
	return slices.Concat(w.availability(), w.disks(), w.machines(), w.jobs())
}

// nodes returns the rules for the node alerts with a given severity.
func (w *writer) nodes(severity string) []rule {
	var all []rule
	for _, a := range w.nodeAlerts() {
		if a.severity == severity {
			after := ""
			if a.after > 0 {
				after = w.time(a.after)
			}
			all = append(all, alert(a.name, a.severity, a.query(), after, a.summary, a.description))
		}
	}
	return all
}

// availability returns the alerts about nodes, voters and links that do not work.
func (w *writer) availability() []nodeAlert {
	// The other voters report a voter that they cannot see. Prometheus reports any node that it cannot scrape, with the
	// name from the node's last metrics. A relay without a node has no parley_ready.
	gone := fmt.Sprintf(`max by (region, node) (label_replace(parley_voter_up, "node", "$1", "voter", "(.*)")) == 0
or
max by (region, node) (
  (last_over_time(parley_ready[%[1]s]) or last_over_time(parley_build_info[%[1]s])) and on (job, instance) up == 0)`,
		w.time(24*time.Hour))

	// Each voter is compared with the positions of the others some minutes ago, because they are scraped at different
	// times.
	behind := fmt.Sprintf(`parley_shard_applied_index < on (region, shard) group_left max by (region, shard) (parley_shard_applied_index offset %s)
and on (region, node, shard) parley_shard_votes == 1`, w.time(2*time.Minute))

	// If all voters of a shard are down, only the other nodes report it: as no replicas with log.replicas, and
	// otherwise as silence.
	const silent = "min by (region, shard) (parley_feed_silent_seconds) > 5"
	const replicas = "max by (region, shard) (parley_shard_replicas)"
	const noLeader = "sum by (region, shard) (parley_shard_leader) < 1\nor\n" + replicas + " == 0\nor\n" +
		silent + " unless on (region, shard) parley_shard_leader"
	const underReplicated = replicas + " < on (region) group_left max by (region) (parley_placement_replicas)"

	// A region without a ready node has alerts of its own.
	unreachable := fmt.Sprintf("%s > 0.3 unless min_over_time(%s[%s]) == 0",
		failedProbesSeries, upSeries, w.time(baseWindow))

	return []nodeAlert{
		{
			name:        "ParleyNodeNotReady",
			severity:    page,
			drainedIn:   "region",
			expr:        "parley_ready == 0",
			after:       time.Minute,
			summary:     "{{ $labels.node }} is not ready and is not serving clients",
			description: "Run parley status to see why.",
		},
		{
			name:        "ParleyNodeGone",
			severity:    page,
			drainedIn:   "region",
			expr:        gone,
			after:       2 * time.Minute,
			summary:     "{{ $labels.node }} in {{ $labels.region }} is not responding",
			description: "The node is down, hung or unreachable.",
		},
		{
			name:        "ParleyRegionGone",
			severity:    page,
			drainedIn:   "region",
			expr:        w.regionGone(),
			after:       30 * time.Second,
			summary:     "No node in {{ $labels.region }} is responding",
			description: "Neither the other regions nor Prometheus can reach it.",
		},
		{
			name:        "ParleyAllRegionsGone",
			severity:    page,
			expr:        "count(" + w.vanished() + ") > 1",
			after:       30 * time.Second,
			summary:     "Prometheus cannot reach any of the {{ $value }} regions",
			description: "Check its network and its targets first.",
		},
		{
			name:      "ParleyProbesFailing",
			severity:  page,
			drainedIn: "region",
			expr:      unreachable,
			after:     time.Minute,
			summary:   "{{ $value | humanizePercentage }} of the probes of {{ $labels.region }} are failing",
			description: "Its nodes are ready, but no other region can send a message through its client URL. " +
				"Check its load balancer, DNS and certificate.",
		},
		{
			name:        "ParleyNoLeader",
			severity:    page,
			drainedIn:   "region",
			expr:        noLeader,
			after:       30 * time.Second,
			summary:     "Shard {{ $labels.shard }} in {{ $labels.region }} has no leader",
			description: "Its conversations are unavailable until a majority of its voters is up.",
		},
		{
			name:        "ParleyLogRolledBack",
			severity:    page,
			expr:        "max by (region) (parley_shard_rolled_back) == 1",
			after:       0,
			summary:     "The commit log of {{ $labels.region }} was rolled back, or a second copy of it has written",
			description: "The region is out of service until it is recovered. Run parley status there.",
		},
		{
			name:     "ParleyTwoCommitLogs",
			severity: page,
			expr:     "max by (region, node, other) (parley_other_commit_log) == 1",
			after:    time.Minute,
			summary: "{{ $labels.node }} and {{ $labels.other }} in {{ $labels.region }} have different " +
				"commit logs",
			description: "Their users don't see each other's messages. " +
				"Run parley status, and empty the nodes of one commit log.",
		},
		{
			name:      "ParleyShardUnderReplicated",
			severity:  ticket,
			drainedIn: "region",
			expr:      underReplicated,
			after:     10 * time.Minute,
			summary: "Shard {{ $labels.shard }} in {{ $labels.region }} is under-replicated: " +
				"{{ $value }} replicas are up",
			description: "It has fewer than log.replicas, so it tolerates fewer failures. " +
				"Run parley status to see why.",
		},
		{
			name:        "ParleyVoterBehind",
			severity:    ticket,
			drainedIn:   "region",
			expr:        behind,
			after:       3 * time.Minute,
			summary:     "{{ $labels.node }} is minutes behind on shard {{ $labels.shard }}",
			description: "If another voter fails, the shard may have to wait for this one to catch up.",
		},
		{
			name:      "ParleyFeedSilent",
			severity:  page,
			drainedIn: "region",
			expr: "parley_feed_silent_seconds > 5 " +
				"and on (region, shard) sum by (region, shard) (parley_shard_leader) > 0",
			after:       30 * time.Second,
			summary:     "{{ $labels.node }} is not receiving data from shard {{ $labels.shard }}",
			description: "Its clients are not getting messages from this shard.",
		},
		{
			name:        "ParleyLinkDown",
			severity:    page,
			drainedIn:   "region to",
			expr:        "max by (region, to) (parley_link_up) == 0",
			after:       time.Minute,
			summary:     "{{ $labels.region }} cannot reach {{ $labels.to }}",
			description: "Messages from that region will arrive once the link is back up.",
		},
		{
			name:        "ParleyLinkDetour",
			severity:    ticket,
			drainedIn:   "region to",
			expr:        "max by (region, to) (parley_link_detour) == 1",
			after:       5 * time.Minute,
			summary:     "{{ $labels.region }} can only reach {{ $labels.to }} through a detour",
			description: "The direct link is down or slow. Messages take longer and depend on a third region.",
		},
		{
			name:        "ParleyLinkBehind",
			severity:    ticket,
			drainedIn:   "region to",
			expr:        "min by (region, to) (parley_link_lag_rows) > 1000",
			after:       5 * time.Minute,
			summary:     "{{ $labels.region }} is {{ $value }} rows behind {{ $labels.to }}",
			description: "Replication is not keeping up with the other region's commit log.",
		},
		{
			name:        "ParleyRegionDrained",
			severity:    ticket,
			expr:        drained("region"),
			after:       24 * time.Hour,
			summary:     "{{ $labels.region }} has been drained for a day",
			description: "Its alerts are muted, and homes don't follow users. Run parley status to see who drained it.",
		},
		{
			name:     "ParleyOverloaded",
			severity: page,
			expr: `sum by (region, node) (rate(parley_frames_refused_total{reason="load"}[` +
				w.time(baseWindow) + "])) > 0",
			after: 2 * time.Minute,
			summary: "{{ $labels.node }} is overloaded and is rejecting {{ $value | humanize }} " +
				"requests per second",
			description: "It sheds typing and presence first, then history requests, and messages last.",
		},
		{
			name:     "ParleyDefect",
			severity: ticket,
			expr: `sum by (region, node) (rate(parley_refusals_total{code="internal"}[` + w.time(baseWindow) +
				"])) > 0",
			after:       0,
			summary:     "{{ $labels.node }} is returning internal errors",
			description: `This is a bug in Parley. Report it with the "request failed" lines from the node's logs.`,
		},
	}
}

// disks returns the alerts about the disks of voters, the database and backups.
func (w *writer) disks() []nodeAlert {
	// A new voter copies the log and fills its disk quickly until it has all of it. The expression
	// leaves out this time. Its window of half an hour still has it afterwards, which is less than the hour that the
	// alert waits.
	full := func(over time.Duration) string {
		return fmt.Sprintf("predict_linear(parley_disk_free_bytes[%s], %d) < parley_disk_reserve_bytes",
			w.time(over), int((24*time.Hour).Seconds())/max(1, w.Shorten))
	}
	filling := full(6*time.Hour) + "\nand " + full(30*time.Minute) +
		"\nunless on (region, node) parley_shard_votes == 0"

	slow := func(by, histogram string) string {
		return fmt.Sprintf("histogram_quantile(0.99, sum by (%s, le) (rate(%s_bucket[%s]))) > 0.1",
			by, histogram, w.time(baseWindow))
	}

	// The leader of a shard exports its backlogs. An alert must outlast a change of the leader, and the time without
	// one.
	ofLeader := func(by, metric string) string {
		return fmt.Sprintf("max by (region, %s) (last_over_time(%s[%s]))", by, metric, w.time(2*time.Minute))
	}
	hookRequests := func(selector string) string {
		const format = "sum by (region) (rate(parley_send_hook_requests_total%s[%s]))"
		return fmt.Sprintf(format, selector, w.time(baseWindow))
	}

	behind := fmt.Sprint(" > ", 600/max(1, w.Shorten))
	late := "time() - max by (region) (parley_backup_timestamp_seconds) > 2 * max by (region) " +
		"(parley_backup_interval_seconds)"

	return []nodeAlert{
		{
			name:        "ParleyDiskLow",
			severity:    page,
			expr:        "parley_disk_free_bytes < parley_disk_reserve_bytes",
			after:       time.Minute,
			summary:     "{{ $labels.node }} has {{ $value | humanize1024 }}B of disk space left",
			description: "A voter with more space takes over its shards. If there is none, new messages are rejected.",
		},
		{
			name:        "ParleyDiskLow",
			severity:    ticket,
			expr:        "parley_disk_free_bytes < 5 * parley_disk_reserve_bytes",
			after:       5 * time.Minute,
			summary:     "{{ $labels.node }} has {{ $value | humanize1024 }}B of disk space left",
			description: "Below log.reserve_bytes, it transfers leadership of its shards to other voters.",
		},
		{
			name:        "ParleyDiskFilling",
			severity:    ticket,
			expr:        filling,
			after:       time.Hour,
			summary:     "The disk on {{ $labels.node }} will be full within a day",
			description: "The estimate is based on its growth over the last few hours.",
		},
		{
			name:     "ParleyDiskSlow",
			severity: ticket,
			expr: "max by (region, node) (parley_disk_wait_seconds) > 0.1\nor " + // includes unfinished writes
				slow("region, node", "parley_disk_write_seconds"),
			after:   5 * time.Minute,
			summary: "Disk writes on {{ $labels.node }} are taking {{ $value | humanizeDuration }}",
			description: "Voters with much faster disks take over its shards. " +
				"Without them, or while another voter is down, this delays messages.",
		},
		{
			name:        "ParleyDiskDamaged",
			severity:    page,
			expr:        "parley_disk_damaged == 1",
			summary:     "The commit log on {{ $labels.node }} is damaged",
			description: "It is the region's only voter, so some reads and all backups may fail.",
		},
		{
			name:        "ParleyFileDamaged",
			severity:    ticket,
			expr:        "sum by (region) (increase(parley_files_damaged_reads_total[" + w.time(time.Hour) + "])) > 0",
			summary:     "File storage in {{ $labels.region }} has a damaged file",
			description: "Its downloads fail until it is replaced from another region or a backup.",
		},
		{
			name:        "ParleyCommitSlow",
			severity:    ticket,
			expr:        slow("region", "parley_commit_seconds"),
			after:       5 * time.Minute,
			summary:     "Commits in {{ $labels.region }} are taking {{ $value | humanizeDuration }}",
			description: "The voters' disks or the network between them are delaying messages.",
		},
		{
			name:        "ParleyStoreBehind",
			severity:    ticket,
			expr:        ofLeader("shard", "parley_store_lag_seconds") + behind,
			after:       5 * time.Minute,
			summary:     "The database in {{ $labels.region }} is {{ $value | humanizeDuration }} behind",
			description: "The commit log keeps growing, because it retains all rows that are not yet in the database.",
		},
		{
			name:        "ParleyContentMissing",
			severity:    ticket,
			expr:        ofLeader("shard", "parley_store_missing_events") + " > 0",
			after:       5 * time.Minute,
			summary:     "The database in {{ $labels.region }} lacks the content of {{ $value }} events",
			description: "No other region has it, so users see these events as lost. A newer dump may bring it back.",
		},
		{
			name:     "ParleyWrongDatabase",
			severity: ticket,
			expr:     "parley_store_mismatch == 1",
			after:    2 * time.Minute,
			summary:  "{{ $labels.node }} has the wrong database",
			description: "It has {{ $labels.found }}, but the region has {{ $labels.wanted }}. " +
				"The node neither reads nor writes it. Check store.url.",
		},
		{
			name:     "ParleyStoreNearLimit",
			severity: page,
			expr: ofLeader("shard", "parley_store_lag_bytes") + " / " +
				ofLeader("shard", "parley_store_limit_bytes") + " > 0.7",
			after: time.Minute,
			summary: "The database backlog for shard {{ $labels.shard }} in {{ $labels.region }} is " +
				"{{ $value | humanizePercentage }} full",
			description: "At 100%, new messages are rejected.",
		},
		{
			name:     "ParleyExportBehind",
			severity: ticket,
			expr:     ofLeader("target", "parley_export_lag_seconds") + behind,
			after:    5 * time.Minute,
			summary: "The export from {{ $labels.region }} to {{ $labels.target }} is " +
				"{{ $value | humanizeDuration }} behind",
			description: "Chat is not affected. The commit log retains the events until the export target recovers.",
		},
		{
			name:     "ParleySignInDown",
			severity: page,
			expr:     "max by (region) (parley_sign_in_service_up) == 0",
			after:    5 * time.Minute,
			summary:  "Sign-in is unavailable in {{ $labels.region }}",
			description: "The provider in auth.oidc is not responding. " +
				"Users who are already signed in are not affected.",
		},
		{
			name:        "ParleySendHookFailing",
			severity:    ticket,
			expr:        hookRequests(`{result="failed"}`) + " > 0.05 * " + hookRequests(""),
			after:       5 * time.Minute,
			summary:     "The send hook of {{ $labels.region }} is failing",
			description: "Depending on send_hook.on_failure, messages are either delayed or sent unchecked.",
		},
		{
			name:        "ParleyCannotStoreFiles",
			severity:    ticket,
			expr:        "parley_files_store_writable == 0",
			after:       5 * time.Minute,
			summary:     "{{ $labels.node }} cannot store files",
			description: "Uploads to this node fail. Run parley status to see why.",
		},
		{
			name:     "ParleyPurgeOverdue",
			severity: ticket,
			expr:     "parley_purge_pending_seconds > parley_purge_within_seconds",
			after:    5 * time.Minute,
			summary: "Deleted content has remained on the disk of {{ $labels.node }} for " +
				"{{ $value | humanizeDuration }}",
			description: "This exceeds log.purge_within. Run parley status to see why.",
		},
		{
			name:     "ParleyCannotDecrypt",
			severity: ticket,
			expr: "sum by (region, node) (increase(parley_decryption_failures_total[15m])) > 0 " +
				"or max by (region, node) (parley_encryption_key_info) == 0",
			after:       5 * time.Minute,
			summary:     "{{ $labels.node }} cannot decrypt stored data",
			description: "An encryption key is missing, or data is damaged. Run parley status to see which.",
		},
		{
			name:        "ParleyBackupLate",
			severity:    ticket,
			expr:        late,
			after:       time.Hour, // time for the first backup
			summary:     "{{ $labels.region }} has no recent backup",
			description: "The latest successful backup is more than two intervals old. Run parley status to see why.",
		},
		{
			name:        "ParleyUnrelatedBackups",
			severity:    ticket,
			expr:        "max by (region) (parley_backup_unrelated) > 0",
			after:       5 * time.Minute,
			summary:     "The backup destination of {{ $labels.region }} has backups of another commit log",
			description: "The region may have started without its data. Run parley status to see the backups.",
		},
	}
}

// quietKinds are the kinds of conditions that ParleyNeedsAttention ignores.
var quietKinds = []string{
	// These have an alert of their own.
	"backup", "certificate", "clock", "commit_logs", "content_missing", "crashes", "database_behind", "disk", "drain",
	"export", "files", "link", "memory", "no_leader", "not_ready", "probes", "purge", "rolled_back", "send_hook",
	"sign_in", "under_replicated", "wrong_database",
	// An operator may want these to last.
	"failover", "name_matching", "not_probed", "only_voter", "redirected_users", "upgrade",
}

// machines returns the alerts about memory, crashes, conditions, clocks, certificates and versions.
func (w *writer) machines() []nodeAlert {
	const day = 24 * time.Hour
	// Programs renew a certificate 30 days before its end, or when a third of its lifetime remains, or earlier. The
	// share of the lifetime keeps short-lived certificates from firing the alert. It does not apply to nodes that do
	// not export the start.
	ends := func(within time.Duration, share float64) string {
		const start, end = "parley_certificate_start_timestamp_seconds", "parley_certificate_expiry_timestamp_seconds"
		return fmt.Sprintf("%[1]s - time() < %[3]d\nunless %[1]s - time() > %[4]g * (%[1]s - %[2]s)",
			end, start, int(within.Seconds()), share)
	}

	// Unlike increase, this doesn't extrapolate. It also has a value while the node is down.
	crashes := fmt.Sprintf("last_over_time(%[1]s) - min_over_time(%[1]s)",
		"parley_crashes_total["+w.time(30*time.Minute)+"]")

	return []nodeAlert{
		{
			name:        "ParleyMemoryLow",
			severity:    ticket,
			expr:        "parley_memory_live_bytes / parley_memory_limit_bytes > 0.8",
			after:       5 * time.Minute,
			summary:     "{{ $labels.node }} is using {{ $value | humanizePercentage }} of its memory limit",
			description: "Garbage collection is slowing it down, and it may be killed. Add memory or nodes.",
		},
		{
			name:        "ParleyNodeRestarting",
			severity:    ticket,
			expr:        "sum by (region, node) (" + crashes + ") >= 3",
			summary:     "{{ $labels.node }} keeps restarting",
			description: "It has crashed or was killed repeatedly. Check its log, and whether it ran out of memory.",
		},
		{
			name:        "ParleyNeedsAttention",
			severity:    ticket,
			expr:        `sum by (region, kind) (parley_conditions{kind!~"` + strings.Join(quietKinds, "|") + `"}) > 0`,
			after:       30 * time.Minute,
			summary:     "{{ $labels.region }} needs attention: {{ $labels.kind }}",
			description: "Run parley status there. It lists the problem and its fix under ATTENTION.",
		},
		{
			name:        "ParleyClockOff",
			severity:    ticket,
			expr:        "abs(parley_clock_offset_seconds) > 0.25",
			after:       2 * time.Minute,
			summary:     "The clock on {{ $labels.node }} is off by {{ $value | humanizeDuration }}",
			description: "Above 500 ms, the node becomes unready and stops serving clients.",
		},
		{
			name:     "ParleyCertificateEnds",
			severity: page,
			expr:     ends(3*day, 0.15),
			after:    0,
			summary: "The {{ $labels.certificate }} certificate of {{ $labels.node }} " +
				"expires in {{ $value | humanizeDuration }}",
			description: "Once it expires, other nodes or clients will reject its connections.",
		},
		{
			name:     "ParleyCertificateEnds",
			severity: ticket,
			expr:     ends(29*day, 0.3),
			after:    0,
			summary: "The {{ $labels.certificate }} certificate of {{ $labels.node }} " +
				"expires in {{ $value | humanizeDuration }}",
			description: "Once it expires, other nodes or clients will reject its connections.",
		},
		{
			name:        "ParleyVersionsDiffer",
			severity:    ticket,
			expr:        "count(count by (version) (parley_build_info)) > 1",
			after:       day,
			summary:     "{{ $value }} different versions have been running for a day",
			description: "An upgrade was not completed. Run parley status to see each node's version.",
		},
	}
}

// jobs returns the alert about periodic background work.
func (w *writer) jobs() []nodeAlert {
	// The maximum bridges attempts that make progress and then fail. Jobs need other shards, other regions and the
	// database, so an outage of those explains their failures. After a repair, the alert waits for the longest backoff.
	// Shorten leaves the threshold alone, because it doesn't speed up the jobs.
	failing := fmt.Sprintf(`max by (region, name) (
  max_over_time(parley_job_last_success_age_seconds[%s]) - parley_job_interval_seconds > 600
  unless (parley_job_interval_seconds{name=~"database_.+"}
    and on (region) ALERTS{alertname="ParleyStoreBehind", alertstate="firing"})
)
unless on (region) ALERTS{alertname="ParleyLinkDown", alertstate="firing"}
unless on () ALERTS{alertname="ParleyNoLeader", alertstate="firing"}
unless on () (parley_link_up == 0 and on (to) %s)`, w.time(baseWindow), drained("to"))

	return []nodeAlert{{
		name:     "ParleyJobFailing",
		severity: ticket,
		expr:     failing,
		after:    20 * time.Minute,
		summary: "The background job {{ $labels.name }} in {{ $labels.region }} is " +
			"{{ $value | humanizeDuration }} overdue",
		description: "It keeps failing or is stuck. The logs of the node that runs it have the error.",
	}}
}

// regionGone returns a query for the regions of which Prometheus has no node.
func (w *writer) regionGone() string {
	// Other regions report a region that they cannot reach. If Prometheus has no node of any region, such as when the
	// only one has vanished from its targets, it reports the regions that it had. A region that is removed leaves
	// others.
	return fmt.Sprintf(`max by (region) (label_replace(parley_link_up, "region", "$1", "to", "(.+)")) == 0 unless on (region) parley_ready
or
%s`, w.vanished())
}

// vanished returns a query for the regions that Prometheus had, if it has no node at all now.
func (w *writer) vanished() string {
	return fmt.Sprintf("max by (region) (last_over_time(parley_ready[%s])) unless on () parley_ready",
		w.time(24*time.Hour))
}
