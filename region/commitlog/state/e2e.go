package state

import (
	"bytes"
	"slices"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/event"
)

// The ID of a conversation says whether it is end-to-end encrypted, so there is no setting that could get lost or
// change. Clients do all cryptography. The log keeps plain text out, limits the members, and stores the clients' signed
// records (e2e_signed_records.go). An encrypted direct conversation is a direct conversation like any other here.

func (t *txn) isEncrypted(c *conversation) bool {
	return t.version >= versionEncryption && c.id.IsEncrypted()
}

// checkCiphertext refuses a user's event in an encrypted conversation if it contains anything that the server could
// read.
func (t *txn) checkCiphertext(c *conversation, e *event.Event) *coded.Error {
	if !t.isEncrypted(c) {
		return nil
	}

	isPlain := e.Text != "" || e.Forwarded != ""
	switch e.Kind {
	case event.KindMessage, event.KindEdit, event.KindReaction:
		isPlain = isPlain || !bytes.HasPrefix(e.Data, []byte(event.CiphertextPrefix))
	case event.KindDelete:
		isPlain = isPlain || len(e.Data) > 0
	default: // the server wrote the text
		return nil
	}

	// A file without a size is missing, which has its own refusal.
	isPlainFile := func(f event.File) bool { return f.Size > 0 && f.Type != event.CiphertextType }
	if isPlain || slices.ContainsFunc(e.Files, isPlainFile) {
		return refuseWith(coded.Forbidden, sentence.MessageNotEncrypted).Refusal
	}
	return nil
}

// checkMemberLimit refuses a join that would give an encrypted room too many members. Joins in several regions at once
// may exceed the limit together. They stand, because clients can encrypt to any number.
func (t *txn) checkMemberLimit(c *conversation, joining int) *coded.Error {
	if !t.isEncrypted(c) || c.memberCount()+joining <= event.MaxEncryptedMembers {
		return nil
	}
	return refuseWith(coded.TooLarge, sentence.EncryptedRoomFull(event.MaxEncryptedMembers)).Refusal
}
