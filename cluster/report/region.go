package report

import (
	"time"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/report/internal/reportpb"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/condition"
	"github.com/parley-chat/parley/region/commitlog"
)

// Region is the status of a region's nodes and of its log.
type Region struct {
	Nodes   []Node          `json:"nodes"`
	Shards  []Shard         `json:"shards"`
	Backup  *Backup         `json:"backup,omitempty"`  // missing if the region has no backup schedule, or if shard 0 has no leader
	Exports []ExportBacklog `json:"exports,omitempty"` // by target
	// Placement is missing if every voter stores every shard.
	Placement *Placement `json:"placement,omitempty"`
	// Encryption is missing if no node has a key, and the region has never encrypted.
	Encryption *Encryption `json:"encryption,omitempty"`
	// Misrouted is missing if there are no such clients.
	Misrouted *Misrouted `json:"misrouted,omitempty"`
	// CommitLogs is missing if the region has only one commit log. All other fields describe the log of the node that
	// was asked.
	CommitLogs []CommitLog `json:"commit_logs,omitempty"`
	// Duplicates are the processes that have recently exited because their name was in use.
	Duplicates []gossip.Duplicate `json:"duplicates,omitempty"`
}

// Backup is the status of the scheduled backups.
type Backup struct {
	Node  string     `json:"node"`           // the node that makes the next backup
	Name  string     `json:"name,omitempty"` // the latest complete backup; Name, Began and Bytes are missing if unknown
	Began *time.Time `json:"began,omitempty"`
	Bytes uint64     `json:"bytes,omitempty"`
	Every float64    `json:"every_seconds"`
	Why   string     `json:"why,omitempty"` // the reason why the latest attempt failed

	Unrelated []UnrelatedBackups `json:"unrelated,omitempty"`
}

// Late reports whether the latest complete backup is older than twice the interval of the schedule.
func (b *Backup) Late(now time.Time) bool {
	return b.Began == nil || now.Sub(*b.Began).Seconds() > 2*b.Every
}

// Node is the status of a node.
type Node struct {
	Name     string  `json:"node"`
	Role     string  `json:"role,omitempty"`    // voter, or edge for a node without a log; missing if unknown
	Version  string  `json:"version,omitempty"` // the binary's version
	URL      string  `json:"url,omitempty"`     // the URL for clients
	Ready    bool    `json:"ready"`             // the node serves clients
	Why      string  `json:"why,omitempty"`     // the reason why the node is not ready or did not answer
	Sessions int     `json:"sessions"`          // sessions of users whose home is this region
	NoVote   bool    `json:"no_vote,omitempty"` // the node has a log, but no vote yet in at least one shard
	Ring     float64 `json:"ring,omitempty"`    // the share of the region's users that the node owns, up to 1
	Disk     *Disk   `json:"disk,omitempty"`    // the disk of the log; missing if the node has no log or did not answer

	// Damaged means that the voter has stopped because its commit log is damaged, and hasn't returned.
	Damaged bool `json:"damaged,omitempty"`

	Search *Search `json:"search,omitempty"` // missing if the node does not index messages
	Purge  *Purge  `json:"purge,omitempty"`  // missing if the node did not answer

	NodeLoss []PacketLoss `json:"node_loss,omitempty"` // to the region's other nodes
	LinkLoss []PacketLoss `json:"link_loss,omitempty"` // to other regions

	// These are missing if the node did not answer, or runs a version that does not report them.
	Clock         *Clock        `json:"clock,omitempty"`
	Certificates  []Certificate `json:"certificates,omitempty"`
	HasSendHook   *bool         `json:"has_send_hook,omitempty"`
	Memory        *Memory       `json:"memory,omitempty"`
	RecentCrashes int           `json:"recent_crashes,omitempty"` // within CrashWindow

	// Clients counts the clients that are connected to the node or relayed to it, and Arrivals all since its start.
	Clients  int    `json:"clients,omitempty"`
	Arrivals uint64 `json:"arrivals,omitempty"`

	// Conditions is what the node reports as wrong. The next fields repeat some of them: see conditions.go.
	Conditions []condition.Condition `json:"conditions,omitempty"`

	FailedNotifications map[string]string `json:"failed_notifications,omitempty"` // the error, by channel
	CertificateProblem  string            `json:"certificate_problem,omitempty"`  // why ACME fails
	SignInProblem       string            `json:"sign_in_problem,omitempty"`      // why nobody can sign in at the node
	FilesProblem        string            `json:"files_problem,omitempty"`        // why it can't store files
	DatabaseProblem     string            `json:"database_problem,omitempty"`     // why its database isn't the log's
	DatabaseError       string            `json:"database_error,omitempty"`       // why it can't reach its database
	RestartProblem      string            `json:"restart_problem,omitempty"`      // why a restart would fail
	StuckLinks          map[string]string `json:"stuck_links,omitempty"`          // the error, by region
	GossipProblems      []string          `json:"gossip_problems,omitempty"`
	SendHookProblem     string            `json:"send_hook_problem,omitempty"` // set while the hook is failing
	PendingSettings     []string          `json:"pending_settings,omitempty"`  // reloaded, but they need a restart
	UncoveredNames      []string          `json:"uncovered_names,omitempty"`   // not in its certificate
	FailingProbes       map[string]string `json:"failing_probes,omitempty"`    // the error, by region
	RemovedCallers      []string          `json:"removed_callers,omitempty"`   // removed regions that still contact it

	// Settings is what Sources.Settings returns. A status lists only the differences.
	Settings map[string]string `json:"-"`
}

// Disk is the space and the speed of a voter's disk.
type Disk struct {
	Free    uint64 `json:"free_bytes"`
	Reserve uint64 `json:"reserve_bytes"` // with less free space, other voters lead, or messages are rejected
	// SlowPercent is the percentage of the log's writes that took more than 100 ms in the last few minutes.
	SlowPercent uint32 `json:"slow_percent,omitempty"`
	// WaitMS is the mean wait for a slow disk, or the wait so far for a hung one. It is 0 for other disks.
	WaitMS uint64 `json:"wait_ms,omitempty"`
	Hung   bool   `json:"hung,omitempty"`
	// Damage names a damaged file of the commit log, and the remedy. A voter keeps running with a damaged file only if
	// the region has no other voter.
	Damage string `json:"damage,omitempty"`
}

// Clock is the offset of a node's clock from the majority's clock. Without a majority, it is the offset from the
// clock of the node that created the report.
type Clock struct {
	AheadMS float64 `json:"ahead_ms"` // negative for a clock that is behind
	DoubtMS float64 `json:"doubt_ms"` // the maximum error of the offset
}

// Shard is the status of a shard of the region's log.
type Shard struct {
	Number int     `json:"shard"`
	Leader string  `json:"leader,omitempty"` // missing if there is no leader
	Voters []Voter `json:"voters"`
	// MostComplete lists which of the responding voters have the most complete log. It is missing if there is a leader,
	// or if another voter is running but cannot be queried.
	MostComplete []string          `json:"most_complete,omitempty"`
	Format       *commitlog.Format `json:"format,omitempty"`  // the versions of the log's entries; missing if the voters do not report them
	Backlog      *Backlog          `json:"backlog,omitempty"` // missing if the region has no database, or if the leader did not answer
	// Backfill is missing if there is none, or if the leader did not answer.
	Backfill *Backfill `json:"backfill,omitempty"`
	// OutsideZone is missing if there are no such rooms, or if the leader did not answer.
	OutsideZone *OutsideZone `json:"outside_zone,omitempty"`
	// Rollback describes the evidence that the shard's disks were replaced by an earlier copy, or that a second copy of
	// the log has accepted writes. The shard then rejects all commands.
	Rollback string `json:"rollback,omitempty"`
}

// HasMajority reports whether a majority of the voters has answered.
func (s Shard) HasMajority() bool {
	var votes, answered int
	for _, v := range s.Voters {
		if v.NoVote {
			continue
		}
		votes++
		if v.Behind != nil {
			answered++
		}
	}
	return answered > votes/2
}

// Voter is a voter of a shard.
type Voter struct {
	Name string `json:"node"`
	// Number of entries that other voters have applied and this one has not; missing if the voter did not answer.
	Behind *uint64 `json:"behind,omitempty"`
	NoVote bool    `json:"no_vote,omitempty"` // it is catching up
}

// Backlog is the part of a shard that is not in the database yet.
type Backlog struct {
	Rows    uint64  `json:"rows"`
	Bytes   uint64  `json:"bytes"`         // an estimate
	Seconds float64 `json:"seconds"`       // the age of the oldest row
	Why     string  `json:"why,omitempty"` // the reason why the leader cannot write to the database

	// Unrestored counts the conversations, users and records that a recovery could not restore from the database.
	// UnrestoredWhy names the first of them, each with its reason.
	Unrestored    uint64   `json:"unrestored,omitempty"`
	UnrestoredWhy []string `json:"unrestored_why,omitempty"`
	// Missing counts the events whose content neither the database nor another region has.
	Missing uint64 `json:"missing,omitempty"`
}

// setStatus copies the status from a node's answer.
func (n *Node) setStatus(answer *reportpb.Node) {
	for _, x := range answer.GetFailedNotifications() {
		if n.FailedNotifications == nil {
			n.FailedNotifications = make(map[string]string)
		}
		n.FailedNotifications[x.GetWay()] = x.GetError()
	}

	n.Ready = answer.GetNotReady() == ""
	n.Why = answer.GetNotReady()
	n.Sessions = int(answer.GetSessions())
	n.NoVote = answer.GetNoVote()
	n.Conditions = decodeConditions(answer.GetConditions())
	n.SignInProblem = answer.GetSignInProblem()
	n.FilesProblem = answer.GetFilesProblem()
	n.DatabaseProblem = answer.GetDatabaseProblem()
	n.DatabaseError = answer.GetDatabaseError()
	n.HasSendHook = answer.HasSendHook
	n.Settings = decodeTexts(answer.GetSettings())
	n.SendHookProblem = answer.GetSendHookProblem()
	n.CertificateProblem = answer.GetCertificateProblem()
	n.RestartProblem = answer.GetRestartProblem()
	n.GossipProblems = answer.GetGossipProblems()
	n.StuckLinks = decodeTexts(answer.GetStuckLinks())
	n.NodeLoss = decodeLoss(answer.GetNodeLoss())
	n.LinkLoss = decodeLoss(answer.GetLinkLoss())
	n.RecentCrashes = int(answer.GetRecentCrashes())
	n.Clients = int(answer.GetClients())
	n.Arrivals = answer.GetArrivals()
	n.PendingSettings = answer.GetPendingSettings()
	n.UncoveredNames = answer.GetUncoveredNames()
	n.FailingProbes = decodeTexts(answer.GetFailingProbes())
	n.RemovedCallers = answer.GetRemovedCallers()

	if limit := answer.GetMemoryLimit(); limit > 0 {
		n.Memory = &Memory{Live: answer.GetMemoryLive(), Limit: limit}
	}
	if d := answer.GetDisk(); d != nil {
		n.Disk = &Disk{
			Free:        d.GetFree(),
			Reserve:     d.GetReserve(),
			SlowPercent: d.GetSlowPercent(),
			WaitMS:      d.GetWaitMs(),
			Hung:        d.GetHung(),
			Damage:      d.GetDamage(),
		}
	}
	n.Search = decodeSearch(answer.GetSearch())
	n.Purge = decodePurge(answer.GetPurge())
	n.Certificates = decodeCertificates(answer.GetCertificates())
}

// backupOf returns the status of the backups from the node that makes them, or nil.
func backupOf(reports map[string]*reportpb.Node) *Backup {
	var b *Backup
	for node, n := range reports {
		t := n.GetBackup()
		if t == nil || (b != nil && b.Began != nil && b.Began.Unix() >= t.GetBegan()) {
			// If two nodes answer, one has just lost the leadership.
			continue
		}

		b = &Backup{Node: node, Name: t.GetName(), Bytes: t.GetBytes(), Every: float64(t.GetEvery()), Why: t.GetError()}
		b.Unrelated = decodeUnrelated(t.GetUnrelated())
		if t.GetName() != "" {
			start := time.Unix(t.GetBegan(), 0).UTC()
			b.Began = &start
		}
	}
	return b
}

// setClocks sets the offset of each node's clock from the majority's. offsets maps each node to its offset from the
// clock of the node named self.
func setClocks(nodes []Node, offsets map[string]clock.Offset, self string) {
	var others []clock.Offset
	for name, offset := range offsets {
		if name != self {
			others = append(others, offset)
		}
	}
	majority, _ := clock.Majority(others) // 0 if there is no majority

	for i := range nodes {
		if offset, known := offsets[nodes[i].Name]; known {
			nodes[i].Clock = &Clock{
				AheadMS: milliseconds(offset.Ahead - majority),
				DoubtMS: milliseconds(offset.Uncertainty),
			}
		}
	}
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }
