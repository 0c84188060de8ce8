package store

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/jackc/pgx/v5"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/region/event"
)

// A shard restores only if the partition has a position for it, and records are stored by shard. So a log with the
// wrong number of shards would restore only a part of the history.

// ShardsError means that a new log has another number of shards than the log whose history it would restore.
type ShardsError struct {
	Has, Want int

	found partition
}

func (e *ShardsError) Error() string {
	value := strconv.Itoa(e.Want)
	if !e.found.tellsShards() {
		value = "the value that the region had, which any other region has too"
	}
	return fmt.Sprintf("log.shards: this region's new commit log has %d shards, but the database has %s, with %s: "+
		"stop all nodes, empty their data_dir, and set log.shards to %s. If that is another region's database, "+
		"correct store.url instead", e.Has, e.found, e.found.describeShards(e.Want), value)
}

// tellsShards reports whether the partition shows its log's number of shards, and not only a minimum.
func (p partition) tellsShards() bool { return p.ID != "" || p.hasRecords }

// describeShards words a result of wantedShards for operators.
func (p partition) describeShards(shards int) string {
	if p.tellsShards() {
		return strconv.Itoa(shards)
	}
	return fmt.Sprintf("at least %d", shards)
}

// wantedShards returns the number of shards that a log needs to restore a partition. If several numbers would do, it
// prefers the one that the log has.
func (s *Store) wantedShards(ctx context.Context, queries map[string]string, p partition, has int) (int, error) {
	switch {
	case len(p.origins()) == 0:
		return has, nil
	case p.ID != "":
		return p.Shards, nil
	}

	// A log that copies records gives every shard a position. Before entry version 4, a shard without rows had none.
	minimum := p.positions[len(p.positions)-1].Shard + 1
	if p.hasRecords {
		return minimum, nil
	}

	sample, err := s.readSample(ctx, queries)
	if err != nil {
		return 0, err
	}

	if has >= minimum && sample.fits(p, has) {
		return has, nil
	}
	for shards := minimum; shards <= config.MaxShards; shards++ {
		if sample.fits(p, shards) {
			return shards, nil
		}
	}
	return minimum, nil
}

// historySample has the first conversations and users of a partition.
type historySample struct {
	conversations []storedConversation
	users         []string
}

// readSample works on any partition, so it bypasses Store.query.
func (s *Store) readSample(ctx context.Context, queries map[string]string) (sample historySample, err error) {
	b := &pgx.Batch{}
	b.Queue(queries["custom_plans"])
	b.Queue(queries["restore_conversations"], s.cfg.Region, event.Conv{}, restoreRows).Query(func(rows pgx.Rows) error {
		sample.conversations, err = pgx.CollectRows(rows, scanConversation)
		return err
	})
	b.Queue(queries["restore_users"], s.cfg.Region, "", restoreRows).Query(func(rows pgx.Rows) error {
		sample.users, err = pgx.CollectRows(rows, pgx.RowTo[string])
		return err
	})

	err = s.pool.SendBatch(ctx, b).Close()
	return sample, err
}

// fits reports whether a log with some shards would restore the whole sample.
func (h historySample) fits(p partition, shards int) bool {
	isRestored := func(shard int) bool {
		return slices.ContainsFunc(p.positions, func(at shardPosition) bool {
			return at.Shard == shard && at.Origin != ""
		})
	}

	for _, c := range h.conversations {
		if !isRestored(c.id.Shard(shards)) {
			return false
		}
	}
	for _, name := range h.users {
		if !isRestored(event.UserShard(name, shards)) {
			return false
		}
	}
	return true
}
