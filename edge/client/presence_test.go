package client

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
)

// A new session restores the watched users, without those who may not be watched any more, and the away status.
func TestWatchesSurviveReconnect(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, r *record) {
		p, _ := s.welcome(wire.Welcome{})
		go func() {
			p.send(&wire.OK{Re: next[*wire.Watch](p).ID}, &wire.Presence{User: "bob", Status: wire.Online, Since: 5})
			p.send(&wire.OK{Re: next[*wire.Unwatch](p).ID})
			p.send(&wire.Pong{Re: next[*wire.Ping](p).ID})
		}()
		require.NoError(t, c.Watch(t.Context(), "bob", "cem", "dan", "eve"))
		require.NoError(t, c.Unwatch(t.Context(), "eve"))
		_, err := c.Ping(t.Context(), wire.Ping{Away: true})
		require.NoError(t, err)
		require.Equal(t, []wire.ServerFrame{&wire.Presence{User: "bob", Status: wire.Online, Since: 5}}, r.notices)

		for _, watched := range [][]string{{"bob", "cem", "dan"}, {"bob", "dan"}} {
			p.cut()
			p, _ = s.welcome(wire.Welcome{})
			require.True(t, next[*wire.Ping](p).Away)
			f := next[*wire.Sync](p)
			require.Equal(t, watched, f.Watch.Users)
			p.send(&wire.OK{Re: f.Watch.ID}, &wire.Synced{Re: f.ID, Skipped: []string{"cem"}})
			synctest.Wait()
		}
	})
}

func TestARepeatedWatchDoesNotUndoALaterUnwatch(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		p, _ := s.welcome(wire.Welcome{})
		watch := func(users ...string) *wire.Watch {
			go func() { assert.NoError(t, c.Watch(t.Context(), users...)) }()
			return next[*wire.Watch](p)
		}
		unwatch := func(user string) {
			go func() { assert.NoError(t, c.Unwatch(t.Context(), user)) }()
			p.send(&wire.OK{Re: next[*wire.Unwatch](p).ID})
			synctest.Wait()
		}
		shed := func(f *wire.Watch) {
			p.send(&wire.Error{Re: f.ID, Code: wire.CodeRateLimited, RetryMS: 500})
			synctest.Wait()
		}
		expect := func(f *wire.Watch, users ...string) *wire.Watch {
			require.Equal(t, users, f.Users)
			return f
		}

		shed(watch("waiting"))
		unwatch("waiting")
		unanswered := watch("unanswered")
		unwatch("unanswered")
		shed(unanswered)
		shed(watch("bob", "cem", "dan", "eve"))
		unwatch("eve")
		p.send(&wire.OK{Re: expect(next[*wire.Watch](p), "bob", "cem", "dan").ID})
		synctest.Wait()

		p.cut()
		p, _ = s.welcome(wire.Welcome{})
		restored := expect(next[*wire.Sync](p).Watch, "bob", "cem", "dan")
		unwatch("dan")
		shed(restored)
		unwatch("cem")
		expect(next[*wire.Sync](p).Watch, "bob")
	})
}
