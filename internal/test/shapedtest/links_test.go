package shapedtest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/region/event"
)

// chat is a set of rooms in which ann writes to ben.
type chat struct {
	ann, ben *user
	rooms    []event.Conv
}

func openChat(t *testing.T, from, to *region) chat {
	c := chat{ann: from.signIn(t, "ann"), ben: to.signIn(t, "ben")}
	for range 8 {
		room, err := c.ann.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "tea", Members: []string{"ben"}})
		require.NoError(t, err)
		c.rooms = append(c.rooms, room.ID)
		until(t, "ben lacks a room", func() bool {
			_, err := c.ben.Info(t.Context(), room.ID)
			return err == nil
		})
	}
	return c
}

func (c chat) send(t *testing.T, count, size int) {
	var sending errgroup.Group
	sending.SetLimit(16)
	for i := range count {
		sending.Go(func() error {
			message := wire.Send{Conv: c.rooms[i%len(c.rooms)], Kind: event.KindMessage, Text: strings.Repeat(".", size)}
			_, err := c.ann.Send(t.Context(), message)
			return err
		})
	}
	require.NoError(t, sending.Wait())
}

func until(t *testing.T, instead string, holds func() bool) {
	t.Helper()
	parleytest.Until(t, func() string {
		if holds() {
			return ""
		}
		return instead
	})
}

// backlog is more data than a link can carry at once.
type backlog struct {
	layout

	limit       wan.Bandwidth
	count, size int
}

func TestABacklogCrossesANarrowLink(t *testing.T) {
	slowtest.Mark(t, "check-narrow")
	for _, control := range []string{"cubic", "bbr"} {
		simple := layout{regions: 2, voters: 1, hasBBR: control == "bbr"}
		production := layout{regions: 2, voters: 3, hasBBR: control == "bbr", hasTLS: true, hasStandby: true}
		for _, b := range []backlog{
			{simple, wan.Mbit, 2400, 1000},
			{simple, 10 * wan.Mbit, 2400, 8000},
			{production, 256 * wan.Kbit, 240, 8000},
		} {
			t.Run(fmt.Sprint(control, "-", int(b.limit/wan.Kbit), "kbit"), func(t *testing.T) {
				asRouter(t, func() { b.cross(t) })
			})
		}
	}
}

// cross builds up the backlog during a cut or, if a standby would take over then, on the running link.
func (b backlog) cross(t *testing.T) {
	regions := b.start(t)
	aa, bb := regions[0], regions[1]
	for _, r := range regions {
		r.awaitBalance(t) // a new leader would request what is under way a second time
	}
	c := openChat(t, aa, bb)
	aa.limitFrom(t, bb.site, b.limit)
	bb.limitFrom(t, aa.site, b.limit)
	start := time.Now()
	if b.hasStandby {
		c.send(t, b.count, b.size)
	} else {
		heal := dropOver(t, aa.site, bb.site, 0)
		until(t, "bb hasn't noticed the cut", func() bool { return strings.Contains(bb.logged(t), "link is down") })
		c.send(t, b.count, b.size)
		heal()
		start = time.Now()
		parleytest.Until(t, func() string { return aa.linkProblem(t) + bb.linkProblem(t) })
	}
	payload := b.count * b.size
	var problems []string
	polls := 0
	for ; c.ben.received.Load() < int64(b.count); polls++ {
		require.Less(t, time.Since(start), 2*b.limit.TimeFor(payload), "%d have arrived", c.ben.received.Load())
		if problem := aa.linkProblem(t) + bb.linkProblem(t); problem != "" {
			problems = append(problems, problem)
		}
		<-time.After(2 * time.Second)
	}
	took := c.ben.lastAt.Load().Sub(start)
	speed, sent := float64(b.limit.TimeFor(payload))/float64(took), float64(bb.limitedBytes(t))/float64(payload)
	t.Logf("%.1f s: %.0f%% of the link's speed, and %.2f bytes sent for each byte of text", took.Seconds(), 100*speed, sent)
	t.Logf("%d of %d statuses had a link down: %q", len(problems), polls, problems)
	assert.Greater(t, speed, 0.7)
	if b.voters == 1 { // six nodes at 256 kbit/s lose many packets, and their own traffic takes a share of the link
		assert.Less(t, sent, 1.3, "20% more than the messages with their headers")
		assert.Empty(t, problems)
		assert.NotContains(t, aa.problems(t), "of the packets", "a full queue is congestion")
	}
	assert.NotRegexp(t, "as their standby|drops large packets", aa.logged(t)+bb.logged(t))
}

// A region's backlog leaves on connections that the other region has dialed. Its own connections only lose packets.
func TestALinkThatHoldsUpRequestsIsNotDown(t *testing.T) {
	slowtest.Mark(t, "check-narrow")
	asRouter(t, func() {
		regions := layout{regions: 2, voters: 1, hasBBR: true}.start(t)
		aa, bb := regions[0], regions[1]
		openChat(t, aa, bb)
		heal := drop(t, "ip saddr "+aa.ip+" tcp dport 7000 tcp flags psh") // acknowledgments still pass
		require.Empty(t, aa.linkProblem(t))
		heal()

		dropOver(t, aa.site, bb.site, 0)
		until(t, "aa hasn't noticed the cut", func() bool { return aa.linkProblem(t) != "" })
	})
}

func TestATunnelThatDropsLargePacketsGetsADetour(t *testing.T) {
	slowtest.Mark(t, "check-narrow")
	asRouter(t, func() {
		regions := layout{regions: 3, voters: 1, hasBBR: true, hasStandby: true}.start(t)
		aa, bb := regions[0], regions[1]
		c := openChat(t, aa, bb)
		heal := dropOver(t, aa.site, bb.site, 1420)
		start := time.Now()
		c.send(t, 1, 4000)
		until(t, "the message hasn't arrived", func() bool { return c.ben.received.Load() == 1 })
		t.Logf("the message took %.1f s", time.Since(start).Seconds())
		until(t, "there is no warning", func() bool { return strings.Contains(bb.logged(t), "drops large packets") })
		t.Logf("the warning took %.1f s", time.Since(start).Seconds())
		require.NotRegexp(t, "as their standby|detour ended", bb.logged(t))
		heal()
		until(t, "the detour hasn't ended", func() bool { return strings.Contains(bb.logged(t), "detour ended") })
	})
}
