package state

import (
	"crypto/sha256"
	"encoding/hex"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// eraseEvents deletes events of a user on their behalf, and messages that others have forwarded from them, even after
// the user has left the conversation. Result.Progress is the number of deletions written.
func (t *txn) eraseEvents(x *logpb.EraseEvents) (Result, error) {
	id, err := event.ConvFromBytes(x.GetConv())
	if err == nil {
		err = event.CheckUser(x.GetUser())
	}
	if err != nil {
		return refuse(coded.BadRequest, "erase: %v", err), nil
	}

	c, err := t.loadConversation(id)
	if err != nil || c == nil || c.settings.IsDeleted() {
		return Result{}, err
	}

	if err := t.removeTopic(c, x.GetUser(), x.GetTopic()); err != nil {
		return Result{}, err
	}
	if err := t.eraseThreadMarks(c, x.GetUser()); err != nil {
		return Result{}, err
	}
	isReporter := func(report *logpb.Report) bool { return report.GetHasText() && report.GetReporter() == x.GetUser() }
	if err := t.deleteReportedTexts(id, isReporter); err != nil {
		return Result{}, err
	}

	result := Result{}
	for _, p := range x.GetEvents() {
		e := &event.Event{
			Conv: id,
			From: x.GetUser(),
			Kind: event.KindDelete,
			Ref:  event.ID{Origin: p.GetOrigin(), Seq: p.GetSeq()},
		}
		e.Key = erasureKey(e.Ref)

		target, err := t.Event(id, e.Ref)
		if err != nil {
			return Result{}, err
		}
		if t.version >= versionTopicAuthors && target != nil && target.Kind == event.KindLost {
			target = nil // like an event that isn't stored here, it doesn't tell its author
		}
		dbKey := idempotencyKeyOf(e)
		used, err := t.key(dbKey)
		if err != nil {
			return Result{}, err
		}
		isDeleted, err := t.isDeleted(id, e.Ref)
		if err != nil {
			return Result{}, err
		}

		isByUser := target != nil && (target.From == x.GetUser() || target.Forwarded == x.GetUser())
		isPermanent := target != nil && t.isRoomChange(target) && !t.isErasableTopic(target)
		isByOthers := target != nil && (!isByUser || target.ServerMade())
		if isDeleted || isPermanent || isByOthers {
			continue
		}

		t.assignSeq(c, e)
		if err := e.Check(); err != nil {
			return refuse(coded.BadRequest, "erase: %v", err), nil
		}

		source := eventSource{unusedKey: dbKey}
		if used != nil { // the user has used this key for an event of their own
			source.unusedKey = nil
		}
		if err := t.writeEvent(c, e, source); err != nil {
			return Result{}, err
		}
		result.Progress++
	}
	return result, nil
}

// erasureKey returns the idempotency key with which every region erases an event.
func erasureKey(id event.ID) string {
	sum := sha256.Sum256([]byte(id.String()))
	return "erased-" + hex.EncodeToString(sum[:16])
}

// applyDeletion deletes the event that a deletion names, which may be part of an erasure.
func (t *txn) applyDeletion(c *conversation, deletion *event.Event) error {
	if t.version >= versionErasedMarks && deletion.Key == erasureKey(deletion.Ref) {
		t.erasedUser = deletion.From
		defer func() { t.erasedUser = "" }()
	}
	return t.deleteEvent(c, deletion.Ref)
}

// maxForwardedKeys is how many events one call of ForwardedMessages examines.
const maxForwardedKeys = 10_000

// ForwardedMessages returns a page of the messages that are forwarded from an author, by conversation. after is as in
// Messages.
func (r Reader) ForwardedMessages(author string, after []byte) (messages []*event.Event, next []byte, err error) {
	return r.messagesWith(after, maxForwardedKeys, func(x *logpb.Event) bool { return x.GetForwarded() == author })
}

// maxJoinedKeys is how many conversations one call of JoinedConversations examines.
const maxJoinedKeys = 10_000

// JoinedConversations returns at most limit conversations after afterConv that a user is or was in, by ID. If it
// stops at maxJoinedKeys, the result ends with the last conversation examined, whether the user was in it or not.
// Callers continue from the last result until there is none.
func (r Reader) JoinedConversations(user string, afterConv event.Conv, limit int) (convs []event.Conv, err error) {
	examined := 0
	err = r.scan(append(convKey(afterConv), 0), []byte{tableConv + 1}, func(key, _ []byte) (bool, error) {
		id, err := event.ConvFromBytes(key[1:])
		if err != nil {
			return false, err
		}

		wasMember, err := r.has(membershipKey(id, user))
		examined++
		if wasMember || examined == maxJoinedKeys {
			convs = append(convs, id)
		}
		return examined < maxJoinedKeys && len(convs) < limit, err
	})
	return convs, err
}
