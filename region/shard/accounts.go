package shard

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/querypb"
)

// Account returns a user's account: see state.IsDeactivated. Every shard has it.
func (s Shard) Account(ctx context.Context, user string) (*logpb.Account, error) {
	return accountQuery.ask(ctx, s, user)
}

var accountQuery = register(query[string, *logpb.Account]{
	encodeRequest: func(user string) *request { return &request{Of: &querypb.AskRequest_Account{Account: user}} },
	decodeRequest: field((*request).GetAccount),
	read:          leader.AccountToChange,
	encodeReply:   func(a *logpb.Account) *reply { return &reply{Account: a} },
	decodeReply:   field((*reply).GetAccount),
})

// LastSeen returns when a user of this shard was last connected to the region, in Unix milliseconds, or 0.
func (s Shard) LastSeen(ctx context.Context, user string) (int64, error) {
	return lastSeenQuery.ask(ctx, s, user)
}

var lastSeenQuery = register(query[string, int64]{
	encodeRequest: func(user string) *request { return &request{Of: &querypb.AskRequest_LastSeen{LastSeen: user}} },
	decodeRequest: field((*request).GetLastSeen),
	read:          leader.LastSeen,
	encodeReply:   func(at int64) *reply { return &reply{LastSeen: at} },
	decodeReply:   field((*reply).GetLastSeen),
})

// Revocation returns the revocation for the user or the token ID in x, or nil. A deactivated user's revocation covers
// all tokens.
func (s Shard) Revocation(ctx context.Context, x *logpb.Revocation) (*logpb.Revocation, error) {
	return revocationQuery.ask(ctx, s, x)
}

var revocationQuery = register(query[*logpb.Revocation, *logpb.Revocation]{
	encodeRequest: func(x *logpb.Revocation) *request {
		return &request{Of: &querypb.AskRequest_Revocation{Revocation: x}}
	},
	decodeRequest: field((*request).GetRevocation),
	read:          leader.RevocationInForce,
	encodeReply:   func(x *logpb.Revocation) *reply { return &reply{Revocation: x} },
	decodeReply:   field((*reply).GetRevocation),
})

// Bots returns the bots of a user, including removed ones, sorted by name.
func (s Shard) Bots(ctx context.Context, creator string) ([]*logpb.Bot, error) {
	return botsQuery.ask(ctx, s, creator)
}

var botsQuery = register(query[string, []*logpb.Bot]{
	encodeRequest: func(creator string) *request { return &request{Of: &querypb.AskRequest_Bots{Bots: creator}} },
	decodeRequest: field((*request).GetBots),
	read:          leader.Bots,
	encodeReply:   func(bots []*logpb.Bot) *reply { return &reply{Bots: bots} },
	decodeReply:   field((*reply).GetBots),
})

// Bindings returns the bindings of this shard that q selects.
func (s Shard) Bindings(ctx context.Context, q *logpb.BindingsQuery) ([]*logpb.Binding, error) {
	return bindingsQuery.ask(ctx, s, q)
}

var bindingsQuery = register(query[*logpb.BindingsQuery, []*logpb.Binding]{
	encodeRequest: func(q *logpb.BindingsQuery) *request {
		return &request{Of: &querypb.AskRequest_Bindings{Bindings: q}}
	},
	decodeRequest: field((*request).GetBindings),
	read:          leader.Bindings,
	encodeReply:   func(found []*logpb.Binding) *reply { return &reply{Bindings: found} },
	decodeReply:   field((*reply).GetBindings),
})
