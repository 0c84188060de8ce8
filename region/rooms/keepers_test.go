package rooms

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/internal/zones"
	"github.com/parley-chat/parley/region/peers"
)

// answeringRegions are the regions bb and cc, each with its answer to any query.
type answeringRegions struct {
	peers.Links

	answers map[string]*logpb.ListedRooms
}

func (a answeringRegions) Conn(region string) (grpc.ClientConnInterface, error) {
	return regiontest.Answer(func(context.Context, *logpb.RoomsQuery) (*logpb.ListedRooms, error) {
		return a.answers[region], nil
	})
}

func (answeringRegions) Names() []string { return []string{"bb", "cc"} }

// aa keeps a room that bb has had. It knows nothing of cc.
func TestAKeptRoomIsListedOnlyIfTheOtherCopiesConfirmIt(t *testing.T) {
	upTo := func(seq uint64) *logpb.ListedRooms {
		return &logpb.ListedRooms{Heads: []*logpb.Pos{{Origin: "bb.1", Seq: seq}}}
	}
	live := func(setting string) *logpb.ListedRooms {
		settings := &logpb.RoomSettings{Latest: []*logpb.RoomSetting{{Text: setting}}}
		return &logpb.ListedRooms{Rooms: []*logpb.ListedRoom{{Members: 1, Settings: settings}}}
	}
	silent := &logpb.ListedRooms{Incomplete: true}
	for name, c := range map[string]struct {
		bb, cc   *logpb.ListedRooms
		isListed bool
		inDoubt  []string
	}{
		"the same events":              {bb: upTo(5), isListed: true},
		"fewer events":                 {bb: upTo(4), isListed: true},
		"an unrelated region is down":  {bb: upTo(5), cc: silent, isListed: true},
		"a former replica is down":     {bb: silent, inDoubt: []string{"bb"}},
		"later events":                 {bb: upTo(6), inDoubt: []string{"bb"}},
		"someone has just joined":      {bb: upTo(5), cc: live(event.SettingPublic), inDoubt: []string{"cc"}},
		"it lives on as a private one": {bb: upTo(6), cc: live(event.SettingPrivate)},
	} {
		others := peers.New("aa", nil, answeringRegions{answers: map[string]*logpb.ListedRooms{"bb": c.bb, "cc": c.cc}})
		r := New(Config{
			Region: "aa",
			Peers:  others,
			Zones:  zones.New("aa", nil, others),
		})
		kept := &logpb.ListedRoom{Region: "aa", IsKept: true, Heads: upTo(5).GetHeads(), OtherRegions: []string{"bb"}}
		listed, unreachable := r.checkKeepers(t.Context(), logpb.RoomsQuery_PUBLIC, []*logpb.ListedRoom{kept}, nil)
		require.Equal(t, c.isListed, len(listed) == 1, name)
		require.Equal(t, c.inDoubt, unreachable, name)
	}
}
