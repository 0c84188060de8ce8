package scenarios

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

func TestRehomeSaysWhoMustStayInAZone(t *testing.T) {
	cfg := worldtest.Config{
		Regions: []string{"eu-west", "eu-central", "us-east"},
		Zones:   map[string][]string{"eu": {"eu-central", "eu-west"}},
	}
	worldtest.Run(t, cfg, func(t *testing.T, w *worldtest.World) {
		ctx, home := t.Context(), w.Region("eu-west")
		home.SignIn("ann")
		room, err := home.SignIn("ben").Create(ctx, wire.Create{Kind: event.ConvRoom, Name: "plans", Zone: "eu"})
		require.NoError(t, err)

		operator, reason := home.Admin(), "ben is in room "+room.ID.String()+" of zone eu (eu-central, eu-west)"
		for _, isDry := range []bool{true, false} {
			_, err = operator.MoveCandidates(ctx, admin.RehomeRequest{User: "ben", To: "us-east", Dry: isDry})
			require.ErrorContains(t, err, reason)
		}
		all, err := operator.MoveCandidates(ctx, admin.RehomeRequest{From: "eu-west", To: "us-east", Dry: true})
		require.NoError(t, err)
		require.Equal(t, []string{"ann"}, all.People)
		require.Len(t, all.Refused, 1)
		require.Contains(t, all.Refused[0], reason)

		all, err = operator.MoveCandidates(ctx, admin.RehomeRequest{From: "eu-west", To: "eu-central", Dry: true})
		require.NoError(t, err)
		require.Equal(t, admin.MoveCandidates{People: []string{"ann", "ben"}}, all)
	})
}
