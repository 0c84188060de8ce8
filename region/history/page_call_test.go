package history_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
)

// readerRecorder is a shard that fails all queries, and reports in whose turn they would run.
type readerRecorder struct {
	shard.Client

	readers chan string
}

func (s readerRecorder) Query(_ context.Context, q shard.Query) error {
	if q.Reader() != "" {
		s.readers <- q.Reader()
	}
	return shard.ErrUnavailable
}

// linkTo leads to one other region.
type linkTo struct {
	peers.Links

	conn grpc.ClientConnInterface
}

func (l linkTo) Conn(string) (grpc.ClientConnInterface, error) { return l.conn, nil }

func TestUsersOfAnotherRegionTakeTurnsSeparately(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		recorder := readerRecorder{readers: make(chan string, 1)}
		calls, conn := regiontest.ServeCalls(t)
		region.New("eu-west", []shard.Shard{{Client: recorder}}, nil).ServeCalls(calls)
		us := region.New("us-east", nil, linkTo{conn: conn})

		q := history.Request{Purpose: history.ForPerson, AskedRegions: []string{"us-east"}}
		for _, user := range []string{"ann", "ben"} {
			_, err := us.History.AskForPage(shard.WithReader(t.Context(), user), "eu-west", event.NewRoom(), q)
			require.ErrorIs(t, err, shard.ErrUnavailable)
			require.Len(t, recorder.readers, 1)
			require.Equal(t, user, <-recorder.readers)
		}
	})
}
