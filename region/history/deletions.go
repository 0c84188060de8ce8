package history

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Another region may not have received a deletion yet that this region has.

// withOwnDeletions empties the events from other regions that this region knows to be deleted, and their edits.
func (h *History) withOwnDeletions(ctx context.Context, events []*event.Event) ([]*event.Event, error) {
	if len(events) == 0 {
		return events, nil
	}

	ids := idsOf(events)
	for _, e := range events {
		if e.Kind == event.KindEdit {
			ids = append(ids, e.Ref)
		}
	}
	isDeleted, err := h.deletedAmong(ctx, events[0].Conv, ids)
	if err != nil {
		return nil, err
	}

	for i, e := range events {
		isGone := isDeleted[e.ID()] || (e.Kind == event.KindEdit && isDeleted[e.Ref])
		if isGone && !e.ServerMade() && !e.IsRoomChange() {
			events[i] = e.Emptied()
		}
	}
	return events, nil
}

// dropDeletedPreviews is withOwnDeletions for the texts in the summaries of threads.
func (h *History) dropDeletedPreviews(ctx context.Context, conv event.Conv, threads []*logpb.ThreadView) error {
	previews := previewsIn(threads)
	var ids []event.ID
	for _, preview := range previews {
		ids = append(ids, logpb.ToID(preview.GetId()))
	}

	isDeleted, err := h.deletedAmong(ctx, conv, ids)
	for i, preview := range previews {
		if isDeleted[ids[i]] {
			preview.Text = ""
		}
	}
	return err
}

// deletedAmong says for each event whether this region has its deletion.
func (h *History) deletedAmong(ctx context.Context, conv event.Conv, ids []event.ID) (map[event.ID]bool, error) {
	isDeleted := make(map[event.ID]bool)
	for len(ids) > 0 {
		all, err := h.shards.Of(conv).ChangesOf(ctx, conv, ids, nil, "")
		if err != nil {
			return nil, err
		}

		for _, x := range all {
			isDeleted[x.Of] = x.IsDeleted
		}
		ids = ids[len(all):]
	}
	return isDeleted, nil
}
