package state

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// veteran is a region in which ann shares a room with a1.
type veteran struct {
	*testRegion

	room   event.Conv
	thread event.ID // it has an unread reply in the end
}

// post is like say, but fast enough for a long past.
func (v veteran) post(e event.Event) event.ID {
	v.clock++
	e.Conv, e.Key, e.Text = v.room, fmt.Sprint(len(v.log)), "text"
	r := v.apply(&logpb.Entry{Commands: []*logpb.Command{{PostEvent: logpb.FromEvent(&e)}}})[0]
	require.Nil(v.w.t, r.Refusal)
	return r.ID
}

func (v veteran) message(from string, mentions ...string) event.ID {
	return v.post(event.Event{From: from, Kind: event.KindMessage, Mentions: mentions})
}

func (v veteran) reply(root event.ID) event.ID {
	return v.post(event.Event{From: "a1", Kind: event.KindMessage, Ref: root, InThread: true, Mentions: []string{"ann"}})
}

func (v veteran) readRoom(upto event.ID) {
	mark := &logpb.ReadMark{Conv: v.room[:], User: "ann", Upto: logpb.FromIDs([]event.ID{upto}), RoomOnly: true}
	v.do(&logpb.Command{ReadMark: mark})
}

func (v veteran) otherRoom(i int) event.Conv {
	room := event.KeyedRoom("a1", fmt.Sprint(i))
	v.do(&logpb.Command{CreateConversation: membership(room, "a1", "a1", "ann")})
	return room
}

// pasts add one thing that ann is done with.
var pasts = map[string]func(v veteran, i int){
	"messages": func(v veteran, _ int) { v.message("a1") },
	"mentions": func(v veteran, _ int) { v.message("a1", "ann", event.MentionRoom) },
	"reactions": func(v veteran, _ int) {
		v.post(event.Event{From: "a1", Kind: event.KindReaction, Ref: v.message("ann")})
	},
	"threads": func(v veteran, _ int) {
		root := v.message("ann")
		v.do(markThread(v.room, "ann", root, nil, v.reply(root)))
	},
	"unfollowed threads": func(v veteran, _ int) {
		root := v.message("ann")
		v.do(markThread(v.room, "ann", root, new(false)))
		v.post(event.Event{From: "a1", Kind: event.KindMessage, Ref: root, InThread: true})
	},
	"replies in one thread": func(v veteran, _ int) { v.do(markThread(v.room, "ann", v.thread, nil, v.reply(v.thread))) },
	"replies in the room": func(v veteran, _ int) {
		v.readRoom(v.post(event.Event{From: "a1", Kind: event.KindMessage, Ref: v.message("ann")}))
	},
	"expired messages": func(v veteran, _ int) {
		v.reply(v.message("a1", "ann"))
		v.wait(2 * dayMillis)
	},
	"left rooms": func(v veteran, i int) { v.remove(v.otherRoom(i), "ann", "ann") },
	"deleted rooms": func(v veteran, i int) {
		v.do(configure(v.otherRoom(i), "a1", event.SettingDeleted))
		v.finalizeDeletions()
	},
	"hidden DMs": func(v veteran, i int) { v.hideDM(v.directWith("ann", fmt.Sprint("ax", i)), "ann") },
	"former members": func(v veteran, i int) {
		v.add(v.room, "ann", fmt.Sprint("ax", i))
		v.remove(v.room, "ann", fmt.Sprint("ax", i))
	},
	"devices": func(v veteran, i int) {
		v.addDevice(fmt.Sprint(i))
		v.subscribeWith("ann", FieldDevice+fmt.Sprint(i))
		v.signOut(fmt.Sprint(i))
	},
	"invitations": func(v veteran, i int) {
		v.clock += 10
		x := &logpb.Invitation{Conv: v.room[:], Secret: fmt.Sprint(i), By: "ann", Uses: 1, Expires: v.clock + 5}
		v.do(&logpb.Command{Invitation: &logpb.InvitationChange{Invitation: x}})
	},
}

// newVeteran gives ann a past of some length, and then always the same present.
func newVeteran(t testing.TB, past func(veteran, int), length int) veteran {
	rs := newTestRegions(quiet{t}, "aa")
	t.Cleanup(rs.close)
	v := veteran{testRegion: rs.at("aa")}
	v.indexAll(Version)
	v.registerAnn()
	v.keep(nil, 1)
	v.room = v.testRegion.room("ann", "a1")
	v.thread = v.message("ann")
	v.compactFiles(t) // a single file would only be moved later, with its tombstones
	for i := range length {
		past(v, i)
	}

	for range 60 {
		v.message("a1")
	}
	v.readRoom(v.message("a1"))
	v.reply(v.thread)
	v.message("a1", "ann")
	v.compactFiles(t)
	return v
}

// compactFiles drops the tombstones of deleted keys, as Pebble does over time.
func (v veteran) compactFiles(t testing.TB) {
	require.NoError(t, engine.Pebble(v.DB).Compact(t.Context(), []byte{0}, []byte{0xff}, false))
}

func errorOf[T any](_ T, err error) error { return err }

// startUpReads are the reads behind the requests that the web client sends when it starts in a room.
var startUpReads = map[string]func(v veteran) error{
	"hello":   func(v veteran) error { return errorOf(v.Conversations("ann", 200)) }, // also list
	"info":    func(v veteran) error { return errorOf(v.View(v.room, "ann")) },
	"blocks":  func(v veteran) error { return errorOf(v.BlocksBy("ann")) },
	"notify":  func(v veteran) error { return errorOf(v.Notifications([]string{"ann"})) },
	"pins":    func(v veteran) error { return errorOf(v.Pins(v.room)) },
	"users":   func(v veteran) error { return errorOf(v.Profiles([]string{"ann", "a1"})) },
	"watch":   func(v veteran) error { return errorOf(v.Contacts("ann", []string{"a1"})) },
	"account": func(v veteran) error { return errorOf(v.Logins(&logpb.LoginsQuery{User: "ann"})) },
	"threads": func(v veteran) error {
		return errorOf(v.Threads(&logpb.ThreadsQuery{User: "ann", OnlyUnread: true, IncludeOlder: true, Limit: 100}))
	},
	"activity": func(v veteran) error {
		return errorOf(v.Activity(&logpb.ActivityQuery{User: "ann", Unread: true, Limit: 100}))
	},
	"members": func(v veteran) error {
		_, _, err := v.Members(v.room, "", 200)
		return err
	},
	"history": func(v veteran) error {
		events, _, err := v.Page(v.room, Query{Limit: 60, Member: "ann"})
		if err != nil {
			return err
		}
		return errorOf(v.Replies(v.room, events))
	},
}

func TestStartUpReadsNoMoreKeysAfterALongPast(t *testing.T) {
	const short, long = 1, 100
	const added = long - short
	allowed := map[string]int{
		// A user is still a member of a hidden direct conversation, which the next message shows again.
		"hidden DMs/hello":    3 * added,
		"hidden DMs/blocks":   2 * added,
		"hidden DMs/watch":    2 * added,
		"hidden DMs/threads":  added,
		"hidden DMs/activity": 3 * added,
		// A summary looks for participants among the latest replies.
		"replies in one thread/threads": 2 * maxSummarized,
	}
	for name, past := range pasts {
		t.Run(name, func(t *testing.T) {
			young, old := newVeteran(t, past, short), newVeteran(t, past, long)
			for request, read := range startUpReads {
				few := young.keysReadBy(func() { require.NoError(t, read(young)) })
				many := old.keysReadBy(func() { require.NoError(t, read(old)) })
				t.Logf("%s/%s: %d and %d keys", name, request, few, many)
				assert.LessOrEqual(t, many, few+allowed[name+"/"+request], request)
			}
		})
	}
}

// Keys don't show the size of a record, or the cost of an iterator.
func BenchmarkStartUp(b *testing.B) {
	for name, past := range pasts {
		for _, length := range []int{5, 500} {
			b.Run(fmt.Sprint(name, "/", length), func(b *testing.B) {
				v := newVeteran(b, past, length)
				b.ReportAllocs()
				for b.Loop() {
					for _, read := range startUpReads {
						require.NoError(b, read(v))
					}
				}
			})
		}
	}
}
