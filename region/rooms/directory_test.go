package rooms

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

func TestSearchIsCutShortIfAnyPartOfItIs(t *testing.T) {
	require.True(t, merge([]*logpb.ListedRooms{{IsCutShort: true}, {}}, 1).GetIsCutShort())
	require.False(t, merge([]*logpb.ListedRooms{{Incomplete: true}, {}}, 1).GetIsCutShort())
}
