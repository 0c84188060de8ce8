package scenarios

import (
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

func TestRoomChangesHaveAnEffectUnlessTheyMayConflict(t *testing.T) {
	worldtest.Run(t, worldtest.Config{Regions: []string{"aa", "bb"}}, func(t *testing.T, w *worldtest.World) {
		ctx, aa := t.Context(), w.Region("aa")
		ben, cyd := w.Region("bb").SignIn("ben"), aa.SignIn("cyd")
		ben.CreateRoom("other", cyd) // so that bb knows the home of cyd during a cut
		var effects sync.Map
		ann := w.Connect("ann", client.Config{
			URLs: aa.URLs(), Token: client.StaticToken(w.Token("ann", "aa")), Binary: true,
			Handlers: client.Handlers{Effect: func(e *event.Event, x *wire.Effect) { effects.Store(e, x) }},
		})
		room, seen := ann.CreateRoom("plans", ben, cyd), 0
		// settle returns the effects of the changes that ann has received since the last call.
		settle := func(step string) (got []*wire.Effect) {
			w.Heal()
			ann.Say(room, step)
			ben.WaitFor(room, step)
			ben.Say(room, step+" too")
			ann.WaitFor(room, step+" too")
			for _, e := range ann.Received()[seen:] {
				seen++
				if e.Kind != event.KindMessage {
					stored, _ := effects.Load(e)
					x, _ := stored.(*wire.Effect)
					got = append(got, x)
				}
			}
			return got
		}
		settle("created")
		joined := &wire.Effect{MemberCount: 3, Joined: []wire.Member{{User: "cyd", Home: "aa", Role: event.RoleMember}}}

		require.NoError(t, ann.Role(ctx, room, event.RoleOwner, "ben"))
		require.NoError(t, cyd.Remove(ctx, room, "cyd"))
		require.Equal(t, []*wire.Effect{{}, {MemberCount: 2}}, settle("left"))

		w.Cut("aa", "bb")
		require.NoError(t, ann.Add(ctx, room, "cyd"))
		require.NoError(t, ben.Add(ctx, room, "cyd"))
		require.Equal(t, []*wire.Effect{joined, joined}, settle("added twice"))

		w.Cut("aa", "bb")
		require.NoError(t, ben.Rename(ctx, room, "first"))
		require.NoError(t, ann.Rename(ctx, room, "second"))
		require.Equal(t, []*wire.Effect{{}, nil}, settle("renamed twice"))

		w.Cut("aa", "bb")
		ann.Say(room, "a message is no conflict")
		require.NoError(t, ben.Remove(ctx, room, "cyd"))
		require.Equal(t, []*wire.Effect{{MemberCount: 2}}, settle("removed"))

		w.Cut("aa", "bb")
		require.NoError(t, ann.Ban(ctx, room, "cyd"))
		require.NoError(t, ben.Add(ctx, room, "cyd"))
		got := append(settle("banned"), settle("undone")...)
		require.Greater(t, len(got), 2)
		require.Equal(t, make([]*wire.Effect, len(got)-1), got[1:], "the void join and its undos")
	})
}
