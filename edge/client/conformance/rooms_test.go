package conformance

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// listLimit is the number of conversations in a welcome, and in a page of the list.
const listLimit = 200

// roomSituations are those of a user with many rooms, or with new ones.
var roomSituations = map[string]func(*testing.T, *server, *client){
	"gets only what is new in a room beyond the welcome": func(_ *testing.T, s *server, c *client) {
		rooms := s.addRooms(260)
		p := s.welcomeToRooms()
		c.follows(p.live(s.post(rooms[259])))
		p.cut()
		missed := s.post(rooms[0])
		p = s.welcomeToRooms()
		c.follows(missed)
		c.follows(p.live(s.post(rooms[0])))
	},
	"gets what it has missed in more rooms than a welcome lists": func(_ *testing.T, s *server, c *client) {
		rooms := s.addRooms(260)
		p := s.welcomeToRooms()
		c.follows(p.live(s.post(rooms[259])))
		p.cut()
		var missed []frame
		for _, r := range rooms[:259] {
			missed = append(missed, s.post(r))
		}
		p = s.welcomeToRooms()
		c.follows(missed...)
		c.follows(p.live(s.post(rooms[0])))
	},
	"gets the rooms that began while it was stopped": func(_ *testing.T, s *server, c *client) {
		known := s.addRooms(1)[0]
		p := s.welcomeToRooms()
		c.follows(p.live(s.post(known)))
		c.write(frame{"restart": true})
		created, joined := s.addRoom("alice bob"), s.addRoom("bob")
		s.post(joined) // before her time
		missed := []frame{created.events[0], s.post(created), s.write(joined, "join", "alice"), s.post(joined), s.post(known)}
		p = s.welcomeToRooms()
		c.follows(missed...)
		c.follows(p.live(s.post(joined)))
	},
	"resumes after a restart in the middle of the list": func(_ *testing.T, s *server, c *client) {
		rooms := s.addRooms(260)
		s.holdList()
		p := s.welcomeToRooms()
		c.follows(p.live(s.post(rooms[259])))
		c.write(frame{"restart": true})
		missed := s.post(rooms[0])
		p = s.welcomeToRooms()
		c.follows(missed)
		c.follows(p.live(s.post(rooms[1])))
	},
	"finds a room by its gap": func(_ *testing.T, s *server, c *client) {
		p := s.welcomeToRooms()
		r := s.addRoom("alice bob")
		for range 250 {
			s.post(r)
		}
		s.refuseInfo()
		p.send(frame{"t": "gap", "conv": r.id, "head": r.head()})
		c.follows(r.events...)
		c.follows(p.live(s.post(r)))
	},
}

// room is a conversation with an origin of its own, so that the ID of an event also names its room.
type room struct {
	id, origin string
	events     []frame
}

func (r *room) head() string { return fmt.Sprint(r.origin, ":", len(r.events)) }

func (r *room) about() frame {
	return frame{
		"t": "conversation", "id": r.id, "kind": "room", "name": r.origin, "member_count": 2,
		"head": r.head(), "read": "", "last": r.events[len(r.events)-1],
	}
}

func idOf(e frame) string { return fmt.Sprint(e["origin"], "/", e["seq"]) }

// addRooms adds rooms of alice with a message each, and returns them, the oldest first.
func (s *server) addRooms(n int) []*room {
	rooms := make([]*room, n)
	for i := range rooms {
		rooms[i] = s.addRoom("alice bob")
		s.post(rooms[i])
	}
	return rooms
}

// addRoom adds a room with the join of its first members.
func (s *server) addRoom(members string) *room {
	n := len(s.rooms) // only the test's goroutine changes it
	r := &room{id: fmt.Sprintf("00000000-0000-4000-8000-%012d", n+1), origin: fmt.Sprint("us-east.r", n)}
	s.write(r, "join", members)
	return r
}

func (s *server) post(r *room) frame { return s.write(r, "message", "hello") }

// write adds an event to a room, without sending it.
func (s *server) write(r *room, kind, text string) frame {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.clock++
	e := messageEvent(r.origin, len(r.events)+1)
	e["conv"], e["kind"], e["text"], e["ts"] = r.id, kind, text, 1_797_707_138_000+s.clock
	r.events = append(r.events, e)
	s.rooms = slices.Insert(slices.DeleteFunc(s.rooms, func(other *room) bool { return other == r }), 0, r)
	return e
}

func (s *server) roomLocked(id any) *room {
	if i := slices.IndexFunc(s.rooms, func(r *room) bool { return r.id == id }); i >= 0 {
		return s.rooms[i]
	}
	return nil
}

// welcomeToRooms accepts a connection, lists the latest rooms, and replays the events after the cursors in the hello.
func (s *server) welcomeToRooms() *peer {
	s.t.Helper()
	p, hello := s.accept()
	cursors, _ := hello["cursors"].(frame)
	listed, replayed := []frame{}, []frame{}
	s.mu.Lock()
	for _, r := range s.rooms {
		listed = append(listed, r.about())
		if cursor, ok := cursors[r.id].(string); ok {
			at := slices.IndexFunc(r.events, func(e frame) bool { return cursorOf(e) == cursor })
			replayed = append(replayed, r.events[at+1:]...)
		}
	}
	s.isListHeld = s.isListHeld && s.listed == nil
	s.listed = listed
	s.mu.Unlock()
	p.welcome(hello, listed[:min(listLimit, len(listed))], len(listed) > listLimit)
	p.send(replayed...)
	return p
}

func cursorOf(e frame) string { return strings.Replace(idOf(e), "/", ":", 1) }

// holdList makes the list unavailable on the first connection.
func (s *server) holdList() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isListHeld = true
}

// refuseInfo makes the next info exceed the rate limit.
func (s *server) refuseInfo() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isInfoRefused = true
}

// list answers a request for more conversations. Like a real server, it describes them as they are now.
func (s *server) list(f frame) frame {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.isListHeld {
		return frame{"t": "error", "re": f["id"], "code": "unavailable", "message": "later", "retry_ms": 1000}
	}
	rest := s.listed[slices.IndexFunc(s.listed, func(c frame) bool { return c["id"] == f["after"] })+1:]
	page := []frame{}
	for _, c := range rest[:min(listLimit, len(rest))] {
		page = append(page, s.roomLocked(c["id"]).about())
	}
	return frame{"t": "conversations", "re": f["id"], "conversations": page, "more": len(rest) > listLimit}
}

// info answers a request for one conversation.
func (s *server) info(f frame) frame {
	s.mu.Lock()
	defer s.mu.Unlock()
	answer := about()
	if s.isInfoRefused {
		s.isInfoRefused = false
		answer = frame{"t": "error", "code": "rate_limited", "message": "later", "retry_ms": 10}
	} else if r := s.roomLocked(f["conv"]); r != nil {
		answer = r.about()
	}
	answer["re"] = f["id"]
	return answer
}

// live sends an event, and returns it.
func (p *peer) live(e frame) frame {
	p.send(e)
	return e
}

// follows checks that the client receives these events next, in order within each room. A page must come to show the
// last one of each room.
func (c *client) follows(events ...frame) {
	c.t.Helper()
	want, got, heads := make(map[string][]string), make(map[string][]string), make(map[any]string)
	for _, e := range events {
		origin, _ := e["origin"].(string)
		want[origin], heads[origin] = append(want[origin], idOf(e)), cursorOf(e)
	}
	if c.isPage {
		for len(heads) > 0 {
			shown := c.next("shows")
			maps.DeleteFunc(heads, func(_ any, head string) bool { return head == shown })
		}
		return
	}
	for range events {
		id, _ := c.next("event").(string)
		origin, _, _ := strings.Cut(id, "/")
		got[origin] = append(got[origin], id)
	}
	require.Equal(c.t, want, got)
}
