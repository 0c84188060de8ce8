package scenarios

import (
	"context"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

// slowReader is a client's connection that receives at a limited rate. The network's buffers fill up in front of it.
type slowReader struct {
	net.Conn
	kbits int // per second
}

func (c slowReader) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p[:min(len(p), 1500)])
	time.Sleep(time.Duration(n) * 8 * time.Millisecond / time.Duration(c.kbits)) // virtual time
	return n, err
}

// connectSlowly connects a user whose home is aa to a region, and receives a number of kbit/s.
func (w *world) connectSlowly(entry *site, name string, kbits int, cfg client.Config) *worldtest.User {
	cfg.URLs, cfg.Token = entry.nodes.URLs(), client.StaticToken(w.Token(name, "aa"))
	cfg.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := w.Dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return slowReader{conn, kbits}, nil
	}
	u := w.Connect(name, cfg)
	_, err := u.Connected(w.ctx)
	require.NoError(w.t, err)
	return u
}

func withoutSendLimit(c *config.Config) { c.Limits.SendBurst = 100_000 }

func TestSLOReportCountsSlowMembersOnlyIfAllAreSlow(t *testing.T) {
	const messages, slow, fast = 400, 64, 1_000_000
	for name, c := range map[string]struct {
		kbits  map[string]int
		isLate bool
	}{
		"one of two is slow":   {kbits: map[string]int{"ann": fast, "amy": slow}},
		"the only one is slow": {kbits: map[string]int{"amy": slow}},
		"all are slow":         {kbits: map[string]int{"ann": slow, "amy": slow}, isLate: true},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, worldtest.Config{Configure: withoutSendLimit}, func(t *testing.T, w *world) {
				var members []*worldtest.User
				for user, kbits := range c.kbits {
					members = append(members, w.connectSlowly(w.aa, user, kbits, client.Config{}))
				}
				ben := w.bb.nodes.SignIn("ben")
				w.WaitLinked()
				room := ben.CreateRoom("builds", members...)
				for range messages {
					ben.Say(room, strings.Repeat("x", 2000))
					time.Sleep(20 * time.Millisecond) // virtual time
				}
				time.Sleep(2 * time.Minute) // virtual time, in which the regions store their measurements
				s := w.waitForRelays(messages).Summary
				t.Logf("%d of %d are late, and p99 is %v ms", s.Late, s.Messages, *s.P99MS)
				require.GreaterOrEqual(t, s.Messages, uint64(2*messages))
				if c.isLate {
					require.Greater(t, *s.P99MS, 500.0)
				} else {
					require.Zero(t, s.Late)
				}
			})
		})
	}
}

func TestSLOReportCountsSingleRecipientsOnlyIfMostAreSlow(t *testing.T) {
	const messages, slow, fast = 100, 64, 1_000_000
	for name, c := range map[string]struct {
		kbits  map[string]int
		isLate bool
	}{
		"half are slow": {kbits: map[string]int{"ann": slow, "amy": slow, "abe": fast, "ada": fast}},
		"most are slow": {kbits: map[string]int{"ann": slow, "amy": slow, "abe": fast}, isLate: true},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, worldtest.Config{Configure: withoutSendLimit}, func(t *testing.T, w *world) {
				ben := w.bb.nodes.SignIn("ben")
				w.WaitLinked()
				var rooms []event.Conv
				for user, kbits := range c.kbits {
					rooms = append(rooms, ben.CreateRoom(user, w.connectSlowly(w.aa, user, kbits, client.Config{})))
				}
				for range messages {
					for _, room := range rooms {
						ben.Say(room, strings.Repeat("x", 8000))
					}
					time.Sleep(20 * time.Millisecond) // virtual time
				}
				time.Sleep(2 * time.Minute) // virtual time, in which the regions store their measurements
				s := w.waitForRelays(uint64(messages * len(rooms))).Summary
				require.Equal(t, c.isLate, s.Late > 0, "%d of %d are late", s.Late, s.Messages)
			})
		})
	}
}
