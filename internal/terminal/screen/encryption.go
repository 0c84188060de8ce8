package screen

import (
	"context"
	"io"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/client/e2e"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/terminal/chate2e"
	"github.com/parley-chat/parley/region/event"
)

const (
	encryptionCommand = "/encryption"
	// lock marks an encrypted conversation.
	lock = "🔒"

	// errAsked means that a change waits for the answer to a question on the screen.
	errAsked = userError("Nothing has changed yet.")
)

// withoutLocks keeps a name from making a plain conversation look encrypted.
var withoutLocks = strings.NewReplacer(lock, "", "🔐", "", "🔏", "")

// encryptionAPI has the methods of chate2e.Session that the screen uses.
type encryptionAPI interface {
	Start(context.Context)
	Run(ctx context.Context, conv event.Conv, words ...string) (chate2e.Result, error)
	Find(ctx context.Context, what string) (*wire.Conversation, error)
	Warning(context.Context, event.Conv) (string, error)
	MemberStates(context.Context, event.Conv) (map[string]string, error)
	Open(ctx context.Context, e *event.Event, isSummary bool) chate2e.Opened
	Seal(context.Context, e2e.Draft) (wire.Send, []string, error)
	Upload(context.Context, event.Conv, event.File, io.Reader, func(sent int64)) (e2e.File, error)
	Download(context.Context, event.Conv, e2e.File) (io.ReadCloser, error)
}

// encryption is the state of end-to-end encryption that all conversations share.
type encryption struct {
	encryptionAPI
	isOffered bool   // by the server
	changes   int    // counts what may have changed keys, devices or members
	unsaved   *panel // has a recovery code that the user has yet to save
}

// keysChangedMsg means that keys, devices or members may have changed. It has news for the user, or "".
type keysChangedMsg string

func (m *model) handleKeysChanged(news keysChangedMsg) {
	m.encryption.changes++
	if news != "" {
		m.showNote("%s", news)
	}
}

// startEncryption applies what a new connection says about encryption.
func (m *model) startEncryption(w *wire.Welcome) tea.Cmd {
	m.encryption.changes++
	m.encryption.isOffered = w.Encryption
	if !w.Encryption {
		return nil
	}
	return func() tea.Msg {
		m.encryption.Start(m.ctx)
		return nil
	}
}

// updateEncryption starts the work that the latest message has made necessary.
func (m *model) updateEncryption() tea.Cmd {
	if m.panel == nil && !m.ending.isWaiting {
		m.panel = m.encryption.unsaved
	}
	var cmds []tea.Cmd
	for _, c := range m.conversations {
		cmds = append(cmds, m.sealNext(c))
	}
	if c := m.currentConversation(); c != nil && c.conv.IsEncrypted() {
		cmds = append(cmds, m.openNext(c), m.fetchWarning(c))
	}
	return tea.Batch(slices.DeleteFunc(cmds, func(cmd tea.Cmd) bool { return cmd == nil })...)
}

// fetchWarning finds out whether all members of a conversation can read and write, after that may have changed.
func (m *model) fetchWarning(c *conversation) tea.Cmd {
	s := &c.sealed
	if s.isChecking || s.checkedAt == m.encryption.changes || c.hasLeft || !m.online {
		return nil
	}

	s.isChecking, s.checkedAt = true, m.encryption.changes
	return m.request(func(ctx context.Context) answerMsg {
		warning, err := m.encryption.Warning(ctx, c.conv)
		return func(*model) tea.Cmd {
			s.isChecking = false
			if err != nil {
				return retryLater(err, func() { s.checkedAt = 0 })
			}
			s.warning = warning
			return nil
		}
	})
}

// warning returns the warning about the open conversation, or "".
func (m *model) warning() string {
	if c := m.currentConversation(); c != nil && !c.hasLeft {
		return c.sealed.warning
	}
	return ""
}

// markedTitle returns the name of a conversation, after a lock if it is encrypted.
func markedTitle(conv event.Conv, title string) string {
	title = withoutLocks.Replace(title)
	if conv.IsEncrypted() {
		return lock + " " + title
	}
	return title
}

// isEncryptionCommand reports whether a text is that command. It may have a recovery code, so it is never sent or kept.
func isEncryptionCommand(text string) bool {
	words := strings.Fields(text)
	return len(words) > 0 && words[0] == encryptionCommand
}

// runEncryption runs a command of package chate2e, and shows its result.
func (m *model) runEncryption(words []string) (tea.Cmd, error) {
	conv := m.open
	switch {
	case len(words) == 0:
	case len(words) == 1 && words[0] == "leave" && conv.IsEncrypted():
		return m.leave(nil)
	case words[0] == "dm" || words[0] == "room":
		return m.openFound("the encrypted conversation", func(ctx context.Context) (*wire.Conversation, error) {
			r, err := m.encryption.Run(ctx, conv, words...)
			return r.Conversation, err
		}, func(m *model, err error) tea.Cmd { return errorAnswer(err)(m) }), nil
	}

	return m.request(func(ctx context.Context) answerMsg {
		r, err := m.encryption.Run(ctx, conv, words...)
		if err != nil {
			return errorAnswer(err)
		}
		return func(m *model) tea.Cmd {
			m.showResult(conv, r)
			return nil
		}
	}), nil
}

// showResult shows the result of a command that ran in a conversation.
func (m *model) showResult(conv event.Conv, r chate2e.Result) {
	if len(r.Lines) == 0 {
		m.showNote("%s", r.Title)
		return
	}

	p := &panel{kind: panelText, title: oneLine(r.Title)}
	for _, text := range r.Lines {
		p.lines = append(p.lines, oneLine(text))
	}

	switch {
	case r.HasSecret:
		p.kind, p.hint, m.encryption.unsaved = panelQuestion, "Press Ctrl-Y once you've saved it", p
		p.agree = func() tea.Cmd {
			m.encryption.unsaved = nil
			m.showNote("Encryption is set up on this device.")
			return nil
		}
	case r.Confirm != nil:
		p.kind, p.hint = panelQuestion, "Ctrl-Y to confirm · Esc to cancel"
		p.agree = func() tea.Cmd {
			if conv.IsEncrypted() && m.open != conv { // the question was about another conversation
				m.showError(errAsked)
				return nil
			}
			cmd, _ := m.runEncryption(r.Confirm) // its errors come with the answer
			return cmd
		}
	}

	m.panel = p
}

// signed returns a change of members that is plain in a plain conversation, and otherwise runs a command that signs it.
func (m *model) signed(plain roomChange, command ...string) roomChange {
	return func(ctx context.Context, conv event.Conv, users ...string) error {
		if !conv.IsEncrypted() {
			return plain(ctx, conv, users...)
		}

		r, err := m.encryption.Run(ctx, conv, slices.Concat(command, users)...)
		if len(r.Lines) > 0 { // there is more to say than that it is done
			m.inbox.put(answerMsg(func(m *model) tea.Cmd {
				m.showResult(conv, r)
				return nil
			}))
		}
		if r.IsUnfinished {
			return errAsked
		}
		return err
	}
}

// completeEncryption completes the arguments of the encryption command.
func (m *model) completeEncryption(args, word string) tea.Cmd {
	name, rest, hasArgs := strings.Cut(strings.TrimLeft(args, " "), " ")
	var found []suggestion
	for _, c := range chate2e.Commands() {
		takesUser := strings.HasPrefix(strings.TrimPrefix(c.Args, "["), "USER") ||
			(strings.Contains(c.Args, "USER") && strings.Contains(rest, " "))
		if hasArgs && c.Name == name && takesUser {
			members, _ := m.knownMembers()
			return m.completeUser(word, "", append(members, m.directPartners()...), true)
		}
		if !hasArgs && strings.HasPrefix(c.Name, name) {
			found = append(found, suggestion{c.Name + " ", c.Name})
		}
	}

	m.suggest(word, found, 0)
	return nil
}
