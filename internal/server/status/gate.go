package status

import (
	"fmt"
	"slices"
	"strings"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
)

// maxLag is how many unapplied entries of a shard a voter may have and still count as caught up. Some are always in
// progress.
const maxLag = 100

// CheckGate returns an error unless the next node can be restarted without an outage: CheckRestartable passes, every
// shard can spare a voter unless the region has only one, and the node that was asked can store files and has the
// right database.
//
// The storage of other nodes doesn't count, because they may need their restart to repair it.
func CheckGate(s *admin.Status) error {
	if err := CheckRestartable(s); err != nil {
		return err
	}

	for _, shard := range s.Shards {
		if s.Placement == nil && countVotes(shard) == 1 {
			continue
		}
		if err := checkSpareVoter(s, shard); err != nil {
			return err
		}
	}

	// This comes last, because its remedy may be a restart.
	for _, n := range s.Nodes {
		switch {
		case n.Name != s.Asked:
		case n.FilesProblem != "":
			return fmt.Errorf("%s cannot store files: %s", n.Name, n.FilesProblem)
		case n.DatabaseProblem != "":
			return fmt.Errorf("%s: %s", n.Name, n.DatabaseProblem)
		}
	}
	return nil
}

// CheckRestartable returns an error unless CheckAvailable passes, and no node reports that it would not return. That is
// enough for parley admin restart, which checks every node, and warns if the region has too few voters to stay up.
func CheckRestartable(s *admin.Status) error {
	for _, n := range s.Nodes {
		if n.RestartProblem != "" {
			return fmt.Errorf("%s would not return from a restart: %s", n.Name, n.RestartProblem)
		}
	}
	return CheckAvailable(s)
}

// CheckAvailable returns an error unless the node that was asked has caught up and, in a placed region, every shard can
// spare any one of its voters.
func CheckAvailable(s *admin.Status) error {
	if err := CheckCaughtUp(s); err != nil || s.Placement == nil {
		return err
	}
	for _, shard := range s.Shards {
		if err := checkSpareVoter(s, shard); err != nil {
			return err
		}
	}
	return nil
}

// checkSpareVoter returns an error unless a shard has one healthy voter more than a majority.
func checkSpareVoter(s *admin.Status, shard report.Shard) error {
	var waitingFor []string
	votes, healthy := countVotes(shard), 0
	for _, v := range shard.Voters {
		isReady := slices.ContainsFunc(s.Nodes, func(n report.Node) bool { return n.Name == v.Name && n.Ready })
		if isReady && !v.NoVote && v.Behind != nil && *v.Behind <= maxLag {
			healthy++
		} else {
			waitingFor = append(waitingFor, v.Name)
		}
	}

	const atRisk = "shard %d would lose its majority if another voter stopped: "
	switch {
	case shard.Leader == "":
		return fmt.Errorf("shard %d has no leader", shard.Number)
	case healthy-1 > votes/2:
		return nil
	case len(shard.Voters) == 1 && shard.Leader == s.Asked: // as after a recovery: the other nodes may stop
		return nil
	case len(waitingFor) > 0:
		return fmt.Errorf(atRisk+"waiting for %s", shard.Number, strings.Join(waitingFor, ", "))
	case s.Placement == nil:
		return fmt.Errorf(atRisk+"it has only %d voters: add one with parley admin voters --add", shard.Number, healthy)
	}
	return fmt.Errorf(atRisk+"it has %d of %d replicas", shard.Number, healthy, s.Placement.Replicas)
}

func countVotes(shard report.Shard) (votes int) {
	for _, v := range shard.Voters {
		if !v.NoVote {
			votes++
		}
	}
	return votes
}

// CheckCaughtUp returns an error unless the node that was asked is ready and has applied its shards of the commit log.
// A shard that is still moving to the node does not count.
func CheckCaughtUp(s *admin.Status) error {
	i := slices.IndexFunc(s.Nodes, func(n report.Node) bool { return n.Name == s.Asked })
	switch {
	case i < 0:
		return fmt.Errorf("%s is not ready: the node is missing from its own list of the region's nodes", s.Asked)
	case !s.Nodes[i].Ready:
		return fmt.Errorf("%s is not ready: %s", s.Asked, s.Nodes[i].Why)
	case s.Nodes[i].NoVote && s.Placement == nil:
		return fmt.Errorf("%s cannot vote: it is catching up after being added as a voter, or is being removed",
			s.Asked)
	}

	for _, shard := range s.Shards {
		if only := onlyVoter(s, shard); only != "" && only != s.Asked && s.ConfiguredVoters > 1 {
			return fmt.Errorf("%s is the only voter, and if it stops, so does the region: "+
				"add voters with parley admin voters --add", only)
		}

		for _, v := range shard.Voters {
			switch {
			case v.Name != s.Asked || (v.NoVote && isMovingTo(s.Placement, shard, v.Name)):
			case v.NoVote:
				return fmt.Errorf("%s cannot vote on shard %d: it is catching up", s.Asked, shard.Number)
			case v.Behind == nil:
				return fmt.Errorf("%s does not know how far behind it is on shard %d", s.Asked, shard.Number)
			case *v.Behind > maxLag:
				return fmt.Errorf("%s is %d entries behind on shard %d", s.Asked, *v.Behind, shard.Number)
			}
		}
	}

	return nil
}

func isMovingTo(p *report.Placement, shard report.Shard, node string) bool {
	return p != nil && p.Move != nil && p.Move.Shard == shard.Number && p.Move.To == node
}

// onlyVoter returns the name of a shard's voter if the shard has only one, although the region has several nodes.
// Otherwise it returns "", as it does in a placed region, which adds voters by itself.
func onlyVoter(s *admin.Status, shard report.Shard) string {
	votes := func(v report.Voter) bool {
		return !slices.ContainsFunc(s.Nodes, func(n report.Node) bool { return n.Name == v.Name && n.NoVote })
	}
	voters := slices.DeleteFunc(slices.Clone(shard.Voters), func(v report.Voter) bool { return !votes(v) })
	if s.Placement != nil || len(s.Nodes) < 2 || len(voters) != 1 {
		return ""
	}
	return voters[0].Name
}
