package accounts

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/shard"
	"github.com/parley-chat/parley/region/signup"
)

// Remote sends requests about accounts to another region.
type Remote interface {
	// Bindings asks a region to run Bindings.Select.
	Bindings(ctx context.Context, region string, q *logpb.BindingsQuery) ([]*logpb.Binding, error)
	// Erase asks a region to run Eraser.EraseLocal.
	Erase(ctx context.Context, region, user string, onlyCount bool) (events int, err error)
	// RoomSigners asks a region to run Eraser.RoomSigners.
	RoomSigners(ctx context.Context, region, user string) (RoomSigners, error)
	// ServeLogin asks a region to run Logins.ServeLocal.
	ServeLogin(ctx context.Context, region string, q *logpb.LoginRequest) (*logpb.LoginReply, error)
	// ServeRecipient asks a region to run Recipients.ServeLocal.
	ServeRecipient(ctx context.Context, region string, q *querypb.RecipientRequest) (*querypb.RecipientReply, error)
}

// Accounts ends and restores the access of users, and stores their settings.
type Accounts struct {
	shards shard.Set
	peers  *peers.Peers
}

// New returns the parts of this package for the named region.
func New(
	name string, shards shard.Set, p *peers.Peers, h *history.History, s *signup.Agreement, remote Remote,
) (*Accounts, *Bindings, *Directory, *Eraser) {
	a := &Accounts{shards: shards, peers: p}
	d := &Directory{shards: shards}
	bindings := &Bindings{name: name, shards: shards, peers: p, signUp: s, remote: remote}
	eraser := &Eraser{name: name, shards: shards, peers: p, remote: remote, accounts: a, directory: d, history: h}
	return a, bindings, d, eraser
}
