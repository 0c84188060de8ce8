package client

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

func TestPublicRoomIsFoundJoinedAndConfigured(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		p, _ := s.welcome(wire.Welcome{})
		room := wire.Room{ID: event.Conv{0xaa}, Name: "Tea", MemberCount: 2}
		go func() {
			list := next[*wire.ListRooms](p)
			assert.Equal(t, "tea", list.Query)
			p.send(&wire.Rooms{Re: list.ID, Rooms: []wire.Room{room}})
			join := next[*wire.JoinRoom](p)
			p.send(&wire.Conversation{Re: join.ID, ID: join.Conv, Kind: event.ConvRoom, Public: true})
			configure := next[*wire.Configure](p)
			assert.Equal(t, wire.Configure{ID: configure.ID, Conv: room.ID, Archived: new(false)}, *configure)
			p.send(&wire.OK{Re: configure.ID})
			p.send(&wire.Error{Re: next[*wire.DeleteRoom](p).ID, Code: wire.CodeForbidden, Message: "Only owners."})
		}()
		page, err := c.Rooms(t.Context(), wire.ListRooms{Query: "tea"})
		require.NoError(t, err)
		require.Equal(t, []wire.Room{room}, page.Rooms)
		joined, err := c.JoinRoom(t.Context(), room.ID)
		require.NoError(t, err)
		require.Equal(t, room.ID, joined.ID)
		require.NoError(t, c.Configure(t.Context(), wire.Configure{Conv: room.ID, Archived: new(false)}))
		var refusal *wire.Error
		require.ErrorAs(t, c.DeleteRoom(t.Context(), room.ID), &refusal)
		require.Equal(t, wire.CodeForbidden, refusal.Code)
	})
}

func TestLateAnswerToAJoinThatWasGivenUpAnnouncesTheRoom(t *testing.T) {
	room := event.Conv{0xaa}
	var announced []event.Cursor
	watch := func(cfg *Config) {
		cfg.Handlers.Conversation = func(info *wire.Conversation) { announced = append(announced, info.Head) }
	}
	play(t, watch, func(t *testing.T, s *server, c *Client, r *record) {
		welcome := listing(about(room, nil))
		welcome.User = "alice"
		p, _ := s.welcome(welcome)
		leave := ev(room, east, 1)
		leave.Kind, leave.Text = event.KindLeave, "alice"
		p.send(frames(leave)...)
		p.send(&wire.Error{Re: next[*wire.Info](p).ID, Code: wire.CodeNotFound, Message: "conv: not a member"})

		ctx, giveUp := context.WithCancel(t.Context())
		result := make(chan error)
		go func() {
			_, err := c.JoinRoom(ctx, room)
			result <- err
		}()
		join := next[*wire.JoinRoom](p)
		giveUp()
		require.ErrorIs(t, <-result, ErrUnanswered)

		answer := about(room, cursor(0, 9))
		answer.Re = join.ID
		p.send(answer)
		p.send(frames(ev(room, east, 10))...)
		synctest.Wait()
		require.Empty(t, r.kinds())
		require.Equal(t, []event.Cursor{nil, cursor(0, 9)}, announced)
	})
}
