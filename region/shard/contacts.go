package shard

import (
	"context"
	"errors"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
)

// Contacts returns the users in others who share a conversation of this shard with user, in any order.
func (s Shard) Contacts(ctx context.Context, user string, others []string) ([]state.Contact, error) {
	contacts, err := contactsQuery.ask(ctx, s, &querypb.ContactsQuery{User: user, Others: others})
	if errors.Is(err, ErrUnsupported) {
		return s.contactsFromPages(ctx, user, others)
	}
	return contacts, err
}

var contactsQuery = register(query[*querypb.ContactsQuery, []state.Contact]{
	isBulk: true,
	encodeRequest: func(q *querypb.ContactsQuery) *request {
		return &request{Of: &querypb.AskRequest_Contacts{Contacts: q}}
	},
	decodeRequest: field((*request).GetContacts),
	read: func(l leader, q *querypb.ContactsQuery) ([]state.Contact, error) {
		return l.Contacts(q.GetUser(), q.GetOthers())
	},
	encodeReply: func(contacts []state.Contact) *reply {
		a := &reply{Contacts: make([]*querypb.Contact, len(contacts))}
		for i, c := range contacts {
			a.Contacts[i] = &querypb.Contact{User: c.User, Home: c.Home, KnowsUser: c.KnowsUser, IsBlocked: c.IsBlocked}
		}
		return a
	},
	decodeReply: func(a *reply) (contacts []state.Contact, err error) {
		for _, c := range a.GetContacts() {
			contacts = append(contacts, state.Contact{
				User:      c.GetUser(),
				Home:      c.GetHome(),
				KnowsUser: c.GetKnowsUser(),
				IsBlocked: c.GetIsBlocked(),
			})
		}
		return contacts, nil
	},
})

// contactsFromPages is Contacts for a leader of an earlier version, which does not know that query. In that
// version, users cannot block each other.
func (s Shard) contactsFromPages(
	ctx context.Context, user string, others []string,
) (contacts []state.Contact, err error) {
	convs, err := s.Conversations(ctx, user, 0)
	if err != nil {
		return nil, err
	}

	found := make(map[string]*state.Contact, len(others))
	for _, conv := range convs {
		var members []*state.Contact
		for page := (Members{More: true}); page.More; {
			after := ""
			if len(page.List) > 0 {
				after = page.List[len(page.List)-1].User
			}
			if page, err = s.Members(ctx, conv.ID, "", after, 1000); err != nil {
				return nil, err
			}
			for _, m := range page.List {
				if m.User == user || !slices.Contains(others, m.User) {
					continue
				}
				if found[m.User] == nil {
					found[m.User] = &state.Contact{User: m.User, Home: m.Home}
				}
				members = append(members, found[m.User])
			}
		}

		if !slices.ContainsFunc(members, func(c *state.Contact) bool { return !c.KnowsUser }) {
			continue
		}
		page, err := s.Page(ctx, conv.ID, state.Query{Limit: state.MaxContactEvents})
		if err != nil {
			return nil, err
		}
		slices.Reverse(page.Events)
		hasMore := page.More || len(conv.HistoryStart) > 0
		state.DecideContacts(user, members, conv.Kind == event.ConvRoom, hasMore, slices.Values(page.Events))
	}

	for _, c := range found {
		contacts = append(contacts, *c)
	}
	return contacts, nil
}
