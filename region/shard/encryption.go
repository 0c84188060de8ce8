package shard

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/querypb"
)

// KeysInUse returns the IDs of the region's encryption keys, or nil if it has never encrypted. Only shard 0 has them.
func (s Shard) KeysInUse(ctx context.Context) (*logpb.KeysInUse, error) {
	return keysInUseQuery.ask(ctx, s, noArgs{})
}

var keysInUseQuery = register(query[noArgs, *logpb.KeysInUse]{
	encodeRequest: func(noArgs) *request {
		return &request{Of: &querypb.AskRequest_KeysInUse{KeysInUse: true}}
	},
	decodeRequest: decodeNoArgs,
	read:          func(l leader, _ noArgs) (*logpb.KeysInUse, error) { return l.KeysInUse() },
	encodeReply:   func(keys *logpb.KeysInUse) *reply { return &reply{KeysInUse: keys} },
	decodeReply:   field((*reply).GetKeysInUse),
})
