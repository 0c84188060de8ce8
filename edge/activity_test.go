package edge

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// postEvent sends an event, and returns its ID.
func (p *peer) postEvent(f wire.Send) event.ID {
	f.ID, f.Key = 70, event.NewRoom().String()
	p.send(&f)
	return answer[*wire.Sent](p, 70).ID
}

// activity describes each item of a page by its kind, its texts and its unread count.
func (p *peer) activity(f wire.ListActivity) (items []string, page *wire.Activity) {
	f.ID = 71
	p.send(&f)
	page = answer[*wire.Activity](p, 71)
	for _, item := range page.Items {
		text := fmt.Sprintf("%s %d %s", item.Kind, item.Unread, item.Event.Text)
		if item.Parent != nil {
			text += " < " + item.Parent.Text
		}
		items = append(items, text)
	}
	return items, page
}

func TestActivityPagesAcrossShardsAndSurvivesALostOne(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	name := nameIn(0, "ben")
	ann, _ := n.connect("ann")
	ben, _ := n.connect(name)
	rooms := []event.Conv{ann.roomIn(0, ben), ann.roomIn(1, ben)}
	var want, paged []string
	for i := range 5 {
		ann.postEvent(wire.Send{Conv: rooms[i%2], Text: fmt.Sprint(i), Mentions: []string{name}})
		want = append(want, fmt.Sprint("mention 1 ", i))
	}
	all, _ := ben.activity(wire.ListActivity{})
	require.ElementsMatch(t, want, all)
	for after, more := "", true; more; more = after != "" {
		items, page := ben.activity(wire.ListActivity{Limit: 2, After: after})
		paged, after = append(paged, items...), page.Next
	}
	require.Equal(t, all, paged)

	n.server.region.SetShardLost(1, true)
	items, page := ben.activity(wire.ListActivity{})
	require.Equal(t, []string{"mention 1 4", "mention 1 2", "mention 1 0"}, items)
	require.True(t, page.Incomplete)
}

func TestActivityIsReadThroughTheMarksOfThreads(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann, _ := n.connect("ann")
	ben, _ := n.connect("ben")
	room := ann.room(ben)
	root := ben.postEvent(wire.Send{Conv: room, Text: "draft"})
	ben.postEvent(wire.Send{Conv: room, Kind: event.KindEdit, Ref: root, Text: "plan"})
	mention := ann.postEvent(wire.Send{Conv: room, Text: "look", Mentions: []string{"ben"}})
	reaction := ann.postEvent(wire.Send{Conv: room, Kind: event.KindReaction, Ref: root, Text: "+1"})
	ann.postEvent(wire.Send{Conv: room, Ref: root, InThread: true, Text: "all", Mentions: []string{event.MentionRoom}})
	reply := ann.postEvent(wire.Send{Conv: room, Ref: root, InThread: true, Text: "agreed"})
	own := ben.postEvent(wire.Send{Conv: room, Ref: mention, InThread: true, Text: "where?"})
	requireItems := func(want ...string) {
		t.Helper()
		items, _ := ben.activity(wire.ListActivity{})
		require.Equal(t, want, items)
	}
	change := func(f wire.UpdateThread) {
		f.ID, f.Conv = 72, room
		ben.send(&f)
		answer[*wire.Thread](ben, 72)
	}
	upto := func(id event.ID) event.Cursor { return event.Cursor{{Origin: id.Origin, Seq: id.Seq}} }
	change(wire.UpdateThread{Root: mention, Upto: upto(own)})
	requireItems("reply 2 agreed < plan", "reaction 1 +1 < plan", "mention 0 look")
	change(wire.UpdateThread{Root: root, Upto: upto(reaction)})
	requireItems("reply 2 agreed < plan", "reaction 0 +1 < plan", "mention 0 look")
	change(wire.UpdateThread{Root: root, Upto: upto(reply)})
	requireItems("reply 0 agreed < plan", "reaction 0 +1 < plan", "mention 0 look")
	change(wire.UpdateThread{Root: root, Follow: new(false)})
	requireItems("reaction 0 +1 < plan", "mention 0 look")
}

func TestActivityOfLargeMessagesIsSplitIntoPages(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann, _ := n.connect("ann")
	ben, _ := n.connect("ben")
	room := ann.room(ben)
	for range 3 { // JSON makes these six times as long
		ann.postEvent(wire.Send{Conv: room, Text: strings.Repeat("\x01", event.MaxText), Mentions: []string{"ben"}})
	}
	first, page := ben.activity(wire.ListActivity{})
	rest, page := ben.activity(wire.ListActivity{After: page.Next})
	require.Equal(t, []int{2, 1}, []int{len(first), len(rest)})
	require.Empty(t, page.Next)
}

func TestHTTPActivityKeepsToTheScopeOfABot(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann := n.apiUser("ann")
	create := func() any { return ann.must("POST", "/v1/conversations", `{"kind":"room","members":[]}`)["id"] }
	allowed, other := create(), create()
	bot := ann.bot(fmt.Sprintf(`{"name":"ci","convs":[%q]}`, allowed))
	ann.must("POST", fmt.Sprintf("/v1/conversations/%s/members", other), `{"users":["ann:ci"]}`)
	for _, room := range []any{allowed, other} {
		ann.must("POST", fmt.Sprintf("/v1/conversations/%s/messages", room), `{"text":"go","mentions":["ann:ci"]}`)
	}
	require.Len(t, bot.must("GET", "/v1/activity?kind=mention&unread=true&limit=5", "")["items"], 1)
	for _, query := range []string{"kind=pin", "unread=yes", "after=AAAA", "after=%21", "limit=201"} {
		status, problem, _ := ann.call("GET", "/v1/activity?"+query, "")
		require.Equal(t, http.StatusBadRequest, status, query)
		require.Contains(t, problem["detail"], strings.Split(query, "=")[0]+":")
	}
}
