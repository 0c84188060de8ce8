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

func TestDeclinedReceiptsStillArriveFromSelfAndOneToOne(t *testing.T) {
	worldtest.Run(t, worldtest.Config{Regions: []string{"aa", "bb"}}, func(t *testing.T, w *worldtest.World) {
		home := w.Region("aa")
		ann, ben, cyd := home.SignIn("ann"), home.SignIn("ben"), home.SignIn("cyd")
		type device struct {
			*worldtest.User
			hasMark func(conv event.Conv, from string) bool
		}
		connect := func(cfg client.Config) device {
			var marks sync.Map
			cfg.Token = client.StaticToken(w.Token("ann", "aa"))
			cfg.Handlers.Notice = func(f wire.ServerFrame) {
				if m, ok := f.(*wire.MarkNotice); ok {
					marks.Store(m.Conv.String()+m.From, true)
				}
			}
			u := w.Connect("ann", cfg)
			_, err := u.Connected(t.Context())
			require.NoError(t, err)
			return device{u, func(conv event.Conv, from string) bool { _, ok := marks.Load(conv.String() + from); return ok }}
		}
		wanting := connect(client.Config{URLs: home.URLs()})
		local := connect(client.Config{URLs: home.URLs(), NoRoomReceipts: true})
		group, err := ann.Create(t.Context(), wire.Create{Kind: event.ConvGroup, Members: []string{"ben", "cyd"}})
		require.NoError(t, err)
		direct, err := ann.Create(t.Context(), wire.Create{Kind: event.ConvDM, Members: []string{"ben"}})
		require.NoError(t, err)
		relayed := connect(client.Config{URLs: w.Region("bb").URLs(), NoRoomReceipts: true, Binary: true})

		for _, conv := range []event.Conv{ann.CreateRoom("plans", ben, cyd), group.ID, direct.ID} {
			id := ann.Say(conv, "read this")
			for _, u := range []*worldtest.User{ben, ann} {
				u.WaitFor(conv, "read this")
				require.NoError(t, u.Mark(conv, event.Cursor(nil).With(id.Origin, id.Seq)))
				w.Eventually("the mark arrives", func() bool { return wanting.hasMark(conv, u.Name) })
			}

			ann.Say(conv, "done")
			for _, d := range []device{local, relayed} {
				d.WaitFor(conv, "done")
				require.True(t, d.hasMark(conv, "ann"))
				require.Equal(t, conv == direct.ID, d.hasMark(conv, "ben"))
			}
		}
	})
}
