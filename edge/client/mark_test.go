package client

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
)

// A read mark is sent until the server confirms it, also in the next session, and once for each conversation.
func TestReadMarkIsSentUntilConfirmed(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, r *record) {
		for seq := range uint64(3) {
			require.NoError(t, c.Mark(convA, cursor(seq+1, 0)))
		}
		require.NoError(t, c.Mark(convB, cursor(1, 0)))
		p, _ := s.welcome(wire.Welcome{})
		seen := map[string]string{}
		for range 2 {
			f := next[*wire.Mark](p)
			seen[f.Conv.String()] = f.Upto.String()
		}
		require.Equal(t, map[string]string{convA.String(): cursor(3, 0).String(), convB.String(): cursor(1, 0).String()}, seen)
		require.NoError(t, c.Mark(convA, cursor(2, 0)))
		p.send(&wire.MarkNotice{Conv: convB, From: "bob", Upto: cursor(9, 0)}, &wire.MarkNotice{Conv: convB, From: "alice", Upto: cursor(1, 0)})
		synctest.Wait()
		require.Empty(t, p.frames)
		require.Len(t, r.notices, 2)
		p.send(&wire.MarkNotice{Conv: convB, From: "bob", Upto: cursor(9, 1), Others: []wire.MemberMark{{From: "carol", Upto: cursor(9, 0)}, {From: "dan", Upto: cursor(8, 0)}}})
		synctest.Wait()
		require.Len(t, r.notices, 5, "a frame with the marks of several members is told as one for each")

		p.cut()
		p, _ = s.welcome(wire.Welcome{Conversations: []*wire.Conversation{{ID: convA, Kind: "room", Read: cursor(2, 0)}}})
		require.Equal(t, &wire.Mark{Conv: convA, Upto: cursor(3, 0)}, next[*wire.Mark](p))
		p.cut()
		p, _ = s.welcome(wire.Welcome{Conversations: []*wire.Conversation{{ID: convA, Kind: "room", Read: cursor(3, 0)}}})
		synctest.Wait()
		require.Empty(t, p.frames)
		require.NoError(t, c.Mark(convA, cursor(4, 0)))
		require.Equal(t, cursor(4, 0), next[*wire.Mark](p).Upto)
	})
}

func TestRoomMarkIsRepeatedAsOne(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		require.NoError(t, c.MarkRoom(convA, cursor(1, 0)))
		for range 2 {
			p, _ := s.welcome(wire.Welcome{})
			require.Equal(t, &wire.Mark{Conv: convA, Upto: cursor(1, 0), RoomOnly: true}, next[*wire.Mark](p))
			p.cut()
		}
	})
}
