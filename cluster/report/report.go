package report

import (
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/internal/ring"
	"github.com/parley-chat/parley/cluster/report/internal/reportpb"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/text/escape"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/condition"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/backup"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/export"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/purge"
	"github.com/parley-chat/parley/region/replicas"
	"github.com/parley-chat/parley/region/search"
	"github.com/parley-chat/parley/region/shard"
	"github.com/parley-chat/parley/region/store"
)

// Self provides the status of this node.
type Self interface {
	// Ready returns the reason why clients cannot be served now, or nil.
	Ready() error
	// Sessions returns the number of sessions.
	Sessions() int
}

// Sources provide the status of a node.
type Sources struct {
	Self Self
	// Shards returns the shards of the log on this node.
	Shards func() []*commitlog.Shard
	// Placement returns the latest known placement table, or nil. It may be nil.
	Placement func() *logpb.Placement
	// SlowPercent returns the percentage of the log's recent writes that took more than 100 ms.
	SlowPercent func() int
	// DiskSpeed returns the speed of the log's disk. It may be nil.
	DiskSpeed func() commitlog.DiskSpeed
	// NodeLoss and LinkLoss watch the packets to the region's other nodes, and to other regions. They may be nil.
	NodeLoss, LinkLoss *transport.LossMeter
	// Damage returns the data corruption that the voter has detected but keeps running with. It may be nil.
	Damage func() error
	// Backlog returns what the leader of a shard has not written to the database yet. It is nil for a region without
	// a database.
	Backlog func(ctx context.Context, shard int) (b store.Backlog, known bool)
	// Backfills returns the state of a shard's backfills. It may be nil.
	Backfills func(ctx context.Context, shard int) history.Backfills
	// OutsideZone is replicas.Replicas.Outside. It may be nil.
	OutsideZone func(ctx context.Context, shard int) (first []replicas.Copy, count int)
	// Exports returns each export target's backlog for a shard that this node leads. It may be nil.
	Exports func(ctx context.Context, shard int) []export.Backlog
	// Search returns the status of the search indexes on this node, if there are any. It may be nil.
	Search func() (s search.Status, ok bool)
	// Purge returns how long deleted content has been on this node's disk. It may be nil.
	Purge func() purge.Status
	// Encryption returns the node's keys, and the rotations that it runs. It may be nil.
	Encryption func() NodeEncryption
	// Backups returns the status of the region's backups if this node makes them. It is nil for a node without a
	// schedule.
	Backups func() (b backup.Status, ok bool)
	// Certificates returns the validity periods of the node's certificates, keyed by configuration section (edge or
	// peer) or by PeerAuthority. It is nil for a node without TLS.
	Certificates func() map[string]transport.Validity
	// Misrouted returns the networks whose clients are clearly nearer to another region, in descending order of client
	// count. It may be nil.
	Misrouted func() []MisroutedNetwork
	// HasSendHook reports whether the node has a send hook. It may be nil.
	HasSendHook func() bool
	// Settings returns the settings that nodes must agree on. It may be nil.
	Settings func() map[string]string
	// Clients returns how many clients depend on the node, and how many have since it started. It may be nil.
	Clients func() (present int, arrivals uint64)
	// Memory returns the node's use of memory. It may be nil.
	Memory func() Memory
	// RecentCrashes returns how often the node has crashed within CrashWindow. It may be nil.
	RecentCrashes func() int
	Now           func() time.Time // nil means time.Now
	// Conn connects to another node.
	Conn func(node string) (grpc.ClientConnInterface, error)

	conditions []condition.Source // see Watch
}

// Reporter reports the status of this node, and collects the status of the others.
type Reporter struct {
	reportpb.UnimplementedReportServer

	node     string
	members  *gossip.Members
	sources  atomic.Pointer[Sources] // nil before SetSources
	inFlight singleflight.Group
}

// Register adds a node's reporter to its server.
func Register(s *grpc.Server, node string, members *gossip.Members) *Reporter {
	r := &Reporter{node: node, members: members}
	reportpb.RegisterReportServer(s, r)
	return r
}

// SetSources sets the sources of the node's status. Until then the node answers that it is starting.
func (r *Reporter) SetSources(sources Sources) {
	if sources.Now == nil {
		sources.Now = time.Now
	}
	if sources.SlowPercent == nil {
		sources.SlowPercent = func() int { return 0 }
	}
	if sources.Certificates == nil {
		sources.Certificates = func() map[string]transport.Validity { return nil }
	}
	r.sources.Store(&sources)
}

// statusTimeout is the maximum time for reading the state of the log.
const statusTimeout = time.Second

// Tell implements the gRPC service. It returns when ctx ends, even if the node's disk does not respond. Only one read
// of the disk runs at a time, and it may outlast ctx.
func (r *Reporter) Tell(ctx context.Context, _ *reportpb.TellRequest) (*reportpb.Node, error) {
	sources := r.sources.Load()
	if sources == nil {
		return nil, status.Error(codes.FailedPrecondition, "starting")
	}

	receivedAt := sources.Now()
	answers := r.inFlight.DoChan("", func() (any, error) {
		ctx, cancel := context.WithTimeout(context.Background(), statusTimeout)
		defer cancel()
		n := sources.status(ctx)
		for _, c := range r.Conditions() { // last, because they have their own deadlines
			addCondition(n, c)
		}
		return n, nil
	})

	select {
	case answer := <-answers:
		n := proto.Clone(answer.Val.(*reportpb.Node)).(*reportpb.Node) // other requests may share this answer
		n.Asked = receivedAt.UnixMicro()
		n.Answered = sources.Now().UnixMicro()
		return n, nil
	case <-ctx.Done():
		return nil, status.FromContextError(ctx.Err()).Err()
	}
}

func (sources *Sources) status(ctx context.Context) *reportpb.Node {
	n := &reportpb.Node{
		Sessions: uint32(sources.Self.Sessions()),
		NodeLoss: encodeLoss(sources.NodeLoss),
		LinkLoss: encodeLoss(sources.LinkLoss),
	}
	if err := sources.Self.Ready(); err != nil {
		n.NotReady = err.Error()
	}
	if sources.Memory != nil {
		memory := sources.Memory()
		n.MemoryLive = memory.Live
		n.MemoryLimit = memory.Limit
	}
	if sources.RecentCrashes != nil {
		n.RecentCrashes = uint32(sources.RecentCrashes())
	}
	if sources.Clients != nil {
		present, arrivals := sources.Clients()
		n.Clients = uint32(present)
		n.Arrivals = arrivals
	}
	if sources.Misrouted != nil {
		n.Misrouted = encodeMisrouted(sources.Misrouted())
	}
	if sources.HasSendHook != nil {
		n.HasSendHook = new(sources.HasSendHook())
	}
	if sources.Settings != nil {
		n.Settings = encodeTexts(sources.Settings())
	}
	n.Certificates = encodeCertificates(sources.Certificates())

	if sources.Backups != nil {
		if b, ok := sources.Backups(); ok {
			n.Backup = &reportpb.Backup{Name: b.Last.Name, Bytes: uint64(b.Last.Bytes), Every: int64(b.Every.Seconds())}
			if b.Last.Name != "" {
				n.Backup.Began = b.Last.Began.Unix()
			}
			if b.Err != nil {
				n.Backup.Error = b.Err.Error()
			}
			n.Backup.Unrelated = encodeUnrelated(b.Unrelated)
		}
	}

	if sources.Purge != nil {
		n.Purge = encodePurge(sources.Purge())
	}
	if sources.Encryption != nil {
		n.Encryption = encodeEncryption(sources.Encryption())
	}
	if sources.Search != nil {
		if s, ok := sources.Search(); ok {
			n.Search = encodeSearch(s)
		}
	}

	for _, s := range sources.Shards() {
		i := s.Number()
		if n.Shards == nil {
			for range s.ShardCount() {
				n.Shards = append(n.Shards, &reportpb.Shard{Absent: true, Format: &reportpb.Format{}})
			}
			n.Disk = sources.diskOf(s)
		}

		at := s.Status()
		format := s.Format()
		n.NoVote = n.NoVote || !at.HasVote
		shard := &reportpb.Shard{
			Leader:    at.Leader,
			Voters:    at.Voters,
			Applied:   at.Applied,
			Format:    &reportpb.Format{InUse: format.InUse, Possible: format.Possible},
			LastTerm:  at.Last.Term,
			LastIndex: at.Last.Index,
			NonVoters: at.NonVoters,
		}
		if r := s.Rollback(); r != nil {
			shard.Rollback = state.DescribeRollback(r)
		}

		if sources.Backlog != nil {
			if b, known := sources.Backlog(ctx, i); known {
				shard.Backlog = &reportpb.Backlog{Rows: b.Rows, Bytes: b.Bytes, WaitsMs: b.Age.Milliseconds()}
				shard.Backlog.Unrestored = b.Unrestored
				shard.Backlog.UnrestoredWhy = b.UnrestoredWhy
				shard.Backlog.Missing = b.Missing
				if b.Err != nil {
					shard.Backlog.Error = b.Err.Error()
				}
			}
		}
		if sources.OutsideZone != nil {
			first, count := sources.OutsideZone(ctx, i)
			shard.OutsideZone = encodeCopies(first)
			shard.OutsideZoneCount = uint64(count)
		}
		if sources.Backfills != nil {
			shard.Backfill = encodeBackfill(sources.Backfills(ctx, i))
		}
		if sources.Exports != nil {
			shard.Exports = encodeExports(sources.Exports(ctx, i))
		}
		n.Shards[i] = shard
	}

	return n
}

// diskOf describes the disk that holds a shard.
func (sources *Sources) diskOf(s *commitlog.Shard) *reportpb.Disk {
	free, reserve := s.DiskSpace()
	d := &reportpb.Disk{Free: free, Reserve: reserve, SlowPercent: uint32(sources.SlowPercent())}
	if sources.Damage != nil {
		if err := sources.Damage(); err != nil {
			d.Damage = escape.Line(strings.ToValidUTF8(err.Error(), "?"))
		}
	}
	if sources.DiskSpeed == nil {
		return d
	}

	switch speed := sources.DiskSpeed(); {
	case speed.HungFor > 0:
		d.Hung = true
		d.WaitMs = uint64(speed.HungFor.Milliseconds())
	case speed.SlowFor > 0:
		d.WaitMs = uint64(speed.Sustained.Milliseconds())
	}
	return d
}

// regionTimeout bounds Region if its context has no earlier deadline.
const regionTimeout = time.Minute

// Region collects the status of all nodes in the region. It returns at the latest when ctx ends.
func (r *Reporter) Region(ctx context.Context) Region {
	members := r.members.Nodes()
	names := make([]string, len(members))
	nodes := make([]Node, len(members))
	reports := make(map[string]*reportpb.Node, len(members)) // by node that answered
	clocks := make(map[string]clock.Offset, len(members))    // offsets from this node's clock
	unread := make(map[string]bool)                          // running nodes whose logs this node cannot read
	for i, m := range members {
		names[i] = m.Name
		nodes[i] = Node{Name: m.Name, Role: "edge", Version: m.Version, URL: m.Edge}
		if m.Voter {
			nodes[i].Role = "voter"
		}
	}

	for i, a := range fanout.Each(ctx, regionTimeout, names, r.queryNode) {
		if a.Err != nil {
			nodes[i].Why = r.noAnswerReason(a.Err)
			if status.Code(a.Err) == codes.Unavailable { // the node is running, because gossip lists it
				unread[a.From] = true
			}
			continue
		}
		nodes[i].setStatus(a.Value.status)
		reports[a.From] = a.Value.status
		if a.Value.offset != nil {
			clocks[a.From] = *a.Value.offset
		}
	}

	for name, share := range ring.New(names).Shares() {
		nodes[slices.Index(names, name)].Ring = math.Round(1000*share) / 1000
	}
	setClocks(nodes, clocks, r.node)

	table := r.placementTable()
	shards := addUnreported(shardsOf(reports), table)
	placement := placementOf(table, shards, reports)
	setRoles(nodes, shards, placement)
	nodes = addUnseenPool(r.addUnseen(nodes, shards, r.members.NodesWithOtherKeys(), unread), table)

	for i := range nodes {
		nodes[i].Damaged = !nodes[i].Ready && r.members.IsDamaged(nodes[i].Name)
	}

	slices.SortFunc(nodes, func(a, b Node) int { return strings.Compare(a.Name, b.Name) })
	return Region{
		Nodes:     nodes,
		Shards:    shards,
		Placement: placement,
		Backup:    backupOf(reports),
		Exports:   sumExports(reports),
		Misrouted: sumMisrouted(reports),

		Encryption: encryptionOf(reports),
		CommitLogs: commitLogs(r.members),
		Duplicates: r.members.Duplicates(),
	}
}

// setRoles sets the nodes' roles from the voters of all shards and of the pool, if they are known. The roles that
// gossip reports may be out of date.
func setRoles(nodes []Node, shards []Shard, placement *Placement) {
	if len(shards) == 0 || slices.ContainsFunc(shards, func(s Shard) bool { return len(s.Voters) == 0 }) {
		return
	}

	for i := range nodes {
		nodes[i].Role = "edge"
		if isVoter(shards, nodes[i].Name) || placement.Voter(nodes[i].Name) != nil {
			nodes[i].Role = "voter"
		}
	}
}

// isVoter reports whether a node is a voter of any shard.
func isVoter(shards []Shard, node string) bool {
	return slices.ContainsFunc(shards, func(s Shard) bool {
		return slices.ContainsFunc(s.Voters, func(v Voter) bool { return v.Name == node })
	})
}

// addUnseen adds the nodes that gossip does not list: voters that have a different gossip key or are not running. If a
// running voter's log could not be read, because the voter is in unread or has a different key, that log may be the
// most complete, so addUnseen clears the shard's MostComplete.
func (r *Reporter) addUnseen(nodes []Node, shards []Shard, otherKeys []string, unread map[string]bool) []Node {
	isListed := func(name string) bool {
		return slices.ContainsFunc(nodes, func(n Node) bool { return n.Name == name })
	}

	for _, name := range otherKeys {
		if isListed(name) {
			continue // it has the right key now
		}
		// An unrelated node may have taken over a removed node's address. If this node knows no voters, it can't tell
		// whether that has happened.
		if len(shards) > 0 && !isVoter(shards, name) {
			continue
		}

		n := Node{Name: name, Why: "its gossip key differs from that of " + r.node +
			", or another deployment has its address: if it is still yours, check gossip.key_file on both"}
		if isVoter(shards, name) {
			n.Role = "voter"
		}
		nodes = append(nodes, n)
		unread[name] = true
	}

	for i := range shards {
		for _, v := range shards[i].Voters {
			if unread[v.Name] {
				shards[i].MostComplete = nil
			}
			if !isListed(v.Name) {
				nodes = append(nodes, unseenVoter(v.Name))
			}
		}
	}
	return nodes
}

func unseenVoter(name string) Node {
	return Node{Name: name, Role: "voter", Why: "not visible to the other nodes: it is stopped or partitioned"}
}

// noAnswerReason returns the reason why a node did not answer this node.
func (r *Reporter) noAnswerReason(err error) string {
	s := status.Convert(err)
	if _, refusal, found := strings.Cut(s.Message(), "TLS with "); found && strings.Contains(refusal, "certificate") {
		return "TLS handshake with " + r.node +
			" failed: a certificate was rejected: " + strings.TrimSuffix(refusal, `"`)
	}

	switch {
	case s.Code() == codes.DeadlineExceeded || errors.Is(err, context.DeadlineExceeded):
		return "timed out: it is hung, overloaded or unreachable"
	case errors.Is(shard.FromStatus(err, ""), shard.ErrUnavailable):
		return "no response: it is hung, stopped or unreachable: " + s.Message()
	case s.Code() == codes.FailedPrecondition:
		return s.Message()
	default:
		return "status request failed: " + s.Message()
	}
}

// nodeAnswer is what queryNode learns about a node.
type nodeAnswer struct {
	status *reportpb.Node
	offset *clock.Offset // from this node's clock; nil if it is unknown
}

// queryNode asks a node, which may be this one, for its status.
func (r *Reporter) queryNode(ctx context.Context, node string) (nodeAnswer, error) {
	if node == r.node {
		n, err := r.Tell(ctx, nil)
		return nodeAnswer{n, &clock.Offset{}}, err
	}

	sources := r.sources.Load()
	if sources == nil {
		return nodeAnswer{}, status.Error(codes.FailedPrecondition, "starting")
	}
	conn, err := sources.Conn(node)
	if err != nil {
		return nodeAnswer{}, err
	}

	sentAt := sources.Now()
	n, err := reportpb.NewReportClient(conn).Tell(ctx, &reportpb.TellRequest{})
	receivedAt := sources.Now()
	if err != nil || n.GetAnswered() == 0 {
		return nodeAnswer{status: n}, err
	}

	var c slo.Clock
	c.Compare(node, sentAt, time.UnixMicro(n.GetAsked()), time.UnixMicro(n.GetAnswered()), receivedAt)
	ahead, uncertainty, known := c.Ahead(receivedAt)
	if !known {
		return nodeAnswer{status: n}, nil
	}
	return nodeAnswer{n, &clock.Offset{Ahead: ahead, Uncertainty: uncertainty}}, nil
}

// shardsOf combines the answers of the voters. If they differ, the answer of the voter that has applied the most
// entries is used. A shard that none of them holds has no voters.
func shardsOf(reports map[string]*reportpb.Node) []Shard {
	var shards []Shard
	count := 0
	for _, n := range reports {
		count = max(count, len(n.GetShards()))
	}

	for number := range count {
		applied := make(map[string]uint64)
		last := make(map[string]commitlog.Position)
		var best *reportpb.Shard
		for name, n := range reports {
			if number >= len(n.GetShards()) || n.GetShards()[number].GetAbsent() {
				continue
			}
			s := n.GetShards()[number]
			applied[name] = s.GetApplied()
			last[name] = commitlog.Position{Term: s.GetLastTerm(), Index: s.GetLastIndex()}
			if best == nil || s.GetApplied() > best.GetApplied() ||
				(s.GetApplied() == best.GetApplied() && s.GetLeader() == name) {
				best = s
			}
		}
		if best == nil {
			shards = append(shards, Shard{Number: number, Voters: []Voter{}})
			continue
		}

		shard := Shard{Number: number, Leader: best.GetLeader(), Rollback: best.GetRollback()}
		if shard.Leader == "" {
			shard.MostComplete = mostComplete(last)
		}
		if f := best.GetFormat(); f != nil {
			shard.Format = &commitlog.Format{InUse: f.GetInUse(), Possible: f.GetPossible()}
		}

		shard.Backfill = backfillOf(reports[best.GetLeader()], number)
		shard.OutsideZone = outsideZoneOf(reports[best.GetLeader()], number)
		if shards := reports[best.GetLeader()].GetShards(); number < len(shards) && shards[number].GetBacklog() != nil {
			b := shards[number].GetBacklog()
			shard.Backlog = &Backlog{
				Rows:    b.GetRows(),
				Bytes:   b.GetBytes(),
				Seconds: float64(b.GetWaitsMs()) / 1000,
				Why:     b.GetError(),
			}
			shard.Backlog.Unrestored = b.GetUnrestored()
			shard.Backlog.UnrestoredWhy = b.GetUnrestoredWhy()
			shard.Backlog.Missing = b.GetMissing()
		}

		for _, name := range slices.Sorted(slices.Values(best.GetVoters())) {
			v := Voter{Name: name, NoVote: slices.Contains(best.GetNonVoters(), name)}
			if at, ok := applied[name]; ok {
				behind := best.GetApplied() - at
				v.Behind = &behind
			}
			shard.Voters = append(shard.Voters, v)
		}
		shards = append(shards, shard)
	}
	return shards
}

// mostComplete returns the voters whose last entry is the greatest. It returns nil if the voters run a version that
// does not report the last entry.
func mostComplete(last map[string]commitlog.Position) (names []string) {
	var greatest commitlog.Position
	for _, name := range slices.Sorted(maps.Keys(last)) {
		switch last[name].Compare(greatest) {
		case 1:
			greatest = last[name]
			names = []string{name}
		case 0:
			if greatest != (commitlog.Position{}) {
				names = append(names, name)
			}
		}
	}
	return names
}
