package notify

import (
	"context"
	"errors"
	"slices"

	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/shard"
)

// unavailableText stands in for the text of a message that a digest can't read.
const unavailableText = "(preview unavailable)"

// digestTexts reads the trimmed content of one digest's messages.
type digestTexts struct {
	history *history.History
	// isUnavailable means that a read has failed. No more are tried, because each could take its whole timeout.
	isUnavailable bool
}

// withContent is History.WithContent, but gives trimmed events unavailableText during an outage. The digest then still
// counts them, and shows the other messages.
func (t *digestTexts) withContent(ctx context.Context, events []*event.Event) ([]*event.Event, error) {
	if !t.isUnavailable {
		restored, err := t.history.WithContent(ctx, events)
		if !errors.Is(err, shard.ErrUnavailable) || ctx.Err() != nil {
			return restored, err
		}
		t.isUnavailable = true
	}

	events = slices.Clone(events)
	for i, e := range events {
		if e.Stored {
			placeholder := *e
			placeholder.Text = unavailableText
			events[i] = &placeholder
		}
	}
	return events, nil
}
