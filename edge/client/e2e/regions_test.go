package e2e_test

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/client/e2e"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/event"
)

// deployment is parley dev with two regions.
type deployment struct {
	*testing.T `json:"-"`
	program    string
	Regions    []struct {
		Name  string
		Nodes []struct{ URL, Admin string }
	}
	SecretFile string `json:"secret_file"`
}

func deploy(t *testing.T) *deployment {
	program, err := parleytest.Build(t.TempDir())
	require.NoError(t, err)
	ready := filepath.Join(t.TempDir(), "ready.json")
	parleytest.Start(t, "Ctrl-C", program,
		"dev", "--regions", "us-east,eu-west", "--nodes", "1", "--port", "0",
		"--data", t.TempDir(), "--ready-file", ready)
	text, err := os.ReadFile(ready)
	require.NoError(t, err)
	p := &deployment{T: t, program: program}
	require.NoError(t, json.Unmarshal(text, p))
	return p
}

func (p *deployment) wan(args ...string) {
	args = append([]string{"admin", "wan", "--admin", p.Regions[0].Nodes[0].Admin}, args...)
	out, err := exec.CommandContext(p.Context(), p.program, args...).CombinedOutput()
	require.NoError(p, err, "%s", out)
}

func (p *deployment) eventually(check func(*assert.CollectT)) {
	p.Helper()
	require.EventuallyWithT(p, check, time.Minute, 50*time.Millisecond)
}

type person struct {
	*e2e.Device
	t       *testing.T
	client  *client.Client
	inbox   *e2e.Inbox
	changed chan struct{}
}

// connect returns a device of a user whose home is the region with an index.
func (p *deployment) connect(user string, home int, dir string) *person {
	key, err := auth.ReadKey("", p.SecretFile)
	require.NoError(p, err)
	token, err := auth.Issue(key, user, p.Regions[home].Name, time.Now().Add(time.Hour))
	require.NoError(p, err)
	who := &person{t: p.T, inbox: e2e.NewInbox(), changed: make(chan struct{}, 1)}
	cfg := e2e.Config{Dir: dir, Changed: func() {
		select {
		case who.changed <- struct{}{}:
		default:
		}
	}}
	who.client, err = client.New(client.Config{
		URLs:     []string{p.Regions[home].Nodes[0].URL},
		Token:    client.StaticToken(token),
		Handlers: client.Handlers{Event: who.inbox.Put},
	})
	require.NoError(p, err)
	p.Cleanup(who.client.Close)
	who.Device, err = e2e.New(p.Context(), who.client, cfg)
	require.NoError(p, err)
	p.Cleanup(who.Close)
	return who
}

func (p *person) send(draft e2e.Draft) *wire.Sent {
	p.t.Helper()
	sent, _, err := p.Send(p.t.Context(), draft)
	require.NoError(p.t, err)
	return sent
}

// receive returns the live event that has an ID, opened.
func (p *person) receive(sent *wire.Sent) (*e2e.Message, error) {
	ctx, cancel := context.WithTimeout(p.t.Context(), time.Minute)
	defer cancel()
	for {
		m, err := p.Receive(ctx, p.inbox)
		var e *event.Event
		if failure, ok := errors.AsType[*e2e.Error](err); ok {
			e = failure.Event
		} else {
			require.NoError(p.t, err)
			e = m.Event
		}
		if e.Conv == sent.Conv && e.ID() == sent.ID {
			return m, err
		}
	}
}

func (p *person) reads(sent *wire.Sent, text string) *e2e.Message {
	p.t.Helper()
	m, err := p.receive(sent)
	require.NoError(p.t, err)
	require.Equal(p.t, text, m.Event.Text)
	return m
}

// becomes waits for a state, and looks only when it is told of a change.
func (p *person) becomes(want e2e.State) {
	p.t.Helper()
	for timeout := time.After(time.Minute); ; {
		select {
		case <-p.changed:
		case <-timeout:
			require.FailNow(p.t, "the device isn't "+string(want))
		}
		status, err := p.Status(p.t.Context())
		require.NoError(p.t, err)
		if status.State == want {
			return
		}
	}
}

func TestRoomInTwoRegionsSurvivesAPartition(t *testing.T) {
	slowtest.Mark(t, "check-e2e")
	ctx, p, dir := t.Context(), deploy(t), t.TempDir()
	alice, bob := p.connect("alice", 0, dir), p.connect("bob", 1, t.TempDir())
	carol, dave := p.connect("carol", 1, t.TempDir()), p.connect("dave", 1, t.TempDir())
	for _, who := range []*person{alice, bob, carol, dave} {
		_, err := who.SetUp(ctx)
		require.NoError(t, err)
	}
	p.eventually(func(c *assert.CollectT) {
		for _, user := range []string{"bob", "carol", "dave"} {
			known, _ := alice.Person(ctx, user)
			assert.NotEmpty(c, known.Key)
		}
	})
	direct, err := alice.CreateDirect(ctx, "bob")
	require.NoError(t, err)
	bob.reads(alice.send(e2e.Draft{Conv: direct.ID, Text: "just us"}), "just us")

	room, err := alice.CreateRoom(ctx, wire.Create{Name: "Plans", Members: []string{"bob", "carol"}})
	require.NoError(t, err)
	conv, content := room.ID, strings.Repeat("plan ", 50_000)
	file, err := alice.Upload(ctx, conv, e2e.File{Name: "plan.txt"}, strings.NewReader(content))
	require.NoError(t, err)
	draft := e2e.Draft{Conv: conv, Key: "first", Text: "the plan, @bob", Files: []e2e.File{file}}
	first := alice.send(draft)
	require.True(t, p.connect("alice", 0, dir).send(draft).Dup, "a second process retries")
	m := bob.reads(first, draft.Text)
	body, err := bob.Download(ctx, conv, m.Files[0])
	require.NoError(t, err)
	downloaded, err := io.ReadAll(body)
	require.NoError(t, errors.Join(err, body.Close()))
	require.Equal(t, content, string(downloaded))
	require.NoError(t, bob.Report(ctx, m, event.ReasonSpam))

	mine := alice.reads(first, draft.Text)
	alice.reads(bob.send(m.React("👍")), "👍")
	bob.reads(alice.send(mine.Edit("the new plan")), "the new plan")
	require.NoError(t, alice.client.Pin(ctx, conv, m.Event.ID()))
	pins, err := alice.client.Pins(ctx, wire.ListPins{Conv: conv})
	require.NoError(t, err)
	pinned, err := alice.OpenSummary(ctx, pins.Events[0])
	require.NoError(t, err)
	require.Equal(t, "the new plan", pinned.Event.Text)

	phone := p.connect("bob", 1, t.TempDir())
	code, err := phone.RequestApproval(ctx)
	require.NoError(t, err)
	require.NoError(t, bob.Approve(ctx, code))
	phone.becomes(e2e.Ready)
	page, err := phone.client.History(ctx, wire.History{Conv: conv})
	require.NoError(t, err)
	for _, e := range page.Events {
		_, err := phone.Open(ctx, e)
		require.NoError(t, err)
	}

	// On one side alice removes carol. On the other, carol adds dave, and bob revokes his phone.
	p.wan("--from", "us-east", "--to", "eu-west", "--cut")
	require.NoError(t, alice.Remove(ctx, conv, "carol"))
	west := alice.send(e2e.Draft{Conv: conv, Text: "from the west"})
	require.NoError(t, carol.Add(ctx, conv, "dave"))
	status, err := phone.Status(ctx)
	require.NoError(t, err)
	require.NoError(t, bob.Revoke(ctx, status.ID))
	phone.becomes(e2e.Revoked)
	east := bob.send(e2e.Draft{Conv: conv, Text: "from the east"})
	dave.reads(east, "from the east")
	p.wan("--reset")
	bob.reads(west, "from the west")
	alice.reads(east, "from the east")

	var sealed wire.Send
	p.eventually(func(c *assert.CollectT) {
		sealed, _, err = alice.Seal(ctx, e2e.Draft{Conv: conv, Text: "healed"})
		require.NoError(c, err)
		e := &event.Event{Conv: conv, From: "alice", Key: sealed.Key, Kind: sealed.Kind, Data: sealed.Data}
		for _, outsider := range []*person{carol, dave, phone} {
			_, err := outsider.Open(ctx, e)
			assert.ErrorIs(c, err, &e2e.Error{Code: e2e.CodeNotRecipient})
		}
	})
	healed, err := alice.client.Send(ctx, sealed)
	require.NoError(t, err)
	bob.reads(healed, "healed")

	bob.client.Close()
	_, err = bob.Receive(ctx, e2e.NewInbox())
	require.ErrorIs(t, err, client.ErrClosed)
}
