package notify

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/mailtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// reply posts a reply that stays in its thread.
func (r *testRegion) reply(conv event.Conv, from, text string, root event.ID, mentions ...string) event.ID {
	r.t.Helper()
	return r.do(conv, &logpb.Command{PostEvent: &logpb.Event{
		Conv: conv[:], From: from, Key: text, Kind: event.KindMessage, Text: text, Mentions: mentions,
		RefOrigin: root.Origin, RefSeq: root.Seq, InThread: true,
	}})
}

func (r *testRegion) readRoom(conv event.Conv, user string, upto event.ID) {
	r.t.Helper()
	m := &logpb.ReadMark{Conv: conv[:], User: user, Upto: []*logpb.Pos{logpb.FromID(upto)}, RoomOnly: true}
	r.do(conv, &logpb.Command{ReadMark: m})
}

func TestRepliesNotifyOnlyFollowers(t *testing.T) {
	t.Parallel()
	r := newTestRegion(t)
	room := r.conversation(event.ConvRoom, "ann", "bob", "ben", "cem")
	ann, ben, cem := r.subscribe("ann"), r.subscribe("ben"), r.subscribe("cem")
	r.change(&logpb.NotificationChange{User: "ben", Level: state.NotifyAll})
	root := r.say(room, "tea?")
	r.read(room, "ben", root)
	r.reply(room, "cem", "no", root)
	r.do(room, &logpb.Command{MarkThread: &logpb.MarkThread{
		Conv: room[:], User: "cem", Event: logpb.FromID(root), Follow: new(false),
	}})
	r.reply(room, "bob", "yes", root, event.MentionRoom)
	r.say(room, "coffee?", "cem")
	r.start()
	content := ann.Next().Content
	require.Equal(t, []any{"yes", root.String(), 2.0}, []any{content["text"], content["thread"], content["count"]})
	for _, content := range []map[string]any{ben.Next().Content, cem.Next().Content} {
		require.Equal(t, []any{"coffee?", nil, 1.0}, []any{content["text"], content["thread"], content["count"]})
	}
}

func TestMentionThatWasMarkedAloneDoesNotNotify(t *testing.T) {
	t.Parallel()
	r := newTestRegion(t)
	room := r.conversation(event.ConvRoom, "ann", "bob", "ben")
	bob, ben := r.subscribe("bob"), r.subscribe("ben")
	mention := logpb.FromID(r.say(room, "tea?", "bob", "ben"))
	x := &logpb.MarkThread{Conv: room[:], User: "bob", Event: mention, Upto: []*logpb.Pos{mention}}
	r.do(room, &logpb.Command{MarkThread: x})
	r.say(room, "coffee?", "bob", "ben")
	r.start()
	require.Equal(t, []any{1.0, 2.0}, []any{bob.Next().Content["count"], ben.Next().Content["count"]})
}

func TestMentionInAThreadOutlastsTheMarkOfTheRoom(t *testing.T) {
	t.Parallel()
	r, server := newTestRegion(t), mailtest.New(t)
	r.cfg.Mail = &Mail{URL: server.URL, From: "chat@example.net", After: time.Hour, Insecure: true}
	room := r.conversation(event.ConvRoom, "ann", "bob")
	phone := r.subscribe("bob")
	r.change(&logpb.NotificationChange{User: "bob", Email: new("bob@example.net")})
	root := r.say(room, "tea?")
	reply := r.reply(room, "ann", "and you?", root, "bob")
	r.readRoom(room, "bob", reply)
	r.start()
	require.Equal(t, "and you?", phone.Next().Content["text"])
	r.waitForNotice(room, "bob", func(n *logpb.Notice) bool { return len(n.GetNotified()) > 0 })
	r.readRoom(room, "bob", r.say(room, "later"))
	r.ahead.Store(int64(time.Hour + time.Second))
	require.Contains(t, server.Next().Text, "ann: and you?")

	r.do(room, &logpb.Command{MarkThread: &logpb.MarkThread{
		Conv: room[:], User: "bob", Event: logpb.FromID(root), Upto: []*logpb.Pos{logpb.FromID(reply)},
	}})
	require.Eventually(t, func() bool {
		notices, err := r.ShardOf(room).NoticesOf(t.Context(), "bob")
		for _, n := range notices {
			if len(n.GetConv()) > 0 {
				return false
			}
		}
		return err == nil
	}, time.Minute, 10*time.Millisecond, "reading the thread takes the notification back")
}
