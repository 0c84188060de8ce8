package link

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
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

func TestALargeBatchIsSentInPiecesThatEachAdvanceThePosition(t *testing.T) {
	t.Parallel()
	row := func(n uint64, size int) *state.Row {
		return &state.Row{N: n, Change: &state.RecordChanged{Record: &logpb.UserHome{User: strings.Repeat("x", size)}}}
	}
	service := &Service{region: region.New(us, nil, nil)}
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
	} {
		var stream recordedRows
		batch := commitlog.Batch{Rows: c.rows, Upto: 20}
		require.NoError(t, service.sendBatch(&stream, &linkpb.ReadRequest{Region: eu}, 10, batch))
		require.Equal(t, c.want, stream.sent)
	}
}
