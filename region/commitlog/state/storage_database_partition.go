package state

import (
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Shard 0 records which partition of a database holds the region's history. Recoveries and backups keep that record,
// so nodes can tell the region's database from any other. Package store decides which partition a log may use.

// usePartition records the log's partition, unless the log has another one than the command replaces.
func (t *txn) usePartition(x *logpb.Partition) (Result, error) {
	current := t.s.meta.GetPartition().GetId()
	switch {
	case x.GetId() == "":
		return refuse(coded.BadRequest, "partition: want an ID"), nil
	case x.GetId() == current:
		return Result{}, nil
	case x.GetReplaces() != current:
		return refuse(coded.Conflict, "the commit log has meanwhile begun to use partition %s", current), nil
	}

	t.s.meta.Partition = &logpb.Partition{Id: x.GetId(), Origins: x.GetOrigins()}
	return Result{}, nil
}
