package state

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A request for a right that is already granted succeeds, so it must stand even if the earlier grant proves void. It is
// recorded as a confirmation: a setting event with a text such as "confirmed member carol dave". That is a decision
// like the grant itself, but it has no other effect. A second join would reset the role, seniority and read mark of its
// user. Clients and earlier versions ignore a confirmation, like any setting that they don't know. Following an invite
// link to a room that the user is already in confirms nothing, because it spends none of the link's uses.

const confirmationPrefix = "confirmed "

// mustRecord reports whether a decision must be written even if it changes nothing in this region. Another region may
// have made a grant that hasn't arrived yet, or may void the decision that is being repeated. It can void that decision
// even without a replica of the room.
func (t *txn) mustRecord(c *conversation) (bool, error) {
	if t.version < versionConfirmations {
		return t.version >= versionDecisions && len(c.regionsWithEvents(t.s.region)) > 0, nil
	}
	regions, err := t.knownRegions(c)
	return len(regions) > 0, err
}

// confirm records a repeated grant on the basis of the current command. grant is the text of a setting or of a lifted
// ban, or the role that the given users have.
func (t *txn) confirm(c *conversation, by, grant string, users ...string) error {
	if t.version < versionConfirmations || len(c.heads) == 0 {
		return nil
	}
	if isNeeded, err := t.mustRecord(c); err != nil || !isNeeded {
		return err
	}

	subjects := users
	if len(users) == 0 {
		subjects = []string{""}
	}
	subjects, err := t.markConfirmed(c, grant, subjects)
	if err != nil || len(subjects) == 0 {
		return err
	}

	text := strings.TrimSpace(confirmationPrefix + grant + " " + strings.Join(subjects, " "))
	_, err = t.writeSetting(c, by, text) // ignore refusals: they only occur for names that no event could contain
	return err
}

// markConfirmed records that the current command's author confirms a grant for the given users. It returns only the
// users for whom the author hadn't already done so since the last restriction in the room, or the last decision about
// the author's account. Confirmations are invisible and permanent, so repeating a request must not write an unbounded
// number of them.
func (t *txn) markConfirmed(c *conversation, grant string, users []string) (unconfirmed []string, err error) {
	restrictions := 0
	prefix := decisionPrefix(c.id, restrictionClass)
	err = t.scan(prefix, keyAfter(prefix), func(_, _ []byte) (bool, error) {
		restrictions++
		return true, nil
	})
	known := fmt.Append(nil, restrictions, " ", logpb.ToCursor(t.basis.GetAccountSeen()))

	for _, user := range users {
		key := append(append([]byte{tableConfirmed}, c.id[:]...), byte(t.basis.GetRank()))
		key = append(key, t.basis.GetUser()+"\x00"+grant+"\x00"+user...)
		isConfirmed := false
		err = errors.Join(err, t.scan(key, append(slices.Clone(key), 0), func(_, value []byte) (bool, error) {
			isConfirmed = bytes.Equal(value, known)
			return false, nil
		}))

		if !isConfirmed {
			unconfirmed = append(unconfirmed, user)
			err = errors.Join(err, t.set(key, known))
		}
	}
	return unconfirmed, err
}

// confirmRole is confirm for any number of users. RoleMember confirms that they are in the room.
func (t *txn) confirmRole(c *conversation, by, role string, users []string) error {
	isVisitor := t.basis.GetRank() == logpb.Basis_VISITOR
	if role == event.RoleMember && c.settings.IsArchived() && !isVisitor { // an archived room admits only visitors
		return nil
	}

	for some := range slices.Chunk(users, maxEvicted) {
		if err := t.confirm(c, by, role, some...); err != nil {
			return err
		}
	}
	return nil
}

// confirmSetting is confirm for the text of a setting. It skips a setting that no event has changed, because its
// default can't be void.
func (t *txn) confirmSetting(c *conversation, by, text string) error {
	if !slices.ContainsFunc(c.settings.GetLatest(), func(s *logpb.RoomSetting) bool { return s.GetText() == text }) {
		return nil
	}
	return t.confirm(c, by, text)
}

// changesInConfirmation returns the rights that a confirmation gives. grant is its text without the prefix.
func (t *txn) changesInConfirmation(by, grant string) (changes []*logpb.RightChange) {
	role, users, _ := strings.Cut(grant, " ")
	right := logpb.Right_MEMBERSHIP
	if role == event.RoleOwner {
		right = logpb.Right_OWNERSHIP
	} else if role != event.RoleMember {
		return slices.DeleteFunc(t.changesInSetting(by, grant), isRestriction)
	}

	for user := range strings.FieldsSeq(users) {
		changes = append(changes, rightChange(right, user, true))
	}
	return changes
}
