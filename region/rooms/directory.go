package rooms

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// maxPage is how many rooms a page has at most.
	maxPage = 200
	// A page waits regionTimeout for a region, which waits shardTimeout for its shards.
	regionTimeout = 4 * time.Second
	shardTimeout  = 3 * time.Second
)

// Query selects a page of rooms.
type Query struct {
	Scope logpb.RoomsQuery_Scope
	// Words that must all occur in the name, or in the topic of a public room; case and accents don't count.
	Text  string
	After string // Page.Next of the previous page; "" for the first one
	Limit int    // 0 for the maximum
	User  string // for whom Joined is set; may be ""
}

// Page has rooms, sorted by name. It may have fewer than the limit, or none, even if it isn't the last.
type Page struct {
	Rooms       []*logpb.ListedRoom
	Next        string   // "" on the last page
	Unreachable []string // the regions whose rooms may be missing, sorted; this one if a shard of it is unavailable
	// There are too many rooms to search: those whose names don't begin with the text may be missing.
	IsCutShort bool
}

// List returns a page of the rooms of all regions. It has a pinned room only if this region holds its zone.
func (r *Rooms) List(ctx context.Context, q Query) (Page, error) {
	after, err := parseCursor(q.After)
	if err != nil {
		return Page{}, err
	}

	found, unreachable := r.listEverywhere(ctx, after, &logpb.RoomsQuery{
		Scope:  q.Scope,
		Text:   q.Text,
		After:  after.position,
		Limit:  uint32(min(cmp.Or(max(q.Limit, 0), maxPage), maxPage)),
		User:   q.User,
		Region: r.cfg.Region,
		Zones:  r.cfg.Zones.Names(),
	})

	page := Page{Rooms: found.GetRooms(), Unreachable: unreachable, IsCutShort: found.GetIsCutShort()}
	if found.GetMore() {
		page.Next = after.advance(page.Rooms).String()
	}
	if q.Scope != logpb.RoomsQuery_ALL { // which includes former copies anyway
		page.Rooms, page.Unreachable = r.checkKeepers(ctx, q.Scope, page.Rooms, unreachable)
	}
	return page, ctx.Err()
}

// ListAll is List for all pages of a query at once.
func (r *Rooms) ListAll(ctx context.Context, q Query) (all Page, err error) {
	for {
		page, err := r.List(ctx, q)
		all.Rooms = append(all.Rooms, page.Rooms...)
		all.IsCutShort = all.IsCutShort || page.IsCutShort
		all.Unreachable = slices.Compact(slices.Sorted(slices.Values(append(all.Unreachable, page.Unreachable...))))
		q.After = page.Next
		if err != nil || q.After == "" {
			return all, err
		}
	}
}

// listEverywhere merges the pages of all regions. q.After is the position of after.
func (r *Rooms) listEverywhere(
	ctx context.Context, after cursor, q *logpb.RoomsQuery,
) (_ *logpb.ListedRooms, unreachable []string) {
	regions := append([]string{r.cfg.Region}, r.cfg.Peers.Names()...)
	list := func(ctx context.Context, region string) (*logpb.ListedRooms, error) {
		if region == r.cfg.Region {
			return r.ListHere(ctx, q), nil
		}
		return r.listIn(ctx, region, q, after)
	}
	pages := pagesOf(fanout.Each(ctx, regionTimeout, regions, list))

	for i, page := range pages {
		if page.GetIncomplete() {
			unreachable = append(unreachable, regions[i])
		}
	}
	slices.Sort(unreachable)
	return merge(pages, int(q.GetLimit())), unreachable
}

var listCall = regioncall.Declare("/parley.link.v1.Region/ListRooms", (*Rooms).serveList,
	regioncall.Policy{Timeout: regionTimeout, Callers: regioncall.NamedRegion, Unreachable: regioncall.LeftOut})

// serveList is ListHere for another region.
func (r *Rooms) serveList(ctx context.Context, q *logpb.RoomsQuery) (*logpb.ListedRooms, error) {
	return r.ListHere(ctx, q), nil
}

// ListHere merges the pages of this region's shards.
func (r *Rooms) ListHere(ctx context.Context, q *logpb.RoomsQuery) *logpb.ListedRooms {
	list := func(ctx context.Context, sh shard.Shard) (*logpb.ListedRooms, error) { return sh.Rooms(ctx, q) }
	if conv, err := event.ConvFromBytes(q.GetConv()); err == nil {
		return pagesOf(fanout.Each(ctx, shardTimeout, []shard.Shard{r.cfg.Shards.Of(conv)}, list))[0]
	}
	return merge(pagesOf(fanout.Each(ctx, shardTimeout, r.cfg.Shards, list)), int(q.GetLimit()))
}

// pagesOf returns the page in each answer. A page that could not be read is empty and incomplete.
func pagesOf[Target any](answers []fanout.Answer[Target, *logpb.ListedRooms]) []*logpb.ListedRooms {
	pages := make([]*logpb.ListedRooms, len(answers))
	for i, a := range answers {
		pages[i] = a.Value
		if a.Err != nil {
			pages[i] = &logpb.ListedRooms{Incomplete: true}
		}
	}
	return pages
}

// How current a region's copy of a room is.
const (
	formerCopy = iota // it may be out of date
	keptCopy          // the room is empty, if checkKeepers confirms that
	liveCopy          // the region has members
)

func currencyOf(room *logpb.ListedRoom) int {
	switch {
	case room.GetMembers() > 0:
		return liveCopy
	case room.GetIsKept():
		return keptCopy
	}
	return formerCopy
}

// merge returns the first limit rooms of some pages, each once. Of a room's copies it prefers the most current one,
// and then the one in the earliest page.
func merge(pages []*logpb.ListedRooms, limit int) *logpb.ListedRooms {
	merged := &logpb.ListedRooms{}
	var all []*logpb.ListedRoom
	for _, page := range pages {
		all = append(all, page.GetRooms()...)
		merged.More = merged.GetMore() || page.GetMore()
		merged.Incomplete = merged.GetIncomplete() || page.GetIncomplete()
		merged.IsCutShort = merged.GetIsCutShort() || page.GetIsCutShort()
	}

	slices.SortStableFunc(all, func(a, b *logpb.ListedRoom) int {
		return bytes.Compare(a.GetPosition(), b.GetPosition())
	})
	best := make(map[string]int, len(all))
	for _, room := range all {
		best[string(room.GetConv())] = max(best[string(room.GetConv())], currencyOf(room))
	}

	isListed := make(map[string]bool) // a room has two positions until its new name has reached all regions
	for _, room := range all {
		if isListed[string(room.GetConv())] || currencyOf(room) < best[string(room.GetConv())] {
			continue
		}
		if len(merged.GetRooms()) == limit {
			merged.More = true
			break
		}
		isListed[string(room.GetConv())] = true
		merged.Rooms = append(merged.Rooms, room)
	}
	return merged
}
