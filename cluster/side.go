package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/region/commitlog"
)

// A region can end up with two logs: after a recovery that the earlier log has outlived, or if a voter has lost its
// disk and bootstrapped a new log. So each node is on the side of one log, and gossip lists only the nodes of that
// side. A voter is on the side of its own log. Any other node chooses a side before it serves clients, and
// remembers it.

const (
	// sideFile is the file in the log's directory that stores the node's side.
	sideFile = "side.json"
	// saveServedEvery is how often savedSide.ServedAt is saved, and so how far it may lag after a crash.
	saveServedEvery = time.Minute
)

// savedSide is the content of sideFile. Its times are in Unix milliseconds.
type savedSide struct {
	Log      int64    `json:"log"`       // commitlog.LogID.BootstrappedAt; 0 before the node has chosen
	ServedAt int64    `json:"served_at"` // when this node last saw the log serving
	Outlived int64    `json:"outlived"`  // the latest recovery that the log has outlived
	Voters   []string `json:"voters"`    // the other nodes that this node has seen storing the log
}

// side is the log that this node belongs to. The goroutine that opens the cluster owns it, then the voter manager, and
// then Close.
type side struct {
	savedSide

	saved savedSide
	// unconfirmed holds ServedAt and Outlived as of the last check, if the log seemed to be serving. They count once
	// the next check agrees, because a process that was paused still remembers its leaders for a moment.
	unconfirmed *savedSide
	rivals      []string // the nodes of other logs, as last logged
}

// choose puts the node on the side of a log.
func (s *side) choose(log int64) {
	if s.Log != log {
		s.savedSide = savedSide{Log: log}
		s.unconfirmed = nil
	}
}

// storesLog returns a function that reports whether a node is a voter of a log.
func storesLog(log int64) func(gossip.Node) bool {
	return func(n gossip.Node) bool { return log != 0 && n.BootstrappedAt == log }
}

// mayBeVoter reports whether a node is a voter of this side's log, or a voter that has yet to announce its log.
func (s *side) mayBeVoter(n gossip.Node) bool {
	return storesLog(s.Log)(n) || (s.Log != 0 && n.Voter && n.Side() == 0)
}

// preferredLog returns the log that a node without a side chooses: the earliest log that is not about to be superseded.
// It returns 0 if no node has a log.
func preferredLog(nodes []gossip.Node) (log int64) {
	for _, n := range nodes {
		recoveredAt := latestRecovery(n.BootstrappedAt, nodes)
		if n.BootstrappedAt != 0 && recoveredAt <= n.Outlived && (log == 0 || n.BootstrappedAt < log) {
			log = n.BootstrappedAt
		}
	}
	return log
}

// follow chooses the side of a node without a log. The node leaves a log only if it sees none of that log's voters, and
// either another log began after that log last served, or all of that log's voters have changed sides.
func (s *side) follow(nodes []gossip.Node) {
	preferred := preferredLog(nodes)
	if preferred == 0 || slices.ContainsFunc(nodes, s.mayBeVoter) {
		return
	}

	mayHaveLog := func(voter string) bool {
		return !slices.ContainsFunc(nodes, func(n gossip.Node) bool { return n.Name == voter && n.Side() == preferred })
	}
	if preferred > max(s.ServedAt, s.Outlived) || !slices.ContainsFunc(s.Voters, mayHaveLog) {
		s.choose(preferred)
	}
}

// chooseFirstSide puts a starting node without a log on a side. CheckCurrent does that for a node with a log.
func (c *Cluster) chooseFirstSide() error {
	if commitlog.Exists(c.cfg.Log.Dir) {
		return nil
	}
	c.cfg.Members.AwaitFirstJoin()
	return c.updateSide()
}

// awaitSide waits until the voter manager has put a node without a log on a side. A node that has started before the
// voters finds their leaders first. If it served clients then, it could still choose another log than theirs.
func (c *Cluster) awaitSide(ctx context.Context) error {
	members := c.cfg.Members
	if members.IsFixed() {
		return nil
	}

	for {
		changed := members.Changed()
		if self, _ := members.Find(c.cfg.Node); self.Side() != 0 || c.currentLog() != nil {
			return nil
		}

		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// updateSide chooses this node's side, and publishes it.
func (c *Cluster) updateSide() error {
	if id := c.logID(); id.FirstOrigin != "" {
		c.side.choose(id.BootstrappedAt)
	} else {
		isSelf := func(n gossip.Node) bool { return n.Name == c.cfg.Node }
		c.side.follow(slices.DeleteFunc(slices.Concat(c.cfg.Members.Nodes(), c.cfg.Members.Rivals()), isSelf))
	}
	return c.publishSide()
}

// noteServing records and returns whether this node's log is serving.
func (c *Cluster) noteServing() bool {
	s := &c.side
	if !c.isServing() {
		s.unconfirmed = nil
		return false
	}

	if u := s.unconfirmed; u != nil {
		s.ServedAt = u.ServedAt
		s.Outlived = max(s.Outlived, u.Outlived)
	}
	s.unconfirmed = &savedSide{ServedAt: c.MajorityTime().UnixMilli(), Outlived: c.pendingRecovery()}
	return true
}

// isServing reports whether this node knows a leader of any shard of its log. It sends no requests.
func (c *Cluster) isServing() bool {
	for _, s := range c.LocalShards() {
		if s.HasLeader() {
			return true
		}
	}

	select {
	case <-c.opened:
	default:
		return false
	}
	for _, s := range c.shards {
		if remote, ok := s.Client.(*routedShard).knownLeader().(*remoteShard); ok {
			if n, _ := c.cfg.Members.Find(remote.node); storesLog(c.side.Log)(n) {
				return true
			}
		}
	}
	return false
}

// publishSide announces this node's side, merges in what the other nodes on that side know, and saves the result.
func (c *Cluster) publishSide() error {
	s := &c.side
	members := c.cfg.Members
	announce := func(n *gossip.Node) {
		n.Follows = s.Log
		n.Outlived = s.Outlived
	}
	if err := members.UpdateSelf(announce); err != nil || s.Log == 0 {
		return err
	}

	for _, n := range members.Nodes() {
		if n.Side() == s.Log {
			s.Outlived = max(s.Outlived, n.Outlived)
		}
		if storesLog(s.Log)(n) && n.Name != c.cfg.Node && !slices.Contains(s.Voters, n.Name) {
			s.Voters = append(s.Voters, n.Name)
		}
	}

	c.logRivals()
	if s.Log != s.saved.Log || s.Outlived != s.saved.Outlived || len(s.Voters) != len(s.saved.Voters) ||
		s.ServedAt-s.saved.ServedAt >= saveServedEvery.Milliseconds() {
		c.saveSide()
	}
	return members.UpdateSelf(announce)
}

// logRivals logs the nodes of other logs when they change. It leaves out logs that may still be superseded.
func (c *Cluster) logRivals() {
	var names []string
	all := slices.Concat(c.cfg.Members.Nodes(), c.cfg.Members.Rivals())
	for _, n := range c.cfg.Members.Rivals() {
		if c.pendingRecovery() == 0 && latestRecovery(n.Side(), all) <= n.Outlived {
			names = append(names, n.Name)
		}
	}

	if len(names) > 0 && !slices.Equal(names, c.side.rivals) {
		c.cfg.Logger.Error("the region has two commit logs, whose nodes stay apart: "+
			"run parley status to compare them, "+
			"then stop the nodes of one and empty their data_dir", "other", names)
	}
	c.side.rivals = names
}

// closeSide saves the time until which the log has served.
func (c *Cluster) closeSide() {
	if c.side.unconfirmed != nil && c.noteServing() {
		c.noteServing() // confirms the current time
	}
	if c.side.ServedAt != c.side.saved.ServedAt {
		c.saveSide()
	}
}

// saveSide writes sideFile. A failure is only logged, because a node must run with a full disk. The next change tries
// again.
func (c *Cluster) saveSide() {
	data, err := json.Marshal(c.side.savedSide)
	if err == nil {
		err = replaceFile(filepath.Join(c.cfg.Log.Dir, sideFile), data)
	}
	if err != nil {
		c.cfg.Logger.Warn("cannot save which commit log this node belongs to", "err", err)
	}
	c.side.saved = c.side.savedSide
}

// loadSide reads sideFile, if there is one. A node with a damaged file chooses its side again.
func (c *Cluster) loadSide() {
	var saved savedSide
	data, err := os.ReadFile(filepath.Join(c.cfg.Log.Dir, sideFile))
	if err == nil {
		err = json.Unmarshal(data, &saved)
	}
	if err == nil {
		c.side.savedSide = saved
		c.side.saved = saved
	} else if !errors.Is(err, fs.ErrNotExist) {
		c.cfg.Logger.Warn("cannot read which commit log this node belongs to", "file", sideFile, "err", err)
	}
}
