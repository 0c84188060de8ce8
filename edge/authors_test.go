package edge

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/shard"
)

// stalledProfiles is a shard that doesn't answer queries for profiles while isStalled is set.
type stalledProfiles struct {
	shard.Client
	isStalled *atomic.Bool
}

func (s stalledProfiles) Query(ctx context.Context, q shard.Query) error {
	if s.isStalled.Load() && q.Request().GetProfiles() != nil {
		<-ctx.Done()
		return ctx.Err()
	}
	return s.Client.Query(ctx, q)
}

func TestPageComesWithoutTheAuthorsOfAStalledShard(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var isStalled atomic.Bool
		n := startPipes(t, func(c *Config) {
			var shards []shard.Shard
			for _, sh := range c.Region.Shards() {
				shards = append(shards, shard.Shard{Client: stalledProfiles{sh.Client, &isStalled}})
			}
			c.Region = region.New("us-east", shards, nil)
		})
		ann, _ := n.connectWith(participantKey, "ann")
		conv := n.named("ben", "Ben").room(ann)
		read := func() *wire.Page {
			ann.id++
			ann.send(&wire.History{ID: ann.id, Conv: conv, Limit: wire.MaxPage})
			return answer[*wire.Page](ann, ann.id)
		}
		require.Equal(t, []wire.Author{{User: "ben", Name: "Ben"}}, read().Authors)

		isStalled.Store(true)
		page := read()
		require.NotEmpty(t, page.Events)
		require.Empty(t, page.Authors)
	})
}
