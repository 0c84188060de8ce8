package state

import (
	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// setPlacement replaces the placement table, if the new revision directly follows the stored revision.
func (t *txn) setPlacement(table *logpb.Placement) (Result, error) {
	bootstrap := t.s.meta.GetBootstrap()
	if bootstrap.GetShard() != 0 {
		return refuse(coded.BadRequest, "placement: sent to shard %d: want shard 0", bootstrap.GetShard()), nil
	}
	if err := table.Check(int(bootstrap.GetShards())); err != nil {
		return refuse(coded.BadRequest, "placement: %v", err), nil
	}

	stored, err := t.Placement()
	if err != nil {
		return Result{}, err
	}
	if want := stored.GetRevision() + 1; table.GetRevision() != want {
		return refuse(coded.Conflict, "placement: revision %d: want %d", table.GetRevision(), want), nil
	}

	table = proto.CloneOf(table) // the proposer may still read the command
	table.Origin = t.origin()
	return Result{}, t.put([]byte{tablePlacement}, table)
}

// Placement returns the placement table, or nil if there is none. A new bootstrap removes the table, because the voters
// that it names no longer have the log.
func (r Reader) Placement() (*logpb.Placement, error) {
	table := &logpb.Placement{}
	if found, err := r.get([]byte{tablePlacement}, table); !found {
		return nil, err
	}
	return table, nil
}
