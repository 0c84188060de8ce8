package state

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Before versionGrants, a revocation or a leave ended fewer kinds of access: see decision_grants.go. After the upgrade,
// indexEarlier sweeps the notification settings and then the bots in rooms, a page at a time, and ends what is left
// over. Last, it adds the rooms to the directory and the events to their indexes, lists the unread threads and the
// current members, and moves the reactions that arrived before their messages.

// startSweep runs before each entry. If earlier data is still being indexed, the sweep starts after that indexing.
func (t *txn) startSweep() {
	switch meta := t.s.meta; {
	case len(meta.GetUnindexed()) > 0:
	case t.version >= versionGrants && meta.GetVersion() < versionGrants:
		meta.Unindexed = []byte{tableNotifications}
	case t.version >= versionArchivedVisits && meta.GetVersion() < versionArchivedVisits:
		meta.Unindexed = []byte{tableDirectory}
	case t.version >= versionCurrentState && meta.GetVersion() < versionCurrentState:
		meta.Unindexed = []byte{tableExcluded}
	case t.version >= versionEarlyReactions && meta.GetVersion() < versionEarlyReactions:
		meta.Unindexed = []byte{tableStanding}
	}
}

// sweep calls f with up to maxIndexed keys of a table, starting at the key from. f may write. The result has the same
// meaning as in indexEarlier.
func (t *txn) sweep(from []byte, f func(key []byte) error) (Result, error) {
	var keys [][]byte
	err := t.scan(from, []byte{from[0] + 1}, func(key, _ []byte) (bool, error) {
		if len(keys) == maxIndexed {
			t.s.meta.Unindexed = bytes.Clone(key)
			return false, nil
		}
		keys = append(keys, bytes.Clone(key))
		return true, nil
	})

	for _, key := range keys {
		err = errors.Join(err, f(key))
	}
	return Result{Progress: uint64(len(keys))}, err
}

// sweepEvents is sweep for events. from is the key of the first event, with an index's table in place of its own.
func (t *txn) sweepEvents(from []byte, index func(*event.Event) error) (Result, error) {
	table := from[0]
	var examined uint64
	var events []*event.Event
	from = append([]byte{tableEvent}, from[1:]...)
	err := t.scan(from, []byte{tableEvent + 1}, func(key, value []byte) (bool, error) {
		if examined == maxIndexed {
			t.s.meta.Unindexed = bytes.Clone(key)
			t.s.meta.Unindexed[0] = table
			return false, nil
		}
		examined++

		var x logpb.Event
		if err := x.UnmarshalVT(value); err != nil {
			return false, fmt.Errorf("read key %x: %w", key, err)
		}
		e, err := x.Event()
		events = append(events, e)
		return true, err
	})
	if err != nil {
		return Result{}, err
	}

	for _, e := range events {
		err = errors.Join(err, index(e))
	}
	return Result{Progress: examined}, err
}

// sweepDeliveries applies the stored revocations to the settings under the given tableNotifications key, and indexes
// the tokens of the remaining subscriptions.
func (t *txn) sweepDeliveries(key []byte) error {
	x := &logpb.NotificationSettings{}
	if _, err := t.get(key, x); err != nil {
		return err
	}
	former := x.GetSubscriptions()
	email := x.GetEmail()
	if len(former) == 0 && email == "" {
		return nil
	}

	if err := t.applyRevocations(x); err != nil {
		return err
	}
	if len(x.GetSubscriptions()) < len(former) || x.GetEmail() != email {
		return t.storeWithoutRevoked(x, former)
	}
	return t.storeNotifications(x, former)
}

// sweepBot removes the member under the given tableJoined key, if the member is a bot whose creator was removed from
// the room after the bot had joined. If the creator chose to leave, the bot stays: earlier versions let users hand over
// a bot in that way.
func (t *txn) sweepBot(key []byte) error {
	at := len(key) - len(event.Conv{})
	user := string(key[1 : at-1])
	if isBot, err := t.isBot(user); err != nil || !isBot {
		return err
	}

	c, err := t.loadConversation(event.Conv(key[at:]))
	if err != nil || c == nil || c.kind != event.ConvRoom || !t.canWriteIn(c) {
		return err
	}
	bot, err := t.membership(c, user)
	if err != nil || bot == nil || bot.GetLeft() {
		return err
	}

	creator, err := t.membership(c, BotCreator(user))
	if err != nil || !creator.GetLeft() || !membershipPlace(bot).Before(membershipPlace(creator)) {
		return err
	}
	leave, err := t.eventAt(c, membershipPlace(creator))
	if err != nil || leave == nil || leave.From == BotCreator(user) {
		return err // a leave below the history start is left to the regions that have it
	}

	_, err = t.writeLeave(c, leave.From, logpb.ToMembers([]*logpb.Member{bot.GetMember()}))
	return err
}

// eventAt returns the event at a place, or nil if this region does not have it.
func (r Reader) eventAt(c *conversation, at event.Place) (found *event.Event, err error) {
	justAfter := event.Place{Stamp: at.Stamp, Origin: at.Origin + "\x00"}
	err = r.eachEvent(c, Query{Before: justAfter}, func(e *event.Event) bool {
		if e.Place() == at {
			found = e
		}
		return false
	})
	return found, err
}
