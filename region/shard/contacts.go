package shard

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/querypb"
)

// Contacts returns the users in others who share a conversation of this shard with user, in any order.
func (s Shard) Contacts(ctx context.Context, user string, others []string) ([]state.Contact, error) {
	return contactsQuery.ask(ctx, s, &querypb.ContactsQuery{User: user, Others: others})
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
