package history

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// activityContentTimeout is how long a page of activity waits for the database.
const activityContentTimeout = 3 * time.Second

// ActivityItem is a logpb.ActivityItem whose messages have their latest text.
type ActivityItem struct {
	Kind          string
	Position      []byte
	TS            int64
	Event, Parent *event.Event
	Unread        int
}

// Activity is a page of a user's activity, the latest first.
type Activity struct {
	Items        []ActivityItem
	Next         []byte // the position after which the next page begins; empty on the last page
	IsIncomplete bool
}

// Activity returns a page of a user's mentions, thread replies and reactions. It asks no other region. While a shard is
// lost or the database is unavailable, it returns the other items.
func (h *History) Activity(ctx context.Context, q *logpb.ActivityQuery) (Activity, error) {
	read := func(ctx context.Context, sh shard.Shard) (*logpb.ActivityPage, error) {
		page, err := sh.Activity(ctx, q)
		if errors.Is(err, shard.ErrLost) {
			return &logpb.ActivityPage{Incomplete: true}, nil
		}
		return page, err
	}
	pages, err := fanout.All(ctx, shard.Timeout, h.shards, read)
	if err != nil {
		return Activity{}, err
	}

	page := mergeActivity(pages, int(q.GetLimit()))
	result := Activity{Next: page.GetNext(), IsIncomplete: page.GetIncomplete()}
	contents := activityContents{History: h, restored: make(map[activityEvent]*event.Event)}
	if err := contents.load(ctx, page.GetItems()); err != nil {
		return Activity{}, err
	}

	for _, x := range page.GetItems() {
		item := ActivityItem{Kind: x.GetKind(), Position: x.GetPosition(), TS: x.GetTs(), Unread: int(x.GetUnread())}
		item.Event = contents.latest(x.GetEvent(), x.GetEdit())
		item.Parent = contents.latest(x.GetParent(), x.GetParentEdit())
		if item.Event == nil || (item.Event.Kind == event.KindReaction && item.Parent == nil) {
			result.IsIncomplete = true
			continue
		}
		result.Items = append(result.Items, item)
	}

	return result, nil
}

// mergeActivity merges the pages of all shards. The result ends where the first shard's page ends, because that shard
// may have more items just after that position.
func mergeActivity(pages []*logpb.ActivityPage, limit int) *logpb.ActivityPage {
	merged := &logpb.ActivityPage{}
	for _, page := range pages {
		merged.Items = append(merged.Items, page.GetItems()...)
		merged.Incomplete = merged.GetIncomplete() || page.GetIncomplete()
		if bytes.Compare(page.GetNext(), merged.GetNext()) > 0 {
			merged.Next = page.GetNext()
		}
	}

	merged.Items = slices.DeleteFunc(merged.GetItems(), func(item *logpb.ActivityItem) bool {
		return bytes.Compare(item.GetPosition(), merged.GetNext()) < 0
	})
	slices.SortFunc(merged.GetItems(), func(a, b *logpb.ActivityItem) int {
		return bytes.Compare(b.GetPosition(), a.GetPosition())
	})
	if items := merged.GetItems(); len(items) > limit {
		merged.Items = items[:limit]
		merged.Next = items[limit-1].GetPosition()
	}

	return merged
}

// activityEvent identifies an event across all conversations.
type activityEvent struct {
	conv event.Conv
	id   event.ID
}

// activityContents holds the events of activity items, with their content.
type activityContents struct {
	*History

	restored map[activityEvent]*event.Event // omits events whose content is unavailable
}

// load reads what the log has trimmed, with one request to the database for each conversation.
func (c activityContents) load(ctx context.Context, items []*logpb.ActivityItem) error {
	trimmed := make(map[event.Conv][]*event.Event)
	for _, item := range items {
		for _, x := range []*logpb.Event{item.GetEvent(), item.GetEdit(), item.GetParent(), item.GetParentEdit()} {
			if x == nil {
				continue
			}
			switch e, err := x.Event(); {
			case err != nil:
				return err
			case e.Stored:
				trimmed[e.Conv] = append(trimmed[e.Conv], e)
			default:
				c.restored[activityEvent{e.Conv, e.ID()}] = e
			}
		}
	}

	ctx, cancel := context.WithTimeout(ctx, activityContentTimeout)
	defer cancel()
	for conv, events := range trimmed {
		events, err := c.WithContent(ctx, events)
		if err != nil && ctx.Err() == nil && !errors.Is(err, shard.ErrUnavailable) {
			return err
		}
		for _, e := range slices.DeleteFunc(events, IsLost) {
			c.restored[activityEvent{conv, e.ID()}] = e
		}
	}

	return nil
}

// latest returns an event with the content of its edit, if it has one. It returns nil if either is unavailable.
func (c activityContents) latest(x, edit *logpb.Event) *event.Event {
	get := func(x *logpb.Event) *event.Event {
		return c.restored[activityEvent{shard.ToConv(x.GetConv()), event.ID{Origin: x.GetOrigin(), Seq: x.GetSeq()}}]
	}

	switch e := get(x); {
	case e == nil || edit == nil:
		return e
	case get(edit) == nil:
		return nil
	default:
		return e.WithEdit(get(edit))
	}
}
