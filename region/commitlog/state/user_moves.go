package state

import (
	"cmp"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A user can move to another home region. First the next region gets replicas of their conversations, and then it
// becomes their home. Each step is sent to all shards of all regions, which update the memberships that they store.
//
// A join may name a former home. Code that applies joins and snapshots therefore passes new memberships to updateHomes,
// and otherwise does not depend on moves.

// regionsOf returns the regions that need a replica because of a membership: the user's home and their next home. An
// element may be "".
func regionsOf(membership *logpb.Membership) [2]string {
	if membership.GetLeft() {
		return [2]string{}
	}
	return [2]string{membership.GetMember().GetHome(), membership.GetNextHome()}
}

// needsReplicaIn reports whether region needs a replica because of a membership.
func needsReplicaIn(membership *logpb.Membership, region string) bool {
	return !membership.GetLeft() && hasHomeIn(membership, region)
}

// hasHomeIn reports whether region is a user's home or next home, even if they have left the conversation.
func hasHomeIn(membership *logpb.Membership, region string) bool {
	return membership.GetMember().GetHome() == region || membership.GetNextHome() == region
}

// hasMovedHere reports whether a member has moved to this region, or is moving here. Before the move they may have
// written events that this region does not have.
func (t *txn) hasMovedHere(membership *logpb.Membership) bool {
	return membership.GetMoves() > 0 && needsReplicaIn(membership, t.s.region)
}

// updateHomes gives new memberships the latest homes that this region knows. replaced holds the previous memberships of
// these users, or nil for users who had none.
func (t *txn) updateHomes(memberships, replaced []*logpb.Membership) error {
	users := make([]string, len(memberships))
	for i, membership := range memberships {
		users[i] = membership.GetMember().GetUser()
	}

	homes := make(map[string]*logpb.UserHome)
	err := t.getForUsers([]byte{tableUserHome}, users, func(user string, value []byte) error {
		homes[user] = &logpb.UserHome{}
		return homes[user].UnmarshalVT(value)
	})
	if err != nil {
		return err
	}

	for i, user := range users {
		memberships[i] = t.withHome(memberships[i], homes[user])
		if i < len(replaced) && replaced[i] != nil {
			old := replaced[i]
			memberships[i] = t.withHome(memberships[i], &logpb.UserHome{
				Home: old.GetMember().GetHome(), NextHome: old.GetNextHome(), Moves: old.GetMoves(),
			})
		}
	}
	return nil
}

// withHome returns a membership with the home in u, unless the membership is from a later move.
func (t *txn) withHome(membership *logpb.Membership, u *logpb.UserHome) *logpb.Membership {
	m := membership.GetMember()
	if u.GetMoves() == 0 ||
		!isNewerHome(u, &logpb.UserHome{
			Home:     m.GetHome(),
			NextHome: membership.GetNextHome(),
			Moves:    membership.GetMoves(),
		}) {
		return membership
	}

	return &logpb.Membership{
		Member:   &logpb.Member{User: m.GetUser(), Home: u.GetHome(), Role: m.GetRole()},
		Left:     membership.GetLeft(),
		Ts:       membership.GetTs(),
		N:        membership.GetN(),
		Origin:   membership.GetOrigin(),
		NextHome: u.GetNextHome(),
		Moves:    u.GetMoves(),
		Since:    t.sinceOf(membership),
	}
}

// moveUser records that a user is moving or has moved. The shard to which the user belongs accepts only the step that
// follows its own record.
func (t *txn) moveUser(u *logpb.UserHome) (Result, error) {
	if err := checkUserHome(u); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}

	old, err := t.UserHome(u.GetUser())
	if err != nil {
		return Result{}, err
	}
	isRepeated := u.GetMoves() == old.GetMoves() && u.GetHome() == old.GetHome() && u.GetNextHome() == old.GetNextHome()
	if t.isShardOf(u.GetUser()) && !isRepeated && (old.GetHome() != t.s.region || u.GetMoves() != old.GetMoves()+1) {
		return refuse(coded.Conflict, "user: the home of %s has changed: home %q, next home %q",
			u.GetUser(), old.GetHome(), old.GetNextHome()), nil
	}

	if isNewerHome(u, old) {
		err = t.applyUserHome(u)
	}
	return Result{Home: u.GetHome()}, err
}

// prepareMove updates a user's memberships in the given conversations for a move that is not announced yet. A snapshot
// of a large conversation takes some milliseconds, so a single entry for all conversations would block the shard.
func (t *txn) prepareMove(x *logpb.PrepareMove) (Result, error) {
	u := x.GetUserHome()
	if err := checkUserHome(u); err != nil || u.GetHome() != t.s.region || u.GetNextHome() == "" {
		return refuse(coded.BadRequest, "prepare: want a user whose home is this region, and their next home: %v",
			err), nil
	}

	known, err := t.UserHome(u.GetUser())
	if err != nil {
		return Result{}, err
	}
	if isNewerHome(known, u) {
		return refuse(coded.Conflict, "user: the home of %s has changed: home %q, next home %q",
			u.GetUser(), known.GetHome(), known.GetNextHome()), nil
	}

	for _, b := range x.GetConvs() {
		id, err := event.ConvFromBytes(b)
		if err != nil {
			return refuse(coded.BadRequest, "conv: %v", err), nil
		}
		c, member, err := t.storedMemberOf(id, u.GetUser())
		if err == nil && member != nil {
			err = t.alignMembership(c, u)
		}
		if err != nil {
			return Result{}, err
		}
	}
	return Result{}, nil
}

// recordMove records in the user's shard that a move has begun or ended, so that an interrupted move is found.
func (t *txn) recordMove(x *logpb.Moving) (Result, error) {
	if err := event.CheckUser(x.GetUser()); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}
	if x.GetOver() {
		return Result{}, t.b.Delete(movingKey(x.GetUser()), nil)
	}
	return Result{}, t.put(movingKey(x.GetUser()), &logpb.Moving{User: x.GetUser(), Began: t.now})
}

// recordLostMoves records the users whose memberships name a later home than this shard knows. Their move was being
// prepared or announced when a log was lost, together with the record of the move. The record may still arrive from
// another region. Otherwise the home region ends the move as it would end an interrupted move.
func (t *txn) recordLostMoves(memberships []*logpb.Membership) error {
	for _, membership := range memberships {
		user := membership.GetMember().GetUser()
		prepared := &logpb.UserHome{
			User:     user,
			Home:     membership.GetMember().GetHome(),
			NextHome: membership.GetNextHome(),
			Moves:    membership.GetMoves(),
		}
		if prepared.GetMoves() == 0 {
			continue
		}

		known, err := t.UserHome(user)
		if err != nil {
			return err
		}
		moving := &logpb.Moving{}
		exists, err := t.get(movingKey(user), moving)
		if err != nil {
			return err
		}

		if !isNewerHome(prepared, known) ||
			(exists && (moving.GetPrepared() == nil || !isNewerHome(prepared, moving.GetPrepared()))) {
			continue
		}
		if err := t.put(movingKey(user), &logpb.Moving{User: user, Began: t.now, Prepared: prepared}); err != nil {
			return err
		}
	}
	return nil
}

// forgetLostMove removes what recordLostMoves has recorded about a user, once u describes the same move or a later one.
func (t *txn) forgetLostMove(u *logpb.UserHome) error {
	moving := &logpb.Moving{}
	_, err := t.get(movingKey(u.GetUser()), moving)
	if err != nil || moving.GetPrepared() == nil || isNewerHome(moving.GetPrepared(), u) {
		return err
	}
	return t.b.Delete(movingKey(u.GetUser()), nil)
}

// alignMembership updates a user's membership in a conversation to their current home.
func (t *txn) alignMembership(c *conversation, u *logpb.UserHome) error {
	membership, err := t.membership(c, u.GetUser())
	if err != nil {
		return err
	}

	next := t.withHome(membership, u)
	if next == membership && t.version >= versionStandby {
		return nil // prepared before, or received from another region
	}
	return t.replaceHome(c, membership, next)
}

// applyUserHome stores a user's home and updates their memberships. Its row goes to the destinations, or to all regions
// if there are none.
func (t *txn) applyUserHome(u *logpb.UserHome, destinations ...string) error {
	if err := t.sendNotifications(u); err != nil {
		return err
	}

	old, err := t.UserHome(u.GetUser())
	if err != nil {
		return err
	}
	if err := cmp.Or(t.put(userHomeKey(u.GetUser()), t.withoutTrail(u)), t.restartRoaming(old, u)); err != nil {
		return err
	}
	if t.version >= versionStandby {
		if err := t.forgetLostMove(u); err != nil {
			return err
		}
	}

	handovers, isComplete, err := t.alignMemberships(u)
	if err != nil || !isComplete {
		return err
	}

	if err := t.addRow(&RecordChanged{u}, destinations...); err != nil || t.version < versionStandby {
		return err
	}
	for _, h := range handovers {
		if err := t.handOver(h); err != nil {
			return err
		}
	}
	return t.moveNotices(old, u)
}

// alignMemberships updates all memberships of a user to their current home. It returns the memberships whose thread
// marks this region must hand over. It stops at a conversation that is missing.
func (t *txn) alignMemberships(u *logpb.UserHome) (handovers []handover, isComplete bool, err error) {
	var convs []event.Conv
	prefix := joinedPrefix(u.GetUser())
	err = t.scan(prefix, keyAfter(prefix), func(key, _ []byte) (bool, error) {
		id, err := event.ConvFromBytes(key[len(prefix):])
		convs = append(convs, id)
		return true, err
	})
	if err != nil {
		return nil, false, err
	}

	for _, id := range convs {
		c, err := t.loadConversation(id)
		if err != nil || c == nil {
			return nil, false, err
		}
		old, err := t.membership(c, u.GetUser())
		if err != nil {
			return nil, false, err
		}

		if next := t.withHome(old, u); t.handsOver(old, next) {
			handovers = append(handovers, handover{c, next})
		}
		if err := t.alignMembership(c, u); err != nil {
			return nil, false, err
		}
	}
	return handovers, true, nil
}

// replaceHome replaces a membership with a copy that has a different home.
func (t *txn) replaceHome(c *conversation, old, membership *logpb.Membership) error {
	hadReplica := c.membersAt(t.s.region) > 0
	if t.version < versionStandby {
		if err := t.startReplicasIn(c, t.regionsToJoin(c, membership)); err != nil {
			return err
		}
	}

	replicas := c.replicaRegions(t.s.region)
	to := t.regionsToJoin(c, membership)
	if err := t.setMembership(c, membership); err != nil {
		return err
	}

	// The snapshot must include the new membership, which is the reason why these regions need a replica.
	if t.version >= versionStandby {
		if err := t.startReplicasIn(c, to); err != nil {
			return err
		}
	}

	if err := t.relayAfterDeparture(c, replicas); err != nil {
		return err
	}
	if err := cmp.Or(t.handOverToNewRegions(c, old, membership), t.backfillBeforeSourceLeaves(c)); err != nil {
		return err
	}

	if !needsReplicaIn(membership, t.s.region) || needsReplicaIn(old, t.s.region) {
		return nil
	}
	if err := t.requestBackfill(c); err != nil {
		return err
	}

	snapshot := c.briefSnapshot()
	// In other cases, all readers of the rows know the other members and their read marks.
	if (!hadReplica && !c.isDescribed) || t.version < versionStandby {
		var err error
		if snapshot, err = t.describe(c); err != nil {
			return err
		}
	}

	info := c.info()
	info.Joined = []string{membership.GetMember().GetUser()}
	if err := t.describeMembers(info, c); err != nil {
		return err
	}
	return t.addRow(&MembersChanged{Info: info, Snapshot: snapshot}, t.s.region)
}

// UnfinishedMoves returns at most limit users whose latest move began before the given time, in Unix milliseconds, and
// has not ended. They are sorted by name.
func (r Reader) UnfinishedMoves(before int64, limit int) (users []string, err error) {
	err = r.scan([]byte{tableMoving}, []byte{tableMoving + 1}, func(_, value []byte) (bool, error) {
		x := &logpb.Moving{}
		if err := x.UnmarshalVT(value); err != nil {
			return false, err
		}
		if x.GetBegan() < before {
			users = append(users, x.GetUser())
		}
		return len(users) < limit, nil
	})
	return users, err
}

// IsMoving reports whether a user's latest move has not ended.
func (r Reader) IsMoving(user string) (bool, error) {
	return r.has(movingKey(user))
}

func movingKey(user string) []byte { return append([]byte{tableMoving}, user...) }
