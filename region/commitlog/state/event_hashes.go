package state

import (
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// The hash of an event's content tells a retry from another message with the same key. It would also let anyone with
// the disk confirm a guess at a deleted text. So a deletion replaces it, and any later use of that key is a retry.

// forgottenHash replaces the hash of deleted content. It isn't 0, which means that an event has its content.
const forgottenHash = 1

// emptied returns the event that replaces e after its deletion.
func (t *txn) emptied(e *event.Event) *event.Event {
	e = e.Emptied()
	if t.version >= versionForgottenHashes {
		e.Said = forgottenHash
	}
	return e
}

// forgetKeyHash removes the hash from the idempotency key of an event that has just been emptied.
func (t *txn) forgetKeyHash(e *event.Event) error {
	if e.Said != forgottenHash || t.version < versionForgottenHashes || e.ServerMade() || t.isRoomChange(e) {
		return nil
	}

	dbKey := idempotencyKeyOf(e)
	k, err := t.key(dbKey)
	if err != nil || k == nil || k.GetContentHash() == forgottenHash {
		return err
	}
	k.ContentHash = forgottenHash
	return t.putKey(dbKey, k)
}

// isOtherContent reports whether an event is known to differ from the first one with its idempotency key.
func (t *txn) isOtherContent(k *logpb.IdempotencyKey, e *event.Event) bool {
	isForgotten := t.version >= versionForgottenHashes && k.GetContentHash() == forgottenHash
	return !isForgotten && k.GetContentHash() != e.ContentHash()
}
