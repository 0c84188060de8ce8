package notify

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/mailtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// blockAnn has a user block ann.
func (r *testRegion) blockAnn(by string) {
	r.t.Helper()
	conv := event.Direct("ann", by)
	r.do(conv, &logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: conv[:], By: by, Kind: state.BlockUser}})
}

// post sends a message with any author and fields.
func (r *testRegion) post(e event.Event) event.ID {
	r.t.Helper()
	e.Key, e.Kind = event.NewRoom().String(), event.KindMessage
	return r.do(e.Conv, &logpb.Command{PostEvent: logpb.FromEvent(&e)})
}

func TestBlockedUserIsLeftOutOfPushesAndDigests(t *testing.T) {
	t.Parallel()
	r, server := newTestRegion(t), mailtest.New(t)
	r.cfg.Mail = &Mail{URL: server.URL, From: "chat@example.net", After: time.Hour, Insecure: true}
	r.conversation(event.ConvDM, "ann", "bob")
	room := r.conversation(event.ConvRoom, "ann", "ann:bot", "bob", "cid")
	r.blockAnn("bob")
	phone := r.subscribe("bob")
	r.change(&logpb.NotificationChange{User: "bob", Email: new("bob@example.net")})
	root := r.post(event.Event{Conv: room, From: "bob", Text: "tea?"})
	wanted := r.post(event.Event{Conv: room, From: "cid", Text: "wanted", Mentions: []string{"bob"}})
	for _, from := range []string{"ann", "ann:bot"} {
		r.post(event.Event{Conv: room, From: from, Text: "unwanted", Mentions: []string{"bob"}})
		r.post(event.Event{Conv: room, From: from, Text: "unwanted", Ref: root, InThread: true})
		r.post(event.Event{Conv: room, From: from, Text: "unwanted", Mentions: []string{event.MentionRoom}})
	}
	r.start()
	content := phone.Next().Content
	require.Equal(t, []any{"wanted", 1.0}, []any{content["text"], content["count"]})

	r.waitForNotice(room, "bob", func(n *logpb.Notice) bool { return len(n.GetNotified()) > 0 })
	r.ahead.Store(int64(time.Hour + time.Second))
	digest := server.Next().Text
	require.Contains(t, digest, "cid: wanted")
	require.NotContains(t, digest, "unwanted")

	r.read(room, "bob", wanted)
	require.Eventually(t, func() bool {
		notices, err := r.ShardOf(room).NoticesOf(t.Context(), "bob")
		isOfRoom := func(n *logpb.Notice) bool { return len(n.GetConv()) > 0 } // the shard may have his next digest too
		return err == nil && !slices.ContainsFunc(notices, isOfRoom)
	}, time.Minute, 10*time.Millisecond, "the unread messages of ann keep no notification alive")
}

// A region that hasn't heard of a block still accepts calls. Here they precede the block, which looks the same.
func TestBlockedUserNeitherRingsNorLeavesAMissedCall(t *testing.T) {
	t.Parallel()
	r := newTestRegion(t)
	rung, missed := r.conversation(event.ConvDM, "ann", "bob"), r.conversation(event.ConvDM, "ann", "cid")
	bobs, cids := r.subscribe("bob"), r.subscribe("cid")
	r.call(rung, "c", event.KindCallStarted)
	r.call(missed, "c", event.KindCallStarted)
	r.call(missed, "c", event.KindCallMissed)
	r.blockAnn("bob")
	r.blockAnn("cid")
	r.start()
	for _, shard := range r.Shards() {
		last, err := shard.LastRow(t.Context())
		require.NoError(t, err)
		require.Eventually(t, func() bool {
			p, err := shard.ExportPosition(t.Context(), positionName)
			return err == nil && p.GetRow() >= last
		}, time.Minute, 10*time.Millisecond)
	}
	r.stop() // waits for what is being sent
	require.Equal(t, []int{0, 0}, []int{bobs.Received(), cids.Received()})
}
