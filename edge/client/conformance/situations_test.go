package conformance

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// situations are what a client must master. Each has a server and a client of its own.
var situations = map[string]func(*testing.T, *server, *client){
	// Event delivery.
	"resumes after a lost connection": func(t *testing.T, s *server, c *client) {
		p, cursor := s.welcome()
		require.Empty(t, cursor)
		p.send(messageEvent(us, 4), messageEvent(eu, 1), messageEvent(us, 5))
		c.receives(us+"/4", eu+"/1", us+"/5")
		p.cut()
		p, cursor = s.welcome()
		require.Equal(t, eu+":1,"+us+":5", cursor)
		p.send(messageEvent(us, 6))
		c.receives(us + "/6")
	},
	"receives each event once": func(t *testing.T, s *server, c *client) {
		p, _ := s.welcome()
		p.send(messageEvent(us, 4), messageEvent(us, 5), messageEvent(us, 4), messageEvent(us, 5), messageEvent(us, 6))
		c.receives(us+"/4", us+"/5", us+"/6")
		p.cut()
		p, _ = s.welcome()
		p.send(messageEvent(us, 5), messageEvent(us, 6), messageEvent(us, 7))
		c.receives(us + "/7")
	},
	"reads what was left out after a gap": func(t *testing.T, s *server, c *client) {
		p, _ := s.welcome()
		p.send(messageEvent(us, 4))
		c.receives(us + "/4")
		p.cut()
		var events []frame
		var want []string
		for seq := 5; seq <= 450; seq++ {
			events, want = append(events, messageEvent(us, seq)), append(want, fmt.Sprint(us, "/", seq))
		}
		s.setHistory(events...)
		p, _ = s.welcome()
		p.send(frame{"t": "gap", "conv": conv, "head": us + ":449"}, messageEvent(us, 450))
		c.receives(want...)
	},
	"shows a message once that two regions have accepted": func(t *testing.T, s *server, c *client) {
		p, _ := s.welcome()
		kept, resent, reaction := messageEvent(us, 4), messageEvent(eu, 1), messageEvent(us, 5)
		resent["key"], resent["ts"] = kept["key"], 1_797_707_139_000
		reaction["kind"], reaction["ref"] = "reaction", us+"/4"
		p.send(resent, kept, reaction)
		if c.isPage { // it keeps the events as they are, and merges copies when it draws them
			c.receives(eu+"/1", us+"/4", us+"/5")
			return
		}
		require.Equal(t, frame{"event": eu + "/1"}, c.nextLine("event"))
		require.Equal(t, frame{"event": us + "/4", "dup": eu + "/1"}, c.nextLine("event"))
		require.Equal(t, frame{"event": us + "/5", "ref": eu + "/1"}, c.nextLine("event"))

		c.write(frame{"restart": true})
		p, cursor := s.welcome()
		require.Equal(t, eu+":1,"+us+":5", cursor)
		edit := messageEvent(us, 6)
		edit["kind"], edit["ref"] = "edit", us+"/4"
		p.send(edit)
		require.Equal(t, frame{"event": us + "/6", "ref": eu + "/1"}, c.nextLine("event"))
	},
	"ignores what it does not know": func(t *testing.T, s *server, c *client) {
		p, _ := s.welcome()
		poll := messageEvent(us, 4)
		poll["kind"], poll["choices"] = "poll", []string{"tea", "cake"}
		p.send(frame{"t": "novelty", "conv": conv, "of": []int{1}}, poll, messageEvent(us, 5))
		c.ignored = us + "/4"
		c.receives(us + "/5")
		p.cut()
		_, cursor := s.welcome()
		require.Equal(t, us+":5", cursor)
	},
	"orders events as every region does": func(_ *testing.T, s *server, c *client) {
		p, _ := s.welcome()
		future, present, same, later := messageEvent(us, 4), messageEvent(us, 5), messageEvent(eu, 1), messageEvent(eu, 2)
		future["ts"] = 1_997_707_138_000 // from a wrong clock
		present["epoch"], same["epoch"], later["epoch"] = 1, 1, 1
		same["ts"], later["ts"], later["n"] = present["ts"], present["ts"], 1
		p.send(future, present, same, later)
		c.receives(us+"/4", us+"/5", eu+"/1", eu+"/2")
		c.write(frame{"order": true})
		c.writes("order", []any{us + "/4", eu + "/1", us + "/5", eu + "/2"})
	},

	// Sending.
	"sends a message again with the same key": func(t *testing.T, s *server, c *client) {
		p, _ := s.welcome()
		c.write(frame{"send": frame{"conv": conv, "text": "hello"}})
		first := p.next("send")
		p.cut()
		p, _ = s.welcome()
		again := p.next("send")
		require.Equal(t, []any{first["key"], "hello"}, []any{again["key"], again["text"]})
		p.sent(again, 4)
		c.writes("sent", us+"/4")
	},
	"waits as long as the server asks": func(t *testing.T, s *server, c *client) {
		p, _ := s.welcome()
		c.write(frame{"send": frame{"conv": conv, "text": "first"}})
		c.write(frame{"send": frame{"conv": conv, "text": "second"}})
		for _, code := range []string{"rate_limited", "unavailable"} {
			refused := p.next("send")
			require.Equal(t, "first", refused["text"])
			at := time.Now()
			p.send(frame{"t": "error", "re": refused["id"], "code": code, "message": "later", "retry_ms": 200})
			p.waited(t, at)
		}
		first := p.next("send")
		p.sent(first, 4)
		second := p.next("send")
		require.Equal(t, []any{"first", "second"}, []any{first["text"], second["text"]})
		p.sent(second, 5)
		c.writes("sent", us+"/4")
		c.writes("sent", us+"/5")
	},
	"reports how long a message waited": func(t *testing.T, s *server, c *client) {
		p, _ := s.welcome()
		p.send(messageEvent(us, 4))
		c.receives(us + "/4")
		at := time.Now()
		c.write(frame{"send": frame{"conv": conv, "text": "hello"}})
		id := p.next("send")["id"]
		p.send(frame{"t": "error", "re": id, "code": "unavailable", "retry_ms": 1100, "message": "later"})
		p.sent(p.next("send"), 5)
		select {
		case waits := <-p.waits:
			require.Len(t, waits, 1)
			wait := waits.([]any)[0].(frame)
			require.Equal(t, "us-east-1", wait["node"])
			require.GreaterOrEqual(t, wait["ms"], 1000.0)
			require.LessOrEqual(t, wait["ms"], float64(time.Since(at).Milliseconds()+1))
		case <-time.After(patience):
			require.FailNow(t, "the client does not report the wait")
		}
	},

	// Connections.
	"goes to another region as goaway says": func(t *testing.T, s *server, c *client) {
		other := newServer(t)
		p, _ := s.welcome()
		p.send(messageEvent(us, 4))
		c.receives(us + "/4")
		s.stop()
		at := time.Now()
		p.send(frame{"t": "goaway", "reason": "draining", "retry_ms": 200, "regions": []frame{{"name": "eu-west", "url": other.http.URL}}})
		p.closeWith(1012, "draining")
		_, cursor := other.welcome()
		requireWaited(t, at, 200*time.Millisecond)
		require.Equal(t, us+":4", cursor)
	},
	"leaves a node that hangs": func(t *testing.T, s *server, c *client) {
		p, _ := s.welcome()
		c.write(frame{"send": frame{"conv": conv, "text": "hello"}})
		first := p.next("send")
		p.pongDelay.Store(int64(never))
		at := time.Now()
		p, _ = s.welcome()
		require.Less(t, time.Since(at), 10*time.Second, "the target is 4 s, on a machine that is not busy")
		again := p.next("send")
		require.Equal(t, first["key"], again["key"])
		p.sent(again, 4)
		c.writes("sent", us+"/4")
	},
	"stays with a node that answers pings while a message waits": func(t *testing.T, s *server, c *client) {
		p, _ := s.welcome()
		p.pongDelay.Store(int64(500 * time.Millisecond))
		c.write(frame{"send": frame{"conv": conv, "text": "hello"}})
		waiting := p.next("send")
		select {
		case <-s.peers:
			require.FailNow(t, "the client has reconnected")
		case <-time.After(4200 * time.Millisecond): // longer than it waits for a node that hangs
		}
		p.sent(waiting, 4)
		c.writes("sent", us+"/4")
	},
	"connects again when the server says": func(t *testing.T, s *server, _ *client) {
		p, hello := s.accept()
		at := time.Now()
		p.send(frame{"t": "error", "re": hello["id"], "code": "unavailable", "message": "your home region cannot be reached", "retry_ms": 300})
		s.welcome()
		requireWaited(t, at, 300*time.Millisecond)
	},
	"ends when its token is revoked": func(t *testing.T, s *server, c *client) {
		p, _ := s.welcome()
		p.closeWith(4005, "revoked")
		c.next("ended")
		require.Empty(t, s.peers, "the client has connected again")
	},
	"ends when its token has expired": func(t *testing.T, s *server, c *client) {
		p, _ := s.welcome()
		p.closeWith(4001, "the token has expired")
		go func() { // a client may try again, with the same token or a new one
			for {
				select {
				case p := <-s.peers:
					p.send(frame{"t": "error", "re": (<-p.frames)["id"], "code": "unauthenticated", "message": "token: expired"})
				case <-t.Context().Done():
					return
				}
			}
		}()
		c.next("ended")
	},
}

// sent accepts a message.
func (p *peer) sent(f frame, seq int) { p.send(sentFrame(f, seq)) }

func sentFrame(f frame, seq int) frame {
	return frame{"t": "sent", "re": f["id"], "conv": conv, "origin": us, "seq": seq, "ts": 1_797_707_138_000, "n": 0}
}

// waited checks that the next frame comes 200 ms after a time at the earliest, and leaves it there.
func (p *peer) waited(t *testing.T, at time.Time) {
	t.Helper()
	f := p.next("send")
	requireWaited(t, at, 200*time.Millisecond)
	p.frames <- f
}

// timerSlack is how early a client's timer may fire. Node.js rounds its clock down to milliseconds, for example.
const timerSlack = 5 * time.Millisecond

// requireWaited checks that the client has waited for as long as the server asked at a given time.
func requireWaited(t *testing.T, askedAt time.Time, delay time.Duration) {
	t.Helper()
	require.GreaterOrEqual(t, time.Since(askedAt), delay-timerSlack)
}
