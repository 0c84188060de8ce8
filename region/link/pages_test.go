package link

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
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

func TestUsersOfAnotherRegionTakeTurnsSeparately(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := startDetourWorld(t, "us-east", "eu-west")
		recorder := readerRecorder{readers: make(chan string, 1)}
		eu := w.nodes["eu-west"]
		synctest.Wait()
		eu.service.region = region.New("eu-west", []shard.Shard{{Client: recorder}}, eu.Links)

		q := history.Request{Purpose: history.ForPerson, AskedRegions: []string{"us-east"}}
		for _, user := range []string{"ann", "ben"} {
			_, err := w.nodes["us-east"].Page(shard.WithReader(t.Context(), user), "eu-west", event.NewRoom(), q)
			require.ErrorIs(t, err, shard.ErrUnavailable)
			require.Len(t, recorder.readers, 1)
			require.Equal(t, user, <-recorder.readers)
		}
	})
}
