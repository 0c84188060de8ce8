package linechat

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/client/e2e"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/terminal/chate2e"
	"github.com/parley-chat/parley/internal/terminal/mention"
	"github.com/parley-chat/parley/internal/terminal/roomname"
	"github.com/parley-chat/parley/internal/terminal/stall"
	"github.com/parley-chat/parley/internal/text/escape"
	"github.com/parley-chat/parley/internal/text/textfile"
	"github.com/parley-chat/parley/region/event"
)

// responseTimeout is how long chat waits for progress of outstanding responses after its input has ended.
const responseTimeout = 30 * time.Second

// maxUnanswered is how many messages may be unanswered before the next line is read.
const maxUnanswered = 500

// ErrNoRecipient is returned if the input has a message, and Config.With is empty.
var ErrNoRecipient = errors.New("no recipient: set --with")

// Config configures a Chat.
type Config struct {
	URL    string
	Token  func(context.Context) (string, error)
	With   string // the user, #room or conversation that gets the messages in the input; may be ""
	Frames bool   // print every frame, and send input lines that start with { as frames
	In     io.Reader
	Out    io.Writer
	Notes  io.Writer // for warnings; may be nil

	Timeout time.Duration // how long to be without a connection before giving up; 0 means forever

	Encrypted bool   // With names an end-to-end encrypted conversation
	KeysDir   string // see chate2e.Config.Dir
}

// Chat is a session that reads and prints lines.
type Chat struct {
	cfg    Config
	client *client.Client
	to     event.Conv     // zero without --with
	unsent sync.WaitGroup // counts messages until they are answered and received
	slots  chan struct{}  // has an element for each unanswered message
	lost   chan struct{}  // signals that a connection has ended or failed

	encryption *chate2e.Session
	sealed     *e2e.Inbox    // events of encrypted conversations
	hasSealed  chan struct{} // signals that one was added
	skipped    []string      // members who couldn't read the latest message; owned by Run

	// Owned by Run.
	members          mention.People
	membersFetchedAt time.Time

	// Owned by the handlers.
	hasOutage bool                // some conversations are unavailable
	stalled   map[event.Conv]bool // conversations whose missed events are unavailable
	early     []earlyRun

	mu            sync.Mutex
	me            string                // the user; known before the first event
	failed        error                 // the error of the latest message that was rejected
	echoes        map[event.ID]struct{} // messages that were either answered or received, but not both yet
	pendingFrames map[uint64][][]byte   // unanswered frames from the input, by id
	pace          *rate.Limiter         // limits the messages among the frames from the input
}

// New starts connecting. It fails only if the configuration is invalid. The caller must call Run.
func New(cfg Config) (*Chat, error) {
	c := &Chat{
		cfg:           cfg,
		slots:         make(chan struct{}, maxUnanswered),
		lost:          make(chan struct{}, 1),
		pendingFrames: make(map[uint64][][]byte),
		pace:          rate.NewLimiter(rate.Inf, 0),
		stalled:       make(map[event.Conv]bool),
		sealed:        e2e.NewInbox(),
		hasSealed:     make(chan struct{}, 1),
	}
	handlers := client.Handlers{
		Event:   c.handleDelivered,
		Early:   c.handleEarly,
		Stalled: c.handleStall,
		State:   c.handleConnection,
		Notice:  c.handleNotice,
	}
	changed := c.printRemark
	if cfg.Frames {
		handlers, changed = client.Handlers{Frame: c.printFrame, State: c.handleState}, nil
	}
	handlers.State = c.signalingLoss(handlers.State)
	var err error
	c.client, err = client.New(client.Config{
		URLs:        []string{cfg.URL},
		Roam:        true,
		Token:       cfg.Token,
		Device:      "terminal",
		Handlers:    handlers,
		Compression: true,

		NoRoomReceipts: !cfg.Frames, // only printed frames show them
	})
	c.encryption = chate2e.New(c.client, chate2e.Config{Dir: cfg.KeysDir, Prefix: EncryptionCommand, Changed: changed})
	return c, err
}

// Run sends the input, waits for the responses, and closes the connection.
func (c *Chat) Run(ctx context.Context) error {
	timedOut := make(chan error, 1)
	go func() { timedOut <- c.closeAfterTimeout() }()
	err := c.converse(ctx)
	if cause := <-timedOut; cause != nil && err != nil { // err only says that the client was closed
		return cause
	}
	return err
}

// converse is Run without the timeout.
func (c *Chat) converse(ctx context.Context) (err error) {
	defer c.client.Close()
	defer c.encryption.Close()

	if _, err := c.client.Connected(ctx); err != nil {
		if ctx.Err() != nil && c.hasGreeted() { // the greeting is printed before Connected returns
			return nil
		}
		return fmt.Errorf("cannot connect to %s: %w", c.cfg.URL, err)
	}

	if with := c.cfg.With; with != "" {
		if c.to, err = c.find(ctx, with); err != nil {
			return fmt.Errorf("--with %s: %w", with, err)
		}
		c.warnIfDeactivated(ctx)
	}

	ctx, cancel := context.WithCancel(ctx)
	var printing sync.WaitGroup
	defer printing.Wait()
	defer cancel()
	printing.Go(func() { c.printSealed(ctx) })

	lines := make(chan string)
	reading := make(chan error, 1)
	go func() { // ends with the input, possibly after Run has returned
		s := bufio.NewScanner(textfile.NewReader(c.cfg.In))
		s.Buffer(nil, wire.FrameBytes)
		for s.Scan() {
			select {
			case lines <- s.Text():
			case <-ctx.Done():
				return
			}
		}
		reading <- s.Err()
	}()

	for {
		select {
		case line := <-lines:
			if err := c.sendLine(ctx, line); err != nil {
				return err
			}
		case err := <-reading:
			return errors.Join(err, c.finish(ctx))
		case <-c.client.Done():
			return c.client.Err()
		case <-ctx.Done():
			return nil
		}
	}
}

func (c *Chat) hasGreeted() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.me != ""
}

// find returns the conversation for --with. It creates a direct conversation with a user if necessary.
func (c *Chat) find(ctx context.Context, with string) (event.Conv, error) {
	with, err := roomname.Resolve(ctx, c.client, with)
	if err != nil {
		return event.Conv{}, err
	}

	if c.cfg.Encrypted {
		conv, err := c.encryption.Find(ctx, with)
		if err != nil {
			return event.Conv{}, err
		}
		return conv.ID, nil
	}

	if conv, err := event.ParseConv(with); err == nil {
		return conv, nil
	}
	if err := event.CheckUser(with); err != nil {
		return event.Conv{}, err
	}

	conv, err := c.client.Create(ctx, wire.Create{Kind: event.ConvDM, Members: []string{with}})
	if err != nil {
		return event.Conv{}, err
	}
	return conv.ID, nil
}

// sendLine sends a line of the input.
func (c *Chat) sendLine(ctx context.Context, line string) error {
	if c.cfg.Frames && strings.HasPrefix(line, "{") {
		return c.sendFrame(ctx, []byte(line))
	}
	if strings.TrimSpace(line) == "" {
		return nil
	}
	if c.to == (event.Conv{}) {
		return fmt.Errorf("%q has %w", clip(line), ErrNoRecipient)
	}

	message := wire.Send{Conv: c.to, Kind: event.KindMessage, Text: line, Mentions: c.mentionsIn(ctx, line)}
	if c.to.IsEncrypted() {
		var err error
		if message, err = c.seal(ctx, line, message.Mentions); err != nil {
			return errors.Join(err, c.finish(ctx))
		}
	}

	select {
	case c.slots <- struct{}{}:
	case <-c.client.Done():
		return c.client.Err()
	case <-ctx.Done():
		return ctx.Err()
	}

	c.unsent.Add(1)
	err := c.client.Post(message, func(sent *wire.Sent, err error) {
		<-c.slots
		if err == nil {
			c.noteEcho(sent.ID)
			return
		}

		c.mu.Lock()
		c.failed = fmt.Errorf("not sent: %q: %w", clip(line), err)
		c.mu.Unlock()
		c.unsent.Done()
	})
	if err != nil {
		c.unsent.Done()
		<-c.slots
	}
	return err
}

// noteEcho records that a message was answered, or that it was received and printed. The message is done after both
// calls. With --json, the answer is enough.
func (c *Chat) noteEcho(id event.ID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, second := c.echoes[id]; !second && !c.cfg.Frames {
		if c.echoes == nil {
			c.echoes = make(map[event.ID]struct{})
		}
		c.echoes[id] = struct{}{}
		return
	}
	delete(c.echoes, id)
	c.unsent.Done()
}

// notePrinted calls noteEcho if an event may be a message from the input.
func (c *Chat) notePrinted(e *event.Event) {
	c.mu.Lock()
	isOwn := e.From == c.me
	c.mu.Unlock()
	if isOwn && e.Kind == event.KindMessage && e.Conv == c.to {
		c.noteEcho(e.ID())
	}
}

func clip(line string) string {
	if r := []rune(line); len(r) > 40 {
		return string(r[:40]) + "..."
	}
	return line
}

// finish waits for the responses to all messages.
func (c *Chat) finish(ctx context.Context) error {
	ctx, cancel := stall.WithTimeout(ctx, c.client, responseTimeout)
	defer cancel()

	if c.cfg.Frames { // frames without an id get no response, but are processed before this one
		if err := c.sendFrame(ctx, fmt.Appendf(nil, `{"t":"ping","id":%d}`, lastID)); err != nil {
			return err
		}
	}

	sent := make(chan struct{})
	go func() { c.unsent.Wait(); close(sent) }()
	select {
	case <-sent:
	case <-c.client.Done():
		return c.client.Err()
	case <-ctx.Done():
		return errors.New("some requests got no response: their messages may not have been sent")
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	return c.failed
}

func (c *Chat) print(format string, args ...any) {
	c.mu.Lock()
	defer c.mu.Unlock()
	_, _ = fmt.Fprintf(c.cfg.Out, format, args...) // the reader of the output may have ended
}

// printEvent prints an event as a line.
func (c *Chat) printEvent(e *event.Event) {
	at := time.UnixMilli(e.Stamp.TS).Format("15:04:05")
	if text := client.Undone(e, nil); text != "" {
		c.print("%s  %s\n", at, escape.Line(text))
		return
	}

	switch e.Kind {
	case event.KindMessage, event.KindEdit, event.KindReaction:
		c.print("%s  %s (%s): %s\n", at, e.From, event.RegionOf(e.Origin), escape.Line(e.Text))
		c.notePrinted(e)
	case event.KindJoin:
		if e.IsVoluntaryJoin() {
			c.print("%s  %s joined\n", at, escape.Line(strings.ReplaceAll(e.Text, " ", ", ")))
			return
		}
		c.print("%s  %s added %s\n", at, e.From, escape.Line(otherMembers(e)))
	case event.KindLeave:
		c.print("%s  %s removed %s\n", at, client.Actor(e.From), escape.Line(e.Text))
	case event.KindRename, event.KindTopic, event.KindRole, event.KindPin, event.KindSetting:
		if change := client.RoomChange(e); change != "" {
			c.print("%s  %s\n", at, escape.Line(change))
		}
	default:
		if call, ok := e.Call(); ok {
			c.print("%s  %s %s\n", at, e.From, call.Action())
		}
	}
}

func (c *Chat) handleConnection(s client.State) {
	if s.Welcome != nil {
		c.mu.Lock()
		c.me = s.Welcome.User
		c.mu.Unlock()
		c.print("-- %s in %s, home region %s\n", s.Welcome.User, s.Welcome.Region, s.Welcome.Home)
		c.setOutage(s.Welcome.Incomplete)
		return
	}
	if s.Err == nil || s.TokenRefused || errors.Is(s.Err, client.ErrClosed) || errors.Is(s.Err, context.Canceled) {
		return // the end of the command
	}
	c.print("-- disconnected: %s; retrying in %s\n", escape.Line(s.Err.Error()), s.Retry.Round(time.Millisecond))
}

func (c *Chat) handleNotice(f wire.ServerFrame) {
	if outage, ok := f.(*wire.Outage); ok {
		c.setOutage(len(outage.Convs) > 0)
	}
}

// setOutage reports the beginning or the end of an outage in a part of the region.
func (c *Chat) setOutage(hasOutage bool) {
	switch {
	case hasOutage && !c.hasOutage:
		c.print("-- some conversations are temporarily unavailable\n")
	case !hasOutage && c.hasOutage:
		c.print("-- your conversations are available again\n")
	}
	c.hasOutage = hasOutage
}

// otherMembers returns the users in a join or leave, without the one who caused it, or only that one if there are no
// others.
func otherMembers(e *event.Event) string {
	names := slices.DeleteFunc(strings.Fields(e.Text), func(name string) bool { return name == e.From })
	if len(names) == 0 {
		return e.From
	}
	return strings.Join(names, ", ")
}
