package notify

import (
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/mailtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

func (r *testRegion) edit(conv event.Conv, id event.ID, text string, mentions ...string) {
	r.t.Helper()
	r.do(conv, &logpb.Command{PostEvent: &logpb.Event{
		Conv: conv[:], From: "ann", Key: event.NewRoom().String(), Kind: event.KindEdit, RefOrigin: id.Origin, RefSeq: id.Seq, Text: text, Mentions: mentions,
	}})
}

func TestEditDecidesWhoIsMentioned(t *testing.T) {
	t.Parallel()
	r := newTestRegion(t)
	room := r.conversation(event.ConvRoom, "ann", "bob", "ben")
	bob, ben := r.subscribe("bob"), r.subscribe("ben")
	r.edit(room, r.say(room, "tea, @bob?", "bob"), "tea, @ben?", "ben")
	r.start()
	require.Equal(t, "tea, @ben?", ben.Next().Content["text"])
	r.say(room, "coffee, @bob?", "bob")
	first := bob.Next().Content
	require.Equal(t, "coffee, @bob?", first["text"])
	require.EqualValues(t, 1, first["count"])
}

func TestDigestHasTheLatestEdits(t *testing.T) {
	t.Parallel()
	for name, later := range map[string]int{"among the latest events": 0, "before them": MaxCount} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, server := newTestRegion(t), mailtest.New(t)
			r.cfg.Push = nil
			r.cfg.Mail = &Mail{URL: server.URL, From: "chat@example.net", After: time.Hour, Insecure: true}
			room := r.conversation(event.ConvRoom, "ann", "bob")
			r.startFirst()
			r.change(&logpb.NotificationChange{User: "bob", Email: new("bob@example.net")})
			id := r.say(room, "the password is 1234", "bob")
			r.waitForNotice(room, "bob", func(n *logpb.Notice) bool { return len(n.GetNotified()) > 0 })
			r.edit(room, id, "the password is 12", "bob")
			r.edit(room, id, "ask me for it", "bob")
			for i := range later {
				r.say(room, strconv.Itoa(i))
			}
			r.ahead.Store(int64(time.Hour + time.Second))
			text := server.Next().Text
			require.Contains(t, text, "ann: ask me for it")
			require.NotContains(t, text, "password")
		})
	}
}

func TestNotificationHasTheEditOfADup(t *testing.T) {
	t.Parallel()
	now := time.Now()
	first := &event.Event{Origin: "aa.1", Seq: 1, Stamp: event.Stamp{TS: now.UnixMilli()}, Kind: event.KindMessage, Text: "old"}
	dup := &event.Event{Origin: "bb.1", Seq: 1, Kind: event.KindDup, Ref: first.ID()}
	edit := &event.Event{Origin: "bb.1", Seq: 2, Kind: event.KindEdit, Ref: dup.ID(), Text: "new"}
	messages := notifyingMessages([]*event.Event{first, dup, edit}, now)
	require.Len(t, messages, 1)
	require.Equal(t, "new", messages[0].Text)
}
