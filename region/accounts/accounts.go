package accounts

import (
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
	"github.com/parley-chat/parley/region/signup"
)

// Accounts ends and restores the access of users, and stores their settings.
type Accounts struct {
	shards shard.Set
	peers  *peers.Peers
}

// New returns the parts of this package for the named region.
func New(
	name string, shards shard.Set, p *peers.Peers, h *history.History, s *signup.Agreement,
) (*Accounts, *Bindings, *Directory, *Eraser) {
	a := &Accounts{shards: shards, peers: p}
	d := &Directory{shards: shards}
	bindings := &Bindings{Caller: p.Caller(), name: name, shards: shards, peers: p, signUp: s}
	eraser := &Eraser{Caller: p.Caller(), name: name, shards: shards, peers: p, accounts: a, directory: d, history: h}
	return a, bindings, d, eraser
}
