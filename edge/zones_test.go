package edge

import (
	"bytes"
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
)

// startInZones starts a node whose region is in the zones east and us.
func startInZones(t *testing.T) *node {
	t.Helper()
	return start(t, func(cfg *Config) {
		cfg.Region.Zones.Set(map[string][]string{"east": {"us-east"}, "us": {"us-east", "us-west"}})
	})
}

// pinned creates a room in a zone.
func (p *peer) pinned(zone, key string) event.Conv {
	p.t.Helper()
	p.id++
	p.send(&wire.Create{ID: p.id, Kind: event.ConvRoom, Zone: zone, Key: key})
	c := answer[*wire.Conversation](p, p.id)
	require.Equal(p.t, zone, c.Zone)
	return c.ID
}

// refusalOf sends a request, and returns the code and the message of its error.
func (p *peer) refusalOf(f wire.ClientFrame) string {
	p.t.Helper()
	p.send(f)
	e := answer[*wire.Error](p, f.RequestID())
	return e.Code + ": " + e.Message
}

func TestRoomIsPinnedToAZoneOfItsRegion(t *testing.T) {
	t.Parallel()
	n := startInZones(t)
	ann, welcome := n.connect("ann")
	require.Equal(t, []string{"east", "us"}, welcome.Zones)
	room := ann.pinned("us", "k")
	_, welcome = n.connect("ann")
	require.Equal(t, "us", welcome.Conversations[0].Zone)
	require.Equal(t, room, ann.pinned("us", "k"))
	require.NotEqual(t, room, ann.pinned("east", "k"))
	require.NotEqual(t, room, ann.pinned("", "k"))

	require.Equal(t, "forbidden: You can't create a room in the eu zone because your region, us-east, doesn't store rooms for that zone.",
		ann.refusalOf(&wire.Create{ID: 90, Kind: event.ConvRoom, Zone: "eu"}))
	require.Contains(t, ann.refusalOf(&wire.Create{ID: 91, Kind: event.ConvRoom, Zone: "EU"}), "bad_request: zone: ")
	require.Contains(t, ann.refusalOf(&wire.Create{ID: 92, Kind: event.ConvDM, Members: []string{"ann"}, Zone: "us"}), "bad_request: zone: ")

	_, err := n.server.region.Homes.AssignHome(t.Context(), "eve", "eu-west")
	require.NoError(t, err)
	const outside = "forbidden: eve can't join this room. It's stored only in the us zone, and their home region, eu-west, can't store it."
	require.Equal(t, outside, ann.refusalOf(&wire.Add{ID: 93, Conv: room, Users: []string{"eve"}}))
	require.Equal(t, outside, ann.refusalOf(&wire.Create{ID: 94, Kind: event.ConvRoom, Members: []string{"eve"}, Zone: "us"}))
}

func TestMessageIsForwardedOnlyWithinItsRegions(t *testing.T) {
	t.Parallel()
	ann, _ := startInZones(t).connect("ann")
	anywhere, us, east := ann.pinned("", ""), ann.pinned("us", ""), ann.pinned("east", "")
	widestFirst := []event.Conv{anywhere, us, east}
	for i, from := range widestFirst {
		original := wire.Original{Conv: from, Ref: answer[*wire.Sent](ann, ann.say(from, "hi")).ID}
		for j, to := range widestFirst {
			ann.id++
			f := &wire.Send{ID: ann.id, Conv: to, Key: from.String(), Kind: event.KindMessage, Text: "hi", Forward: original}
			if j < i {
				require.Contains(t, ann.refusalOf(f), "forbidden: This message is stored only in the ")
				continue
			}
			ann.send(f)
			answer[*wire.Sent](ann, f.ID)
		}
	}
}

func TestRoomIsReadOnlyWhileItsRegionDoesNotHoldTheZone(t *testing.T) {
	t.Parallel()
	n := startInZones(t)
	ann, _ := n.connect("ann")
	room := ann.pinned("us", "")
	n.server.region.Zones.Set(nil)
	const readOnly = "unavailable: This room is read-only for now, because your region no longer stores rooms of the us zone."
	require.Equal(t, readOnly, ann.refusalOf(&wire.Send{ID: 90, Conv: room, Key: "k", Kind: event.KindMessage, Text: "hi"}))
	require.Equal(t, readOnly, ann.refusalOf(&wire.Topic{ID: 91, Conv: room, Topic: "hi"}))
	ann.send(&wire.History{ID: 92, Conv: room, Limit: 10})
	require.Len(t, answer[*wire.Page](ann, 92).Events, 1)
	ann.send(&wire.Remove{ID: 93, Conv: room, Users: []string{"ann"}})
	answer[*wire.OK](ann, 93)
}

// lostHome is the region eu-west, which is lost.
type lostHome struct{ peers.Links }

func (lostHome) Names() []string        { return []string{"eu-west"} }
func (lostHome) Info(string) peers.Info { return peers.Info{} }

func (lostHome) Conn(string) (grpc.ClientConnInterface, error) { return nil, shard.ErrUnavailable }

// Clients keep the room and their unsent messages, as they would not after not_found.
func TestPinnedRoomIsUnavailableOnAStandbyOutsideItsZone(t *testing.T) {
	t.Parallel()
	n := start(t, func(cfg *Config) {
		r := region.New("us-east", cfg.Region.Shards(), lostHome{})
		cfg.Region = r
		_, err := r.Shards()[0].Execute(t.Context(), &logpb.Command{Failover: &logpb.Failover{Region: "eu-west", Active: true}})
		require.NoError(t, err)
		for _, shard := range r.Shards() {
			_, err = shard.Execute(t.Context(), &logpb.Command{
				RegisterUser: &logpb.UserHome{User: "eve", Home: "eu-west", NextHome: "us-east", Moves: 1},
			})
			require.NoError(t, err)
		}
		require.NoError(t, r.Homes.RegisterLocally(t.Context(), "ann"))
	})
	require.Eventually(t, func() bool { return len(n.server.region.Failovers.Lost()) > 0 }, time.Minute, 50*time.Millisecond)
	const notOnStandby = "This room is unavailable while your home region is down, because it's stored only in its zone."
	room := event.PinnedRoom("eve", "", "eu")
	for user, want := range map[string]string{"eve": "unavailable: " + notOnStandby, "ann": "not_found: "} {
		p, _ := n.connect(user, wire.ConvCursor{Conv: room, Cursor: event.Cursor{{Origin: "eu-west.1", Seq: 1}}})
		e := next[*wire.Error](p)
		require.Equal(t, room, e.Conv)
		require.Contains(t, e.Code+": "+e.Message, want)
		require.Contains(t, p.refusalOf(&wire.Send{ID: 90, Conv: room, Key: "k", Kind: event.KindMessage, Text: "hi"}), want)
		require.Contains(t, p.refusalOf(&wire.History{ID: 91, Conv: room, Limit: 10}), want)
		require.Contains(t, p.refusalOf(&wire.Join{ID: 92, Invitation: invitationTo(room)}), want)
	}
}

// mentionCounter is a shard that counts the commands that contain a room's ID.
type mentionCounter struct {
	shard.Shard

	room     event.Conv
	mentions *atomic.Int32
}

func (s mentionCounter) count(command *logpb.Command) {
	if encoded, _ := command.MarshalVT(); bytes.Contains(encoded, s.room[:]) {
		s.mentions.Add(1)
	}
}

func (s mentionCounter) Append(ctx context.Context, command *logpb.Command, onResult commitlog.ResultFunc) error {
	s.count(command)
	return s.Shard.Append(ctx, command, onResult)
}

func (s mentionCounter) AppendSync(ctx context.Context, command *logpb.Command) (state.Result, error) {
	s.count(command)
	return s.Shard.AppendSync(ctx, command)
}

// startCountingMentions starts a node, and counts the commands to its log that contain a room's ID.
func startCountingMentions(t *testing.T, room event.Conv) (*node, *atomic.Int32) {
	t.Helper()
	var mentions atomic.Int32
	return start(t, func(cfg *Config) {
		var shards []shard.Shard
		for _, s := range cfg.Region.Shards() {
			shards = append(shards, shard.Shard{Client: mentionCounter{s, room, &mentions}})
		}
		cfg.Region = region.New("us-east", shards, nil)
	}), &mentions
}

// The log stores a command before it refuses it. The session has no hub that would know the user's rooms.
func TestRequestsAboutAnAbsentPinnedRoomStayOutOfTheLog(t *testing.T) {
	t.Parallel()
	room := event.PinnedRoom("eve", "", "eu")
	n, mentions := startCountingMentions(t, room)
	n.connect("ben")
	ann := n.greet("ann", wire.Hello{RequestsOnly: true})
	next[*wire.Welcome](ann)

	message, ben := event.ID{Origin: "eu-west.1", Seq: 2}, []string{"ben"}
	for _, f := range []wire.ClientFrame{
		&wire.Send{ID: 9, Conv: room, Key: "k", Kind: event.KindMessage, Text: "hi"},
		&wire.Topic{ID: 9, Conv: room, Topic: "hi"},
		&wire.Rename{ID: 9, Conv: room, Name: "hi"},
		&wire.Configure{ID: 9, Conv: room, Archived: new(true)},
		&wire.DeleteRoom{ID: 9, Conv: room},
		&wire.Add{ID: 9, Conv: room, Users: ben},
		&wire.Remove{ID: 9, Conv: room, Users: ben},
		&wire.Remove{ID: 9, Conv: room, Users: []string{"ann"}},
		&wire.Role{ID: 9, Conv: room, Users: ben, Role: event.RoleOwner},
		&wire.Ban{ID: 9, Conv: room, User: "ben"},
		&wire.Unban{ID: 9, Conv: room, User: "ben"},
		&wire.Block{ID: 9, Conv: room},
		&wire.Unblock{ID: 9, Conv: room},
		&wire.Pin{ID: 9, Conv: room, Ref: message},
		&wire.Unpin{ID: 9, Conv: room, Ref: message},
		&wire.Report{ID: 9, Conv: room, Ref: message, Reason: event.ReasonSpam},
		&wire.ReportCall{ID: 9, Conv: room, Call: "c", State: wire.CallStarted},
		&wire.UpdateThread{ID: 9, Conv: room, Root: message, Follow: new(true)},
		&wire.AddRecords{ID: 9, Conv: room, Records: []string{"record"}},
		&wire.RevokeBot{ID: 9, Conv: room, User: "ben:monitor"},
		&wire.Notify{ID: 9, Conv: room, Level: wire.LevelNone},
		&wire.Invite{ID: 9, Conv: room, Uses: 1},
		&wire.Uninvite{ID: 9, Conv: room, Token: invitationTo(room)},
		&wire.Join{ID: 9, Invitation: invitationTo(room)},
		&wire.JoinRoom{ID: 9, Conv: room},
	} {
		assert.Contains(t, ann.refusalOf(f), "not_found: ", f.Type())
		assert.Zero(t, mentions.Swap(0), f.Type())
	}

	ann.send(&wire.Notify{ID: 10, Conv: room, Ref: message, Saved: new(false)}) // a former member can remove a bookmark
	answer[*wire.Notifications](ann, 10)
}

func TestReadMarkInAnAbsentPinnedRoomStaysOutOfTheLog(t *testing.T) {
	t.Parallel()
	absent := event.PinnedRoom("eve", "k", "eu")
	n, mentions := startCountingMentions(t, absent)
	n.server.region.Zones.Set(map[string][]string{"us": {"us-east"}})
	phone, _ := n.connect("ann")
	key := "k"
	for event.PinnedRoom("ann", key, "us").Shard(2) != absent.Shard(2) { // a shard gets its marks in order
		key += "k"
	}
	present := phone.pinned("us", key)
	said := answer[*wire.Sent](phone, phone.say(present, "hi")).ID
	upto := event.Cursor{}.With(said.Origin, said.Seq)

	script := n.greet("ann", wire.Hello{RequestsOnly: true})
	script.send(&wire.Mark{Conv: absent, Upto: upto})
	script.send(&wire.Mark{Conv: present, Upto: upto})
	require.Equal(t, present, phone.nextMark().Conv)
	require.Zero(t, mentions.Load())
}

// stumblingShard fails the first query for the zone of a room.
type stumblingShard struct {
	shard.Shard

	hasFailed *atomic.Bool
}

func (s stumblingShard) Query(ctx context.Context, q shard.Query) error {
	if r := q.Request(); r.GetConversation() != nil && r.GetMember() == "" && !s.hasFailed.Swap(true) {
		return shard.ErrUnavailable
	}
	return s.Shard.Query(ctx, q)
}

func TestReadMarkOutlastsAFailedLookupOfItsZone(t *testing.T) {
	t.Parallel()
	var hasFailed atomic.Bool
	n := start(t, func(cfg *Config) {
		var shards []shard.Shard
		for _, s := range cfg.Region.Shards() {
			shards = append(shards, shard.Shard{Client: stumblingShard{s, &hasFailed}})
		}
		cfg.Region = region.New("us-east", shards, nil)
		cfg.Region.Zones.Set(map[string][]string{"us": {"us-east"}})
	})
	phone, _ := n.connect("ann")
	room := phone.pinned("us", "k")
	message := &logpb.Event{Conv: room[:], From: "ann", Key: "k", Kind: event.KindMessage, Text: "hi"}
	said, err := n.log.Set.Of(room).Execute(t.Context(), &logpb.Command{PostEvent: message}) // without a lookup
	require.NoError(t, err)
	require.False(t, hasFailed.Load())

	upto := event.Cursor{}.With(said.ID.Origin, said.ID.Seq)
	n.greet("ann", wire.Hello{RequestsOnly: true}).send(&wire.Mark{Conv: room, Upto: upto})
	require.Equal(t, upto, phone.nextMark().Upto)
	require.True(t, hasFailed.Load())
}

// nextMark returns the next read mark, and skips frames before it.
func (p *peer) nextMark() *wire.MarkNotice {
	p.t.Helper()
	for {
		if mark, isMark := p.read().(*wire.MarkNotice); isMark {
			return mark
		}
	}
}
