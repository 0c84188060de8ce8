package store

import (
	"context"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/shard"
)

// A log would restore another log's partition as its own, and would take an empty one for a loss. So a partition has a
// random ID, which the log records too. Dumps, backups and recoveries keep both. These rules decide which partition a
// log may use:
//
//   - If both have an ID, it must be the same.
//   - Otherwise, a partition is the log's own if it has one of the log's origins. That covers the dumps and backups of
//     earlier releases, and installations that have just been upgraded.
//   - A log that was founded with a database may be a region's recovery without a backup. It adopts the first partition
//     that it reaches.
//   - Any other log adopts only an empty partition, and only if it has never had one.
//
// A partition that another log has claimed, or written last, is taken over only once that log has gone silent. If
// the partition wouldn't show an idle writer, silence proves nothing, and an operator decides (Store.Adopt).

// logIdentity is what shard 0 says about a log and its partition.
type logIdentity struct {
	name      string           // its first origin
	partition *logpb.Partition // nil until it has recorded one
	mayAdopt  bool
}

func identityOf(ctx context.Context, shards shard.Set) (logIdentity, error) {
	b, err := shards[0].Bootstrap(ctx)
	if err != nil {
		return logIdentity{}, fmt.Errorf("ask the commit log for its partition: %w", err)
	}

	return logIdentity{
		name:      commitlog.IDOf(b).FirstOrigin,
		partition: b.GetPartition(),
		mayAdopt:  b.GetHasDatabase() && b.GetPartition() == nil && b.GetRestoredOrigin() == "",
	}, nil
}

// holds reports whether the log and a partition name each other.
func (l logIdentity) holds(c claim) bool {
	return c.Log == l.name && c.ID == l.partition.GetId()
}

// String names the log and its partition for operators.
func (l logIdentity) String() string {
	if l.partition == nil {
		return "commit log " + l.name
	}
	return describePartition(l.partition.GetId(), l.name)
}

// right says whether a log may use a partition.
type right int

const (
	noRight     right = iota
	mayTakeOver       // once the other log is silent
	mayUse
)

// rightTo applies the rules at the top of this file.
func (l logIdentity) rightTo(ctx context.Context, p partition, shards shard.Set) (right, error) {
	haveIDs := l.partition != nil && p.ID != ""
	switch {
	case haveIDs && l.partition.GetId() != p.ID:
		return noRight, nil
	case p.Log == l.name:
		return mayUse, nil
	case haveIDs:
		return mayTakeOver, nil
	case l.mayAdopt && p.isEmpty():
		return mayUse, nil
	}

	origins, hasHadPartition, err := pastOf(ctx, shards)
	origins = append(origins, l.partition.GetOrigins()...)
	isKnown := func(origin string) bool { return slices.Contains(origins, origin) }
	switch {
	case err != nil:
		return noRight, err
	case slices.ContainsFunc(p.origins(), isKnown):
		return mayUse, nil
	case l.mayAdopt:
		return mayTakeOver, nil
	case p.isEmpty() && l.partition == nil && !hasHadPartition:
		return mayUse, nil
	}
	return noRight, nil
}

// pastOf returns the origins that a log's shards remember, and whether any of them has used a database.
func pastOf(ctx context.Context, shards shard.Set) (origins []string, hasHadPartition bool, err error) {
	for _, sh := range shards {
		stored, err := relianceOf(ctx, sh)
		if err != nil {
			return nil, false, err
		}

		b := stored.bootstrap
		origins = append(origins, b.GetOrigin(), b.GetFirstOrigin(), b.GetRestoredOrigin())
		hasHadPartition = hasHadPartition || b.GetRestoredOrigin() != "" || !stored.IsUntrimmed
	}
	return origins, hasHadPartition, nil
}
