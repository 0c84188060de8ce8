package region

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
)

// unknownRegions stands in for other regions that are never asked.
type unknownRegions struct{ peers.Links }

func TestBackgroundWorkThatKeepsFailingWarnsOnce(t *testing.T) {
	r := New("aa", []shard.Shard{{Client: regiontest.Leaderless{}}}, unknownRegions{})
	alwaysLeads := func(context.Context, int) (<-chan struct{}, error) { return make(chan struct{}), nil }
	for message, work := range map[string]func(context.Context, *job.Runner){
		"cannot backfill": r.History.Backfill, "cannot prepare the standby": r.Standby.Prepare,
	} {
		clocktest.Bubble(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute) // virtual time
			defer cancel()
			var out strings.Builder
			work(ctx, &job.Runner{Leadership: alwaysLeads, Logger: slog.New(slog.NewTextHandler(&out, nil))})
			require.Equal(t, 1, strings.Count(out.String(), `level=WARN msg="`+message), out.String())
		})
	}
}
