package state

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/event"
)

// Contact is a user who shares a conversation with the user of a query.
type Contact struct {
	User string
	Home string // their home region
	// KnowsUser is set if the contact has written in a shared conversation, or has joined one without being added by
	// the user of the query. Only the latest events count: see MaxContactEvents.
	KnowsUser bool
	IsBlocked bool // one of the two users has blocked the other
}

// MaxContactEvents is how many events of a conversation Contacts examines. So a user who has not answered that many
// messages in a direct conversation becomes a stranger again, while a user who has been in a room for longer knows its
// members.
const MaxContactEvents = 200

// Contacts returns the users among others who share a conversation with user, in any order. It examines each
// conversation once for all others, and stops when the answer is known.
func (r Reader) Contacts(user string, others []string) (contacts []Contact, err error) {
	r, done := r.consistent()
	defer func() { err = errors.Join(err, done()) }()

	joined, err := r.currentConversations(user)
	if err != nil || len(joined) == 0 {
		return nil, err
	}

	others = slices.Clone(others)
	slices.Sort(others)
	others = slices.DeleteFunc(slices.Compact(others), func(other string) bool { return other == user })

	candidates := make([]candidate, len(others))
	s := contactSearch{Reader: r, user: user, undecided: make([]*candidate, len(others))}
	for i := range candidates {
		other := &candidates[i]
		other.User = others[i]
		s.undecided[i] = other
		plain, encrypted := event.Direct(user, other.User).DirectPair()
		for _, direct := range [...]event.Conv{plain, encrypted} {
			if i, ok := slices.BinarySearchFunc(joined, direct, compareConvs); ok {
				joined = slices.Delete(joined, i, i+1)
				if err := s.examineDirect(direct, other); err != nil {
					return nil, err
				}
			}
		}
	}

	if err := s.examineRooms(joined); err != nil {
		return nil, err
	}

	for i, c := range candidates {
		if c.isShared {
			contacts = append(slices.Grow(contacts, len(candidates)-i), c.Contact)
		}
	}
	return contacts, nil
}

// readCurrentConversations reads the result of currentConversations.
func (r Reader) readCurrentConversations(user string) (convs []event.Conv, err error) {
	prefix := joinedPrefix(user)
	err = r.scan(prefix, keyAfter(prefix), func(key, _ []byte) (bool, error) {
		conv, err := event.ConvFromBytes(key[len(prefix):])
		convs = append(convs, conv)
		return true, err
	})
	if err != nil || len(convs) == 0 {
		return nil, err
	}

	hidden, err := r.HiddenRooms() // usually none
	for _, room := range hidden {
		if i, ok := slices.BinarySearchFunc(convs, event.Conv(room.GetConv()), compareConvs); ok {
			convs = slices.Delete(convs, i, i+1)
		}
	}
	return convs, err
}

func compareConvs(a, b event.Conv) int { return bytes.Compare(a[:], b[:]) }

// contactSearch is the state of a Contacts query.
type contactSearch struct {
	Reader
	user string
	// undecided lists, in sorted order, the candidates whose result could still change with another room.
	undecided []*candidate
}

// candidate is one of the other users of a Contacts query.
type candidate struct {
	Contact
	isShared bool // they share a conversation with the user of the query
}

// share records an encoded membership in a conversation with the user of the query.
func (c *candidate) share(membership []byte) error {
	if c.isShared {
		return nil
	}

	home, err := encodedField(membership, fieldMembershipMember, fieldMemberHome)
	c.isShared = true
	c.Home = string(home)
	return err
}

// examineDirect examines the direct conversation with another user.
func (s *contactSearch) examineDirect(conv event.Conv, other *candidate) error {
	c, err := s.conversation(conv)
	if err != nil || c == nil {
		return err
	}

	var contact *Contact
	err = s.lookUp(membershipKey(conv, other.User), func(_, membership []byte) error {
		contact = &other.Contact
		return other.share(membership)
	})
	if err != nil || contact == nil {
		return err
	}

	if c.hasBlocks {
		hasBlocked, isBlocked, err := s.blocksBetween(conv, s.user)
		contact.IsBlocked = hasBlocked || isBlocked
		if err != nil || contact.IsBlocked {
			return err
		}
	}
	return s.examineEvents(c, []*Contact{contact})
}

// examineRooms examines rooms until no other user is undecided.
func (s *contactSearch) examineRooms(rooms []event.Conv) (err error) {
	s.dropDecided()
	if len(s.undecided) == 0 || len(rooms) == 0 {
		return nil
	}

	// One iterator for all rooms: it only moves forward, which is much faster than a new search for each member.
	it, err := engine.NewIter(s.r, membershipKey(rooms[0], ""), keyAfter(membershipKey(rooms[len(rooms)-1], "")))
	if err != nil {
		return fmt.Errorf("read the members of %s: %w", rooms[0], err)
	}
	defer func() { err = errors.Join(err, it.Close()) }()

	for _, room := range rooms {
		if len(s.undecided) == 0 {
			return nil
		}
		members, err := s.undecidedMembers(it, room)
		if err != nil {
			return err
		}
		if len(members) == 0 {
			continue
		}

		c, err := s.conversation(room)
		if err == nil && c != nil {
			err = s.examineEvents(c, members)
		}
		if err != nil {
			return err
		}
		s.dropDecided()
	}
	return nil
}

// undecidedMembers returns the undecided users who are members of a room, and records that they share it. It reads at
// most as many memberships as the room has members, and as there are undecided users.
func (s *contactSearch) undecidedMembers(it engine.Iterator, room event.Conv) (members []*Contact, err error) {
	prefix := slices.Grow(membershipKey(room, ""), 32) // with room for most names
	remaining := s.undecided
	for ok := it.SeekGE(append(prefix, remaining[0].User...)); ok && bytes.HasPrefix(it.Key(), prefix); {
		member := it.Key()[len(prefix):]
		for len(remaining) > 0 && remaining[0].User < string(member) {
			remaining = remaining[1:]
		}
		if len(remaining) == 0 {
			break
		}
		if remaining[0].User != string(member) {
			ok = it.SeekGE(append(prefix, remaining[0].User...))
			continue
		}

		value, err := it.ValueAndErr()
		if err != nil {
			return nil, fmt.Errorf("read the members of %s: %w", room, err)
		}
		left, err := encodedField(value, fieldMembershipLeft)
		if err == nil && left == nil {
			members = append(members, &remaining[0].Contact)
			err = remaining[0].share(value)
		}
		if err != nil {
			return nil, fmt.Errorf("member %q of %s: %w", remaining[0].User, room, err)
		}
		ok = it.Next()
	}
	return members, it.Error()
}

// examineEvents decides from the latest events of a conversation which of its members know the user.
func (s *contactSearch) examineEvents(c *conversation, members []*Contact) (err error) {
	DecideContacts(s.user, members, c.kind == event.ConvRoom, len(c.historyStart) > 0, func(yield func(
		*event.Event,
	) bool) {
		err = s.eachEvent(c, Query{isOutline: true}, yield)
	})
	return err
}

// DecideContacts sets KnowsUser of the members of a conversation who know a user. events yields the conversation's
// events, newest first, and hasEarlier is set if older events exist beyond them. It stops when all members are decided.
func DecideContacts(user string, members []*Contact, isRoom, hasEarlier bool, events iter.Seq[*event.Event]) {
	undecided := make(map[string]*Contact, len(members))
	for _, m := range members {
		undecided[m.User] = m
	}
	decide := func(member string, knows bool) {
		if m := undecided[member]; m != nil {
			delete(undecided, member)
			m.KnowsUser = m.KnowsUser || knows
		}
	}

	examined := 0
	for e := range events {
		examined++
		if examined > MaxContactEvents {
			hasEarlier = true
			break
		}
		decide(e.From, true)
		if e.Kind == event.KindJoin {
			for member := range strings.FieldsSeq(e.Text) {
				decide(member, e.From != user)
			}
		}
		if len(undecided) == 0 {
			break
		}
	}

	if isRoom && hasEarlier {
		for member := range undecided {
			decide(member, true)
		}
	}
}

// dropDecided removes the candidates whose result is final from s.undecided.
func (s *contactSearch) dropDecided() {
	s.undecided = slices.DeleteFunc(s.undecided, func(c *candidate) bool { return c.KnowsUser || c.IsBlocked })
}
