package importer

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

var findMessageStep = newStep("import-find-message", reads, (*Importer).findMessage)

// messageQuery selects an imported message.
type messageQuery struct {
	Conv string `json:"conv"`
	Key  string `json:"key"`
	TS   int64  `json:"ts"` // its original time, in Unix milliseconds
}

// MessagePlace has the IDs that a link to a message needs. It is the zero value if there is no such message.
type MessagePlace struct {
	Message string `json:"message,omitempty"`
	Thread  string `json:"thread,omitempty"` // if it is shown only there
}

// FindMessage looks in a region for the imported message with an idempotency key and an original time.
func (s *Session) FindMessage(
	ctx context.Context, region string, conv event.Conv, key string, ts int64,
) (MessagePlace, error) {
	return take(ctx, s, findMessageStep, region, messageQuery{conv.String(), key, ts})
}

func (im *Importer) findMessage(ctx context.Context, m messageQuery) (found MessagePlace, _ error) {
	const pageEvents, pageBytes = 50, 1 << 20
	conv, err := event.ParseConv(m.Conv)
	if err != nil {
		return found, err
	}

	q := state.Query{Before: event.Place{Stamp: event.Stamp{TS: m.TS + 1}}, Limit: pageEvents, Bytes: pageBytes}
	for {
		page, err := im.Region.ShardOf(conv).Page(ctx, conv, q)
		if err != nil {
			return found, err
		}

		for _, e := range page.Events {
			if e.Imported && e.Key == m.Key {
				found.Message = e.ID().String()
				if e.InThread {
					found.Thread = e.Root().String()
				}
				return found, nil
			}
		}

		if !page.More || len(page.Events) == 0 || page.Events[0].Stamp.TS < m.TS {
			return found, nil
		}
		q.Before = page.Events[0].Place()
	}
}
