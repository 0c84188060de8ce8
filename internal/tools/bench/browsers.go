package bench

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// The sizes of the web client's requests, from client.mjs, activity.mjs and threads.mjs.
const watchedPartners, activityPage, threadsPage = 50, 100, 100

// Browsers is Parley with clients that sign in as the web client does. A client is connected once it has the responses
// for its first screen. When its user connects again, it resumes all conversations.
type Browsers struct {
	*Parley

	cursors sync.Map // of []wire.ConvCursor, by user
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
func (b *Browsers) signIn(c *parleyConn, open openRoom) (*wire.Welcome, error) {
	c.hello = wire.Hello{
		Device:         c.keys,
		MergeMarks:     true,
		NoRoomReceipts: true,
		Partial:        true,
		Progress:       true,
		Calls:          true,
	}

	stored, _ := b.cursors.Load(c.user)
	cursors, _ := stored.([]wire.ConvCursor)
	if !open.id.IsZero() {
		cursors = append([]wire.ConvCursor{{Conv: open.id, Cursor: open.seen}}, cursors...)
	}
	welcome, err := c.start(cursors)
	if err != nil {
		return nil, err
	}

	var heads []wire.ConvCursor
	for _, conv := range welcome.Conversations {
		if conv.ID != open.id {
			heads = append(heads, wire.ConvCursor{Conv: conv.ID, Cursor: conv.Head})
		}
	}
	b.cursors.Store(c.user, heads)
	return welcome, nil
}

// load is signIn, followed by the requests of the first screen.
func (b *Browsers) load(ctx context.Context, c *parleyConn, open openRoom) error {
	welcome, err := b.signIn(c, open)
	if err != nil {
		return err
	}
	if _, err := c.askAll(ctx, firstScreen(welcome, open)...); err != nil {
		return errors.Join(err, c.Close())
	}
	return nil
}

// firstScreen returns what the web client requests after a welcome. It includes Activity, which the web client skips
// if its user has no unread mention, reply or reaction, and has missed nothing.
func firstScreen(welcome *wire.Welcome, open openRoom) []wire.ClientFrame {
	frames := []wire.ClientFrame{
		&wire.ListThreads{ID: firstRequest + 1, Unread: true, Limit: threadsPage},
		&wire.ListActivity{ID: firstRequest + 2, Unread: true, Limit: activityPage},
		&wire.Notify{ID: firstRequest + 3},
	}

	if !welcome.NoBlocks {
		frames = append(frames, &wire.ListBlocks{ID: firstRequest})
	}

	if open.id.IsZero() && len(welcome.Conversations) > 0 {
		open.id = welcome.Conversations[0].ID
	}
	if !open.id.IsZero() {
		frames = append(frames, &wire.ListPins{ID: firstRequest + 4, Conv: open.id, SkipUnavailable: true})
	}

	if people := peopleOnScreen(welcome, open); len(people) > 0 {
		frames = append(frames,
			&wire.Watch{ID: firstRequest + 5, Users: people},
			&wire.GetProfiles{ID: firstRequest + 6, Users: people})
	}
	return frames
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
	return people[:min(atOnce, len(people))]
}
