package commitlog

import (
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// votingTransport lets a candidate get the votes of voters that have not received its promotion yet.
//
// Raft requires that servers vote without consulting their configuration (Ongaro's dissertation, section 4.1).
// hashicorp/raft refuses a candidate whose ID has no vote there. If the leader fails right after a promotion, the promoted
// voter can have the only complete log and still get no vote, and nobody is elected.
//
// The library uses the ID in a request only for that check. It identifies the candidate by its address, and still grants one vote
// for each term, none while it has a leader, and none to a shorter log. The last rule also keeps out a server that was demoted
// or removed, which campaigns only while it lacks that entry.
type votingTransport struct {
	Transport
	raft atomic.Pointer[raft.Raft] // nil until it has started
}

// RequestVote implements raft.Transport. The library skips the check for a request without an ID, as its earlier versions sent.
func (t *votingTransport) RequestVote(id raft.ServerID, to raft.ServerAddress, q *raft.RequestVoteRequest, r *raft.RequestVoteResponse) error {
	withoutID := *q
	withoutID.ID = nil
	return t.Transport.RequestVote(id, to, &withoutID, r)
}

// RequestPreVote implements raft.WithPreVote. A pre-vote needs an ID, so a refused request is repeated with those of the other
// voters. Pre-votes change no state.
func (t *votingTransport) RequestPreVote(id raft.ServerID, to raft.ServerAddress, q *raft.RequestPreVoteRequest, r *raft.RequestPreVoteResponse) error {
	err := t.Transport.RequestPreVote(id, to, q, r)
	own := t.raft.Load()
	if own == nil {
		return err
	}
	for _, server := range own.GetConfiguration().Configuration().Servers {
		if err != nil || r.Granted || r.Term > q.Term {
			break
		}
		if server.Suffrage == raft.Voter && string(server.ID) != string(q.ID) {
			again := *q
			again.ID = []byte(server.ID)
			err = t.Transport.RequestPreVote(id, to, &again, r)
		}
	}
	return err
}
