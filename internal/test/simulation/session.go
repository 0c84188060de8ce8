package simulation

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/event"
)

// maxReplayed is how many missed events the protocol lets a client expect to be replayed, instead of a gap.
const maxReplayed = 1000

// session is a client whose frames the run checks as they arrive. The client's own account of what it has received is
// not enough, because it makes up for missing frames by reconnecting and by reading the history.
type session struct {
	*worldtest.User

	run   *run
	entry string // the region that it connects to

	// settled is the connection from when the regions last settled, or nil. The test's goroutine owns it.
	settled *connection
	// stall is set while the client doesn't read. The test's goroutine owns it.
	stall *worldtest.Stall
	// socket is the latest connection that the client has dialed.
	socket atomic.Pointer[net.Conn]

	mu       sync.Mutex  // guards the fields below, and the connections' fields
	current  *connection // nil while the client is disconnected
	welcomes int
	// owed has the events that the user's home must have when their standby hands them back.
	owed map[event.Conv]event.Cursor
}

// connection is what a session has received since a welcome.
type connection struct {
	home string // the region that serves it; never changes
	// live has the cursor up to which the server has delivered each conversation, or has said that it won't.
	live map[event.Conv]event.Cursor
	// isAnnounced is false for a conversation that the user may join, whose next description sets where live starts.
	isAnnounced map[event.Conv]bool
	// isListed is true from a welcome or an announcement until the connection is told that the user is out. Responses
	// don't count, since they may be older than a leave that has overtaken them.
	isListed map[event.Conv]bool
	// latest has the latest stamp that was received or acknowledged in each conversation.
	latest map[event.Conv]event.Stamp
	// read has the user's own read marks.
	read map[event.Conv]event.Cursor
	// calmSince is the time since which no step has given events a reason to be late. It is zero if one has.
	calmSince time.Time
	end       string // why it has ended
	// hasLeftStream means that it was an event stream, which the client has ended to continue on a WebSocket.
	hasLeftStream bool
}

// session returns a user's client at a region. It stays connected for the rest of the run.
func (r *run) session(user, region string) *session {
	key := User{Name: user, Home: region}
	if r.sessions[key] == nil {
		r.sessions[key] = r.connect(user, region)
	}
	return r.sessions[key]
}

// listenOnAllNodes connects a user to every node of their home, so that each hub has members, whichever node leads.
func (r *run) listenOnAllNodes(u User) {
	r.session(u.Name, u.Home)

	home := r.world.Region(u.Home)
	urls := home.URLs()
	for i := 1; i < len(urls); i++ {
		key := User{Name: u.Name, Home: home.Nodes[i].Name}
		r.sessions[key] = r.connectTo(u.Name, u.Home, slices.Concat(urls[i:], urls[:i]))
	}
}

// connect starts a client that prefers a region's first node.
func (r *run) connect(user, region string) *session {
	return r.connectTo(user, region, r.world.Region(region).URLs())
}

// connectTo starts a client. Like an application with its own sign-in page, it gets a new token for each connection.
// Every second session uses protobuf frames.
func (r *run) connectTo(user, region string, urls []string) *session {
	s := &session{run: r, entry: region}
	s.mu.Lock() // the handlers need s.User
	defer s.mu.Unlock()

	home, attempts := r.firstHome(user), 0
	s.User = r.world.Connect(user, client.Config{
		URLs: urls,
		Token: func(context.Context) (string, error) {
			r.waitForMorning()
			attempts++ // vary the token: a client gives up if it is handed a refused token again
			return auth.Issue(r.world.Key, user, home, time.Now().AddDate(1, 0, attempts))
		},
		Dial:       s.dial,
		Binary:     len(r.sessions)%2 == 1,
		MaxBackoff: 2 * time.Second,
		Handlers: client.Handlers{
			State:     s.handleState,
			Frame:     s.handleFrame,
			Violation: func(v client.Violation) { r.report(s.violation(inOrder, v.Kind, "%v", v)) },
		},
	})
	return s
}

func (s *session) dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := s.run.world.Dial(ctx, network, address)
	if err == nil {
		s.socket.Store(&conn)
	}
	return conn, err
}

func (s *session) violation(promise Promise, what, format string, args ...any) Violation {
	return Violation{Promise: promise, Case: what, Detail: s.Name + "@" + s.entry + " " + fmt.Sprintf(format, args...)}
}

// connection returns the current connection, or nil.
func (s *session) connection() *connection {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.current
}

// handleState begins or ends a connection. Delivery starts after the cursors in the hello, or else after the heads in
// the welcome.
func (s *session) handleState(state client.State) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if state.Welcome == nil {
		if s.current != nil {
			s.current.end = fmt.Sprint(state.Err)
		}
		s.current = nil
		return
	}

	if s.current != nil { // the only end that a client doesn't report, unless it roams
		s.current.hasLeftStream = true
	}
	s.welcomes++
	s.current = &connection{
		home:        state.Welcome.Home,
		live:        s.Cursors(),
		isAnnounced: make(map[event.Conv]bool),
		isListed:    make(map[event.Conv]bool),
		latest:      make(map[event.Conv]event.Stamp),
		read:        make(map[event.Conv]event.Cursor),
	}
	for _, c := range state.Welcome.Conversations {
		s.current.isAnnounced[c.ID] = true
		s.current.isListed[c.ID] = true
		s.current.read[c.ID] = c.Read
		if _, isResumed := s.current.live[c.ID]; !isResumed {
			s.current.live[c.ID] = c.Head
		}
	}
	s.checkReturnLocked(state.Welcome)
}

// checkReturnLocked checks that a home to which the standby has handed the user back has caught up.
func (s *session) checkReturnLocked(welcome *wire.Welcome) {
	if welcome.Home == s.entry {
		return
	}

	for _, c := range welcome.Conversations {
		owed := s.owed[c.ID]
		s.run.noteIf(len(owed) > 0, stakeReturned)
		if !c.Head.Covers(owed) {
			s.run.report(s.violation(movesAreInvisible, "early return",
				"is back in %s, which has %s, but the standby had delivered %s", welcome.Home, c.Head, owed))
		}
	}
	s.owed = nil
}

func (s *session) handleFrame(msg []byte) {
	frame, err := wire.DecodeServer(msg)
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.current
	if err != nil || c == nil {
		return // the client reports a malformed frame, and one that comes before the welcome
	}

	switch f := frame.(type) {
	case *wire.Event:
		s.handleEventLocked(f.Event)
	case *wire.Sent:
		c.latest[f.Conv] = c.latest[f.Conv].Max(f.Stamp)
	case *wire.MarkNotice:
		for _, m := range append(f.Others, wire.MemberMark{From: f.From, Upto: f.Upto}) {
			if m.From == s.Name {
				c.read[f.Conv] = c.read[f.Conv].Max(m.Upto)
			}
		}
	case *wire.Conversation:
		c.read[f.ID] = c.read[f.ID].Max(f.Read)
		c.isListed[f.ID] = c.isListed[f.ID] || f.Re == 0
		if f.Re == 0 || !c.isAnnounced[f.ID] { // a response can double as the announcement
			c.live[f.ID] = f.Head
			c.isAnnounced[f.ID] = true
		}
	case *wire.Error:
		if f.Re == 0 && f.Code == wire.CodeNotFound {
			c.isAnnounced[f.Conv] = false
			c.isListed[f.Conv] = false
		}
	case *wire.Gap:
		missed := c.live[f.Conv].Count(f.Head)
		mayLackDatabase := s.run.scenario.has("database-outage") || s.run.scenario.has("wrong-database")
		isBlocked := f.Unavailable && (c.calmSince.IsZero() || mayLackDatabase)
		if !isBlocked && missed <= uint64(knob.ReplayedEvents.Or(maxReplayed)) {
			s.run.report(s.violation(deliveredLive, "needless gap", "gets a gap for only %d events", missed))
		}
		c.live[f.Conv] = c.live[f.Conv].Max(f.Head)
	}
}

// handleEventLocked records a live event. The client checks that it has the next sequence number.
func (s *session) handleEventLocked(e *event.Event) {
	c := s.current
	c.live[e.Conv] = c.live[e.Conv].With(e.Origin, e.Seq)
	c.latest[e.Conv] = c.latest[e.Conv].Max(e.Stamp)
	if e.Kind == event.KindLeave && slices.Contains(strings.Fields(e.Text), s.Name) {
		c.isAnnounced[e.Conv] = false
		c.isListed[e.Conv] = false
	}
	s.run.noteIf(s.welcomes > 1, stakeResumed)

	sentAt := time.UnixMilli(e.Stamp.TS)
	isTimed := !c.calmSince.IsZero() && sentAt.After(c.calmSince)
	if took := time.Since(sentAt); isTimed && took > s.run.scenario.maxLatency() {
		s.run.report(s.violation(deliveredLive, "late", "receives the %s %s after %v", e.Kind, e.Key, took))
	}
}

// post queues an event, and checks that it sorts after everything that the connection has seen in its conversation.
func (s *session) post(f wire.Send, answers chan<- answer) error {
	var seen event.Stamp
	s.mu.Lock()
	c := s.current
	if c != nil {
		seen = c.latest[f.Conv]
	}
	s.mu.Unlock()

	return s.Post(f, func(sent *wire.Sent, err error) {
		if err == nil && !sent.Dup && c == s.connection() && sent.Stamp.Compare(seen) <= 0 {
			s.run.report(s.violation(inOrder, "before its cause",
				"sends %s at %v, after seeing %v", f.Key, sent.Stamp, seen))
		}
		answers <- answer{sent, err}
	})
}
