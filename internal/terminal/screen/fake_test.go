package screen

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// fake is a client with a server: it keeps a log for each conversation and answers from it, but takes what is said only
// when a test has it do so.
type fake struct {
	in   *inbox
	done chan struct{}

	hasTotals bool // its pages have yesTotals

	mu      sync.Mutex
	logs    map[event.Conv][]*event.Event
	convs   map[event.Conv]*wire.Conversation // as info and create tell of them
	posts   []post
	typing  int
	marks   []event.Cursor
	asked   int // pages
	bytes   int // of those pages
	retried int // times that the client was to connect at once
	watched []string
	named   []string // in the latest request to add or remove members
	blocked map[event.Conv]bool
	follows []event.ID

	threadMarks   []event.ID
	threadMarkErr error

	directory fakeDirectory
	files     fakeFiles

	authors []wire.Author // of every page

	busyWatches int // how many more are refused
}

// post is something said, and what waits for its answer.
type post struct {
	wire.Send
	answer func(*wire.Sent, error)
}

func newFake(in *inbox) *fake {
	return &fake{in: in, done: make(chan struct{}), logs: make(map[event.Conv][]*event.Event), convs: make(map[event.Conv]*wire.Conversation), blocked: make(map[event.Conv]bool)}
}

func (f *fake) Post(s wire.Send, answer func(*wire.Sent, error)) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.posts = append(f.posts, post{s, answer})
	return nil
}

func (*fake) LastProgress() time.Time { return time.Time{} }

func (f *fake) History(_ context.Context, h wire.History) (*wire.Page, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.asked++
	log := f.logs[h.Conv]
	page := rawPage(log, h)
	if h.Current {
		page = currentPage(log, h)
	}
	if f.hasTotals {
		page.ReactionTotals = yesTotals(log)
	}
	page.Authors = f.authors
	f.bytes += len(wire.AppendServer(nil, page))
	return page, nil
}

func rawPage(log []*event.Event, h wire.History) *wire.Page {
	if h.Onward {
		log = slices.DeleteFunc(slices.Clone(log), func(e *event.Event) bool { return e.Seq <= h.After.Get(e.Origin) })
		n := min(len(log), h.Limit)
		return &wire.Page{Conv: h.Conv, Events: log[:n], More: n < len(log)}
	}
	if i := slices.IndexFunc(log, func(e *event.Event) bool { return e.ID() == h.Before }); i >= 0 {
		log = log[:i]
	}
	from := max(len(log)-h.Limit, 0)
	return &wire.Page{Conv: h.Conv, Events: log[from:], More: from > 0}
}

func (f *fake) Info(_ context.Context, conv event.Conv) (*wire.Conversation, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if about := f.convs[conv]; about != nil {
		return about, nil
	}
	return nil, &wire.Error{Code: wire.CodeNotFound, Message: "conv: no such conversation"}
}

func (f *fake) Create(ctx context.Context, c wire.Create) (*wire.Conversation, error) {
	if c.Kind == event.ConvDM {
		return f.Info(ctx, event.Direct("alice", c.Members[0]))
	}
	if c.Kind == event.ConvGroup {
		return f.Info(ctx, event.Group(append([]string{"alice"}, c.Members...)...))
	}
	return &wire.Conversation{ID: event.Conv{0xcc}, Kind: c.Kind, Name: c.Name, MemberCount: len(c.Members) + 1}, nil
}

func (f *fake) Members(_ context.Context, m wire.Members) (*wire.MembersReply, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	members := []wire.Member{{User: "alice", Home: "us-east", Role: "owner"}}
	for _, user := range f.directory.members {
		members = append(members, wire.Member{User: user, Home: "eu-west", Role: "member"})
	}
	return &wire.MembersReply{Conv: m.Conv, Members: members}, nil
}

func (f *fake) Pins(_ context.Context, q wire.ListPins) (*wire.Page, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return &wire.Page{Conv: q.Conv, Events: f.logs[q.Conv][len(f.logs[q.Conv])-1:]}, nil
}

func (f *fake) Search(_ context.Context, q wire.Search) (*wire.Found, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if strings.Contains(q.Query, "in:") {
		return nil, &wire.Error{Code: wire.CodeBadRequest, Message: "query: want a room that you are in"}
	}
	answer := &wire.Found{More: true}
	for _, log := range f.logs {
		for _, e := range log {
			if strings.Contains(e.Text, q.Query) {
				answer.Results = append(answer.Results, wire.FoundMessage{Event: e})
			}
		}
	}
	return answer, nil
}

func (f *fake) AddByName(_ context.Context, _ event.Conv, names ...string) error {
	return f.recordNames(names)
}

func (f *fake) RemoveWith(_ context.Context, request wire.Remove) error {
	if request.KeepInvitations {
		return f.recordNames(append(request.Users, "keeping the link"))
	}
	return f.recordNames(request.Users)
}

func (f *fake) recordNames(names []string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.named = names
	return nil
}

func (f *fake) Block(_ context.Context, conv event.Conv) error   { return f.block(conv, true) }
func (f *fake) Unblock(_ context.Context, conv event.Conv) error { return f.block(conv, false) }

func (f *fake) Blocks(context.Context) (*wire.Blocks, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.blocked[event.Direct("alice", "bob")] {
		return &wire.Blocks{Users: []string{"bob"}}, nil
	}
	return &wire.Blocks{}, nil
}

func (f *fake) block(conv event.Conv, blocks bool) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.blocked[conv] = blocks
	return nil
}

func (*fake) Rename(context.Context, event.Conv, string) error { return nil }

func (*fake) SetTopic(context.Context, event.Conv, string) error { return nil }

func (*fake) Role(context.Context, event.Conv, string, ...string) error { return nil }

func (f *fake) Watch(_ context.Context, users ...string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.busyWatches > 0 {
		f.busyWatches--
		return &wire.Error{Code: wire.CodeUnavailable, RetryMS: 5000}
	}
	f.watched = append(f.watched, users...)
	return nil
}

func (*fake) Ping(context.Context, wire.Ping) (time.Duration, error) {
	return 12 * time.Millisecond, nil
}

func (f *fake) Typing(event.Conv) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.typing++
	return nil
}

func (f *fake) RetryNow() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.retried++
}

func (f *fake) Mark(_ event.Conv, upto event.Cursor) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.marks = append(f.marks, upto)
	return nil
}

func (f *fake) Done() <-chan struct{} { return f.done }
func (*fake) Err() error              { return client.ErrClosed }

// takePosts returns the posts since the previous call, and removes them.
func (f *fake) takePosts() []post {
	f.mu.Lock()
	defer f.mu.Unlock()
	out := f.posts
	f.posts = nil
	return out
}

// deliver adds events to the log, and sends them to the client.
func (f *fake) deliver(events ...*event.Event) {
	for _, e := range events {
		f.mu.Lock()
		f.logs[e.Conv] = append(f.logs[e.Conv], e)
		f.mu.Unlock()
		f.in.put(e)
	}
}
