package commitlog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// NotLeader means that this voter does not lead the shard.
type NotLeader struct {
	Leader string // name of the leading node, or "" if it is unknown
}

// Error names the leader, if it is known.
func (e *NotLeader) Error() string {
	if e.Leader == "" {
		return "this shard has no leader"
	}
	return "node " + e.Leader + " leads this shard"
}

// Unwrap returns ErrUnavailable, for callers that cannot ask another node.
func (*NotLeader) Unwrap() error { return ErrUnavailable }

// Leader gives access to a shard while this voter leads it. Only a Leader can write and read the shard. When the
// leadership ends, all calls fail, even if this voter is elected again. So no later request can overtake one whose
// outcome is unknown.
type Leader struct {
	LeaderView

	term   uint64
	tenure uint64          // see state/replica_rollback.go
	ctx    context.Context // ends with the leadership
	cancel context.CancelFunc

	transfersEnded uint64 // Shard.transfersEnded before the Leader began
	proposals      proposals
}

// leaderCell holds a shard's latest Leader. It is not an atomic.Pointer, because every package that can reach a Shard
// would then compile two wrappers for each of the hundreds of methods that Leader embeds.
type leaderCell struct{ value atomic.Value }

// Load returns nil unless this voter leads or has led.
func (c *leaderCell) Load() *Leader {
	l, _ := c.value.Load().(*Leader)
	return l
}

// Store replaces the Leader.
func (c *leaderCell) Store(l *Leader) { c.value.Store(l) }

// LeaderView is the read-only part of a Leader: nothing that it exposes can change the shard.
type LeaderView struct {
	// Reader reads the state after the last entry that was applied. Use it within Leader.Read, unless nothing can
	// close or drop the shard meanwhile.
	state.Reader

	shard *Shard
}

// PartialReplicas returns the replicas that may have begun to need a backfill.
func (l LeaderView) PartialReplicas() *state.PartialReplicas { return &l.shard.state.Partial }

// Leader returns the shard if this voter leads it, and otherwise a *NotLeader.
func (s *Shard) Leader() (*Leader, error) {
	if l := s.currentLeader(); l != nil {
		return l, nil
	}
	name := s.leaderName()
	if name == s.name {
		name = "" // this voter still applies earlier entries
	}
	return nil, &NotLeader{Leader: name}
}

// currentLeader returns the current Leader, or nil. Raft's callbacks may call it before the shard has started.
func (s *Shard) currentLeader() *Leader {
	if l := s.leader.Load(); l != nil && l.ctx.Err() == nil {
		return l
	}
	return nil
}

// Version returns the version of the entries that the shard writes. All its voters can read that version.
func (l LeaderView) Version() uint32 { return l.shard.version() }

// AwaitsDatabase reports whether the region's database may have records that the shard has lost. meta is the shard's
// metadata.
func (l LeaderView) AwaitsDatabase(meta *logpb.Meta) bool {
	return l.shard.hasDatabase && meta.GetRestoredOrigin() != meta.GetBootstrap().GetOrigin()
}

// Read calls f, and keeps the shard open until f returns. It returns a *NotLeader if the shard was closed or dropped.
func (l *Leader) Read(f func(LeaderView) error) error {
	if !l.shard.acquire() {
		return &NotLeader{}
	}
	defer l.shard.release()

	err := f(l.LeaderView)
	if err != nil && cmp.Or(l.shard.failure(), l.shard.disk.Err()) != nil { // the next leader can answer
		return fmt.Errorf("%w: %w", &NotLeader{}, err)
	}
	return err
}

// Done is closed when the leadership ends.
func (l *Leader) Done() <-chan struct{} { return l.ctx.Done() }

// WaitLeadership waits until this voter leads the shard.
func (s *Shard) WaitLeadership(ctx context.Context) (*Leader, error) {
	for {
		s.mu.Lock()
		changed := s.leadershipChanged
		s.mu.Unlock()

		l, err := s.Leader()
		if err == nil {
			return l, nil
		}
		if err := s.tail.failure(); err != nil {
			return nil, err
		}

		select {
		case <-changed:
		case <-ctx.Done():
			return nil, fmt.Errorf("%w: %w", err, ctx.Err())
		case <-s.stopped.Done():
			return nil, ErrUnavailable
		}
	}
}

// takeoverRetry is how long an elected voter waits after it has failed to take over.
const takeoverRetry = 20 * time.Millisecond

// watchLeadership creates and cancels the Leader as Raft elects and replaces this voter, until the shard is closed.
func (s *Shard) watchLeadership() {
	failures := retry.NewFailureLog(s.log, "elected leader, but cannot start leading yet")
	for {
		var retryTimer <-chan time.Time
		if _, err := s.Leader(); err != nil && s.raft.State() == raft.Leader {
			if s.CheckFitness() != nil {
				retryTimer = time.After(fitnessInterval) // stay elected meanwhile: perhaps no other voter can lead
			} else {
				err := s.becomeLeader()
				failures.Record(err)
				if err != nil {
					retryTimer = time.After(takeoverRetry)
				}
			}
		} else {
			failures.Reset()
		}

		select {
		case isLeading := <-s.raft.LeaderCh():
			if l := s.leader.Load(); l != nil && (!isLeading || l.term != s.raft.CurrentTerm()) {
				l.cancel()
			}
		case <-s.recheck:
		case <-retryTimer:
		case <-s.stopped.Done():
			s.cancelLeader()
			return
		}
	}
}

// handOverLeadership ends the leadership, and hands it to another voter if there is one.
func (s *Shard) handOverLeadership() {
	s.cancelLeader()
	s.recheckLeadership()
	if !s.isDiskHung() { // see mutingTransport
		go s.transferLeadership() // ends within an election timeout
	}
}

// transferLeadership hands the leadership to the next voter in turn. Raft itself would select the voter with the most
// entries: two voters that cannot lead would then select each other, and never a third one that can.
func (s *Shard) transferLeadership() {
	voters := slices.DeleteFunc(s.raft.GetConfiguration().Configuration().Servers, func(v raft.Server) bool {
		return v.Suffrage != raft.Voter
	})
	own := slices.IndexFunc(voters, func(v raft.Server) bool { return string(v.ID) == s.name })
	if len(voters) < 2 || own < 0 {
		return
	}

	next := 1 + int(s.transfers.Add(1)-1)%(len(voters)-1)
	to := voters[(own+next)%len(voters)]
	if err := s.transfer(to.ID, to.Address); err != nil {
		s.log.Info("leadership transfer failed", "voter", to.ID, "err", err)
	}
}

// transfer hands the leadership to a voter. Raft refuses entries meanwhile, even if the transfer fails, so a Leader
// that was created before the transfer ended stops proposing.
func (s *Shard) transfer(id raft.ServerID, address raft.ServerAddress) error {
	s.transfersBegun.Add(1)
	err := s.raft.LeadershipTransferToServer(id, address).Error()
	s.transfersEnded.Add(1)
	s.cancelLeader()
	s.recheckLeadership()
	return err
}

// cancelLeader ends the current Leader, if there is one.
func (s *Shard) cancelLeader() {
	if l := s.leader.Load(); l != nil {
		l.cancel()
	}
}

// invalidate ends this Leader. If Raft keeps this voter as leader, Shard.Leader soon returns a new one.
func (l *Leader) invalidate() {
	l.cancel()
	l.shard.recheckLeadership()
}

// recheckLeadership makes watchLeadership check whether this voter is the leader, and whether it is fit to lead.
func (s *Shard) recheckLeadership() {
	select {
	case s.recheck <- struct{}{}:
	default:
	}
}

// becomeLeader creates the Leader after all earlier entries are applied. The first leader of a log also writes its
// bootstrap, and the first one with this binary converts an old log.
func (s *Shard) becomeLeader() error {
	term := s.raft.CurrentTerm()
	transfersEnded := s.transfersEnded.Load()
	if err := s.raft.Barrier(0).Error(); err != nil {
		return err
	}

	meta, err := s.state.Meta()
	if err != nil {
		return err
	}
	if s.mustRebootstrap || meta.GetBootstrap() == nil {
		if err := s.bootstrap(meta); err != nil {
			return err
		}
		s.mustRebootstrap = false
	}

	if b := meta.GetBootstrap(); b != nil && (int(b.GetShard()) != s.number || int(b.GetShards()) != s.shards) {
		err := fmt.Errorf("the directory contains shard %d of %d of region %s, want shard %d of %d: "+
			"restore the commit log's original directory layout",
			b.GetShard(), b.GetShards(), b.GetOrigin(), s.number, s.shards)
		s.tail.fail(err)
		s.notifyLeading()
		return err
	}
	if err := s.tail.failure(); err != nil {
		return errors.Join(ErrUnavailable, err)
	}
	if err := s.convert(); err != nil {
		return err
	}

	if previous := s.leader.Load(); previous != nil {
		<-previous.proposals.drained // its callers learn of failures before their next requests can succeed
	}

	l := &Leader{LeaderView: LeaderView{Reader: s.state.Reader, shard: s}, term: term, transfersEnded: transfersEnded}
	l.tenure = s.state.NextTenure(s.stamps.Now())
	l.proposals.drained = make(chan struct{})
	l.ctx, l.cancel = context.WithCancel(s.stopped)

	s.leader.Store(l)
	s.running.Go(l.failUnanswered)
	s.notifyLeading()
	return nil
}

// bootstrap writes the bootstrap of the shard, always with a new origin.
func (s *Shard) bootstrap(meta *logpb.Meta) error {
	former := cmp.Or(IDOf(meta.GetBootstrap()), s.formerID)
	now := s.stamps.Now()
	// A later bootstrap must have a later time.
	bootstrappedAt := time.UnixMilli(max(now.UnixMilli(), former.BootstrappedAt+1))
	isFounding := former.FirstOrigin == ""
	return s.applyOwn(&logpb.Entry{Version: s.version(), Now: now.UnixMilli(), Bootstrap: &logpb.Bootstrap{
		Origin:      event.NewOrigin(s.region, bootstrappedAt),
		Shard:       uint32(s.number),
		Shards:      uint32(s.shards),
		FirstOrigin: former.FirstOrigin,
		Version:     state.Version,
		HasDatabase: (isFounding && s.hasDatabase) || meta.GetBootstrap().GetHasDatabase(),
	}})
}

// applyOwn writes an entry before the shard has a Leader, and waits until it is applied.
func (s *Shard) applyOwn(e *logpb.Entry) error {
	data, err := e.MarshalVT()
	if err != nil {
		return err
	}
	return s.raft.Apply(data, 0).Error()
}

// notifyLeading wakes callers of WaitLeadership.
func (s *Shard) notifyLeading() {
	s.mu.Lock()
	defer s.mu.Unlock()
	close(s.leadershipChanged)
	s.leadershipChanged = make(chan struct{})
}

// Origin returns the origin of the shard's log.
func (l *Leader) Origin() (string, error) {
	meta, err := l.shard.meta()
	return meta.GetBootstrap().GetOrigin(), err
}
