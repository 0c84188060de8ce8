package export

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// An expiry has no event in its conversation, and may delete thousands of messages at once. A target gets one notice
// with the time before which they have expired.

// kindExpired is the type of that notice, without typePrefix.
const kindExpired = "expired"

// expiry is the data of the notice.
type expiry struct {
	Conv   string `json:"conv"`
	Before int64  `json:"before"` // Unix milliseconds
}

// sendExpiries sends a notice for each conversation in which rows have emptied expired events.
func (r *reader) sendExpiries(ctx context.Context, rows []*state.Row) error {
	var convs []event.Conv
	oldest := make(map[event.Conv]int64)
	for _, row := range rows {
		c, isReplaced := row.Change.(*state.EventReplaced)
		if !isReplaced || c.Event.Kind == event.KindDup {
			continue
		}

		e := c.Event
		if _, isListed := oldest[e.Conv]; !isListed {
			convs = append(convs, e.Conv)
			oldest[e.Conv] = e.Stamp.TS
		}
		oldest[e.Conv] = min(oldest[e.Conv], e.Stamp.TS)
	}

	for _, conv := range convs {
		isAnnounced := r.lastExpiry.Conv == conv.String() && oldest[conv] < r.lastExpiry.Before
		if isAnnounced {
			continue
		}

		view, err := r.shard.Conversation(ctx, conv)
		if err == nil && view != nil && oldest[conv] < view.ExpiredBefore {
			err = r.sendExpiry(ctx, view)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// sendExpiry sends the notice for a conversation, if it has expired messages and the target may hold it.
func (r *reader) sendExpiry(ctx context.Context, view *state.View) error {
	if view.ExpiredBefore == 0 || !r.target.Place.MayHold(view.Zone) {
		return nil
	}

	notice := expiry{Conv: view.ID.String(), Before: view.ExpiredBefore}
	data, err := json.Marshal(notice)
	if err != nil {
		return err
	}
	m := &message{conv: view.ID, id: fmt.Sprintf("%s/%s/%d", view.ID, kindExpired, notice.Before), kind: kindExpired}
	if err := m.encode(r.region.Name(), time.Now(), data); err != nil {
		return err
	}

	if err := r.sender.send(ctx, []*message{m}); err != nil {
		return err
	}
	r.sent.Inc()
	r.lastExpiry = notice
	return nil
}
