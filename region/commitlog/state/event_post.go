package state

import (
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// UnknownAuthor as the author of a forwarded message means that the session has not found the message with this text.
// The log then refuses the event, unless it has accepted the same event before.
const UnknownAuthor = "?"

// postEvent writes a user's event. It looks up the idempotency key before it checks permissions: a user who repeats a
// request after being removed still learns that the first attempt succeeded.
func (t *txn) postEvent(x *logpb.Event) (Result, error) {
	conv, err := event.ConvFromBytes(x.GetConv())
	if err != nil {
		return refuse(coded.BadRequest, "conv: %v", err), nil
	}

	e := &event.Event{
		Conv: conv, From: x.GetFrom(), Key: x.GetKey(), Kind: x.GetKind(), Text: x.GetText(), Data: x.GetData(),
		Ref: event.ID{Origin: x.GetRefOrigin(), Seq: x.GetRefSeq()}, Files: t.filesOf(x),
	}
	if t.version >= versionMessageFields {
		e.Mentions = x.GetMentions()
		e.Forwarded = x.GetForwarded()
	}
	e.InThread = x.GetInThread() && t.version >= versionThreads
	changesRoom := e.ChangesRoom() && t.version >= versionRoomChanges
	if e.ServerMade() || changesRoom || e.Kind == event.KindDup || e.Kind == event.KindLost {
		return refuse(coded.BadRequest, "kind: only the server creates %s events", e.Kind), nil
	}

	dbKey := idempotencyKeyOf(e)
	k, err := t.key(dbKey)
	if err == nil && k == nil && t.isCall(e) {
		k, err = t.earlierReport(e)
	}
	if err != nil {
		return Result{}, err
	}
	if k != nil {
		if k.GetDeleted() {
			t.recordDeletion() // the Raft entry contains the deleted content again
		}
		if t.isOtherContent(k, e) && !t.isCall(e) {
			return refuse(coded.Conflict, "key %q was already used for a different message in this conversation: "+
				"want a unique key for each message", e.Key), nil
		}
		return Result{ID: firstCopy(k), Stamp: logpb.ToStamp(k.GetTs(), k.GetN()), Dup: true}, nil
	}

	c, member, err := t.memberOf(conv, e.From)
	if err != nil {
		return Result{}, err
	}
	if member == nil {
		return refuseNotMember(conv), nil
	}
	membership, err := t.membership(c, e.From)
	if err != nil || (membership.GetMoves() > 0 && !needsReplicaIn(membership, t.s.region)) {
		return refuse(coded.Moved, "the home region of %s is %s", e.From, member.GetHome()), err
	}

	asMember := x.GetAsMember() && t.version >= versionParticipants
	if asMember {
		member = &logpb.Member{User: e.From, Home: member.GetHome(), Role: event.RoleMember}
	}

	if refusal, err := t.checkBlocksFor(c, e); refusal != nil || err != nil {
		return Result{Refusal: refusal}, err
	}
	if refusal := t.checkCiphertext(c, e); refusal != nil {
		return Result{Refusal: refusal}, nil
	}
	if refusal, err := t.checkSettingsFor(c, e, member, asMember); refusal != nil || err != nil {
		return Result{Refusal: refusal}, err
	}
	if refusal, err := t.checkReference(c, e, member); refusal != nil || err != nil {
		return Result{Refusal: refusal}, err
	}
	if e.Forwarded == UnknownAuthor {
		return refuseWith(coded.NotFound, sentence.ForwardChanged), nil
	}
	if refusal := refuseMissingFiles(e.Files); refusal != nil {
		return Result{Refusal: refusal}, nil
	}

	if !e.Ref.IsZero() && t.version >= versionMessageFields {
		e.Thread, err = t.threadOf(conv, e.Ref, event.ID{Origin: x.GetThreadOrigin(), Seq: x.GetThreadSeq()})
		if err != nil {
			return Result{}, err
		}
	}
	if e.Mentions, err = t.resolveMentions(c, e.Mentions, x.GetExactNames()); err != nil {
		return Result{}, err
	}

	t.assignSeq(c, e)
	if err := e.Check(); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}
	if err := t.writeEvent(c, e, eventSource{unusedKey: dbKey}); err != nil {
		return Result{}, err
	}

	return Result{ID: e.ID(), Stamp: e.Stamp}, nil
}

// NotMember is the refusal for a user who is not in a conversation. It does not reveal whether the conversation
// exists.
func NotMember(conv event.Conv) *coded.Error { return refuseNotMember(conv).Refusal }

func refuseNotMember(conv event.Conv) Result {
	return refuseWith(coded.NotFound, sentence.ConversationNotFound(conv))
}

// memberOf returns a conversation, and the user as its member with the current role. Both are nil if the user is not a
// member, or if the room is hidden.
func (t *txn) memberOf(conv event.Conv, user string) (*conversation, *logpb.Member, error) {
	c, member, err := t.storedMemberOf(conv, user)
	if c != nil && c.settings.IsHidden() {
		return nil, nil, err
	}
	return c, member, err
}

// storedMemberOf is like memberOf, but also finds the members of a hidden room.
func (t *txn) storedMemberOf(conv event.Conv, user string) (*conversation, *logpb.Member, error) {
	c, err := t.loadConversation(conv)
	if err != nil || c == nil {
		return nil, nil, err
	}
	membership, err := t.membership(c, user)
	if err != nil || membership == nil || membership.GetLeft() {
		return nil, nil, err
	}

	if !c.successorKnown { // the latest change of members was applied by an earlier version, which knows no successors
		if err := t.findSuccessor(c); err != nil {
			return nil, nil, err
		}
	}
	if role := c.roleOf(membership); role != membership.GetMember().GetRole() {
		return c, &logpb.Member{User: user, Home: membership.GetMember().GetHome(), Role: role}, nil
	}
	return c, membership.GetMember(), nil
}

// checkReference checks whether a member may write an event that refers to another event.
func (t *txn) checkReference(c *conversation, e *event.Event, member *logpb.Member) (*coded.Error, error) {
	if e.Ref.IsZero() {
		if e.Kind == event.KindEdit || e.Kind == event.KindDelete {
			return refuse(coded.BadRequest, "ref: want the event to edit or delete").Refusal, nil
		}
		return nil, nil
	}

	target, err := t.Event(e.Conv, e.Ref)
	if err != nil {
		return nil, err
	}
	if target == nil && c.historyStart.Get(e.Ref.Origin) < e.Ref.Seq {
		return refuseWith(coded.NotFound, sentence.MessageNotFound(e.Ref)).Refusal, nil
	}
	if target != nil && t.isRoomChange(target) && (e.Kind == event.KindEdit || e.Kind == event.KindDelete) {
		return refuseWith(coded.Forbidden, sentence.EditRoomChange).Refusal, nil
	}

	// Without a target, the event is below the history start. If a user of this region may have written such an event,
	// its backfill was requested.
	isAuthor := target != nil && target.From == e.From && !target.ServerMade()
	mayBeAuthor := target == nil && c.needsBackfill && t.version >= versionAwaitedAuthors
	needsAuthor := e.Kind == event.KindEdit || (e.Kind == event.KindDelete && member.GetRole() != event.RoleOwner)
	switch {
	case needsAuthor && mayBeAuthor:
		return refuse(coded.NotBackfilled, "message %s is still being copied to this region", e.Ref).Refusal, nil
	case e.Kind == event.KindEdit && !isAuthor:
		return refuseWith(coded.Forbidden, sentence.EditNotYours).Refusal, nil
	case e.Kind == event.KindEdit && t.isCall(target):
		return refuseWith(coded.Forbidden, sentence.EditCall).Refusal, nil
	case e.Kind == event.KindEdit && target.Forwarded != "":
		return refuseWith(coded.Forbidden, sentence.EditForwarded(target.Forwarded)).Refusal, nil
	case e.Kind == event.KindEdit && target.Kind == event.KindEdit:
		// Deleting the message would not delete an edit of an edit.
		return refuse(coded.BadRequest, "ref: %s is itself an edit: want the original event, %s",
			e.Ref, target.Ref).Refusal, nil
	case needsAuthor && !isAuthor:
		return refuseWith(coded.Forbidden, sentence.DeleteNotYours).Refusal, nil
	case e.Kind == event.KindDelete && target != nil && target.ServerMade():
		return refuseWith(coded.Forbidden, sentence.DeleteNotice).Refusal, nil
	}
	return nil, nil
}
