package screen

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

// startServer runs a node, and returns a function that opens a screen on a new device of a user.
func startServer(t *testing.T) func(user string) *terminal {
	program, err := parleytest.Build(t.TempDir())
	require.NoError(t, err)
	path := filepath.Join(t.TempDir(), "ready.json")
	parleytest.Start(t, "Ctrl-C", program,
		"dev", "--regions", "us-east", "--nodes", "1", "--port", "0", "--data", t.TempDir(), "--ready-file", path)
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	var ready struct {
		Regions    []struct{ Nodes []struct{ URL string } }
		SecretFile string `json:"secret_file"`
	}
	require.NoError(t, json.Unmarshal(text, &ready))
	key, err := auth.ReadKey("", ready.SecretFile)
	require.NoError(t, err)
	return func(user string) *terminal {
		token, err := auth.Issue(key, user, "us-east", time.Now().Add(time.Hour))
		require.NoError(t, err)
		url := ready.Regions[0].Nodes[0].URL
		return openTerminal(t, client.Config{URLs: []string{url}, Token: client.StaticToken(token)})
	}
}

// terminal is a play with a real client, in real time.
type terminal struct {
	play   *play
	client *client.Client
}

func openTerminal(t *testing.T, cfg client.Config) *terminal {
	s, err := New(Config{Client: cfg, KeysDir: t.TempDir()})
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	s.model.ctx = ctx
	p, done := &play{t: t, model: s.model, msgs: make(chan tea.Msg)}, make(chan struct{})
	go p.run(done, new(sync.WaitGroup)) // its timers may outlast the test
	t.Cleanup(func() {
		cancel()
		close(s.model.inbox.stop)
		close(done)
		s.encryption.Close()
		s.client.Close()
	})
	p.msgs <- tea.WindowSizeMsg{Width: 100, Height: 36}
	x := &terminal{p, s.client}
	x.shows(`● \w+-\w+`)
	return x
}

func (x *terminal) press(keys ...tea.KeyPressMsg) {
	for _, k := range keys {
		x.play.msgs <- k
	}
}

func (x *terminal) enter(text string) {
	x.play.msgs <- tea.PasteMsg{Content: text}
	x.press(tea.KeyPressMsg{Code: tea.KeyEnter})
}

func (x *terminal) agree() { x.press(tea.KeyPressMsg{Code: 'y', Mod: tea.ModCtrl}) }

// onLatest selects the latest message, and presses a key.
func (x *terminal) onLatest(key rune) {
	x.press(tea.KeyPressMsg{Code: tea.KeyTab}, tea.KeyPressMsg{Code: key, Text: string(key)})
}

// shows waits until the screen, as one line without its border, matches a pattern. It returns the last group.
func (x *terminal) shows(pattern string) string {
	x.play.t.Helper()
	var found []string
	require.EventuallyWithT(x.play.t, func(t *assert.CollectT) {
		x.play.mu.Lock()
		screen := ansi.Strip(x.play.model.View().Content)
		x.play.mu.Unlock()
		found = regexp.MustCompile(pattern).FindStringSubmatch(oneLine(strings.ReplaceAll(screen, "│", "")))
		assert.NotNil(t, found, "%s is not on the screen:\n%s", pattern, screen)
	}, 30*time.Second, 20*time.Millisecond)
	return found[len(found)-1]
}

// saveCode waits for a recovery code, and returns it.
func (x *terminal) saveCode() string {
	x.play.t.Helper()
	code := x.shows(`(?:\w{4}-){7}\w{4}`)
	x.agree()
	x.shows("Encryption is set up")
	return code
}

func TestEncryptionWithARealServer(t *testing.T) {
	slowtest.Mark(t, "check-e2e")
	open := startServer(t)
	ada, ben, cy := open("ada"), open("ben"), open("cyd")
	for _, x := range []*terminal{ben, cy} {
		x.enter("/encryption setup")
		x.saveCode()
	}
	ada.enter("/encryption setup")
	recovery := ada.saveCode()

	t.Log("messages, edits, reactions, files and search")
	ada.enter("/encryption room plans ben")
	ada.shows("🔒 #plans encrypted · 2 members")
	ada.enter("launch on Monday")
	ben.shows("ada: launch on Monday")
	ada.shows(`ada: launch on Monday >`)
	ada.onLatest('e')
	ada.enter(" at noon")
	ben.shows(`launch on Monday at noon \(edited\)`)
	ben.onLatest('+')
	ben.enter("yes")
	ada.shows(`\(edited\) yes 1`)
	folder := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(folder, "plan.txt"), []byte("the plan"), 0o600))
	ada.enter("/upload " + filepath.Join(folder, "plan.txt"))
	ben.shows(`file: plan.txt`)
	ben.enter("/save " + folder)
	ben.shows("Saved")
	saved, err := os.ReadFile(filepath.Join(folder, "plan (1).txt"))
	require.NoError(t, err)
	require.Equal(t, "the plan", string(saved))
	ben.enter("/search NOON from:ada")
	ben.shows(`Results in #plans .* ada: launch on Monday at noon`)
	ben.press(tea.KeyPressMsg{Code: tea.KeyEscape})

	ada.play.mu.Lock()
	conv := ada.play.model.open
	ada.play.mu.Unlock()
	page, err := ada.client.History(t.Context(), wire.History{Conv: conv, Limit: wire.MaxPage})
	require.NoError(t, err)
	stored, err := json.Marshal(page.Events)
	require.NoError(t, err)
	require.NotRegexp(t, `Monday|plan\.txt`, string(stored))

	t.Log("a device is approved, and removed")
	laptop := open("ada")
	laptop.shows(`This device can't read encrypted messages yet`)
	laptop.enter("/encryption request")
	code := laptop.shows(`(?:\d{5} ){5}\d{5}`)
	laptop.press(tea.KeyPressMsg{Code: tea.KeyEscape})
	ada.shows("Waiting for approval")
	ada.enter("/encryption approve " + code)
	laptop.shows(`launch on Monday at noon \(edited\) yes 1`)
	laptop.enter("/encryption devices")
	id := laptop.shows(`([0-9a-f]{8}) · "[^"]*" · approved · [^·]*· this device`)
	laptop.press(tea.KeyPressMsg{Code: tea.KeyEscape})
	ada.enter("/encryption revoke " + id)
	ada.shows("Ctrl-Y to confirm")
	ada.agree()
	laptop.shows("This device was removed")
	ben.enter("without the laptop")
	ada.shows("without the laptop")
	laptop.shows(`ben: \(this message can't be read\)`)
	laptop.enter("/encryption recover " + recovery)
	laptop.shows("without the laptop")

	t.Log("members come and go")
	ada.enter("/add cyd")
	ada.shows("Added cyd")
	ada.enter("welcome")
	cy.shows("ada: welcome")
	ada.enter("/leave")
	ada.shows(`Leave this room\? .* ben · added by ada cyd · added by ada`)
	ada.press(tea.KeyPressMsg{Code: tea.KeyEscape})
	ada.enter("/remove cyd")
	cy.shows("no longer a member")

	t.Log("a key changes")
	ben.enter("/encryption reset")
	ben.shows("Reset your encryption keys")
	ben.agree()
	ben.saveCode()
	ada.shows("Removed cyd")
	ada.press(tea.KeyPressMsg{Code: tea.KeyEscape})
	ada.shows("key of ben has changed")
	ada.enter("still there")
	ada.shows("still there not sent")
	ada.enter("/encryption verify ben")
	number := ada.shows(`(?:\d{5} ){3}\d{5}`)
	ada.agree()
	ada.shows(`Admit these members\? .*Accepted the new key .* ben · no member has added`)
	ada.press(tea.KeyPressMsg{Code: tea.KeyEscape})
	ben.enter("/encryption verify ada")
	ben.shows(number)
	ben.press(tea.KeyPressMsg{Code: tea.KeyEscape})
	ada.enter("/members")
	ada.shows("ben · .* waiting to be admitted")
	ada.enter("/encryption admit")
	ada.shows("Admit these members")
	ada.agree()
	ada.shows("Admitted ben")
	ada.enter("/retry")
	ben.shows("ada: still there")
	ben.enter("/leave")
	ada.shows("ben left")

	t.Log("a direct conversation")
	ada.enter("/encryption dm ben")
	ada.shows("🔒 ben encrypted")
	ada.enter("just us")
	ben.shows("🔒 ada 1")
	ben.enter("/encryption dm ada")
	ben.shows("ada: just us")

	t.Log("someone else resets a user's keys")
	thief := open("ada")
	thief.enter("/encryption reset confirm")
	thief.saveCode()
	ada.shows(`Did you reset your keys\? If not`)
	ada.enter("/encryption request")
	ada.shows("That wasn't me")
	ada.press(tea.KeyPressMsg{Code: tea.KeyEscape})
	ada.enter("/encryption reset confirm")
	ada.saveCode()
	ada.shows("ada: just us")

	t.Log("a user confirms their own reset on another device")
	ada.enter("/encryption status")
	own := ada.shows(`(?:\d{5} ){5}\d{5}`)
	ada.press(tea.KeyPressMsg{Code: tea.KeyEscape})
	laptop.enter("/encryption verify ada")
	laptop.shows(own)
	laptop.agree()
	laptop.shows("To approve it from another device")
	laptop.press(tea.KeyPressMsg{Code: tea.KeyEscape})
	laptop.enter("/encryption recover " + recovery)
	laptop.shows("That code belongs to your earlier keys")
}
