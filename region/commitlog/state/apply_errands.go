package state

import (
	"crypto/sha256"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Revocations, deactivations and erasures are written to every shard of a region. If a shard is unavailable, another
// one keeps its command as an errand, which that shard's leader delivers later. The state never applies such a command.

// maxErrands bounds the errands of a shard.
const maxErrands = 10_000

func errandKey(x *logpb.Errand) []byte {
	encoded, _ := x.MarshalVT() // it never fails
	hash := sha256.Sum256(encoded)
	return append([]byte{tableErrand}, hash[:16]...)
}

// putErrand stores an errand, unless the shard has too many.
func (t *txn) putErrand(x *logpb.Errand) (Result, error) {
	if x.GetCommand() == nil || x.GetShard() >= t.s.meta.GetBootstrap().GetShards() {
		return refuse(coded.BadRequest, "errand: want a command for a shard of this region"), nil
	}

	count := 0
	err := t.scan([]byte{tableErrand}, []byte{tableErrand + 1}, func(_, _ []byte) (bool, error) {
		count++
		return true, nil
	})
	if err != nil || count >= maxErrands {
		return refuse(coded.BacklogFull, "%d commands are waiting for unavailable shards already", count), err
	}
	return Result{}, t.put(errandKey(x), x)
}

// endErrand removes an errand that was delivered.
func (t *txn) endErrand(x *logpb.Errand) (Result, error) { return Result{}, t.delete(errandKey(x)) }

// Errands returns up to limit of the shard's errands, or all if limit is 0.
func (r Reader) Errands(limit int) (all []*logpb.Errand, err error) {
	err = r.scan([]byte{tableErrand}, []byte{tableErrand + 1}, func(_, value []byte) (bool, error) {
		x := &logpb.Errand{}
		all = append(all, x)
		return len(all) != limit, x.UnmarshalVT(value)
	})
	return all, err
}
