package rooms

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/internal/zones"
	"github.com/parley-chat/parley/region/peers"
)

// answeringRegions are the regions bb and cc, each with its answer to any query.
type answeringRegions struct {
	Remote

	answers map[string]*logpb.ListedRooms
}

func (a answeringRegions) ListRooms(_ context.Context, region string, _ *logpb.RoomsQuery) (*logpb.ListedRooms, error) {
	return a.answers[region], nil
}

type linksToBBAndCC struct{ peers.Links }

func (linksToBBAndCC) Names() []string { return []string{"bb", "cc"} }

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
		others := peers.New("aa", nil, linksToBBAndCC{})
		r := New(Config{
			Region: "aa",
			Peers:  others,
			Zones:  zones.New("aa", nil, others),
			Remote: answeringRegions{answers: map[string]*logpb.ListedRooms{"bb": c.bb, "cc": c.cc}},
		})
		kept := &logpb.ListedRoom{Region: "aa", IsKept: true, Heads: upTo(5).GetHeads(), OtherRegions: []string{"bb"}}
		listed, unreachable := r.checkKeepers(t.Context(), logpb.RoomsQuery_PUBLIC, []*logpb.ListedRoom{kept}, nil)
		require.Equal(t, c.isListed, len(listed) == 1, name)
		require.Equal(t, c.inDoubt, unreachable, name)
	}
}
