package link

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/shard"
)

// silentShard is a shard whose position in another log has just been given up.
type silentShard struct{ shard.Shard }

func (silentShard) Query(_ context.Context, q shard.Query) error {
	return q.Receive(&querypb.AskReply{Link: &logpb.LinkPosition{}})
}

// A region that is to compare itself with another one, as after its upgrade, does so though nothing is said there.
func TestQuietLinkNoticesThatItHasToCompare(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		r := &reader{peer: &peer{name: "bb"}, region: region.New("aa", []shard.Shard{{Client: silentShard{}}}, nil)}
		reading, cancel := context.WithCancel(t.Context())
		defer cancel()
		r.sendPositions(reading, cancel, &logpb.LinkPosition{Origin: "bb.1", Row: 7})
		require.Error(t, reading.Err(), "the reading has ended")
	})
}
