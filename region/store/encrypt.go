package store

import (
	"context"
	"errors"
	"fmt"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/keyring"
)

// The content of an event and the name of a room are encrypted into the column sealed, and their own columns stay
// empty. So nothing that a user writes can pass for a ciphertext. A record is encrypted in place: it is a protobuf
// message or an origin, and neither begins like a ciphertext. The associated data is the table and the row's key.
//
// Decryption happens outside Store.query, because a missing key isn't a failure of the database.

// lostName replaces the name of a room whose key is lost.
const lostName = "unnamed"

// sealedChanges has the encrypted content of changes. What it lacks is written as plaintext.
type sealedChanges struct {
	key    keyring.ID
	events map[eventID][]byte
	names  map[event.Conv][]byte
}

// encrypt prepares changes for writing with the primary key. It does nothing if they are prepared for that key.
func (s *Store) encrypt(c *changes) error {
	key, err := s.cfg.Keyring.Primary()
	if err != nil || key == c.sealed.key {
		return err
	}
	return s.encryptWith(key, c)
}

func (s *Store) encryptWith(key keyring.ID, c *changes) (err error) {
	c.sealed = sealedChanges{}
	c.records.sealed = nil
	if key == keyring.Plaintext {
		return nil
	}

	sealed := sealedChanges{key, make(map[eventID][]byte, len(c.events)), make(map[event.Conv][]byte, len(c.convs))}
	for id, e := range c.events {
		if e.IsBare() {
			continue
		}
		content, err := logpb.MarshalContent(e)
		if err != nil {
			return err
		}
		if sealed.events[id], err = s.cfg.Keyring.Encrypt(key, content, s.eventRow(id)); err != nil {
			return err
		}
	}

	for id, conv := range c.convs {
		if conv.name == "" {
			continue
		}
		if sealed.names[id], err = s.cfg.Keyring.Encrypt(key, []byte(conv.name), s.conversationRow(id)); err != nil {
			return err
		}
	}

	items := make([][]byte, len(c.records.items))
	for i, item := range c.records.items {
		if items[i], err = s.cfg.Keyring.Encrypt(key, item, s.recordRow(c.records.keys[i])); err != nil {
			return err
		}
	}

	c.sealed = sealed
	c.records.sealed = items
	return nil
}

// decryptEvent adds the content in sealed, which may be nil, to an event. If its key is lost, the event stays empty.
func (s *Store) decryptEvent(e *event.Event, sealed []byte) error {
	if sealed == nil {
		return nil
	}

	content := &event.Event{}
	plain, err := s.cfg.Keyring.Decrypt(sealed, s.eventRow(eventID{e.Conv, e.ID()}))
	if err == nil {
		content, err = logpb.UnmarshalContent(plain)
	}
	if err != nil && !keyring.IsLost(err) {
		return fmt.Errorf("event %s of %s: %w", e.ID(), e.Conv, err)
	}

	*e = *e.WithContentOf(content)
	return nil
}

// decryptName sets the name of a conversation, if that is encrypted.
func (s *Store) decryptName(c *storedConversation) error {
	if c.sealed == nil {
		return nil
	}

	name, err := s.cfg.Keyring.Decrypt(c.sealed, s.conversationRow(c.id))
	if keyring.IsLost(err) {
		name = []byte(lostName)
	} else if err != nil {
		return fmt.Errorf("the name of %s: %w", c.id, err)
	}

	c.name = string(name)
	return nil
}

// decryptRecord returns the plaintext of a record's item, or nil if its key is lost.
func (s *Store) decryptRecord(r storedRecord) ([]byte, error) {
	if keyring.KeyOf(r.item) == keyring.Plaintext {
		return r.item, nil
	}
	item, err := s.cfg.Keyring.Decrypt(r.item, s.recordRow(r.key))
	if err != nil && !keyring.IsLost(err) {
		return nil, fmt.Errorf("record %q in the database: %w", r.key, err)
	}
	return item, nil
}

func (s *Store) eventRow(e eventID) string {
	return "events/" + s.cfg.Region + "/" + e.conv.String() + "/" + e.id.String()
}

func (s *Store) conversationRow(conv event.Conv) string {
	return "conversations/" + s.cfg.Region + "/" + conv.String()
}

// recordRow leaves out the shard, which only says who writes the record.
func (s *Store) recordRow(key []byte) string { return "records/" + s.cfg.Region + "/" + string(key) }

// checkEncryption keeps a region that has lost its log, and with it the knowledge that it encrypts, from adding
// plaintext to an encrypted database. The row at completeKey shows whether the database is encrypted.
func (w *writer) checkEncryption(ctx context.Context) error {
	if w.s.cfg.Keyring.IsEnabled() {
		return nil
	}

	found, err := w.readRecords(ctx, completeKey, completeKey)
	if err != nil || len(found) == 0 || keyring.KeyOf(found[0].item) == keyring.Plaintext {
		return err
	}
	if origin, err := w.s.decryptRecord(found[0]); err != nil || origin == nil {
		return err
	}
	return errors.New("the database is encrypted: waiting for the region to turn on encryption")
}
