package adminserver

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/slo/probe"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/shard"
)

// listTimeout is how long a region may take for its part of a page.
const listTimeout = 8 * time.Second

// listShards returns the items of a page in order, and one more if there is another page.
func listShards(
	ctx context.Context, shards []shard.Shard, kind logpb.ListQuery_Kind, req admin.PageRequest,
) ([]*logpb.Listed, error) {
	return queryShards(ctx, shards, &logpb.ListQuery{Kind: kind, Except: probe.UserPrefix}, req)
}

// queryShards is listShards for any query. It sets the fields of q that select the page.
func queryShards(
	ctx context.Context, shards []shard.Shard, q *logpb.ListQuery, req admin.PageRequest,
) ([]*logpb.Listed, error) {
	if err := req.Check(); err != nil {
		return nil, err
	}

	q.Words, q.After = strings.Fields(strings.ToLower(req.Query)), req.After
	q.Limit = uint32(req.Size() + 1)
	list := func(ctx context.Context, sh shard.Shard) ([]*logpb.Listed, error) { return sh.List(ctx, q) }
	found, err := fanout.All(ctx, listTimeout, shards, list)
	if err != nil {
		return nil, err
	}

	all := slices.Concat(found...)
	slices.SortFunc(all, func(a, b *logpb.Listed) int { return strings.Compare(a.GetKey(), b.GetKey()) })
	return all[:min(len(all), req.Size()+1)], nil
}

// cutPage returns the first page of sorted items, and the value of Page.Next.
func cutPage[Item any](items []Item, req admin.PageRequest, key func(Item) string) (page []Item, next string) {
	if size := req.Size(); size > 0 && len(items) > size {
		return items[:size], key(items[size-1])
	}
	return items, ""
}
