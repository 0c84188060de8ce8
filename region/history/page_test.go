package history_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/shard"
)

type unavailableDatabase struct{ history.Database }

func (unavailableDatabase) IsRestoring(context.Context, *logpb.Bootstrap) (bool, error) {
	return false, context.DeadlineExceeded
}

func TestOnlyABackfillNeedsTheDatabaseToConfirmLostEvents(t *testing.T) {
	r := newLateRegion(t, regiontest.Open(t, 1, nil)[0])
	view, _ := r.join("ann", 1)
	require.NoError(t, history.WriteBackfill(t.Context(), r.shard, view, history.Page{}))
	r.history.SetDatabase(unavailableDatabase{})

	q := history.Request{Query: history.Query{Upto: view.Head, Limit: 50}, AskedRegions: []string{"cc"}}
	_, err := r.history.Answer(t.Context(), view.ID, q)
	require.NoError(t, err)

	q.Purpose = history.ForBackfill
	_, err = r.history.Answer(t.Context(), view.ID, q)
	require.ErrorIs(t, err, shard.ErrUnavailable)
}

// interruptedShard calls beforePage before it reads a page.
type interruptedShard struct {
	shard.Client
	beforePage func()
}

func (s *interruptedShard) Query(ctx context.Context, q shard.Query) error {
	if q.Request().GetPage() != nil {
		s.beforePage()
	}
	return s.Client.Query(ctx, q)
}

func TestPageDoesNotRepeatEventsThatAreBackfilledMeanwhile(t *testing.T) {
	sh := &interruptedShard{Client: regiontest.Open(t, 1, nil)[0]}
	r := newLateRegion(t, shard.Shard{Client: sh})
	view, e := r.join("ann", 1)
	r.others.inBB = []*event.Event{e}
	sh.beforePage = func() { require.NoError(t, r.history.BackfillPage(t.Context(), r.shard, view)) }

	page, err := r.history.Page(t.Context(), view.ID, history.Query{Limit: 50})
	require.NoError(t, err)
	require.Len(t, page.Events, 1)
}
