package commitlog

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/raft"
)

// Voter is a node that has a copy of a shard.
type Voter struct {
	Name  string `json:"node"`
	Votes bool   `json:"votes"` // false while the node catches up
}

// ErrNoVoter means that a node is not a voter of the log, and cannot be admitted until it is added as a voter.
var ErrNoVoter = errors.New("not a voter in this region")

// maxCatchUpEntries is how many entries a node may lack when it gets its vote.
const maxCatchUpEntries = 256

// BootstrapPlan says how a voter without a log starts.
type BootstrapPlan struct {
	// Voters create the log together, with this voter first. If it is empty, other voters create it or have done so.
	Voters []string
	// Leader has admitted this voter again, in this Term, after it had lost its log. The voter votes for no other
	// candidate in that term or an earlier one, because it may have voted there before the loss.
	Leader string
	Term   uint64
	// Committed is the last entry that was committed at that time, or 0. The voter takes no part in elections until it
	// has that entry, see voteStore.
	Committed uint64
}

// The keys under which Raft stores its term and its vote.
var (
	currentTerm   = []byte("CurrentTerm")
	lastVoteTerm  = []byte("LastVoteTerm")
	lastCandidate = []byte("LastVoteCand")
)

// admittedAt is the key under which BootstrapPlan.Committed is stored, next to Raft's own keys.
var admittedAt = []byte("AdmittedAt")

// AdmittedAt returns the index of the entry that this voter must have before it may get its vote.
func (s *Shard) AdmittedAt() uint64 { return s.admittedAt }

// writeVote stores the term and vote of a voter that was admitted again. The term is written last, because Raft treats
// a stored term as proof of an existing log.
func (b BootstrapPlan) writeVote(to raft.StableStore) error {
	if b.Term == 0 {
		return nil
	}

	if err := to.SetUint64(admittedAt, b.Committed); err != nil {
		return err
	}
	if err := to.Set(lastCandidate, []byte(b.Leader)); err != nil {
		return err
	}
	if err := to.SetUint64(lastVoteTerm, b.Term); err != nil {
		return err
	}
	return to.SetUint64(currentTerm, b.Term)
}

// Voters returns the voters of the shard by name, as this voter knows them.
func (s *Shard) Voters() ([]Voter, error) {
	all, _, err := s.votersAt()
	return all, err
}

// votersAt is Voters, and also returns the index of the log entry that set the voters.
func (s *Shard) votersAt() (all []Voter, index uint64, err error) {
	f := s.raft.GetConfiguration()
	if err := f.Error(); err != nil {
		return nil, 0, err
	}

	for _, server := range f.Configuration().Servers {
		all = append(all, Voter{Name: string(server.ID), Votes: server.Suffrage == raft.Voter})
	}
	slices.SortFunc(all, func(a, b Voter) int { return strings.Compare(a.Name, b.Name) })
	return all, f.Index(), nil
}

// CommittedVoters returns the voters of the shard by name, after it has confirmed that they are committed. A leader
// that is cut off from the others may have entries that are never committed.
func (l *Leader) CommittedVoters() ([]Voter, error) {
	all, _, err := l.committedVoters()
	return all, err
}

// committedVoters is CommittedVoters, and also returns the index of the entry that set the voters.
func (l *Leader) committedVoters() (all []Voter, index uint64, err error) {
	if all, index, err = l.shard.votersAt(); err != nil {
		return nil, 0, err
	}
	if err := l.shard.raft.Barrier(0).Error(); err != nil {
		return nil, 0, l.changeFailure(err)
	}
	return all, index, nil
}

// committedVoter is committedVoters for one voter.
func (l *Leader) committedVoter(name string) (v Voter, index uint64, err error) {
	all, index, err := l.committedVoters()
	if err != nil {
		return v, index, err
	}

	i := slices.IndexFunc(all, func(v Voter) bool { return v.Name == name })
	if i < 0 {
		return v, index, fmt.Errorf("%s: %w", name, ErrNoVoter)
	}
	return all[i], index, nil
}

// changeFailure returns the error for a change of the voters whose outcome is unknown.
func (*Leader) changeFailure(err error) error { return fmt.Errorf("%w: %w", ErrUnavailable, err) }

// Admission is the leader's reply to a node that asks to take part in the log.
type Admission struct {
	Votes     bool
	Term      uint64
	Committed uint64 // the index of the last committed entry
}

// AdmitVoter updates the vote of a node that asks to take part. A node that has lost its log loses its vote until it
// has caught up. lastEntry is the index of the node's last entry, and shows whether the node has caught up. AdmitVoter
// returns ErrNoVoter if AddVoter was not called for the node.
func (l *Leader) AdmitVoter(name string, hasLostLog bool, lastEntry uint64) (Admission, error) {
	v, index, err := l.committedVoter(name)
	if err != nil {
		return Admission{}, err
	}

	r := l.shard.raft
	id := raft.ServerID(name)
	address := raft.ServerAddress(name)
	switch {
	case v.Votes && hasLostLog:
		err = r.DemoteVoter(id, index, 0).Error()
		v.Votes = false
	case !v.Votes && !hasLostLog && lastEntry+maxCatchUpEntries >= r.CommitIndex():
		err = r.AddVoter(id, address, index, 0).Error()
		v.Votes = true
	}
	if err != nil {
		return Admission{}, l.changeFailure(err)
	}

	return Admission{Votes: v.Votes, Term: r.CurrentTerm(), Committed: r.CommitIndex()}, nil
}

// AddVoter makes a node a voter. It gets its vote once it has called AdmitVoter and caught up.
func (l *Leader) AddVoter(name string) error {
	_, index, err := l.committedVoter(name)
	if !errors.Is(err, ErrNoVoter) {
		return err
	}
	if err := l.shard.raft.AddNonvoter(raft.ServerID(name), raft.ServerAddress(name), index, 0).Error(); err != nil {
		return l.changeFailure(err)
	}
	return nil
}

// RemoveVoter removes a voter permanently. The leader cannot remove itself: it must hand over the leadership first.
func (l *Leader) RemoveVoter(name string) error {
	_, index, err := l.committedVoter(name)
	if errors.Is(err, ErrNoVoter) {
		return nil
	}
	if err != nil {
		return err
	}

	if name == l.shard.name {
		return fmt.Errorf("%s is the leader: transfer its leadership first", name)
	}
	if err := l.shard.raft.RemoveServer(raft.ServerID(name), index, 0).Error(); err != nil {
		return l.changeFailure(err)
	}
	return nil
}

// TransferTo hands the leadership to another voter. If that fails, this voter continues to lead.
func (l *Leader) TransferTo(to string) error {
	l.cancel()            // proposed requests get their results, and all others go to the next leader
	<-l.proposals.drained // on a slow disk, that takes longer than Raft allows for a transfer
	return l.shard.transfer(raft.ServerID(to), raft.ServerAddress(to))
}

// LastEntry returns the index of the last entry that this voter has.
func (s *Shard) LastEntry() uint64 { return s.raft.LastIndex() }

// LastCommitted returns the index of the last entry that this voter knows to be committed.
func (s *Shard) LastCommitted() uint64 { return s.raft.CommitIndex() }
