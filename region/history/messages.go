package history

import (
	"context"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// maxMessagesAtOnce bounds how many of the messages in Query.Messages are read before their size is compared with
// Query.Bytes.
const maxMessagesAtOnce = 16

// messageOutOfReach stands in for a message in the result of latestMessages.
var messageOutOfReach = &event.Event{Kind: event.KindMessage, Stored: true}

// pageOfMessages returns the messages q.Messages, in that order, with their latest text. It leaves out deleted
// messages, and reads on until the page is full.
func (p pager) pageOfMessages(ctx context.Context, sh shard.Shard, c *state.View, q Request) (page Page, err error) {
	p.src.expectEvents(len(q.Messages) > 1)

	size := 0
	for rest := q.Messages; len(rest) > 0; {
		n := min(len(rest), maxMessagesAtOnce)
		if q.Limit > 0 {
			n = min(n, q.Limit-len(page.Events))
		}
		if n == 0 {
			page.More = true
			return page, nil
		}

		q.Messages = rest[:n]
		found, n, err := p.latestMessages(ctx, sh, c, q)
		if err != nil {
			return Page{}, err
		}

		for _, id := range rest[:n] {
			e := found[id]
			switch {
			case e == nil:
				continue
			case e == messageOutOfReach && p.skipsMessages:
				page.Skipped = append(page.Skipped, id)
				continue
			case e == messageOutOfReach:
				page.More = true
				page.IsCut = true
				return page, nil
			}

			size += e.Size()
			if q.Bytes > 0 && size > q.Bytes && len(page.Events) > 0 {
				page.More = true
				return page, nil
			}
			page.Events = append(page.Events, e)
		}

		rest = rest[n:]
	}

	return page, nil
}

// latestMessages returns the first messages of q.Messages with their latest text, without deleted ones, and how many of
// q.Messages it has examined. The history region returns the messages below the history start, and may not have room
// for all.
func (p pager) latestMessages(
	ctx context.Context, sh shard.Shard, c *state.View, q Request,
) (found map[event.ID]*event.Event, examined int, err error) {
	stored, err := sh.Messages(ctx, c.ID, q.Messages, q.Member)
	if err != nil {
		return nil, 0, err
	}
	events, err := contentFrom(ctx, p.src, stored)
	if err != nil {
		return nil, 0, err
	}

	found = make(map[event.ID]*event.Event)
	edits := make(map[event.ID]*event.Event)
	for i, e := range stored {
		if e.Kind == event.KindEdit {
			edits[e.Ref] = events[i]
		} else {
			found[e.ID()] = events[i]
		}
	}

	examined = len(q.Messages)
	older := q
	older.Limit = 0
	older.Messages = slices.DeleteFunc(slices.Clone(q.Messages), func(id event.ID) bool {
		return found[id] != nil || c.HistoryStart.Get(id.Origin) < id.Seq
	})
	if len(older.Messages) > 0 {
		page, err := p.src.pageBelowHistoryStart(ctx, c, older)
		if err != nil {
			return nil, 0, err
		}

		if page.isOutOfReach() {
			for _, id := range older.Messages {
				found[id] = messageOutOfReach
			}
		}
		for _, e := range page.Events {
			i := slices.Index(q.Messages, e.ID())
			if i < 0 {
				continue
			}
			found[e.ID()] = e
			if page.More {
				examined = i + 1
			}
		}
	}

	for id, e := range found {
		edit := edits[id]
		switch {
		case e.Kind != event.KindMessage || e.IsDeleted() || (edit != nil && IsLost(edit)):
			delete(found, id)
		case e == messageOutOfReach:
		case p.src.lacksContent() && (e.Stored || (edit != nil && edit.Stored)):
			found[id] = messageOutOfReach
		case edit != nil:
			found[id] = e.WithEdit(edit)
		}
	}

	return found, examined, nil
}
