package store

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// firstExpiryRows is how many events restoreExpiries reads at first. Most conversations have no new expiries.
const firstExpiryRows = 8

// restoreExpiries tells the log which of its events have expired since the backup. own is the log's snapshot of the
// conversation. Events expire in order, so it reads the database only up to the first message with content.
func (w *writer) restoreExpiries(ctx context.Context, conv event.Conv, own *logpb.ConversationSnapshot) error {
	var after event.Cursor
	err := w.shard.ReadAsLeader(ctx, func(l commitlog.LeaderView) (err error) {
		after, err = l.ExpiryStart(conv)
		return err
	})
	if err != nil {
		return err
	}

	reader := w.s.newEventReader(conv, after, logpb.ToCursor(own.GetHeads()))
	for limit := firstExpiryRows; ; limit = min(2*limit, restoreRows) {
		page, err := reader.nextPage(ctx, limit)
		if err != nil || len(page) == 0 {
			return err
		}

		var items []*logpb.ReplicationItem
		for _, e := range page {
			isGone := w.s.decodeEvent(e, nil) == nil && e.IsDeleted() // an unreadable row proves nothing
			if !isGone && e.Kind == event.KindMessage {
				return w.appendEvents(ctx, items)
			}
			if isGone && !lacks(own, e.ID()) {
				items = append(items, &logpb.ReplicationItem{Event: logpb.FromEvent(e.Event)})
			}
		}

		if err := w.appendEvents(ctx, items); err != nil {
			return err
		}
	}
}
