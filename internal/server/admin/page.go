package admin

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/slo/probe"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/shard"
)

const (
	defaultPageSize = 50
	// MaxPageSize is the largest PageRequest.Limit.
	MaxPageSize   = 200
	maxQueryBytes = 200
	// listTimeout is how long a region may take for its part of a page.
	listTimeout = 8 * time.Second
)

// PageRequest selects a page of a list.
type PageRequest struct {
	Query string `json:"query,omitempty"` // each word must occur, in any case
	After string `json:"after,omitempty"` // Page.Next of the previous page
	Limit int    `json:"limit,omitempty"`
}

// Page is what all pages have beside their items.
type Page struct {
	Next        string   `json:"next,omitempty"`        // empty on the last page
	Unreachable []string `json:"unreachable,omitempty"` // the regions whose items may be missing
	// Incomplete means that there are too many items to search: those whose names don't begin with the query may be
	// missing.
	Incomplete bool `json:"incomplete,omitempty"`
}

func (req PageRequest) check() error {
	switch {
	case req.Limit < 0 || req.Limit > MaxPageSize:
		return fmt.Errorf("limit: %d: want 1 to %d", req.Limit, MaxPageSize)
	case len(req.Query) > maxQueryBytes:
		return fmt.Errorf("query: %d bytes: want at most %d", len(req.Query), maxQueryBytes)
	}
	return nil
}

func (req PageRequest) size() int { return cmp.Or(req.Limit, defaultPageSize) }

// listShards returns the items of a page in order, and one more if there is another page.
func listShards(
	ctx context.Context, shards []shard.Shard, kind logpb.ListQuery_Kind, req PageRequest,
) ([]*logpb.Listed, error) {
	return queryShards(ctx, shards, &logpb.ListQuery{Kind: kind, Except: probe.UserPrefix}, req)
}

// queryShards is listShards for any query. It sets the fields of q that select the page.
func queryShards(
	ctx context.Context, shards []shard.Shard, q *logpb.ListQuery, req PageRequest,
) ([]*logpb.Listed, error) {
	if err := req.check(); err != nil {
		return nil, err
	}

	q.Words, q.After = strings.Fields(strings.ToLower(req.Query)), req.After
	q.Limit = uint32(req.size() + 1)
	list := func(ctx context.Context, sh shard.Shard) ([]*logpb.Listed, error) { return sh.List(ctx, q) }
	found, err := fanout.All(ctx, listTimeout, shards, list)
	if err != nil {
		return nil, err
	}

	all := slices.Concat(found...)
	slices.SortFunc(all, func(a, b *logpb.Listed) int { return strings.Compare(a.GetKey(), b.GetKey()) })
	return all[:min(len(all), req.size()+1)], nil
}

// cutPage returns the first page of sorted items, and the value of Page.Next.
func cutPage[Item any](items []Item, req PageRequest, key func(Item) string) (page []Item, next string) {
	if size := req.size(); size > 0 && len(items) > size {
		return items[:size], key(items[size-1])
	}
	return items, ""
}
