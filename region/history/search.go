package history

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// FoundMessage is a message that matches a search, with its latest text.
type FoundMessage struct {
	*event.Event
	SortKey []byte // as in commitlog.FoundMessage
}

// SearchResult has the messages that match a search, in its order.
type SearchResult struct {
	Messages []FoundMessage
	More     bool
	// Failure, Refusal, IsIncomplete and HasConversation are as in commitlog.Found.
	Failure                       string
	Refusal                       *coded.Error
	IsIncomplete, HasConversation bool
}

// A search whose first matches are all out of reach looks through at most skippedPages further pages of skippedPageSize
// matches.
const skippedPages, skippedPageSize = 5, 200

// Search finds messages in the conversations q.Convs or, if that is empty, in all conversations of the user. Other
// regions find the messages below a conversation's history start. Messages that are out of reach are left out, and make
// the result incomplete.
func (h *History) Search(ctx context.Context, q commitlog.Search) (SearchResult, error) {
	src := &reachableSources{h: h}
	limit := q.Limit
	for skipped := 0; ; {
		result, matches, err := h.findMatches(ctx, q)
		if err != nil {
			return SearchResult{}, err
		}
		if err := result.addMessages(ctx, src, matches, limit); err != nil {
			return SearchResult{}, err
		}

		areAllLeftOut := len(matches) > 0 && len(result.Messages) == 0
		if !areAllLeftOut || !result.More {
			return result, nil
		}
		if skipped == skippedPages {
			result.More = false // a client can't continue from an empty page
			return result, nil
		}

		q.After = matches[len(matches)-1].SortKey
		if src.lacksContent() {
			q.Limit = skippedPageSize
			skipped++
		}
	}
}

// addMessages adds up to limit of the matches, with their latest text.
func (r *SearchResult) addMessages(ctx context.Context, src sources, all []commitlog.FoundMessage, limit int) error {
	src.expectEvents(slices.ContainsFunc(all, func(m commitlog.FoundMessage) bool { return !m.Message.Stored }))
	for _, m := range all {
		if len(r.Messages) == limit {
			r.More = true
			break
		}

		e, err := withLatestText(ctx, src, m)
		if err != nil {
			return err
		}
		if e != nil {
			r.Messages = append(r.Messages, FoundMessage{e, m.SortKey})
		}
	}

	r.IsIncomplete = r.IsIncomplete || src.lacksContent()
	return nil
}

// findMatches returns a result without its messages, and those messages as the logs have them.
func (h *History) findMatches(ctx context.Context, q commitlog.Search) (SearchResult, []commitlog.FoundMessage, error) {
	found, err := h.searchShards(ctx, q)
	if err != nil {
		return SearchResult{}, nil, err
	}
	found = append(found, h.searchEarlier(ctx, q, found)...)

	var result SearchResult
	var all []commitlog.FoundMessage
	for _, f := range found {
		all = append(all, f.Messages...)
		result.More = result.More || f.More
		result.IsIncomplete = result.IsIncomplete || f.IsIncomplete
		result.HasConversation = result.HasConversation || f.HasConversation
		result.Failure = cmp.Or(result.Failure, f.Failure)
		result.Refusal = cmp.Or(result.Refusal, f.Refusal)
	}

	slices.SortStableFunc(all, func(a, b commitlog.FoundMessage) int { return bytes.Compare(a.SortKey, b.SortKey) })
	isListed := make(map[string]struct{}, len(all)) // other regions may have found this region's messages too
	all = slices.DeleteFunc(all, func(m commitlog.FoundMessage) bool {
		id := m.Message.Conv.String() + m.Message.ID().String()
		_, isDuplicate := isListed[id]
		isListed[id] = struct{}{}
		return isDuplicate
	})

	if len(all) > q.Limit {
		all = all[:q.Limit]
		result.More = true
	}
	return result, all, nil
}

// searchShards searches in this region's log. A lost shard makes the result incomplete, unless it has the only
// conversation to search.
func (h *History) searchShards(ctx context.Context, q commitlog.Search) ([]commitlog.Found, error) {
	numbers := slices.DeleteFunc(fanout.Numbers(len(h.shards)), func(i int) bool {
		isHere := func(conv event.Conv) bool { return conv.Shard(len(h.shards)) == i }
		return len(q.Convs) > 0 && !slices.ContainsFunc(q.Convs, isHere)
	})

	return fanout.All(ctx, shard.Timeout, numbers, func(ctx context.Context, i int) (commitlog.Found, error) {
		found, err := h.shards[i].Search(ctx, q)
		if errors.Is(err, shard.ErrLost) && len(q.Convs) != 1 {
			return commitlog.Found{IsIncomplete: true}, nil
		}
		return found, err
	})
}

// earlierTimeout is how long a search waits for other regions.
const earlierTimeout = 3 * time.Second

// searchEarlier finds messages from below the history starts in the regions that have them. If a region doesn't answer,
// the result is incomplete.
func (h *History) searchEarlier(ctx context.Context, q commitlog.Search, found []commitlog.Found) []commitlog.Found {
	byRegion := make(map[string][]event.Conv)
	var removed []string
	for _, f := range found {
		for history, convs := range f.Earlier {
			for _, name := range h.regionsToAsk(history, q.AskedRegions) {
				byRegion[name] = append(byRegion[name], convs...)
			}
			if h.peers.IsRemoved(history) { // so that the other regions don't search on its behalf again
				removed = append(removed, history)
			}
		}
	}

	q.AskedRegions = slices.Concat(q.AskedRegions, removed, []string{h.name})
	ask := func(ctx context.Context, name string) (commitlog.Found, error) {
		if h.peers.IsStandalone() {
			return commitlog.Found{IsIncomplete: true}, nil
		}

		q := q
		q.Convs = byRegion[name]
		if f, err := h.askToSearch(ctx, name, q); err == nil && f.Failure == "" {
			return f, nil
		}
		q.AskedRegions = append(slices.Clip(q.AskedRegions), name)
		return h.searchStandIns(ctx, q), nil
	}
	answers, _ := fanout.All(ctx, earlierTimeout, slices.Sorted(maps.Keys(byRegion)), ask) // ask never fails
	return answers
}

// withLatestText returns a message with the content of its latest edit, or nil if either is lost or out of reach.
func withLatestText(ctx context.Context, src sources, m commitlog.FoundMessage) (*event.Event, error) {
	events := []*event.Event{m.Message}
	if m.Edit != nil {
		events = append(events, m.Edit)
	}
	events, err := contentFrom(ctx, src, events)
	if err != nil || slices.ContainsFunc(events, IsLost) || slices.ContainsFunc(events, isTrimmed) {
		return nil, err
	}

	if m.Edit == nil {
		return events[0], nil
	}
	return events[0].WithEdit(events[1]), nil
}
