package shapedtest

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/region/event"
)

func TestALateMemberGetsAllHistoryWhileOthersChat(t *testing.T) {
	slowtest.Mark(t, "check-narrow")
	t.Run("wide", func(t *testing.T) { asRouter(t, func() { joinLate(t, 100_000, 100*wan.Mbit) }) })
	t.Run("narrow", func(t *testing.T) { asRouter(t, func() { joinLate(t, 1500, 256*wan.Kbit) }) })
}

// joinLate adds ben to a room with some messages, and cuts the link once his region shows no backfill.
func joinLate(t *testing.T, count int, limit wan.Bandwidth) {
	regions := layout{regions: 2, voters: 1}.start(t)
	aa, bb := regions[0], regions[1]
	live := openChat(t, aa, bb)
	ann, ben := live.ann, live.ben

	old, err := ann.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "old"})
	require.NoError(t, err)
	_, err = ann.Send(t.Context(), wire.Send{Conv: old.ID, Text: "beginning"})
	require.NoError(t, err)
	chat{ann: ann, rooms: []event.Conv{old.ID}}.send(t, count-1, 256)
	bb.limitFrom(t, aa.site, limit)

	start := time.Now()
	require.NoError(t, ann.Add(t.Context(), old.ID, "ben"))
	until(t, "ben lacks the room", func() bool {
		_, err := ben.Info(t.Context(), old.ID)
		return err == nil
	})
	joined := time.Since(start)

	sent := 0
	for ; bb.isBackfilling(t); sent += len(live.rooms) {
		live.send(t, len(live.rooms), 20)
		<-time.After(500 * time.Millisecond)
	}
	copied := time.Since(start)
	until(t, "a live message is missing", func() bool { return ben.received.Load() == int64(sent) })
	require.NotZero(t, sent)
	t.Logf("joined in %v, copied in %v with %d bytes a message; the slowest of %d live messages took %v",
		joined, copied, bb.limitedBytes(t)/count, sent, slices.Max(ben.delays))
	assert.Less(t, joined, time.Second)
	assert.Less(t, slices.Max(ben.delays), time.Second)

	dropOver(t, aa.site, bb.site, 0)
	require.Equal(t, count, ben.scrollToBeginning(t, old.ID))
	until(t, "a search doesn't find the first message", func() bool {
		found, err := ben.Search(t.Context(), wire.Search{Query: "beginning", Limit: 10})
		return err == nil && !found.Incomplete && len(found.Results) == 1
	})
}

func (r *region) isBackfilling(t *testing.T) bool {
	s, err := (&admin.Client{URL: "http://" + r.nodes[0].Admin}).Status(t.Context())
	require.NoError(t, err)
	return slices.ContainsFunc(s.Shards, func(shard report.Shard) bool { return shard.Backfill != nil })
}

// scrollToBeginning returns the number of messages in a conversation.
func (u *user) scrollToBeginning(t *testing.T, conv event.Conv) (messages int) {
	for request := (wire.History{Conv: conv, Limit: wire.MaxPage}); ; {
		page, err := u.History(t.Context(), request)
		require.NoError(t, err)
		for _, e := range page.Events {
			if e.Kind == event.KindMessage {
				messages++
			}
		}

		if !page.More {
			return messages
		}
		request.Before = page.Events[0].ID()
	}
}
