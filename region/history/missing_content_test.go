package history_test

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
)

type emptyDatabase struct{ history.Database }

func (emptyDatabase) Contents(context.Context, event.Conv, []event.ID) (map[event.ID]history.Content, error) {
	return map[event.ID]history.Content{}, nil
}

func (d emptyDatabase) LeadingContents(
	ctx context.Context, conv event.Conv, ids []event.ID, _ int,
) (map[event.ID]history.Content, int, error) {
	found, err := d.Contents(ctx, conv, ids)
	return found, len(ids), err
}

func (emptyDatabase) ReportMissing(context.Context, int, event.Conv) {}

// regionsWithContent has two regions: bb, which returns one event per page, and cc, which returns all at once.
type regionsWithContent struct {
	peers.Links
	inBB     []*event.Event
	inCC     []*event.Event
	errOfCC  error
	isCCHung bool
}

func (*regionsWithContent) Names() []string { return []string{"bb", "cc"} }

func (*regionsWithContent) Info(string) peers.Info { return peers.Info{} }

func (r *regionsWithContent) Conn(at string) (grpc.ClientConnInterface, error) {
	return servePages(at, r.Page)
}

func (r *regionsWithContent) Page(ctx context.Context, at string, _ event.Conv, q history.Request) (history.Page, error) {
	if at == "cc" && r.isCCHung {
		<-ctx.Done()
		return history.Page{}, ctx.Err()
	}
	if at == "cc" {
		return history.Page{Events: r.inCC}, r.errOfCC
	}
	for _, e := range r.inBB {
		if e.Seq > q.After.Get(e.Origin) && e.Seq <= q.Upto.Get(e.Origin) {
			return history.Page{Events: []*event.Event{e}, More: true}, nil
		}
	}
	return history.Page{}, nil
}

func TestMissingContentComesFromOtherRegions(t *testing.T) {
	room := event.NewRoom()
	first := &event.Event{Conv: room, Origin: "aa.1", Seq: 1, Text: "first"}
	lost := &event.Event{Conv: room, Origin: "aa.1", Seq: 2, Stored: true}
	unwanted := &event.Event{Conv: room, Origin: "aa.1", Seq: 3, Text: "unwanted"}
	other := &event.Event{Conv: room, Origin: "bb.1", Seq: 7, Text: "other"}
	last := &event.Event{Conv: room, Origin: "aa.1", Seq: 4, Text: "last"}
	others := &regionsWithContent{inBB: []*event.Event{first, lost, unwanted, other, last}}
	h := region.New("aa", regiontest.Open(t, 1, nil), others).History
	h.SetDatabase(emptyDatabase{})
	want := map[event.ID]history.Content{first.ID(): {Stored: first}, other.ID(): {Stored: other}, last.ID(): {Stored: last}}

	found, err := h.Contents(t.Context(), room, []event.ID{last.ID(), other.ID(), lost.ID(), first.ID()})
	require.NoError(t, err, "all regions have responded")
	require.Equal(t, want, found)
	events, err := h.WithContent(t.Context(), []*event.Event{lost})
	require.NoError(t, err)
	require.Equal(t, event.KindLost, events[0].Kind)

	others.errOfCC = context.DeadlineExceeded
	found, err = h.Contents(t.Context(), room, []event.ID{first.ID(), other.ID(), last.ID()})
	require.NoError(t, err, "bb has them all")
	require.Equal(t, want, found)
	_, err = h.Contents(t.Context(), room, []event.ID{lost.ID()})
	require.ErrorIs(t, err, shard.ErrUnavailable, "cc may have it")
}

func TestDeletionInOneRegionHidesMissingContent(t *testing.T) {
	whole := &event.Event{Conv: event.NewRoom(), Origin: "aa.1", Seq: 1, Kind: event.KindMessage, Text: "secret"}
	others := &regionsWithContent{inBB: []*event.Event{whole.Emptied()}, inCC: []*event.Event{whole}}
	h := region.New("aa", regiontest.Open(t, 1, nil), others).History
	h.SetDatabase(emptyDatabase{})
	trimmed := whole.Emptied()
	trimmed.Stored = true
	events, err := h.WithContent(t.Context(), []*event.Event{trimmed})
	require.NoError(t, err)
	require.Equal(t, []*event.Event{whole.Emptied()}, events)
}

func TestSlowRegionDelaysALinkOnceAMinute(t *testing.T) {
	whole := &event.Event{Conv: event.NewRoom(), Origin: "aa.1", Seq: 1, Kind: event.KindMessage, Text: "found"}
	trimmed := whole.Emptied()
	trimmed.Stored = true
	others := &regionsWithContent{inBB: []*event.Event{whole}, isCCHung: true}
	h := region.New("aa", regiontest.Open(t, 1, nil), others).History
	h.SetDatabase(emptyDatabase{})

	clocktest.Bubble(t, func(t *testing.T) {
		for range 2 {
			start := time.Now()
			for range 10 {
				e, err := h.ForReplica(t.Context(), trimmed)
				require.NoError(t, err)
				require.Equal(t, "found", e.Text)
			}
			require.Equal(t, 2*time.Second, time.Since(start))
			time.Sleep(time.Minute) // virtual time
		}
	})
}

// databaseAt has nothing to copy once it has a row.
type databaseAt struct {
	history.Database
	row uint64
}

func (d databaseAt) IsCopying(_ context.Context, _ *logpb.Bootstrap, row uint64, _ event.Conv) (bool, error) {
	return d.row < row, nil
}

func TestDatabaseThatWasNeverRestoredMustLookForMissingContent(t *testing.T) {
	h := region.New("aa", regiontest.Open(t, 1, nil), nil).History
	h.SetDatabase(databaseAt{row: 7})

	_, err := h.IsIndependent(t.Context(), &state.View{NeedsReplica: true, MissingRow: 8})
	require.ErrorIs(t, err, shard.ErrUnavailable)

	isIndependent, err := h.IsIndependent(t.Context(), &state.View{NeedsReplica: true, MissingRow: 7})
	require.NoError(t, err)
	require.True(t, isIndependent)
}

type countingDatabase struct {
	emptyDatabase
	reads int
}

func (d *countingDatabase) Contents(ctx context.Context, conv event.Conv, ids []event.ID) (map[event.ID]history.Content, error) {
	d.reads++
	return d.emptyDatabase.Contents(ctx, conv, ids)
}

func (d *countingDatabase) LeadingContents(
	ctx context.Context, conv event.Conv, ids []event.ID, _ int,
) (map[event.ID]history.Content, int, error) {
	found, err := d.Contents(ctx, conv, ids)
	return found, len(ids), err
}

func TestCopyingAsMissingTakesOneReadAndIsLogged(t *testing.T) {
	var database countingDatabase
	var log strings.Builder
	h := region.New("aa", regiontest.Open(t, 1, nil), &regionsWithContent{errOfCC: context.DeadlineExceeded}).History
	h.SetDatabase(&database)
	h.SetLogger(slog.New(slog.NewTextHandler(&log, nil)))

	for range 3 {
		e, err := h.ForReplica(t.Context(), &event.Event{Conv: event.NewRoom(), Origin: "aa.1", Seq: 1, Stored: true})
		require.NoError(t, err)
		require.True(t, e.Stored)
	}
	require.Equal(t, 3, database.reads)
	require.Equal(t, 1, strings.Count(log.String(), "copying events without their content"))
}
