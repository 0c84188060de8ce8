package files

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/region/shard"
)

func TestManyRegionsAreSurveyedLessOftenUnlessTheLinksChange(t *testing.T) {
	t.Parallel()
	var linked []string
	for i := range 31 {
		linked = append(linked, fmt.Sprintf("region-%d", i))
	}
	var asked atomic.Int64
	site := startSite(t, us, newFolder(t))
	site.cfg.Regions = func() []string { return linked }
	site.cfg.Conn = func(string) (grpc.ClientConnInterface, error) {
		asked.Add(1)
		return nil, shard.ErrUnavailable
	}
	s := newSweeper(site.Files)
	survey := func() int64 {
		s.watchRegions(t.Context())
		return asked.Swap(0)
	}

	require.EqualValues(t, 31, survey())
	s.surveyedAt = time.Now().Add(-settleInterval)
	require.Zero(t, survey(), "at the next tick")
	s.surveyedAt = time.Now().Add(-32 * surveyPause)
	require.EqualValues(t, 31, survey(), "after the pause")
	linked = linked[:4]
	require.EqualValues(t, 4, survey(), "after regions were removed")
	require.EqualValues(t, 4, survey(), "few regions are asked at every tick")
}
