package edge

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/edge/internal/request"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

func TestFindSaysWhenStrangersMayHaveCrowdedOutContacts(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	rules := *n.server.rules.Load()
	rules.Directory = request.DirectoryContacts
	n.server.SetRules(rules)
	ann := n.named("ann", "")
	ann.room(n.named("zed", "John Smith"))
	var writing errgroup.Group
	for i, count := 0, 0; count <= 1_000; i++ { // more than a shard returns
		x := &logpb.Profile{User: fmt.Sprint("a", i), Name: "John", Words: []string{"john"}}
		if shards := len(n.server.region.Shards()); event.UserShard(x.GetUser(), shards) == event.UserShard("zed", shards) {
			count++
			writing.Go(func() error { return n.server.region.Directory.SetProfile(t.Context(), x) })
		}
	}
	require.NoError(t, writing.Wait())
	find := func(text string) *wire.Profiles {
		ann.send(&wire.Find{ID: 91, Text: text, Limit: 8})
		return answer[*wire.Profiles](ann, 91)
	}
	require.True(t, find("john").Incomplete)
	found := find("john sm")
	require.False(t, found.Incomplete)
	require.Len(t, found.Users, 1)
}
