package state

import (
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/event"
)

// A member who can't post, because of a block or a room's settings, can still delete, and can react in an announcement
// room. These checks keep such events from serving as messages. Only the region that accepts an event runs them.

// maxReadOnlyReaction limits a reaction by a member who can't post, in bytes. The longest emoji takes 35 bytes.
const maxReadOnlyReaction = 64

// checkReadOnlyDeletion refuses a deletion that carries content or deletes nothing. cannotPost is the refusal that its
// sender gets for a message.
func (t *txn) checkReadOnlyDeletion(e *event.Event, cannotPost *coded.Error) (*coded.Error, error) {
	if e.HasContent() || e.Forwarded != "" {
		return cannotPost, nil
	}

	deletesNothing, err := t.deletesNothing(e)
	if err != nil || !deletesNothing {
		return nil, err
	}
	return refuseWith(coded.Forbidden, sentence.MessageAlreadyDeleted).Refusal, nil
}

// deletesNothing reports whether a deletion's target is already deleted, or is itself an empty deletion.
func (t *txn) deletesNothing(e *event.Event) (bool, error) {
	target, err := t.Event(e.Conv, e.Ref)
	switch {
	case err != nil:
		return false, err
	case target == nil && t.version < versionReadOnlySenders:
		return false, nil
	case target != nil && target.Kind == event.KindDelete:
		return !target.HasContent() || t.version < versionReadOnlySenders, nil
	}
	return t.isDeleted(e.Conv, e.Ref)
}

// checkReadOnlyReaction refuses a reaction that has more than a short text. The size of a ciphertext depends on the
// number of recipients, so only the usual limit applies to it.
func (t *txn) checkReadOnlyReaction(c *conversation, e *event.Event) *coded.Error {
	hasPlainData := len(e.Data) > 0 && !t.isEncrypted(c)
	if len(e.Text) > maxReadOnlyReaction || hasPlainData || len(e.Mentions) > 0 || e.Forwarded != "" {
		return refuseWith(coded.Forbidden, sentence.OnlyOwnersPostButReact).Refusal
	}
	return nil
}
