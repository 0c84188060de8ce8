package screen

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/terminal/roomname"
	"github.com/parley-chat/parley/region/event"
)

// clientAPI has the methods of the client that the screen uses.
type clientAPI interface {
	LastProgress() time.Time
	Post(wire.Send, func(*wire.Sent, error)) error
	History(context.Context, wire.History) (*wire.Page, error)
	List(context.Context, wire.List) (*wire.Conversations, error)
	Info(context.Context, event.Conv) (*wire.Conversation, error)
	Create(context.Context, wire.Create) (*wire.Conversation, error)
	Members(context.Context, wire.Members) (*wire.MembersReply, error)
	Pins(context.Context, wire.ListPins) (*wire.Page, error)
	Thread(ctx context.Context, conv event.Conv, root event.ID) (*wire.Thread, error)
	Follow(ctx context.Context, conv event.Conv, root event.ID, follow bool) (*wire.Thread, error)
	MarkThread(ctx context.Context, conv event.Conv, root event.ID, upto event.Cursor) (*wire.Thread, error)
	Search(context.Context, wire.Search) (*wire.Found, error)
	FindProfiles(context.Context, wire.Find) (*wire.Profiles, error)
	Profiles(ctx context.Context, users ...string) ([]wire.Profile, error)
	UploadFor(context.Context, event.Conv, event.File, io.ReaderAt) (string, error)
	Download(ctx context.Context, conv event.Conv, id string) (io.ReadCloser, error)
	Rooms(context.Context, wire.ListRooms) (*wire.Rooms, error)
	JoinRoom(context.Context, event.Conv) (*wire.Conversation, error)
	Configure(context.Context, wire.Configure) error
	DeleteRoom(context.Context, event.Conv) error
	AddByName(context.Context, event.Conv, ...string) error
	RemoveWith(context.Context, wire.Remove) error
	Block(context.Context, event.Conv) error
	Unblock(context.Context, event.Conv) error
	Blocks(context.Context) (*wire.Blocks, error)
	Rename(ctx context.Context, conv event.Conv, name string) error
	SetTopic(ctx context.Context, conv event.Conv, topic string) error
	Role(ctx context.Context, conv event.Conv, role string, users ...string) error
	Watch(context.Context, ...string) error
	Ping(context.Context, wire.Ping) (time.Duration, error)
	Typing(event.Conv) error
	RetryNow()
	Mark(event.Conv, event.Cursor) error
	Done() <-chan struct{}
	Err() error
}

// model is the state of the screen. It belongs to the goroutine of the program.
type model struct {
	ctx    context.Context // ends with Run
	cfg    Config
	client clientAPI
	inbox  *inbox

	width, height int
	dark          bool
	styles        styles
	cells         cells
	hasLostFocus  bool      // the terminal has reported that it has lost the focus
	lastKeyAt     time.Time // time of the latest key
	isSettling    bool      // a timer runs for messages that have just arrived

	connection
	presence  presence
	people    people
	transfers transfers

	encryption encryption

	conversations  map[event.Conv]*conversation
	order          []event.Conv // the latest is first
	open           event.Conv   // zero if none is open
	hasOpenedFirst bool         // the first conversation to open was selected
	maxOpenEvents  int          // maximum number of events of the open conversation while its end is visible
	recounts       int          // requests for unread counts that are under way

	threadMarks threadMarks

	retries          int       // requests for unavailable pages that are under way
	isReloading      bool      // a request for a panel's unavailable results is under way
	backlogGivenUpAt time.Time // when a request for a backlog last got no response in time

	deleted map[event.Conv]bool // rooms whose late events and errors are ignored

	chosen       event.ID // the message to which keys apply; zero if they apply to the input
	input        editor
	target       target
	savedDraft   *draft    // text that is restored after an edit or a reaction
	typingSentAt time.Time // when the latest typing notice was sent
	recall       inputHistory
	completion   completion
	panel        *panel
	note         note

	ticking bool
	ending  quitState
	err     error // the error that Run returns, besides ErrNotSent
}

// connection describes the present connection, or why there is none.
type connection struct {
	online                   bool
	user, region, home, node string
	textLimit                int
	fileLimit                int64
	connErr                  error     // why there is no connection
	retryAt                  time.Time // time of the next attempt
	retried                  time.Time // when a key last caused an attempt
	rtt                      time.Duration
	outage                   client.Outage
}

// note is a message to the user that is shown until the next key.
type note struct {
	text string
	bad  bool
}

func newModel(cfg Config, in *inbox) *model {
	if cfg.Location == nil {
		cfg.Location = time.Local
	}

	m := &model{
		ctx:           context.Background(),
		cfg:           cfg,
		inbox:         in,
		maxOpenEvents: maxOpen,
		dark:          true,
		cells:         cells{ansi.WcWidth},
		styles:        newStyles(true),
		conversations: make(map[event.Conv]*conversation),
		presence:      newPresence(),
		input:         newInput(),
		lastKeyAt:     time.Now(),
		width:         80,
		height:        24,
		deleted:       make(map[event.Conv]bool),
		people:        newPeople(),
	}

	m.resize()
	return m
}

// Init starts the background commands.
func (m *model) Init() tea.Cmd {
	return tea.Batch(tea.RequestBackgroundColor, m.inbox.next, m.input.Focus(), m.ended, m.cancelled, m.tick(),
		m.schedulePing(pingInterval))
}

// endedMsg means that the client has given up or ctx has ended.
type endedMsg struct{ err error }

func (m *model) ended() tea.Msg {
	select {
	case <-m.client.Done():
		return endedMsg{m.client.Err()}
	case <-m.ctx.Done():
		return nil
	}
}

func (m *model) cancelled() tea.Msg {
	<-m.ctx.Done()
	return endedMsg{}
}

// tickMsg arrives once a second while the screen depends on the time.
type tickMsg struct{}

func (m *model) tick() tea.Cmd {
	c := m.currentConversation()
	if m.ticking || (m.online && (c == nil || len(c.typingUsers(time.Now())) == 0)) {
		return nil
	}
	m.ticking = true
	return tea.Tick(time.Second, func(time.Time) tea.Msg { return tickMsg{} })
}

// currentConversation returns the open conversation, or nil.
func (m *model) currentConversation() *conversation { return m.conversations[m.open] }

// Update implements tea.Model.
func (m *model) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	cmd := tea.Batch(m.handle(msg), m.markInView(), m.fetchUnread())
	return m, tea.Batch(cmd, m.tick(), m.fetchNearby(), m.fetchMemberCount(), m.fetchUnreadCounts(),
		m.sendThreadMark(), m.updateEncryption())
}

func (m *model) handle(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		m.width, m.height = msg.Width, msg.Height
		m.resize()
	case tea.BackgroundColorMsg:
		m.dark = msg.IsDark()
		m.styles = newStyles(m.dark)
		styleInput(&m.input.Model, m.styles)
	case tea.ModeReportMsg: // makes the renderer measure text by grapheme
		if msg.Mode == ansi.ModeUnicodeCore &&
			(msg.Value == ansi.ModeReset || msg.Value == ansi.ModeSet || msg.Value == ansi.ModePermanentlySet) {
			m.cells = cells{ansi.GraphemeWidth}
		}
	case tea.FocusMsg:
		m.hasLostFocus = false
	case tea.BlurMsg:
		m.hasLostFocus = true
	case tea.KeyPressMsg:
		return m.key(msg)
	case tea.PasteMsg:
		return m.paste(msg)
	case batchMsg:
		cmds := []tea.Cmd{m.inbox.next}
		for _, one := range msg {
			cmds = append(cmds, m.handleClientMsg(one))
		}
		return tea.Batch(append(cmds, m.fetchPeople())...)
	case answerMsg:
		return tea.Batch(msg(m), m.fetchPeople())
	case tickMsg:
		m.ticking = false
	case endedMsg:
		m.err = msg.err
		return tea.Quit
	case interruptExpiredMsg:
		m.ending.isInterrupted = false
		if m.note.text == interruptHint {
			m.note = note{}
		}
	case quitTimeoutMsg:
		return m.quitAfterTimeout()
	}
	return nil
}

// handleClientMsg handles a message from the client.
func (m *model) handleClientMsg(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case *event.Event:
		if m.deleted[msg.Conv] {
			return nil
		}
		m.people.want(namedIn(msg)...)
		return m.handleEvent(msg)
	case earlyMsg:
		m.handleEarly(msg.Event)
	case stallMsg:
		m.handleStall(msg)
	case *wire.Event:
		if c := m.conversations[msg.Event.Conv]; c != nil {
			c.confirmed = *msg
		}
	case answerMsg: // of a transfer
		return msg(m)
	case *wire.Profile:
		delete(m.people.authors, msg.User)
		m.learn(*msg)
	case client.State:
		return m.handleState(msg)
	case *wire.Conversation:
		m.updateConversation(msg)
		return tea.Batch(m.openFirst(), m.watch())
	case keysChangedMsg:
		m.handleKeysChanged(msg)
	case outcomeMsg:
		return m.handleOutcome(msg)
	case client.Violation:
		m.showError(errViolation)
	case *wire.Error:
		if c := m.conversations[msg.Conv]; c != nil && msg.Code == wire.CodeNotFound {
			if c.deletedBy != "" {
				return m.forgetRoom(c.conv, c.deletedBy)
			}
			c.hasLeft = true // the user was removed while disconnected
			m.showNote("You're no longer a member of %s.", m.title(c.conv))
			return nil
		}
		if !m.deleted[msg.Conv] {
			m.showError(msg)
		}
	case *wire.Outage:
		m.outage.Convs = msg.Convs
	case *wire.MarkNotice:
		if c := m.conversations[msg.Conv]; c != nil && msg.From == m.user {
			c.readUpTo(msg.Upto)
			c.applyDMSettings(msg.DMSettings)
		}
	case *wire.ThreadMark:
		if c := m.conversations[msg.Conv]; c != nil && !c.read.Covers(msg.Read) {
			c.isCountStale = true // a message may be read ahead
		}
	case *wire.TypingNotice:
		if c := m.conversations[msg.Conv]; c != nil && msg.From != m.user {
			c.typing[msg.From] = time.Now()
			m.people.want(msg.From)
		}
	case *wire.Presence:
		m.presence.status[msg.User] = msg
	}
	return nil
}

func (m *model) handleEvent(e *event.Event) (cmd tea.Cmd) {
	c := m.conversationOf(e.Conv)
	c.addDelivered(e, m.user)
	c.noteDeletion(e)
	m.noteArrival(c, e)
	m.moveInOrder(e.Conv)

	if e.ServerMade() || e.ChangesRoom() {
		m.applyRoomChange(c, e)
	}
	if e.ServerMade() {
		c.sealed.checkedAt = 0
		switch {
		case c == m.currentConversation() && c.hasLeft:
			m.showNote("You're no longer a member of %s.", m.title(c.conv))
		case e.IsVoluntaryJoin():
		case c == m.currentConversation() || c.lastOwnChange != e || c.hasLeft || c.isDirect():
		case string(e.Data) == event.Undo:
			m.showNote("You were added back to %s.", m.title(c.conv))
		case e.From != m.user:
			cmd = m.announceAddition(e)
		}
	}

	m.trim(c)
	return cmd
}

// trim removes events if a conversation holds too many.
func (m *model) trim(c *conversation) {
	switch {
	case c != m.currentConversation():
		c.trim(maxClosed)
	case c.scroll.follow:
		c.trim(m.maxOpenEvents)
	default: // keeps the visible events, wherever they are
		c.trimAround(2 * m.maxOpenEvents)
	}
}

// conversationOf returns the state of a conversation, and creates it if necessary.
func (m *model) conversationOf(conv event.Conv) *conversation {
	c := m.conversations[conv]
	if c == nil {
		c = newConversation(conv)
		c.me = m.user
		m.conversations[conv] = c
		m.order = append(m.order, conv)
	}
	return c
}

// updateConversation applies the server's description of a conversation.
func (m *model) updateConversation(about *wire.Conversation) {
	delete(m.deleted, about.ID) // it was restored
	m.conversationOf(about.ID).describe(about)
	m.moveInOrder(about.ID)
	m.people.want(m.othersIn(m.conversations[about.ID])...)
}

// moveInOrder moves a conversation to its place in the list, which has the latest first.
func (m *model) moveInOrder(conv event.Conv) {
	m.order = slices.DeleteFunc(m.order, func(c event.Conv) bool { return c == conv })
	last := m.conversations[conv].last
	i := slices.IndexFunc(m.order, func(c event.Conv) bool { return m.conversations[c].last.CompareTime(last) < 0 })
	if i < 0 {
		i = len(m.order)
	}
	m.order = slices.Insert(m.order, i, conv)
}

func (m *model) handleState(st client.State) tea.Cmd {
	w := st.Welcome
	if w == nil {
		m.online, m.connErr, m.retryAt, m.rtt = false, st.Err, time.Now().Add(st.Retry), 0
		if st.Reason != "" {
			m.connErr = userError(sentence(st.Reason))
		}
		clear(m.presence.status) // statuses are not updated without a connection
		return nil
	}

	m.connection = connection{
		online:    true,
		user:      w.User,
		region:    w.Region,
		home:      w.Home,
		node:      w.Node,
		textLimit: w.Limits.TextBytes,
	}
	m.fileLimit, m.outage.Incomplete = w.Limits.FileBytes, w.Incomplete

	m.people.want(m.user)
	for _, about := range w.Conversations {
		m.updateConversation(about)
	}

	return tea.Batch(m.ping(), m.startEncryption(w), m.openFirst(), m.watch())
}

// openFirst opens the conversation in the configuration, or the latest one.
func (m *model) openFirst() tea.Cmd {
	switch {
	case m.hasOpenedFirst || m.user == "":
		return nil
	case m.cfg.With != "":
		m.hasOpenedFirst = true
		failed := func(m *model, err error) tea.Cmd {
			m.err = fmt.Errorf("--with %s: %w", m.cfg.With, err)
			return tea.Quit
		}
		return m.openFound(m.cfg.With, func(ctx context.Context) (*wire.Conversation, error) {
			with, err := roomname.Resolve(ctx, m.client, m.cfg.With)
			switch {
			case err != nil:
				return nil, err
			case m.cfg.Encrypted:
				return m.encryption.Find(ctx, with)
			}
			return m.findNamed(ctx, with, failed)
		}, failed)
	case len(m.order) > 0 && m.input.Length() == 0: // otherwise the unsent text would go to another conversation
		m.hasOpenedFirst = true
		return m.openConversation(m.order[0])
	}
	return nil
}

// title returns the name of a conversation: a user, the others in a group, or a room as #NAME.
func (m *model) title(conv event.Conv) string {
	c := m.conversations[conv]
	switch {
	case c == nil || c.info == nil:
		return "#" + conv.String()[:8]
	case conv.IsEncryptedDirect() && m.directPartner(c) != m.user:
		// Only the username is verified. The server can choose display names, and the conversation's name.
		return cmp.Or(oneLine(m.directPartner(c)), "#"+conv.String()[:8])
	case c.isGroup():
		return m.groupTitle(c)
	case m.directPartner(c) != "":
		if other := m.directPartner(c); other != m.user {
			return m.name(other)
		}
		return m.name(m.user) + " (you)"
	case oneLine(c.info.Name) != "":
		return "#" + oneLine(c.info.Name)
	}
	return "#" + conv.String()[:8]
}

// directPartner returns the other user of a one-to-one conversation, which may be this user, and otherwise "".
func (m *model) directPartner(c *conversation) string {
	if !c.isOneToOne() {
		return ""
	}

	if c.conv.IsEncrypted() { // its ID proves who can read it
		for _, x := range c.info.Members {
			if event.EncryptedDirect(m.user, x.User) == c.conv {
				return x.User
			}
		}
		return ""
	}

	for _, x := range c.info.Members {
		if x.User != m.user {
			return x.User
		}
	}
	return m.user
}
