package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/internal/authority"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// addMembers adds users to a room. It writes a confirmation for users who are already members.
func (t *txn) addMembers(m *logpb.ConversationChange) (Result, error) {
	id, err := event.ConvFromBytes(m.GetConv())
	if err != nil {
		return refuse(coded.BadRequest, "conv: %v", err), nil
	}

	c, actor, err := t.memberOf(id, m.GetBy())
	if err != nil {
		return Result{}, err
	}
	if actor == nil {
		return refuseNotMember(id), nil
	}
	if c.kind != event.ConvRoom {
		return c.refuseDirect(sentence.GroupCannotAdd, sentence.DirectCannotAdd), nil
	}

	var added []event.Member
	var present []string
	for _, member := range uniqueMembers(m.GetMembers()) {
		membership, err := t.membership(c, member.User)
		if err != nil {
			return Result{}, err
		}
		if isReturn, err := t.isReturnByOwnBot(membership, m.GetBy()); err != nil {
			return Result{}, err
		} else if isReturn {
			return refuseWith(coded.Forbidden, sentence.BotCannotAddCreator), nil
		}
		if membership == nil || membership.GetLeft() {
			member.Role = event.RoleMember
			added = append(added, member)
		} else if member.User != m.GetBy() {
			present = append(present, member.User)
		}
	}
	if r, err := t.checkBans(c, added, refuseBannedAdd); err != nil || r.Refusal != nil {
		return r, err
	}

	if err := t.actAs(c, m.GetBy(), logpb.Basis_MEMBER); err != nil {
		return Result{}, err
	}
	r, err := t.changeMembers(c, m.GetBy(), event.KindJoin, added)
	if err != nil || r.Refusal != nil {
		return r, err
	}
	return r, t.confirmRole(c, m.GetBy(), event.RoleMember, present)
}

// removeMembers removes members from a room. It skips users who have already left, unless mustRecord requires the
// removal to be recorded.
func (t *txn) removeMembers(m *logpb.ConversationChange) (Result, error) {
	id, err := event.ConvFromBytes(m.GetConv())
	if err != nil {
		return refuse(coded.BadRequest, "conv: %v", err), nil
	}

	isByBot, err := t.isBot(m.GetBy())
	if err != nil {
		return Result{}, err
	}
	memberOf := t.memberOf
	if users := m.GetMembers(); isByBot && len(users) == 1 && users[0].GetUser() == m.GetBy() {
		memberOf = t.storedMemberOf // a deleted bot must not come back if a hidden room is restored
	}
	c, actor, err := memberOf(id, m.GetBy())
	if err != nil {
		return Result{}, err
	}
	if actor == nil {
		return t.alreadyLeft(id, m)
	}
	if users := m.GetMembers(); c.kind != event.ConvRoom {
		if t.version >= versionDMSettings && len(users) == 1 && users[0].GetUser() == m.GetBy() {
			return t.changeDMSettings(c, m.GetBy(), LeaveDM)
		}
		return c.refuseDirect(sentence.GroupCannotRemove, sentence.DirectCannotRemove), nil
	}

	mustRecord, err := t.mustRecord(c)
	if err != nil {
		return Result{}, err
	}
	var removed []event.Member
	for _, member := range uniqueMembers(m.GetMembers()) {
		if isAllowed, err := t.mayRemove(c, actor, member.User); err != nil || !isAllowed {
			return refuseWith(coded.Forbidden, sentence.OnlyOwnersRemove(member.User)), err
		}
		membership, err := t.membership(c, member.User)
		if err != nil {
			return Result{}, err
		}
		if membership == nil {
			return refuseWith(coded.NotFound, sentence.UserNeverMember(member.User)), nil
		}
		if !membership.GetLeft() || mustRecord {
			removed = append(removed, logpb.ToMembers([]*logpb.Member{membership.GetMember()})...)
		}
	}

	if err := t.actAsMember(c, actor); err != nil {
		return Result{}, err
	}
	t.keepInvitationsIf(m.GetKeepsInvitations())
	return t.writeLeave(c, m.GetBy(), removed)
}

// alreadyLeft handles a removal requested by a user who isn't in the conversation. A client retries its request to
// leave if the reply was lost, and the retry must succeed too.
func (t *txn) alreadyLeft(id event.Conv, m *logpb.ConversationChange) (Result, error) {
	users := uniqueMembers(m.GetMembers())
	if t.version < versionRepeats || len(users) != 1 || users[0].User != m.GetBy() {
		return refuseNotMember(id), nil
	}

	c, err := t.loadConversation(id)
	if err != nil || c == nil || c.settings.IsHidden() {
		return refuseNotMember(id), err
	}
	membership, err := t.membership(c, m.GetBy())
	if err != nil || membership == nil {
		return refuseNotMember(id), err
	}
	return t.confirmLeaveOfBot(c, membership.GetMember())
}

// confirmLeaveOfBot records, once, that a bot leaves a room from which someone has removed it. If that removal turns
// out to be void, a deleted bot then stays out.
func (t *txn) confirmLeaveOfBot(c *conversation, bot *logpb.Member) (Result, error) {
	if isBot, err := t.isBot(bot.GetUser()); err != nil || !isBot {
		return Result{}, err
	}
	if mustRecord, err := t.mustRecord(c); !mustRecord || !t.canWriteIn(c) {
		return Result{}, err
	}

	decisions, err := t.allDecisions(c.id)
	right := authority.Right{Kind: logpb.Right_MEMBERSHIP, User: bot.GetUser()}
	last := authority.NewLedger(decisions).Restriction(right)
	if err != nil || last == nil || t.isResignation(last.Of, last.RightChange) {
		return Result{}, err
	}

	if err := t.actAsMember(c, bot); err != nil {
		return Result{}, err
	}
	return t.changeMembers(c, bot.GetUser(), event.KindLeave, logpb.ToMembers([]*logpb.Member{bot}))
}

// uniqueMembers returns members without duplicates.
func uniqueMembers(members []*logpb.Member) []event.Member {
	named := make(map[string]struct{}, len(members))
	return slices.DeleteFunc(logpb.ToMembers(members), func(m event.Member) bool {
		_, isDuplicate := named[m.User]
		named[m.User] = struct{}{}
		return isDuplicate
	})
}

// changeMembers writes the event for the users who join or leave, if there are any.
func (t *txn) changeMembers(c *conversation, by, kind string, changed []event.Member) (Result, error) {
	if len(changed) == 0 {
		return Result{}, nil
	}

	e := &event.Event{From: by, Kind: kind, Members: changed}
	isInvited := t.invitation != nil && kind == event.KindJoin && t.version >= versionInvitedJoins
	if t.isEvicting {
		e.Data = []byte(event.Undo)
	} else if isInvited && !c.id.IsEncrypted() { // released clients would try to decrypt it
		e.Data = []byte(event.InvitedJoin)
	}
	return t.writeMemberEvent(c, e)
}

// writeMemberEvent names the members of a join or leave in its text, and writes it if the room allows that.
func (t *txn) writeMemberEvent(c *conversation, e *event.Event) (Result, error) {
	changed := e.Members
	e.Text = memberNames(changed)
	if len(e.Text) > event.MaxText {
		return refuse(coded.BadRequest, "users: %d at once: want fewer, with names of at most %d bytes in total",
			len(changed), event.MaxText), nil
	}

	if e.Kind == event.KindJoin {
		if r, err := t.checkJoin(c, e); err != nil || r.Refusal != nil {
			return r, err
		}
	}
	return t.writeServerEvent(c, e)
}

// memberNames returns the text of a join or leave.
func memberNames(members []event.Member) string {
	names := make([]string, len(members))
	for i := range members {
		names[i] = members[i].User
	}
	return strings.Join(names, " ")
}

// checkJoin returns a refusal if a room can't admit the members of a join.
func (t *txn) checkJoin(c *conversation, join *event.Event) (Result, error) {
	if c.settings.IsArchived() && string(join.Data) != event.SelfJoin { // visitors may still join to read
		return refuseArchived(), nil
	}
	if refusal := t.checkMemberLimit(c, len(join.Members)); refusal != nil {
		return Result{Refusal: refusal}, nil
	}
	if r, err := t.checkBans(c, join.Members, refuseBannedJoin); err != nil || r.Refusal != nil {
		return r, err
	}
	refusal, err := t.checkHomesInZone(c, join)
	return Result{Refusal: refusal}, err
}

// applyMemberEvent applies a join or leave to the memberships, and describes the result in the event's row. For each
// user, the membership with the latest stamp wins, in whatever order the events arrive. d is the event's decision, or
// nil.
func (t *txn) applyMemberEvent(
	c *conversation, e *event.Event, d *logpb.Decision, source eventSource, row *EventAdded,
) error {
	info := c.info()
	row.Info = info

	received := membershipsIn(e)
	if e.Kind == event.KindJoin && (t.version < versionDecisions || !isUndo(e)) {
		if err := t.raiseReadMarks(c, received, e.Before.With(e.Origin, e.Seq)); err != nil {
			return err
		}
	}

	hadReplica := c.membersAt(t.s.region) > 0
	if err := t.updateMemberships(c, received); err != nil {
		return err
	}

	for _, m := range e.Members {
		membership, err := t.membership(c, m.User)
		if err != nil {
			return err
		}
		if membership.GetLeft() {
			info.Left = append(info.Left, m.User)
		} else {
			info.Joined = append(info.Joined, m.User)
		}
	}

	if err := t.trackDecision(c, e, d, source); err != nil {
		return err
	}
	if _, err := t.withholdVoidJoins(c, info); err != nil {
		return err
	}

	if err := cmp.Or(t.backfillBeforeSourceLeaves(c), t.findSuccessor(c)); err != nil {
		return err
	}
	if err := t.describeMembers(info, c); err != nil {
		return err
	}

	isNeededAgain := !hadReplica && c.membersAt(t.s.region) > 0
	hasEvents := len(c.historyStart) > 0 && !c.historyStart.Covers(info.Head)
	if isNeededAgain && hasEvents && !c.isDescribed {
		return t.describeFormerReplica(c, info)
	}
	return nil
}

// membershipsIn returns the memberships that follow from a join or leave.
func membershipsIn(e *event.Event) []*logpb.Membership {
	memberships := make([]*logpb.Membership, len(e.Members))
	since := senioritiesIn(e)
	for i, m := range e.Members {
		memberships[i] = &logpb.Membership{
			Member: &logpb.Member{User: m.User, Home: m.Home, Role: m.Role}, Left: e.Kind == event.KindLeave,
			Ts: e.Stamp.Packed(), N: uint32(e.Stamp.N), Origin: e.Origin, Since: since[i],
		}
	}
	return memberships
}

// TrackMemberships applies a join or leave to latest, which has the latest membership of each user. The events may come
// in any order.
func TrackMemberships(latest map[string]*logpb.Membership, e *event.Event) {
	for _, m := range membershipsIn(e) {
		user := m.GetMember().GetUser()
		if old := latest[user]; old == nil || membershipPlace(old).Before(membershipPlace(m)) {
			latest[user] = m
		}
	}
}

// updateMemberships stores the received memberships that are later than the stored ones. Before that, it requests the
// earlier events of returning authors, and sends snapshots to the regions that need a replica from now on.
func (t *txn) updateMemberships(c *conversation, received []*logpb.Membership) error {
	later, replaced, err := t.laterMemberships(c, received)
	if err != nil {
		return err
	}

	for i, membership := range later {
		if t.isReturningAuthor(c, replaced[i], membership) {
			if err := t.requestBackfill(c); err != nil {
				return err
			}
		}
	}
	if err := t.startReplicasIn(c, t.regionsToJoin(c, later...)); err != nil {
		return err
	}

	replicas := c.replicaRegions(t.s.region) // these regions get the event itself
	for _, membership := range later {
		if err := t.setMembership(c, membership); err != nil {
			return err
		}
	}

	if err := t.relayAfterDeparture(c, replicas); err != nil {
		return err
	}
	return t.sendLeaves(c, later, replicas...)
}

// describeFormerReplica writes a row with the members and read marks of a replica that is needed again. The database
// may have removed the content of the replica.
func (t *txn) describeFormerReplica(c *conversation, info *ConversationInfo) error {
	snapshot, err := t.describe(c)
	if err != nil {
		return err
	}
	return t.addRow(&MembersChanged{Info: info, Snapshot: snapshot}, t.s.region)
}

// laterMemberships returns the received memberships that supersede stored memberships, along with the memberships that
// they replace (nil for a new member). It updates the homes in later to the latest known homes.
func (t *txn) laterMemberships(
	c *conversation, received []*logpb.Membership,
) (later, replaced []*logpb.Membership, err error) {
	if err := t.loadMemberships(c, received); err != nil {
		return nil, nil, err
	}

	for _, membership := range received {
		old, err := t.membership(c, membership.GetMember().GetUser())
		if err != nil {
			return nil, nil, err
		}
		if old == nil || membershipPlace(old).Before(membershipPlace(membership)) || t.addsSeniority(membership, old) {
			later = append(later, membership)
			replaced = append(replaced, old)
		}
	}
	return later, replaced, t.updateHomes(later, replaced)
}

// describeMembers sets the fields of info about members: their number, the read marks and owners among the joined users
// and, for a direct conversation, its members.
func (t *txn) describeMembers(info *ConversationInfo, c *conversation) error {
	info.Members = c.memberCount()
	marks, err := t.readMarksOf(c.id, info.Joined)
	if err != nil {
		return err
	}

	for _, user := range info.Joined {
		if t.version >= versionReplicas {
			membership, err := t.membership(c, user)
			if err != nil {
				return err
			}
			if !membership.GetLeft() && c.roleOf(membership) == event.RoleOwner {
				info.Owners = append(info.Owners, user)
			}
		}
		if read := marks[user].GetUpto(); len(read) > 0 {
			info.ReadMarks = append(info.ReadMarks, &logpb.ReadMark{User: user, Upto: read})
		}
	}

	if c.kind != event.ConvDM {
		return nil
	}
	return t.eachMembership(c.id, "", func(membership *logpb.Membership) bool {
		info.DirectMembers = append(info.DirectMembers, logpb.ToMembers([]*logpb.Member{membership.GetMember()})...)
		return true
	})
}

// membershipPlace returns the place of the event from which a membership comes.
func membershipPlace(membership *logpb.Membership) event.Place {
	return event.Place{Stamp: logpb.ToStamp(membership.GetTs(), membership.GetN()), Origin: membership.GetOrigin()}
}

// setMembership stores a membership. The caller has checked that it supersedes the user's stored membership.
func (t *txn) setMembership(c *conversation, membership *logpb.Membership) error {
	user := membership.GetMember().GetUser()
	old, err := t.membership(c, user)
	if err == nil && t.version >= versionRoomChanges {
		membership, err = t.withRole(c, membership)
	}
	if err != nil {
		return err
	}

	if old != nil && !old.GetLeft() {
		c.countMember(old, -1)
	}
	if old != nil && old.GetLeft() != membership.GetLeft() { // on a rejoin too: earlier versions kept invitations
		if err := t.endInvitations(c, user); err != nil {
			return err
		}
	}
	if isOwner(old) && !isOwner(membership) {
		c.successorKnown = false
	}

	if err := t.putMembership(c, membership); err != nil {
		return err
	}
	t.recordUnneeded(c, old)
	if err := t.updateNeed(c, old, membership); err != nil {
		return err
	}
	return t.handOverOnReturn(c, old, membership)
}

// putMembership stores and counts a membership. The caller has subtracted the user's former membership from the counts.
func (t *txn) putMembership(c *conversation, membership *logpb.Membership) error {
	user := membership.GetMember().GetUser()
	var err error
	if membership.GetLeft() {
		c.countMember(membership, 0) // adds the home region to c.replicas, which also lists former replicas
		err = t.delete(joinedKey(user, c.id))
	} else {
		c.countMember(membership, 1)
		err = t.set(joinedKey(user, c.id), nil)
	}
	if err != nil {
		return err
	}

	t.cacheMembership(c, membership)
	t.markDirty(c)
	return cmp.Or(t.put(membershipKey(c.id, user), membership), t.indexMember(c.id, membership))
}
