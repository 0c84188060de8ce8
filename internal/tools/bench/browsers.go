package bench

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// The sizes of the web client's requests, from client.mjs, activity.mjs and threads.mjs.
const watchedPartners, activityPage, threadsPage = 50, 100, 100

// newsEvery is how many reconnects it takes for one to find a message that its browser has missed.
const newsEvery = 5

// Browsers is Parley with clients that sign in as the web client does. A client is connected once it has the responses
// for its first screen. When its user connects again, it resumes all conversations.
type Browsers struct {
	*Parley

	memories   sync.Map // of memory, by user
	digests    sync.Map // of []string, by user: those of the responses that the browser has kept
	reconnects atomic.Int64
}

// memory is what a browser knows from its previous connection, apart from the open room.
type memory struct {
	heads []wire.ConvCursor
	// behind is heads without the last message of one room, or nil. Forgetting a message costs the service as much as
	// missing one, and spares it the message.
	behind []wire.ConvCursor
}

// memoryOf returns what a browser knows after a welcome.
func memoryOf(welcome *wire.Welcome, open event.Conv) (m memory) {
	var missed *event.Event
	for _, conv := range welcome.Conversations {
		if conv.ID == open {
			continue
		}
		m.heads = append(m.heads, wire.ConvCursor{Conv: conv.ID, Cursor: conv.Head})
		if missed == nil && conv.Name == unreadRoom && conv.Last != nil && conv.Last.Text == lastWords {
			missed = conv.Last
		}
	}
	if missed == nil {
		return m
	}

	m.behind = slices.Clone(m.heads)
	room := &m.behind[slices.IndexFunc(m.behind, func(c wire.ConvCursor) bool { return c.Conv == missed.Conv })]
	room.Cursor = slices.Clone(room.Cursor)
	for i, at := range room.Cursor {
		if at.Origin == missed.Origin {
			room.Cursor[i].Seq = missed.Seq - 1
		}
	}
	return m
}

// recall returns the cursors for a user's hello, and whether the welcome will have news for the browser.
func (b *Browsers) recall(user string) (cursors []wire.ConvCursor, hasNews bool) {
	stored, _ := b.memories.Load(user)
	m, isReturning := stored.(memory)
	if m.behind != nil && b.reconnects.Add(1)%newsEvery == 0 {
		return m.behind, true
	}
	return m.heads, !isReturning
}

// NewBrowsers returns the browsers of a service. It makes all connections to the service offer compression.
func NewBrowsers(p *Parley) *Browsers {
	p.offersCompression = true
	return &Browsers{Parley: p}
}

// Connect implements Service.
func (b *Browsers) Connect(
	ctx context.Context, endpoint int, user string, receive func([]byte), failed func(error),
) (Conn, error) {
	c, err := b.dial(ctx, endpoint, user, receive, failed)
	if err != nil {
		return nil, err
	}
	if err := b.load(ctx, c, openRoom{}); err != nil {
		return nil, err
	}
	return c, nil
}

// openRoom is the room on a browser's screen. Without one, a browser shows its latest conversation.
type openRoom struct {
	id     event.Conv
	others []string     // the other members
	seen   event.Cursor // the events that the browser has
}

// signIn signs a connection in with the web client's options. After an error, the connection is closed.
func (b *Browsers) signIn(c *parleyConn, open openRoom) (_ *wire.Welcome, hasNews bool, _ error) {
	c.hello = wire.Hello{
		Device:         c.keys,
		MergeMarks:     true,
		NoRoomReceipts: true,
		Partial:        true,
		Progress:       true,
		Calls:          true,
		HeartbeatMS:    visibleHeartbeat.Milliseconds(),
	}
	if c.isHidden {
		c.hello.HeartbeatMS = hiddenHeartbeat.Milliseconds()
	}

	cursors, hasNews := b.recall(c.user)
	if !open.id.IsZero() {
		cursors = append([]wire.ConvCursor{{Conv: open.id, Cursor: open.seen}}, cursors...)
	}
	welcome, err := c.start(cursors)
	if err != nil {
		return nil, false, err
	}

	b.memories.Store(c.user, memoryOf(welcome, open.id))
	return welcome, hasNews, nil
}

// load is signIn, followed by the requests of the first screen.
func (b *Browsers) load(ctx context.Context, c *parleyConn, open openRoom) error {
	welcome, hasNews, err := b.signIn(c, open)
	if err != nil {
		return err
	}

	if err := b.sync(ctx, c, firstScreen(welcome, open, hasNews)); err != nil {
		return errors.Join(err, c.Close())
	}
	return nil
}

// sync makes the requests of the first screen together, and remembers the digests of the responses.
func (b *Browsers) sync(ctx context.Context, c *parleyConn, f *wire.Sync) error {
	stored, _ := b.digests.Load(c.user)
	f.Known, _ = stored.([]string)
	synced, err := c.sync(ctx, f)
	if err != nil {
		return err
	}

	var digests []string
	for _, part := range synced.Digests {
		digests = append(digests, part.Digest)
	}
	b.digests.Store(c.user, digests)
	return nil
}

// firstScreen returns what the web client requests after a welcome. Its user has no unread mention, reply or
// reaction, so it asks for Activity only if there is news.
func firstScreen(welcome *wire.Welcome, open openRoom, hasNews bool) *wire.Sync {
	f := &wire.Sync{
		ID:      firstRequest + 7,
		Threads: &wire.ListThreads{ID: firstRequest + 1, Unread: true, Limit: threadsPage},
		Notify:  &wire.Notify{ID: firstRequest + 3},
	}

	if hasNews {
		f.Activity = &wire.ListActivity{ID: firstRequest + 2, Unread: true, Limit: activityPage}
	}
	if !welcome.NoBlocks {
		f.Blocks = &wire.ListBlocks{ID: firstRequest}
	}

	if open.id.IsZero() && len(welcome.Conversations) > 0 {
		open.id = welcome.Conversations[0].ID
	}
	if !open.id.IsZero() {
		f.Pins = &wire.ListPins{ID: firstRequest + 4, Conv: open.id, SkipUnavailable: true}
	}

	if people := peopleOnScreen(welcome, open); len(people) > 0 {
		f.Watch = &wire.Watch{ID: firstRequest + 5, Users: people}
		f.Users = &wire.GetProfiles{ID: firstRequest + 6, Users: slices.Concat(people, []string{welcome.User})}
	}
	return f
}

// peopleOnScreen returns the other members of the open room and of the latest direct conversations.
func peopleOnScreen(welcome *wire.Welcome, open openRoom) (people []string) {
	for _, conv := range welcome.Conversations {
		for _, m := range conv.Members {
			if conv.Kind == event.ConvDM && m.User != welcome.User && len(people) < watchedPartners {
				people = append(people, m.User)
			}
		}
	}

	people = append(people, open.others...)
	slices.Sort(people)
	people = slices.Compact(people)
	return people[:min(atOnce-1, len(people))] // the profiles include the user's own
}
