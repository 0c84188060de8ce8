package screen

import (
	"context"
	"flag"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/event"
)

var update = flag.Bool("update", false, "write the golden screens anew")

// TestMain keeps to one processor: the race detector has one context for all timers of a synctest bubble, which two threads
// that run some at once corrupt.
func TestMain(m *testing.M) {
	runtime.GOMAXPROCS(1)
	os.Exit(m.Run())
}

var (
	room = &wire.Conversation{ID: event.Conv{0xaa}, Kind: event.ConvRoom, Name: "plans", MemberCount: 3}
	dm   = &wire.Conversation{ID: event.Direct("alice", "bob"), Kind: event.ConvDM, MemberCount: 2,
		Members: []wire.Member{{User: "alice", Home: "us-east"}, {User: "bob", Home: "eu-west"}}}
)

// play is a model that runs as a program would run it, in virtual time, without a terminal.
type play struct {
	*fake
	t    *testing.T
	msgs chan tea.Msg
	told strings.Builder // on Notes

	mu    sync.Mutex // guards the model
	model *model
	quit  bool
}

// perform plays a model of 80x24 that is not connected yet.
func perform(t *testing.T, cfg Config, f func(t *testing.T, p *play)) {
	t.Helper()
	clocktest.Bubble(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		in := newInbox()
		p := &play{fake: newFake(in), t: t, msgs: make(chan tea.Msg)}
		cfg.Notes, cfg.Location = &p.told, time.UTC
		p.model = newModel(cfg, in)
		p.model.ctx, p.model.client = ctx, p.fake
		done := make(chan struct{})
		var running sync.WaitGroup
		running.Go(func() { p.run(done, &running) })
		defer func() {
			cancel()
			close(in.stop)
			close(done)
			running.Wait()
			p.model.transfers.running.Wait()
		}()
		f(t, p)
	})
}

// run is the loop of the program.
func (p *play) run(done chan struct{}, running *sync.WaitGroup) {
	start := func(cmd tea.Cmd) {
		if cmd == nil {
			return
		}
		running.Go(func() {
			select {
			case p.msgs <- cmd():
			case <-done:
			}
		})
	}
	start(p.model.Init())
	start(func() tea.Msg { return tea.ModeReportMsg{Mode: ansi.ModeUnicodeCore, Value: ansi.ModeReset} }) // it measures by grapheme
	for {
		select {
		case msg := <-p.msgs:
			if batch, ok := msg.(tea.BatchMsg); ok {
				for _, cmd := range batch {
					start(cmd)
				}
				continue
			}
			p.mu.Lock()
			if _, ok := msg.(tea.QuitMsg); ok {
				p.quit = true
			}
			if !p.quit && msg != nil {
				_, cmd := p.model.Update(msg)
				start(cmd)
			}
			p.mu.Unlock()
		case <-done:
			return
		}
	}
}

// join connects, and tells of conversations as a welcome does.
func (p *play) join(convs ...*wire.Conversation) {
	w := &wire.Welcome{User: "alice", Region: "us-east", Home: "us-east", Node: "us-east-1", Conversations: convs}
	p.in.put(client.State{Welcome: w})
	synctest.Wait()
}

// do gives the model a message, and waits until nothing moves.
func (p *play) do(msgs ...tea.Msg) {
	for _, m := range msgs {
		p.msgs <- m
		synctest.Wait()
	}
}

// keys presses keys by name.
func (p *play) keys(names ...string) {
	codes := map[string]rune{
		"enter": tea.KeyEnter, "esc": tea.KeyEscape, "tab": tea.KeyTab, "up": tea.KeyUp, "down": tea.KeyDown, "pgup": tea.KeyPgUp,
		"pgdown": tea.KeyPgDown, "home": tea.KeyHome, "end": tea.KeyEnd, "backspace": tea.KeyBackspace, "f1": tea.KeyF1,
	}
	for _, name := range names {
		var k tea.KeyPressMsg
		for prefix, mod := range map[string]tea.KeyMod{"ctrl+": tea.ModCtrl, "alt+": tea.ModAlt} {
			if rest, ok := strings.CutPrefix(name, prefix); ok {
				k.Mod, name = mod, rest
			}
		}
		if code, ok := codes[name]; ok {
			k.Code = code
		} else if k.Code = []rune(name)[0]; k.Mod == 0 {
			k.Text = name
		}
		p.do(k)
	}
}

func (p *play) write(text string) {
	for _, r := range text {
		p.do(tea.KeyPressMsg{Code: r, Text: string(r)})
	}
}

func (p *play) enter(text string) {
	p.write(text)
	p.keys("enter")
}

// screen is what is shown, without colours.
func (p *play) screen() string {
	p.t.Helper()
	synctest.Wait()
	p.mu.Lock()
	defer p.mu.Unlock()
	lines := strings.Split(p.model.View().Content, "\n")
	require.Len(p.t, lines, p.model.height)
	for i, l := range lines {
		require.Equal(p.t, p.model.width, p.model.cells.StringWidth(l), "line %d: %q", i, l)
		lines[i] = strings.TrimRight(ansi.Strip(l), " ")
	}
	return strings.Join(lines, "\n") + "\n"
}

// look reads the model while nothing changes it.
func (p *play) look(f func(m *model)) {
	synctest.Wait()
	p.mu.Lock()
	defer p.mu.Unlock()
	f(p.model)
}

// golden holds the screen against testdata/NAME_SIZE.golden, at two sizes.
func (p *play) golden(name string) {
	p.t.Helper()
	for size, at := range map[string]tea.WindowSizeMsg{"40x14": {Width: 40, Height: 14}, "80x24": {Width: 80, Height: 24}} {
		p.do(at)
		got, path := p.screen(), filepath.Join("testdata", name+"_"+size+".golden")
		if *update {
			require.NoError(p.t, os.MkdirAll("testdata", 0o755))
			require.NoError(p.t, os.WriteFile(path, []byte(got), 0o644))
			continue
		}
		want, err := os.ReadFile(path)
		require.NoError(p.t, err)
		require.Equal(p.t, string(want), got, path)
	}
	p.do(tea.WindowSizeMsg{Width: 80, Height: 24})
}

// bob is something that bob has just said in eu-west.
func bob(conv event.Conv, seq uint64, text string) *event.Event {
	return &event.Event{Conv: conv, Origin: "eu-west.a", Seq: seq, Stamp: event.Stamp{TS: time.Now().UnixMilli(), N: uint16(seq)},
		From: "bob", Key: "k" + text, Kind: event.KindMessage, Text: text}
}

// by changes an event's sender, kind and target.
func by(e *event.Event, from, kind string, ref event.ID) *event.Event {
	e.From, e.Kind, e.Ref = from, kind, ref
	return e
}

// echo is the event that something said becomes.
func echo(s wire.Send, seq uint64) *event.Event {
	return &event.Event{Conv: s.Conv, Origin: "us-east.a", Seq: seq, Stamp: event.Stamp{TS: time.Now().UnixMilli(), N: uint16(seq)},
		From: "alice", Key: s.Key, Kind: s.Kind, Text: s.Text, Ref: s.Ref}
}
