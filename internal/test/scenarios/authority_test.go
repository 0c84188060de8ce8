package scenarios

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

// bb has no replica of the rooms, so only its position in the log of aa says that it knew of the owners' work. The time
// is virtual, and each round meets the links' heartbeat at another point.
func TestWorkStandsWhenItsAuthorIsDeactivatedSoonAfterward(t *testing.T) {
	run(t, worldtest.Config{Regions: twoRegions.Regions, Delay: 80 * time.Millisecond}, func(t *testing.T, w *world) {
		w.aa.user("a9")
		var rooms []event.Conv
		for i := range 4 {
			name := fmt.Sprint("a", i)
			owner := w.aa.user(name)
			rooms = append(rooms, owner.CreateRoom(name))
			phase := time.Now().Truncate(time.Second).Add(time.Second + time.Duration(i)*time.Second/4)
			time.Sleep(time.Until(phase)) // virtual time
			require.NoError(t, owner.Add(w.ctx, rooms[i], "a9"))
			time.Sleep(400 * time.Millisecond) // virtual time
			require.NoError(t, w.bb.Accounts.Deactivate(w.ctx, name, time.Now()))
		}
		w.WaitLinked()
		for i, room := range rooms {
			page, err := w.aa.nodes.Admin().Members(w.ctx, admin.MembersRequest{Room: room.String()})
			require.NoError(t, err)
			require.Contains(t, page.Members, admin.Member{User: "a9", Home: "aa", Role: event.RoleOwner}, "round %d", i)
		}
	})
}

func TestAllRegionsListTheSameBansOfAnEmptyRoom(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		first, last := w.aa.user("a0"), w.bb.user("b0")
		room := first.CreateRoom("tea", last)
		require.NoError(t, first.Remove(w.ctx, room, "a0"))
		w.WaitLinked()
		require.NoError(t, last.Remove(w.ctx, room, "b0"))
		w.WaitLinked()
		_, err := w.aa.nodes.Admin().Ban(w.ctx, room.String(), "a0")
		require.NoError(t, err)
		for _, s := range w.sites {
			page, err := s.nodes.Admin().Bans(w.ctx, admin.MembersRequest{Room: room.String()})
			require.NoError(t, err)
			require.Len(t, page.Bans, 1, s.Name())
		}
	})
}
