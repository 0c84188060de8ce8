package client

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/miekg/dns"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
)

// twoNodes configures two URLs, and the default delay between connections.
func twoNodes(cfg *Config) { cfg.URLs, cfg.MinBackoff = []string{"http://a.test", "http://b.test"}, 0 }

// The second hang costs no more than the first.
func TestHungNodeIsLeftForAnotherWithinFourSeconds(t *testing.T) {
	play(t, twoNodes, func(t *testing.T, s *server, c *Client, _ *record) {
		p, _ := s.welcome(wire.Welcome{})
		for _, other := range []string{"b.test", "a.test"} {
			time.Sleep(time.Minute) // virtual time
			start := time.Now()
			require.NoError(t, c.Post(wire.Send{Conv: convA, Text: "hi"}, nil))
			sent := next[*wire.Send](p)
			next[*wire.Ping](p)
			p, _ = s.welcome(wire.Welcome{})
			again := next[*wire.Send](p)
			require.Equal(t, []string{other, sent.Key}, []string{p.host, again.Key})
			require.Less(t, time.Since(start), 4*time.Second)
			p.send(accepted(again, 1))
			p.answerWaits(1)
		}
	})
}

// On a link that takes a second each way, a message waits for an election or behind many others.
func TestConnectionLastsWhileProbesAreAnswered(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		p, _ := s.welcome(wire.Welcome{})
		go func() { _, _ = c.Ping(t.Context(), wire.Ping{Away: true}) }()
		p.send(&wire.Pong{Re: next[*wire.Ping](p).ID})
		require.NoError(t, c.Post(wire.Send{Conv: convA, Text: "hi"}, nil))
		sent := next[*wire.Send](p)
		for range 10 {
			ping := next[*wire.Ping](p)
			require.True(t, ping.Away, "a probe changes the status")
			time.Sleep(2 * time.Second) // virtual time
			p.send(&wire.Pong{Re: ping.ID})
		}
		p.send(accepted(sent, 1))
		p.answerWaits(1)
		time.Sleep(time.Minute) // virtual time
		require.Empty(t, p.frames)
		require.Len(t, s.addrs(), 1)
	})
}

func TestOverloadedNodeCausesNoReconnectLoop(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		require.NoError(t, c.Post(wire.Send{Conv: convA, Text: "hi"}, nil))
		for range 2 {
			p, _ := s.welcome(wire.Welcome{})
			<-p.ended
		}
		p, _ := s.welcome(wire.Welcome{})
		for range 3 {
			sent := next[*wire.Send](p)
			next[*wire.Ping](p)
			time.Sleep(8 * time.Second) // virtual time
			p.send(accepted(sent, 1))
			p.answerWaits(1)
			require.NoError(t, c.Post(wire.Send{Conv: convA, Text: "hi"}, nil))
		}
		require.Len(t, s.addrs(), 3)
	})
}

// Neither the wait for a rate limit nor a slow handler is silence of the node.
func TestClientsOwnWaitsCauseNoProbe(t *testing.T) {
	play(t, func(cfg *Config) {
		cfg.Handlers.Notice = func(wire.ServerFrame) {
			time.Sleep(time.Minute) // virtual time
		}
	}, func(t *testing.T, s *server, c *Client, _ *record) {
		p, _ := s.welcome(wire.Welcome{})
		require.NoError(t, c.Post(wire.Send{Conv: convA, Text: "hi"}, nil))
		p.send(&wire.Error{Re: next[*wire.Send](p).ID, Code: wire.CodeRateLimited, RetryMS: 60_000})
		sent := next[*wire.Send](p)
		p.send(&wire.TypingNotice{Conv: convA, From: "bob"}, accepted(sent, 1))
		time.Sleep(2 * time.Minute) // virtual time
		require.Empty(t, p.frames)
		require.Len(t, s.addrs(), 1)
	})
}

func TestClientThatIsSentAwayTriesAnotherNodeFirst(t *testing.T) {
	play(t, twoNodes, func(t *testing.T, s *server, _ *Client, _ *record) {
		p, _ := s.welcome(wire.Welcome{})
		p.send(&wire.Goaway{Reason: "cut off", RetryMS: 100})
		p.closeWith(wire.CloseGoingAway)
		require.Equal(t, "b.test", s.accept().host)
	})
}

// The kernel of a node that hangs still accepts connections.
func TestUpgradeToAHungNodeTimesOut(t *testing.T) {
	play(t, func(cfg *Config) {
		twoNodes(cfg)
		dial := cfg.Dial
		cfg.Dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
			if addr == "a.test:80" {
				conn, _ := net.Pipe()
				return conn, nil
			}
			return dial(ctx, network, addr)
		}
	}, func(t *testing.T, s *server, _ *Client, _ *record) {
		start := time.Now()
		require.Equal(t, "b.test", s.accept().host)
		require.Less(t, time.Since(start), 3*time.Second)
	})
}

// slowConn is a connection whose first write takes some time, as TLS and the upgrade do on a slow link.
type slowConn struct {
	net.Conn
	delay atomic.Int64
}

func (c *slowConn) Write(b []byte) (int, error) {
	time.Sleep(time.Duration(c.delay.Swap(0))) // virtual time
	return c.Conn.Write(b)
}

func TestSlowUpgradeSucceeds(t *testing.T) {
	for name, link := range map[string]struct {
		connect  time.Duration
		attempts int
	}{"a second each way": {2 * time.Second, 1}, "behind a nearby proxy": {0, 2}} {
		t.Run(name, func(t *testing.T) {
			play(t, func(cfg *Config) {
				dial := cfg.Dial
				cfg.Dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
					time.Sleep(link.connect) // virtual time
					conn, err := dial(ctx, network, addr)
					slow := &slowConn{Conn: conn}
					slow.delay.Store(int64(4 * time.Second))
					return slow, err
				}
			}, func(t *testing.T, s *server, _ *Client, _ *record) {
				s.welcome(wire.Welcome{})
				require.Len(t, s.addrs(), link.attempts)
			})
		})
	}
}

// resolveTo returns a resolver that has the same addresses for all names.
func resolveTo(t *testing.T, addresses ...string) *net.Resolver {
	t.Helper()
	port, err := net.ListenPacket("udp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { _ = port.Close() })
	names := &dns.Server{PacketConn: port, Handler: dns.HandlerFunc(func(w dns.ResponseWriter, q *dns.Msg) {
		reply := new(dns.Msg).SetReply(q)
		reply.Authoritative = true
		for _, a := range addresses {
			if q.Question[0].Qtype == dns.TypeA {
				reply.Answer = append(reply.Answer, &dns.A{Hdr: dns.RR_Header{Name: q.Question[0].Name, Rrtype: dns.TypeA, Class: dns.ClassINET}, A: net.ParseIP(a)})
			}
		}
		_ = w.WriteMsg(reply)
	})}
	go func() { _ = names.ActivateAndServe() }() // until the port is closed
	return &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		return net.Dial("udp", port.LocalAddr().String())
	}}
}

func TestOtherAddressesOfANameAreTriedAfterAFailure(t *testing.T) {
	first, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer first.Close()
	_, port, _ := net.SplitHostPort(first.Addr().String())
	second, err := net.Listen("tcp", "127.0.0.2:"+port)
	if err != nil {
		t.Skip("no second loopback address:", err)
	}
	defer second.Close()
	d := &nodeDialer{resolver: resolveTo(t, "127.0.0.1", "127.0.0.2")}
	dial := func() string {
		conn, err := d.dial(t.Context(), "tcp", "chat.test.:"+port)
		require.NoError(t, err)
		defer conn.Close()
		return conn.RemoteAddr().String()
	}
	preferred := dial()
	d.avoidLatest()
	other := dial()
	require.NotEqual(t, preferred, other)
	require.Equal(t, other, dial())
	d.avoidLatest()
	require.Equal(t, preferred, dial(), "all have failed")
}
