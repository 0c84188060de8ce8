package homes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/internal/zones"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
)

// MoveProgress describes how far a region has processed the move of a user.
type MoveProgress struct {
	HomeApplied bool // each shard has the user's home from this move or a later one
	Backfilling int  // number of the user's conversations that still need a backfill
	// Obstacle says what an operator may have to change before those backfills can finish, or is "".
	Obstacle string
	// Complete has the heads of the requested conversations that the region has completely. Events that are lost do not
	// count.
	Complete map[event.Conv]event.Cursor
}

func (p MoveProgress) hasHome() bool    { return p.HomeApplied }
func (p MoveProgress) isComplete() bool { return p.HomeApplied && p.Backfilling == 0 }

// Stage is a stage of a move.
type Stage string

// The stages of a move. MoveUser with the same region continues an interrupted move from any stage.
const (
	Copying    Stage = "copying" // the next region creates replicas of the user's conversations and backfills them
	Moving     Stage = "moving"  // the next region becomes the user's home
	Announcing Stage = "telling" // all regions receive the new home
	CleaningUp Stage = "parting" // this region drops replicas that none of its users need
	Done       Stage = "moved"
)

// waitingPrefix is the beginning of a stage that says why a move does not continue.
const waitingPrefix = "waiting: "

// IsWaiting reports whether a stage says why a move does not continue.
func (s Stage) IsWaiting() bool { return strings.HasPrefix(string(s), waitingPrefix) }

// Waiting returns the stage that says that a move is held up by an error.
func Waiting(err error) Stage {
	return Stage(waitingPrefix + strings.TrimPrefix(err.Error(), shard.ErrUnavailable.Error()+": "))
}

// warningPrefix is the beginning of a stage that says what a move leaves behind.
const warningPrefix = "warning: "

// IsWarning reports whether a stage says what a move leaves behind.
func (s Stage) IsWarning() bool { return strings.HasPrefix(string(s), warningPrefix) }

// Moves moves users to other home regions.
type Moves struct {
	*local

	zones       *zones.Zones
	invitations Invitations
	history     *history.History
}

// MoveUser moves a user whose home is this region to the home region newHome, while the user stays connected. It calls
// report at the start of each stage, and returns when all regions have completed the move or ctx is done.
//
// MoveUser may be called again to continue an interrupted move, and on several nodes. If newHome is this region, it
// cancels the move. If the user's home region has vanished, this region first becomes their home. EndInterrupted ends
// interrupted moves that are not continued.
func (m *Moves) MoveUser(ctx context.Context, user, newHome string, report func(Stage)) error {
	return m.move(ctx, user, newHome, nil, report)
}

// move is MoveUser. The new home gets the trail, which is nil unless the move is automatic.
func (m *Moves) move(ctx context.Context, user, newHome string, trail *logpb.Trail, report func(Stage)) error {
	if m.peers.IsStandalone() || (newHome != m.name && !slices.Contains(m.peers.Names(), newHome)) {
		return fmt.Errorf("to: no link from %s to region %q", m.name, newHome)
	}

	u, err := m.shards.OfUser(user).UserHome(ctx, user)
	if err != nil {
		return err
	}

	if m.HasVanished(u.GetHome()) {
		if err := m.peers.CheckInService(m.name); err != nil {
			return err
		}
		u = &logpb.UserHome{User: u.GetUser(), Home: m.name, Moves: u.GetMoves() + 1}
		if err := m.TakeOver(ctx, u); err != nil {
			return err
		}
	}

	err = m.moveFrom(ctx, user, u, newHome, trail, report)
	if coded.CodeOf(err) != coded.Conflict {
		return err
	}

	latest, readErr := m.shards.OfUser(user).UserHome(ctx, user)
	if readErr != nil || !mayMoveAfter(u, latest, newHome) {
		return errors.Join(err, readErr)
	}
	return m.moveFrom(ctx, user, latest, newHome, trail, report)
}

// HasVanished reports whether an operator may take users from a home without asking it: it isn't linked, and shows no
// sign of life.
func (m *Moves) HasVanished(home string) bool {
	if standing := m.peers.Standing(home); standing != peers.Unlinked {
		return standing != peers.Linked
	}

	a, isAbsent := m.peers.Absentee(home)
	return isAbsent && !a.IsRunning && !slices.ContainsFunc(a.LinkedBy, func(peer string) bool {
		_, isReachable := m.peers.Info(peer).Reachable[home]
		return isReachable
	})
}

// mayMoveAfter reports whether MoveUser should try again after a conflict. A conflict means that someone else changed
// the user's record while MoveUser was running: read is the record that MoveUser started from, and latest is the record
// now. Every change increments the record's Moves.
//
// MoveUser tries again in two cases:
//
//   - The user's home is already newHome. For a move, another node has switched the home, and only the cleanup is left.
//     For a cancellation, the user hasn't left yet, so it can still succeed. It then also cancels a move that another
//     operator has just started, exactly as it would have if it had been requested a moment later.
//   - The move wasn't announced yet, and the record has changed once, without a new home. Background work does that:
//     Standby.Prepare adds the standby, or replication updates a record that this region had looked up elsewhere. A
//     cancellation changes the record twice (see revertMove), so a canceled move is not restarted.
func mayMoveAfter(read, latest *logpb.UserHome, newHome string) bool {
	if latest.GetHome() == newHome {
		return true
	}
	wasAnnounced := read.GetNextHome() == newHome
	return !wasAnnounced && latest.GetHome() == read.GetHome() && latest.GetMoves() == read.GetMoves()+1
}

// moveFrom is move for a user whose record is u. It fails with a conflict if the record changes meanwhile.
func (m *Moves) moveFrom(
	ctx context.Context, user string, u *logpb.UserHome, newHome string, trail *logpb.Trail, report func(Stage),
) error {
	if u.GetHome() != m.name && u.GetHome() != newHome {
		return notAtHomeError(u, user)
	}
	if newHome == m.name {
		return m.cancelMove(ctx, u, report)
	}

	if u.GetHome() == m.name {
		if err := m.peers.CheckInService(newHome); err != nil {
			return err
		}
		if err := m.CheckMove(ctx, user, newHome); err != nil {
			return err
		}
	}
	if err := m.recordMoveStart(ctx, user); err != nil {
		return err
	}

	if u.GetHome() == m.name {
		if u.GetNextHome() != newHome {
			u = &logpb.UserHome{User: user, Home: m.name, NextHome: newHome, Moves: u.GetMoves() + 1}
		}

		report(Copying)
		if err := m.prepareMove(ctx, u); err != nil {
			return err
		}
		if err := m.announceHome(ctx, u); err != nil {
			return err
		}

		if err := m.waitProgress(ctx, []string{newHome}, u, report, MoveProgress.isComplete); err != nil {
			return err
		}
		if err := m.checkMoveAgain(ctx, u); err != nil {
			return err
		}

		u = &logpb.UserHome{User: user, Home: newHome, Moves: u.GetMoves() + 1, Trail: trail}
		report(Moving)
	}

	return m.finishMove(ctx, u, report)
}

// finishMove sends a user's home, which is another region, to all regions. Then it drops the replicas that this
// region no longer needs.
func (m *Moves) finishMove(ctx context.Context, u *logpb.UserHome, report func(Stage)) error {
	// This must not be interrupted: while only some shards have the new home, the user cannot sign in anywhere. If an
	// earlier attempt failed here, this one repeats it.
	if err := m.announceHome(context.WithoutCancel(ctx), u); err != nil {
		return err
	}

	report(Announcing)
	if err := m.waitProgress(ctx, m.peers.Names(), u, report, MoveProgress.isComplete); err != nil {
		return err
	}

	report(CleaningUp)
	if err := m.invitations.MoveAllOf(ctx, u.GetUser()); err != nil {
		return err
	}
	if err := m.dropReplicas(ctx, u, report); err != nil {
		return err
	}

	if err := m.recordMoveEnd(ctx, u.GetUser()); err != nil {
		return err
	}
	report(Done)
	return nil
}

// cancelMove cancels the move of a user whose home is this region, and waits until the other regions have processed
// that.
func (m *Moves) cancelMove(ctx context.Context, u *logpb.UserHome, report func(Stage)) error {
	report(Announcing)
	u, err := m.revertMove(ctx, u)
	if err != nil {
		return err
	}

	if err := m.waitProgress(ctx, m.peers.Names(), u, report, MoveProgress.hasHome); err != nil {
		return err
	}
	report(Done)
	return nil
}

// revertMove ends the move of a user whose home is still this region. The other regions read that from the log, and the
// intended next home drops its replicas. If the move was interrupted during its preparation, some memberships have a
// count of moves that is higher by one than the user's record, so revertMove writes the home twice.
func (m *Moves) revertMove(ctx context.Context, u *logpb.UserHome) (*logpb.UserHome, error) {
	for range 2 {
		u = &logpb.UserHome{User: u.GetUser(), Home: m.name, Moves: u.GetMoves() + 1}
		if err := m.announceHome(context.WithoutCancel(ctx), u); err != nil {
			return nil, err
		}
	}
	return u, m.recordMoveEnd(ctx, u.GetUser())
}

// prepareMove gives the next region replicas of a user's conversations, one conversation at a time, so that other
// commands are not delayed. The next attempt continues an interrupted preparation.
func (m *Moves) prepareMove(ctx context.Context, u *logpb.UserHome) error {
	for _, sh := range m.shards {
		views, err := sh.StoredConversations(ctx, u.GetUser())
		if err != nil {
			return err
		}

		for _, v := range views {
			prepare := &logpb.PrepareMove{UserHome: u, Convs: [][]byte{v.ID[:]}}
			result, err := sh.AppendSync(ctx, &logpb.Command{PrepareMove: prepare})
			switch {
			case err != nil:
				return fmt.Errorf("prepare the move of %s: %w", u.GetUser(), err)
			case result.Refusal != nil:
				return result.Refusal
			}
		}
	}
	return nil
}

func notAtHomeError(u *logpb.UserHome, user string) error {
	if u.GetHome() == "" {
		return fmt.Errorf("user %s is not registered in this region", user)
	}
	return fmt.Errorf("the home region of %s is %s: run the command on a node there", user, u.GetHome())
}

// announceHome writes a user's home to all shards.
func (m *Moves) announceHome(ctx context.Context, u *logpb.UserHome) error {
	return m.recordHome(ctx, u.GetUser(), func() *logpb.Command { return &logpb.Command{MoveUser: u} })
}

// TakeOver writes u, which makes this region the home of a user whose home region was removed, to all shards. It is
// idempotent.
func (m *Moves) TakeOver(ctx context.Context, u *logpb.UserHome) error {
	return m.recordHome(ctx, u.GetUser(), func() *logpb.Command { return &logpb.Command{TakeOverUser: u} })
}

// recordHome writes a command about a user's home to all shards. It begins with the user's own shard, which may refuse
// it.
func (m *Moves) recordHome(ctx context.Context, user string, newCommand func() *logpb.Command) error {
	first := event.UserShard(user, len(m.shards))
	for i := range m.shards {
		if _, err := m.shards[(first+i)%len(m.shards)].Execute(ctx, newCommand()); err != nil {
			return fmt.Errorf("record the home of %s: %w", user, err)
		}
	}
	return nil
}

const (
	// maxUnreportedSilence is how long another region may be silent before waitProgress reports it.
	maxUnreportedSilence = time.Second
	// minReportPause is how long waitProgress then waits before it reports another reason.
	minReportPause = 30 * time.Second
	// progressTimeout is how long waitProgress waits for a region before it asks again.
	progressTimeout = time.Minute
)

// waitProgress waits until isEnough returns true for the progress of some other regions. It retries while a region
// cannot be reached, and calls report with each new reason.
func (m *Moves) waitProgress(
	ctx context.Context, pending []string, u *logpb.UserHome, report func(Stage), isEnough func(MoveProgress) bool,
) error {
	ask := func(ctx context.Context, name string) (MoveProgress, error) {
		return AskForProgress(ctx, m.peers, name, u, nil)
	}

	answered := time.Now()
	patience := maxUnreportedSilence
	var reported Stage
	err := retry.Until(ctx, func() (_ bool, err error) {
		answers := fanout.Each(ctx, progressTimeout, pending, ask)
		pending = nil
		obstacle := ""
		for _, a := range answers {
			if a.Err != nil || !isEnough(a.Value) {
				pending = append(pending, a.From)
				err = cmp.Or(err, a.Err)
				obstacle = cmp.Or(obstacle, a.Value.Obstacle)
			}
		}

		reason := err
		if err == nil && obstacle != "" {
			reason = errors.New(obstacle)
		}
		if reason == nil {
			answered = time.Now()
		} else if Waiting(reason) != reported && time.Since(answered) > patience {
			reported = Waiting(reason)
			report(reported)
			answered = time.Now()
			patience = minReportPause
		}
		return len(pending) == 0, err
	})

	if err != nil {
		return unfinished(pending[0]+" has not caught up with the move yet", err)
	}
	return nil
}

// unfinished wraps the error of an interrupted wait with what remains to be done, and how to continue. It returns nil
// if err is nil.
func unfinished(what string, err error) error {
	if err == nil {
		return nil
	}
	return errors.Join(fmt.Errorf("%s: run the move again to resume it", what), err)
}

// waitHomeApplied waits until each shard has the user's move to this region. Then the shard has also replicated all
// events that the user wrote in the former home.
func (m *Moves) waitHomeApplied(ctx context.Context, u *logpb.UserHome) error {
	for {
		known, err := m.isHomeApplied(ctx, u)
		if err != nil || known {
			return err
		}
		if !retry.Sleep(ctx, 10*time.Millisecond) {
			return fmt.Errorf("%w: earlier events of %s are still missing", shard.ErrUnavailable, u.GetUser())
		}
	}
}

// isHomeApplied reports whether each shard has the user's home from this move or a later one.
func (m *Moves) isHomeApplied(ctx context.Context, u *logpb.UserHome) (bool, error) {
	for _, sh := range m.shards {
		known, err := sh.UserHome(ctx, u.GetUser())
		if err != nil || known.GetMoves() < u.GetMoves() {
			return false, err
		}
	}
	return true, nil
}

// Progress returns how far this region has processed the move of a user, and which of the
// conversations convs it has completely.
func (m *Moves) Progress(ctx context.Context, u *logpb.UserHome, convs []event.Conv) (MoveProgress, error) {
	a := MoveProgress{Complete: make(map[event.Conv]event.Cursor)}
	var err error
	if a.HomeApplied, err = m.isHomeApplied(ctx, u); err != nil {
		return a, err
	}

	for _, sh := range m.shards {
		views, err := sh.StoredConversations(ctx, u.GetUser())
		if err != nil {
			return a, err
		}
		for _, v := range views {
			if v.NeedsBackfill {
				a.Backfilling++
				a.Obstacle = cmp.Or(a.Obstacle, v.BackfillProblem)
			}
		}
	}

	for _, conv := range convs {
		v, err := m.shards.Of(conv).Conversation(ctx, conv)
		if err != nil {
			return a, err
		}

		isIndependent, err := m.history.IsIndependent(ctx, v)
		if err != nil && u.GetUser() != "" { // a move waits, whereas the removal of a region copies what is incomplete
			return a, err
		}
		if isIndependent {
			a.Complete[conv] = v.Head
		}
	}

	return a, nil
}

// UsersToMove returns all users whose home is this region, and those who have moved to the region newHome and
// may still have replicas here.
func (m *Moves) UsersToMove(ctx context.Context, newHome string) (users, moved []string, err error) {
	visit := func(u *logpb.UserHome) {
		switch u.GetHome() {
		case m.name:
			users = append(users, u.GetUser())
		case newHome:
			moved = append(moved, u.GetUser())
		}
	}
	for number := range m.shards {
		if err := m.eachUserIn(ctx, number, visit); err != nil {
			return nil, nil, err
		}
	}

	slices.Sort(users)
	slices.Sort(moved)
	return users, moved, nil
}
