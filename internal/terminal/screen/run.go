package screen

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/internal/terminal/chate2e"
	"github.com/parley-chat/parley/region/event"
)

// ErrNotSent means that a message was refused or not answered.
var ErrNotSent = errors.New("not sent")

// Config configures a Screen. Client, In, Out and Notes are required.
type Config struct {
	// Client configures the connection. Its Handlers are replaced.
	Client client.Config
	// With is the conversation to open first: a user, or the ID of a conversation. The default is the latest active
	// one.
	With string
	// Encrypted means that With names an end-to-end encrypted conversation.
	Encrypted bool
	// KeysDir has the keys for encrypted conversations: see chate2e.Config.Dir.
	KeysDir string
	// In and Out must be a terminal.
	In, Out *os.File
	// Notes receives, after the end, messages that were not sent and unsent text.
	Notes io.Writer
	// Location is the time zone; the default is time.Local.
	Location *time.Location
}

// Screen is a connected client that Run shows.
type Screen struct {
	client     *client.Client
	model      *model
	encryption *chate2e.Session
}

// New checks the configuration and starts to connect. The caller must call Run.
func New(cfg Config) (*Screen, error) {
	in := newInbox()
	cfg.Client.Handlers = in.handlers()
	cfg.Client.NoRoomReceipts = true
	cfg.Client.KeepCopies = true // withoutDuplicates merges them with those in pages
	c, err := client.New(cfg.Client)
	if err != nil {
		return nil, err
	}

	m := newModel(cfg, in)
	session := chate2e.New(c, chate2e.Config{
		Dir:     cfg.KeysDir,
		Prefix:  encryptionCommand,
		Changed: func(news string) { in.put(keysChangedMsg(news)) },
	})
	m.client, m.encryption.encryptionAPI = c, session
	return &Screen{c, m, session}, nil
}

// Run shows the screen until the user ends it, ctx ends, or the server refuses the token. It also returns an error if
// With cannot be opened, and ErrNotSent. It must be called once.
func (s *Screen) Run(ctx context.Context) error {
	m := s.model
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	m.ctx = ctx

	_, err := tea.NewProgram(m, tea.WithInput(m.cfg.In), tea.WithOutput(m.cfg.Out), tea.WithEnvironment(os.Environ()),
		tea.WithoutSignalHandler()).Run()

	close(m.inbox.stop) // so that the client's handlers do not block
	cancel()
	m.transfers.running.Wait()
	s.encryption.Close()
	s.client.Close()

	if err != nil {
		err = fmt.Errorf("screen: %w", err)
	}
	return errors.Join(err, m.err, m.result())
}

// result prints messages that were not sent, and unsent text, so that a user whose token has expired does not lose
// them.
func (m *model) result() error {
	n := 0
	for _, conv := range m.order {
		c := m.conversations[conv]
		for _, o := range c.outgoing {
			if o.state == answered {
				continue
			}

			n++
			reason := "The server didn't respond."
			if o.err != nil {
				reason = errorText(o.err)
			} else if len(o.Files) < len(o.files) {
				reason = "The upload didn't finish."
			}
			_, _ = fmt.Fprintf(m.cfg.Notes, "Not sent to %s: %s\n  %s\n", m.title(conv), o.summary(), reason)
		}

		d := &c.draft
		if conv == m.open {
			d = &draft{m.input.Value(), m.target, m.savedDraft}
		}
		for ; d != nil; d = d.previous {
			if strings.TrimSpace(d.text) != "" && !isEncryptionCommand(d.text) {
				_, _ = fmt.Fprintf(m.cfg.Notes, "Unsent draft for %s: %q\n", m.title(conv), d.text)
			}
		}
	}

	for _, x := range m.transfers.list {
		if x.message == nil {
			_, _ = fmt.Fprintf(m.cfg.Notes, "Download canceled: %s\n", filesText(x.files))
		}
	}

	if p := m.encryption.unsaved; p != nil {
		_, _ = fmt.Fprintf(m.cfg.Notes, "%s\n%s\n", p.title, strings.Join(p.lines, "\n"))
	}

	if n == 0 {
		return nil
	}
	return fmt.Errorf("%w: %s", ErrNotSent, count(n, "message"))
}

func (o *outgoing) summary() string {
	if o.Kind == event.KindMessage {
		return fmt.Sprintf("%q", withFiles(o.Text, o.files))
	}
	if o.Kind == event.KindDelete {
		return "deletion"
	}
	return fmt.Sprintf("%s %q", o.Kind, o.Text)
}
