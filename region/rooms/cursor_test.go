package rooms

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/internal/zones"
	"github.com/parley-chat/parley/region/peers"
)

// remoteRooms is a region that lists some rooms, and records the positions that it is sent.
type remoteRooms struct {
	peers.Links

	rooms []*logpb.ListedRoom
	sent  []string
}

func (r *remoteRooms) Conn(string) (grpc.ClientConnInterface, error) {
	return regiontest.Answer(r.list)
}

func (r *remoteRooms) list(_ context.Context, q *logpb.RoomsQuery) (*logpb.ListedRooms, error) {
	r.sent = append(r.sent, string(q.GetAfter()))
	page := &logpb.ListedRooms{}
	for _, room := range r.rooms {
		if string(room.GetPosition()) > string(q.GetAfter()) {
			page.Rooms = append(page.Rooms, room)
		}
	}
	return merge([]*logpb.ListedRooms{page}, int(q.GetLimit())), nil
}

func listed(name, zone string) *logpb.ListedRoom {
	return &logpb.ListedRoom{Conv: []byte(name), Position: []byte(name), Zone: zone}
}

func TestCursorKeepsAPinnedRoomsNameInItsZone(t *testing.T) {
	art, budget, tea := listed("art", ""), listed("budget", "us"), listed("tea", "")
	remote := &remoteRooms{rooms: []*logpb.ListedRoom{art, budget, tea, listed("zoo", "")}}
	r := New(Config{Region: "aa", Zones: zones.New("aa", nil, nil), Peers: peers.New("aa", nil, remote)})
	r.cfg.Zones.Set(map[string][]string{"eu": {"aa", "bb"}, "us": {"aa", "cc"}})

	c, err := parseCursor(cursor{}.advance([]*logpb.ListedRoom{art, budget, listed("layoffs", "eu")}).String())
	require.NoError(t, err)
	require.Equal(t, "layoffs", string(c.position))
	page, err := r.listIn(t.Context(), "cc", &logpb.RoomsQuery{After: c.position, Limit: 1}, c)
	require.NoError(t, err)
	require.Equal(t, []*logpb.ListedRoom{tea}, page.GetRooms())
	require.True(t, page.GetMore())
	require.Equal(t, []string{"art", "budget"}, remote.sent)
}

func TestMalformedCursorIsRefused(t *testing.T) {
	for _, text := range []string{"?", "dGVh.dGVh", "dGVh.?.eu"} {
		_, err := parseCursor(text)
		require.ErrorContains(t, err, "after: want", text)
	}
}
