package state

import (
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// setKeysInUse replaces the IDs of the region's encryption keys, if the new revision directly follows the stored
// revision.
func (t *txn) setKeysInUse(keys *logpb.KeysInUse) (Result, error) {
	if shard := t.s.meta.GetBootstrap().GetShard(); shard != 0 {
		return refuse(coded.BadRequest, "keys in use: sent to shard %d: want shard 0", shard), nil
	}

	stored, err := t.KeysInUse()
	if err != nil {
		return Result{}, err
	}
	if want := stored.GetRevision() + 1; keys.GetRevision() != want {
		return refuse(coded.Conflict, "keys in use: revision %d: want %d", keys.GetRevision(), want), nil
	}
	return Result{}, t.put([]byte{tableKeysInUse}, keys)
}

// KeysInUse returns the IDs of the region's encryption keys, or nil if it has never encrypted. The IDs survive a
// recovery, just as the encrypted storage does.
func (r Reader) KeysInUse() (*logpb.KeysInUse, error) {
	keys := &logpb.KeysInUse{}
	if found, err := r.get([]byte{tableKeysInUse}, keys); !found {
		return nil, err
	}
	return keys, nil
}
