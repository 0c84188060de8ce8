package notify

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

func TestGroupIsTitledAfterItsOtherMembers(t *testing.T) {
	members := []event.Member{{User: "ann"}, {User: "ben"}, {User: "cid"}}
	names := map[string]string{"ann": "Zoe Ann", "ben": "Ben"}
	group := &state.View{ID: event.Group("ann", "ben", "cid"), DirectMembers: members}
	require.Equal(t, "cid, Zoe Ann", titleOf(group, "ben", names))
	require.Empty(t, titleOf(&state.View{ID: event.Direct("ann", "ben"), DirectMembers: members[:2]}, "ben", names))
}
