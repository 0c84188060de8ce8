package edge

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/internal/request"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

func TestFindSearchesAllMembersOfAConversation(t *testing.T) {
	t.Parallel()
	for _, crowd := range []int{250, 1100} { // the larger room is searched through the index
		t.Run(fmt.Sprint(crowd), func(t *testing.T) {
			t.Parallel()
			n := start(t, nil)
			rules := *n.server.rules.Load()
			rules.Directory = request.DirectoryNone
			n.server.SetRules(rules)
			ann := n.named("ann", "")
			outsider := n.named("out", "Alex Kim")
			conv := ann.room(n.named("alex", "Alex Weber"), n.named("zkim", "Alex Kim"), n.named("zt", "田中 太郎"),
				n.named("zm", "김민준"), n.named("za", "أَحْمَد علي"), n.named("zy", "ヤマダ"))
			addCrowd(t, n, conv, crowd)

			for text, want := range map[string][]string{
				"alex kim": {"zkim"}, "Alex": {"alex", "zkim"}, "田中": {"zt"}, "太郎": {"zt"}, "田中太郎": {"zt"},
				"中田": nil, "민준": {"zm"}, "احمد": {"za"}, "ﾔﾏﾀﾞ": {"zy"}, "out": nil, "!": nil,
			} {
				found := ann.findIn(conv, text, 8)
				require.Equal(t, conv, found.Conv, text)
				require.False(t, found.Incomplete, text)
				var users []string
				for i, p := range found.Users {
					users = append(users, p.User)
					require.Equal(t, p.User, found.Members[i].User)
				}
				require.Equal(t, want, users, text)
			}
			require.Equal(t, event.RoleOwner, ann.findIn(conv, "ann", 8).Members[0].Role)
			require.True(t, ann.findIn(conv, "alex", 1).Incomplete)

			outsider.send(&wire.Find{ID: 91, Text: "alex", Limit: 8, Conv: conv})
			require.Equal(t, wire.CodeNotFound, answer[*wire.Error](outsider, 91).Code)
		})
	}
}

// addCrowd adds members whose usernames sort before z.
func addCrowd(t *testing.T, n *node, conv event.Conv, count int) {
	t.Helper()
	members := make([]*logpb.Member, count)
	for i := range members {
		members[i] = &logpb.Member{User: fmt.Sprint("m", i), Home: "us-east", Role: event.RoleMember}
	}
	for some := range slices.Chunk(members, 250) {
		change := &logpb.ConversationChange{Conv: conv[:], By: "ann", Members: some}
		_, err := n.server.region.ShardOf(conv).Execute(t.Context(), &logpb.Command{AddMembers: change})
		require.NoError(t, err)
	}
}

// findIn searches the members of a conversation, and skips the frames that announce new ones.
func (p *peer) findIn(conv event.Conv, text string, limit int) *wire.Profiles {
	p.send(&wire.Find{ID: 91, Text: text, Limit: limit, Conv: conv})
	for {
		switch f := p.read().(type) {
		case *wire.Profiles:
			return f
		case *wire.Error:
			require.Fail(p.t, f.Message)
		}
	}
}
