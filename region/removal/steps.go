package removal

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/shard"
)

// removalAtOnce is how many users move in parallel.
const removalAtOnce = 32

// check finds what an operator must change first.
func (a *attempt) check(ctx context.Context) error {
	if err := a.checkRegions(ctx); err != nil {
		return err
	}

	users, pinned, err := a.findUsers(ctx)
	a.result.Users = len(users)
	if err != nil || a.IsLost { // the users of a lost region can move elsewhere only after unlink: see verify
		return err
	}
	return a.checkPinned(pinned)
}

// checkRegions fails if the settings of a region stand in the way. Later steps repeat it, because the settings may
// change meanwhile, for example through the removal of another region.
func (a *attempt) checkRegions(ctx context.Context) error {
	var reasons []string
	add := func(format string, args ...any) { reasons = append(reasons, fmt.Sprintf(format, args...)) }

	regions := a.regions()
	replies, err := a.askAll(ctx, regions, &querypb.RemovalRequest{Step: querypb.RemovalRequest_STATUS, Lost: a.IsLost})
	if err != nil {
		return err
	}

	for i, name := range regions {
		s := replies[i]
		if s.GetAnswers() {
			add("%s is not lost: it still responds to %s. Run the command on one of its nodes, without --lost",
				a.Region, name)
		}
		if s.GetStandby() == a.Region {
			add("%s is the standby of %s: change or remove the standby setting there, and restart its nodes",
				a.Region, name)
		}
		if next := s.GetNewUsersHome(); name != a.Region && next != "" && (next == a.Region || name == a.To) {
			add("new users of %s are assigned to %s: run parley admin rehome --from %[1]s --to %[1]s there",
				name, next)
		}

		for _, other := range a.regions() {
			if other != name && !slices.Contains(s.GetLinks(), other) {
				add("%s has no link to %s: add it to links there", name, other)
			}
		}
		for _, other := range s.GetLinks() {
			if other != a.Region && !slices.Contains(a.regions(), other) {
				add("%s has a link to %s, but %s does not: list the same regions in links everywhere",
					name, other, a.own.Region)
			}
		}
	}

	if err := a.own.Peers.CheckInService(a.To); err != nil {
		add("%v", err)
	}

	if !a.IsLost {
		for _, name := range a.own.Peers.Unlinked() {
			if absentee, _ := a.own.Peers.Absentee(name); absentee.WasRemoved {
				add("%s was removed, but is still running: stop its nodes", name)
			} else {
				add("%s has no link to %s: add it to links or, if it is gone for good, run %s",
					a.own.Region, name, peers.RemovalCommand(name, a.To))
			}
		}
	}

	if len(reasons) > 0 {
		return &BlockedError{reasons}
	}
	return nil
}

// checkPinned fails if users would lose pinned rooms.
func (a *attempt) checkPinned(pinned map[string]*logpb.Zone) error {
	var reasons []string
	for _, user := range slices.Sorted(maps.Keys(pinned)) {
		zone := pinned[user]
		advice := "no other region may store it, so they must leave the room first"
		remaining := a.remaining()
		if i := slices.IndexFunc(remaining, func(name string) bool { return a.own.Zones.MayHold(name, zone) }); i >= 0 {
			advice = fmt.Sprintf("run parley admin rehome --user %s --to %s", user, remaining[i])
		}
		reasons = append(reasons, fmt.Sprintf("%s would lose a room in zone %s: %s", user, zone.GetName(), advice))
	}

	if len(reasons) > 0 {
		return &BlockedError{reasons}
	}
	return nil
}

// findUsers returns the users whose home is the removed region in any record of any region, each with the latest such
// record. pinned has the users who need a home in a zone: their new home may not store one of their rooms, or only
// the removed region has it.
func (a *attempt) findUsers(
	ctx context.Context,
) (users map[string]*logpb.UserHome, pinned map[string]*logpb.Zone, err error) {
	users = make(map[string]*logpb.UserHome)
	pinned = make(map[string]*logpb.Zone)
	reasons := make(map[string]bool)
	q := &querypb.InventoryQuery{Part: querypb.InventoryQuery_USERS, Remaining: a.remaining()}

	visit := func(name string, reply *querypb.RemovalReply) error {
		for _, u := range reply.GetInventory().GetUsers() {
			switch known := users[u.GetUser()]; {
			case a.Stays(u.GetUser()):
			case u.GetHome() == a.Region && (known == nil || u.GetMoves() > known.GetMoves()):
				users[u.GetUser()] = u
			case u.GetHome() != a.Region && name == a.Region: // their conversations may have no other replica
				reasons[fmt.Sprintf("users of %s were left behind when it was removed: "+
					"run parley admin remove-region --region %[1]s --lost first", u.GetHome())] = true
			}
		}

		for _, p := range reply.GetInventory().GetPinned() {
			cannotMove := users[p.GetUser()] != nil && (a.IsLost || name == a.Region) &&
				!a.own.Zones.MayHold(a.To, p.GetZone())
			if cannotMove || (p.GetStranded() && name == a.Region) {
				pinned[p.GetUser()] = p.GetZone()
			}
		}
		return nil
	}

	err = a.eachPage(ctx, a.regions(), querypb.RemovalRequest_INVENTORY, q, visit)
	if err == nil && len(reasons) > 0 {
		err = &BlockedError{slices.Sorted(maps.Keys(reasons))}
	}
	return users, pinned, err
}

// unlink makes all regions end their links to the lost region, and waits until they have reconciled with each other.
func (a *attempt) unlink(ctx context.Context) error {
	for _, name := range a.remaining() { // in turn, so that the first region that still reaches it stops the removal
		if _, err := a.ask(ctx, name, &querypb.RemovalRequest{Step: querypb.RemovalRequest_UNLINK}); err != nil {
			return err
		}
	}

	for _, name := range a.remaining() {
		err := a.wait(ctx, func(ctx context.Context) error {
			s, err := a.ask(ctx, name, &querypb.RemovalRequest{Step: querypb.RemovalRequest_STATUS})
			if err == nil && (s.GetReconciling() || slices.Contains(s.GetLinks(), a.Region)) {
				err = fmt.Errorf("%s is reconciling with the other regions", name)
			}
			return err
		})
		if err != nil {
			return err
		}
	}

	return a.readLogs(ctx)
}

// readLogs waits until each remaining region has replicated the current rows of all others, and the rows that those
// have caused in turn: a region answers a new home with snapshots.
func (a *attempt) readLogs(ctx context.Context) error {
	for range 2 {
		read := &querypb.RemovalRequest{Step: querypb.RemovalRequest_READ}
		if _, err := a.askAll(ctx, a.remaining(), read); err != nil {
			return err
		}
	}
	return nil
}

// moveUsers moves all users of this region, and completes the moves that were interrupted.
func (a *attempt) moveUsers(ctx context.Context) error {
	// This comes before the users are read, so that none is missed.
	if err := a.own.Homes.SetNewUsersHome(ctx, a.To); err != nil {
		return err
	}
	if err := a.checkRegions(ctx); err != nil { // of two removals that have begun together, at least one sees the other
		return err
	}

	users, _, err := a.findUsers(ctx)
	if err != nil {
		return err
	}
	for number := range a.own.Shards {
		moving, err := a.own.Moves.MovingUsers(ctx, number)
		if err != nil {
			return err
		}
		for user := range moving {
			if users[user] == nil && !a.Stays(user) {
				users[user] = &logpb.UserHome{User: user}
			}
		}
	}

	return a.eachUser(ctx, users, func(ctx context.Context, found *logpb.UserHome) error {
		user := found.GetUser()
		u, err := a.own.Shards.OfUser(user).UserHome(ctx, user)
		if err == nil && u.GetHome() == "" && found.GetHome() != "" { // only other regions know the user
			home := &logpb.UserHome{User: user, Home: a.To, Existing: true}
			if _, err = a.own.Homes.RegisterForAll(ctx, home); err == nil {
				u, err = a.own.Shards.OfUser(user).UserHome(ctx, user)
			}
		}
		if err != nil || u.GetHome() == "" {
			return err
		}

		home := u.GetHome()
		if home == a.own.Region {
			home = a.To
		}
		return a.own.Moves.MoveUser(ctx, user, home, func(s homes.Stage) {
			if s.IsWaiting() {
				a.note(string(s))
			}
		})
	})
}

// takeOverUsers makes this region the home of the lost region's users, except those who would lose pinned rooms.
func (a *attempt) takeOverUsers(ctx context.Context) error {
	users, pinned, err := a.findUsers(ctx)
	if err != nil {
		return err
	}

	for user := range pinned { // MoveUser needs a registration, and only the lost region may have had one
		if err := a.own.Homes.RegisterExisting(ctx, user, a.Region); err != nil {
			return err
		}
		delete(users, user)
	}

	for user, u := range users {
		if u.GetNextHome() == "" && !slices.Contains(a.result.WithoutStandby, user) {
			a.result.WithoutStandby = append(a.result.WithoutStandby, user)
		}
	}
	slices.Sort(a.result.WithoutStandby)

	return a.eachUser(ctx, users, func(ctx context.Context, found *logpb.UserHome) error {
		u, err := a.own.Shards.OfUser(found.GetUser()).UserHome(ctx, found.GetUser())
		hasMoved := u.GetHome() != a.Region && u.GetMoves() > found.GetMoves()
		switch {
		case err != nil || (hasMoved && u.GetHome() != a.own.Region):
			return err
		case hasMoved: // an interrupted attempt has not reached all shards
			return a.own.Moves.TakeOver(ctx, u)
		}

		moves := max(u.GetMoves(), found.GetMoves()) + 1
		return a.own.Moves.TakeOver(ctx, &logpb.UserHome{User: found.GetUser(), Home: a.own.Region, Moves: moves})
	})
}

// eachUser calls move for users in parallel, and reports the progress. An error for one user does not stop the others.
func (a *attempt) eachUser(ctx context.Context, users map[string]*logpb.UserHome,
	move func(context.Context, *logpb.UserHome) error,
) error {
	var (
		moving errgroup.Group
		mu     sync.Mutex
		done   int // guarded by mu
	)
	moving.SetLimit(removalAtOnce)

	for _, user := range slices.Sorted(maps.Keys(users)) {
		if ctx.Err() != nil {
			break
		}
		moving.Go(func() error {
			if err := move(ctx, users[user]); err != nil {
				return fmt.Errorf("user %s: %w", user, err)
			}

			mu.Lock()
			done++
			progress := fmt.Sprintf("%d of %d users", done, len(users))
			mu.Unlock()
			a.count(progress)
			return nil
		})
	}

	return cmp.Or(moving.Wait(), ctx.Err())
}

// moveInvitations moves the invitations that have not moved with their creators: those that were created here during a
// failover, or whose creators moved before the upgrade.
func (a *attempt) moveInvitations(ctx context.Context) error {
	q := &querypb.InventoryQuery{Part: querypb.InventoryQuery_INVITATIONS}
	visit := func(_ string, reply *querypb.RemovalReply) error {
		for _, x := range reply.GetInventory().GetInvitations() {
			if state.HasEnded(x, time.Now().UnixMilli()) || a.Stays(x.GetBy()) {
				continue
			}

			home, err := a.own.Homes.Home(ctx, x.GetBy()) // stores the home, if this region lacks it
			if err != nil {
				return err
			}
			if mayMove, err := a.own.Zones.MayHoldRoom(ctx, home, shard.ToConv(x.GetConv())); err != nil {
				return err
			} else if !mayMove { // its creator does not have the room, so it has ended
				continue
			}

			to, err := a.own.Invitations.Move(ctx, x)
			if err == nil && to == "" {
				err = fmt.Errorf("an invitation of %s has no region to move to", x.GetBy())
			}
			if err != nil {
				return err
			}
		}
		return nil
	}

	return a.eachPage(ctx, []string{a.Region}, querypb.RemovalRequest_INVENTORY, q, visit)
}

// unlessPostponed skips a step of a lost region's removal while another region is unlinked, because that one may still
// have what seems lost. The step covers all removed regions when it runs for the last one.
func (a *attempt) unlessPostponed(run func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		if len(a.result.Unlinked) == 0 {
			isRemoved := func(name string) bool { return name == a.Region }
			a.result.Unlinked = slices.DeleteFunc(a.own.Peers.Unlinked(), isRemoved)
		}
		if len(a.result.Unlinked) == 0 {
			return run(ctx)
		}

		a.note("postponed, because links lacks " + strings.Join(a.result.Unlinked, ", "))
		return nil
	}
}

// copyHistory makes the remaining regions copy the earlier events that they would read from the removed one.
func (a *attempt) copyHistory(ctx context.Context) error {
	visit := func(_ string, reply *querypb.RemovalReply) error {
		a.result.Histories += reply.GetCopied()
		if reply.GetCopied() > 0 {
			a.count(fmt.Sprintf("%d conversations", a.result.Histories))
		}
		return nil
	}
	return a.eachPage(ctx, a.remaining(), querypb.RemovalRequest_HISTORY, &querypb.InventoryQuery{}, visit)
}

// verify fails if users could not move, or if something has come to depend on the region meanwhile.
func (a *attempt) verify(ctx context.Context) error {
	if err := a.checkRegions(ctx); err != nil {
		return err
	}

	users, pinned, err := a.findUsers(ctx)
	if err != nil {
		return err
	}
	if err := a.checkPinned(pinned); err != nil {
		return err
	}
	if len(users) == 0 {
		return a.checkLastCopies(ctx)
	}

	names := slices.Sorted(maps.Keys(users))
	return &BlockedError{[]string{fmt.Sprintf("%s is still the home of %d users, such as %s: run the command again",
		a.Region, len(names), strings.Join(names[:min(len(names), 3)], ", "))}}
}

// incompleteReplica is a region's replica of a conversation in which some events arrived without their content.
type incompleteReplica struct {
	region     string
	conv       event.Conv
	missingRow uint64 // changes when another such event arrives
}

// checkLastCopies fails if only the removed region has content that a remaining one lacks. It reads each incomplete
// replica in full, so a retry after an error skips those that have passed.
func (a *attempt) checkLastCopies(ctx context.Context) error {
	if a.IsLost {
		return nil
	}

	var reasons []string
	visit := func(name string, reply *querypb.RemovalReply) error {
		for _, v := range reply.GetInventory().GetConversations() {
			conv := shard.ToConv(v.GetId())
			replica := incompleteReplica{region: name, conv: conv, missingRow: v.GetMissingRow()}
			if replica.missingRow == 0 || a.checked[replica] {
				continue
			}

			a.count(fmt.Sprintf("looking for messages that %s lacks in %s", name, conv))
			isLast, err := a.own.History.HasLastCopy(ctx, name, conv)
			if err != nil {
				return fmt.Errorf("look for the content of %s that %s lacks: %w", conv, name, err)
			}

			a.checked[replica] = !isLast
			if isLast {
				reasons = append(reasons, fmt.Sprintf("%s has the only copy of messages in %s that %s lacks: "+
					"move a member to a region with a database, and wait until it has copied them",
					a.Region, conv, name))
			}
		}
		return nil
	}
	err := a.eachPage(ctx, a.remaining(), querypb.RemovalRequest_INVENTORY, &querypb.InventoryQuery{}, visit)
	if err == nil && len(reasons) > 0 {
		return &BlockedError{reasons}
	}
	return err
}

// countLosses finds the conversations that lack events in a remaining region.
func (a *attempt) countLosses(ctx context.Context) error {
	a.result.LostEvents = make(map[string]uint64)
	visit := func(_ string, reply *querypb.RemovalReply) error {
		for _, x := range reply.GetInventory().GetLost() {
			conv, err := event.ConvFromBytes(x.GetConv())
			if err != nil {
				return fmt.Errorf("count the lost events: %w", err)
			}
			a.result.LostEvents[conv.String()] = max(a.result.LostEvents[conv.String()], x.GetEvents())
		}
		return nil
	}

	return a.eachPage(ctx, a.remaining(), querypb.RemovalRequest_INVENTORY, &querypb.InventoryQuery{}, visit)
}

// finish has the remaining regions record the removal, so that the region's stop is neither an outage nor downtime in
// SLO reports.
func (a *attempt) finish(ctx context.Context) error {
	for _, name := range a.remaining() {
		if _, err := a.ask(ctx, name, &querypb.RemovalRequest{Step: querypb.RemovalRequest_FINISH}); err != nil {
			return err
		}
	}
	return nil
}
