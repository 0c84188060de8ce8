package link

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// recordedRows is a stream that records the start, the end and the number of items of each message.
type recordedRows struct {
	linkpb.Region_ReadServer

	sent [][3]uint64
}

func (*recordedRows) Context() context.Context { return context.Background() }

func (r *recordedRows) Send(rows *linkpb.Rows) error {
	r.sent = append(r.sent, [3]uint64{rows.GetAfter(), rows.GetUpto(), uint64(len(rows.GetItems()))})
	return nil
}

type slowDatabase struct{ history.Database }

func (slowDatabase) Contents(_ context.Context, _ event.Conv, ids []event.ID) (map[event.ID]history.Content, error) {
	time.Sleep(maxRowsTime / 2) // virtual time
	return map[event.ID]history.Content{ids[0]: {Stored: &event.Event{Text: "old"}}}, nil
}

func (db slowDatabase) LeadingContents(
	ctx context.Context, conv event.Conv, ids []event.ID, _ int,
) (map[event.ID]history.Content, int, error) {
	found, err := db.Contents(ctx, conv, ids)
	return found, len(ids), err
}

func TestALargeOrSlowBatchIsSentInPiecesThatEachAdvanceThePosition(t *testing.T) {
	row := func(n uint64, size int) *state.Row {
		return &state.Row{N: n, Change: &state.RecordChanged{Record: &logpb.UserHome{User: strings.Repeat("x", size)}}}
	}
	trimmed := func(n uint64) *state.Row {
		return &state.Row{N: n, Change: &state.EventAdded{Event: &event.Event{Origin: "aa.1", Seq: n, Stored: true}}}
	}
	service := &Service{region: region.New(us, nil, nil)}
	service.region.History.SetDatabase(slowDatabase{})
	for _, c := range []struct {
		rows []*state.Row
		want [][3]uint64
	}{
		{nil, [][3]uint64{{10, 20, 0}}},
		{[]*state.Row{row(11, 100), row(13, 100)}, [][3]uint64{{10, 20, 2}}},
		{[]*state.Row{row(11, 2*maxRowsBytes)}, [][3]uint64{{10, 20, 1}}},
		{
			[]*state.Row{row(11, maxRowsBytes/2), row(13, maxRowsBytes/2), row(15, 100)},
			[][3]uint64{{10, 13, 2}, {13, 20, 1}},
		},
		{[]*state.Row{trimmed(11), trimmed(13), trimmed(15)}, [][3]uint64{{10, 13, 2}, {13, 20, 1}}},
	} {
		var stream recordedRows
		batch := commitlog.Batch{Rows: c.rows, Upto: 20}
		clocktest.Bubble(t, func(t *testing.T) {
			require.NoError(t, service.sendBatch(&stream, &linkpb.ReadRequest{Region: eu}, 10, batch))
		})
		require.Equal(t, c.want, stream.sent)
	}
}
