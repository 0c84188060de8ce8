package invitations

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/internal/zones"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
)

// Users who join at the same time share few events. The uses of the invitation are still counted exactly, and each user
// gets their own answer.
func TestJoinsShareEvents(t *testing.T) {
	for name, test := range map[string]struct {
		users, uses, maxEvents int
		interval               time.Duration
	}{
		"all at once":        {users: 600, uses: 600, maxEvents: 5},
		"one after another":  {users: 300, uses: 300, maxEvents: 40, interval: time.Millisecond},
		"more than may join": {users: 40, uses: 25, maxEvents: 5},
	} {
		t.Run(name, func(t *testing.T) {
			clocktest.Bubble(t, func(t *testing.T) {
				sh, room := regiontest.Open(t, 1, nil)[0], event.NewRoom()
				shards := shard.Set{sh}
				none := peers.New("aa", shards, nil)
				r := New("aa", shards, none, zones.New("aa", shards, none))
				_, err := sh.Execute(t.Context(), &logpb.Command{CreateConversation: &logpb.ConversationChange{
					Conv:    room[:],
					By:      "host",
					Kind:    event.ConvRoom,
					Members: []*logpb.Member{{User: "host", Home: "aa"}},
				}})
				require.NoError(t, err)
				x := &logpb.Invitation{
					Conv:    room[:],
					Secret:  "s",
					By:      "host",
					Uses:    uint32(test.uses),
					Expires: time.Now().Add(time.Hour).UnixMilli(),
				}
				require.NoError(t, r.Change(t.Context(), "aa", &logpb.InvitationChange{Invitation: x}))

				var joining sync.WaitGroup
				var joined atomic.Int32
				errs := make([]error, test.users)
				for i := range errs {
					joining.Go(func() {
						member := &logpb.Member{User: fmt.Sprintf("%064d", i), Home: "aa"} // the longest names
						errs[i] = r.Change(t.Context(), "aa", &logpb.InvitationChange{Invitation: x, Joins: member})
						if errs[i] == nil {
							joined.Add(1)
						}
					})
					time.Sleep(test.interval) // virtual time
				}
				joining.Wait()
				time.Sleep(maxJoinPause) // virtual time
				require.EqualValues(t, test.uses, joined.Load())
				for i, err := range errs {
					view, viewErr := sh.View(t.Context(), room, fmt.Sprintf("%064d", i))
					require.NoError(t, viewErr)
					require.Equal(t, err == nil, view != nil, "the answer is true")
					if err != nil {
						require.ErrorContains(t, err, "invite link has expired")
					}
				}
				view, err := sh.View(t.Context(), room, "host")
				require.NoError(t, err)
				require.LessOrEqual(t, int(view.Head[0].Seq)-1, test.maxEvents)
				r.joins.mu.Lock()
				defer r.joins.mu.Unlock()
				require.Empty(t, r.joins.queues)
			})
		})
	}
}
