package cluster

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/admission"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/shard"
)

// leaderSearch is a search for the leader of a shard, shared by all requests that are waiting for that leader.
type leaderSearch struct {
	done  chan struct{}
	found shard.Client // set before done is closed; nil if no leader was found in time
	err   error        // the reason, if no leader was found
}

// find returns a client for the shard's leader. If there is no leader, it waits for one until ctx ends.
func (s *routedShard) find(ctx context.Context) (shard.Client, error) {
	for {
		if known := s.knownLeader(); known != nil {
			return known, nil
		}

		admission.Leave(ctx)
		s.mu.Lock()
		if s.search == nil {
			s.search = &leaderSearch{done: make(chan struct{})}
			go s.runSearch(s.search)
		}
		search := s.search
		s.mu.Unlock()

		select {
		case <-search.done:
		case <-ctx.Done():
			return nil, errors.Join(shard.ErrUnavailable, &commitlog.NotLeader{})
		}
		if search.found != nil {
			return search.found, nil
		}
		if ctx.Err() != nil {
			return nil, errors.Join(shard.ErrUnavailable, search.err)
		}
	}
}

// knownLeader returns a client for the shard's leader, or nil if finding the leader would require a search.
func (s *routedShard) knownLeader() shard.Client {
	local, leader := s.localLeaderOrHint()
	if local != nil {
		return local
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if r := s.remote; r != nil && !s.remoteDoubtful && (leader == "" || leader == r.node) {
		return r
	}
	return nil
}

// findInTime is like find, but gives up after leaderTimeout.
func (s *routedShard) findInTime(ctx context.Context) (shard.Client, error) {
	ctx, cancel := context.WithTimeout(ctx, s.cluster.leaderTimeout())
	defer cancel()
	return s.find(ctx)
}

// localLeaderOrHint returns the shard if this node leads it. Otherwise it returns the name of the leader, if this node
// is a voter and knows it.
func (s *routedShard) localLeaderOrHint() (led shard.Client, leader string) {
	local, err := s.cluster.localShard(s.number)
	if err != nil {
		return nil, ""
	}

	if _, err = local.Leader(); err == nil {
		return shard.Local(local).Client, ""
	}
	if notLeader, ok := errors.AsType[*commitlog.NotLeader](err); ok {
		leader = notLeader.Leader
	}
	return nil, leader
}

// runSearch polls the voters until it finds the leader or times out, and then wakes the waiting requests.
func (s *routedShard) runSearch(search *leaderSearch) {
	ctx, cancel := context.WithTimeout(context.Background(), s.cluster.leaderTimeout())
	defer cancel()

	delays := retry.New(5*time.Millisecond, 200*time.Millisecond)
	for {
		search.found, search.err = s.askVoters(ctx)
		if search.found != nil || !delays.Wait(ctx) {
			break
		}
	}

	s.mu.Lock()
	s.search = nil
	s.mu.Unlock()
	close(search.done)
}

// askVoters asks each voter once whether it leads the shard.
func (s *routedShard) askVoters(ctx context.Context) (shard.Client, error) {
	if local, _ := s.localLeaderOrHint(); local != nil {
		s.useLeader(nil)
		return local, nil
	}

	name, err := s.cluster.findLeader(ctx, s.number)
	if err != nil {
		return nil, err
	}
	client, err := s.cluster.client(name)
	if err != nil {
		return nil, err
	}

	found := &remoteShard{node: name, client: client, shard: uint32(s.number)}
	return s.useLeader(found), nil
}

// askAgainAfter is how long findLeader waits before it repeats the question to a voter that was not the leader.
const askAgainAfter = 100 * time.Millisecond

// findLeader asks the present voters in parallel whether they lead a shard, and returns the first that does. While it
// waits for an unresponsive voter, such as a hung former leader, it asks the others again. It fails if this node is
// elected.
//
// In a placed region it begins with the shard's replicas. The table may be outdated, so it asks the other voters too if
// no replica is the leader or a replica is unresponsive.
func (c *Cluster) findLeader(ctx context.Context, shardNum int) (string, error) {
	ctx, cancel := progress.WithTimeout(ctx, c.leaderTimeout()/5)
	defer cancel()
	if local, err := c.localShard(shardNum); err == nil {
		go func() { // ends with ctx
			if _, err := local.WaitLeadership(ctx); err == nil {
				cancel()
			}
		}()
	}

	replicas, others := c.candidates(shardNum)
	pending := 0
	leaders := make(chan string, 2*(len(replicas)+len(others)))
	ask := func(names []string) {
		pending += len(names)
		for _, name := range names {
			go c.askIfLeading(ctx, name, shardNum, leaders)
		}
	}

	ask(replicas)
	for impatient := time.After(askAgainAfter); pending > 0 || len(others) > 0; {
		if pending > 0 {
			select {
			case name := <-leaders:
				if name != "" {
					return name, nil
				}
				pending--
				continue
			case <-impatient:
			}
		}

		ask(others)
		others = nil
	}
	return "", &commitlog.NotLeader{}
}

// candidates returns the other present nodes that may lead a shard: the replicas that the table lists, and the other
// voters.
func (c *Cluster) candidates(shardNum int) (replicas, others []string) {
	nodes := c.cfg.Members.Nodes()
	listed := replicasOf(c.Placement(), shardNum)
	self, _ := c.cfg.Members.Find(c.cfg.Node)
	for _, n := range nodes {
		switch {
		case n.Name == c.cfg.Node:
		case self.Side() != 0 && n.Side() == 0: // it has just started, and may have another log
		case self.Side() == 0 && n.Side() != 0 && n.Side() != preferredLog(nodes):
		case slices.Contains(listed, n.Name):
			replicas = append(replicas, n.Name)
		case n.Voter:
			others = append(others, n.Name)
		}
	}
	return replicas, others
}

// askIfLeading polls a node until that node leads the shard or ctx ends. It sends "" to leaders if the first answer is
// no, and the node's name as soon as an answer is yes.
func (c *Cluster) askIfLeading(ctx context.Context, node string, shardNum int, leaders chan<- string) {
	client, err := c.client(node)
	if err != nil {
		leaders <- ""
		return
	}

	r := shard.Shard{Client: &remoteShard{node: node, client: client, shard: uint32(shardNum)}}
	if _, err = r.LastRow(ctx); err != nil {
		leaders <- ""
	}

	for err != nil && retry.Sleep(ctx, askAgainAfter) {
		_, err = r.LastRow(progress.Unobserved(ctx)) // otherwise, polls on a congested connection prolong the search
	}
	if err == nil {
		leaders <- node
	}
}

// useLeader sets the leader for later requests; nil means this node. If the leader is the same as before, its streams
// stay open.
func (s *routedShard) useLeader(r *remoteShard) *remoteShard {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.remoteDoubtful = false
	if before := s.remote; before != nil {
		if r != nil && before.node == r.node && before.client == r.client && !before.hasFailed() {
			// The node and its address are unchanged, and the stream still works.
			return before
		}
		go before.close() // fails all pending commands
	}

	s.remote = r
	return r
}

// forgetLeader records that a node no longer leads, or that its streams have ended.
func (s *routedShard) forgetLeader(found shard.Client) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r, ok := found.(*remoteShard); ok && r == s.remote {
		go r.close() // fails all pending commands
		s.remote = nil
	}
}

// markDoubtful records that a node did not answer. Other requests use that node again only after it has confirmed that
// it leads.
func (s *routedShard) markDoubtful(found shard.Client) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r, ok := found.(*remoteShard); ok && r == s.remote {
		s.remoteDoubtful = true
	}
}
