// Package protocol tests end-to-end encryption in the JavaScript client.
package protocol

import (
	"context"
	"encoding/json"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/client/e2e"
	"github.com/parley-chat/parley/edge/web/browser"
	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

func TestFlows(t *testing.T) {
	slowtest.Mark(t, "check-e2e")
	browser.Run(t, "flows.test.mjs")
}

func TestTabsShareOneDevice(t *testing.T) {
	slowtest.Mark(t, "check-e2e")
	browser.RunWithPage(t, "store.test.mjs")
}

// login is how a user of parley dev connects.
type login struct {
	URL   string `json:"url"`
	Token string `json:"token"`
}

func TestPackageTalksToGoInThreeRegions(t *testing.T) {
	slowtest.Mark(t, "check-e2e")
	program, err := parleytest.Build(t.TempDir())
	require.NoError(t, err)
	lines := parleytest.Start(t, "Ctrl-C", program, "dev", "--nodes", "1", "--port", "0", "--data", t.TempDir())
	users := map[string]login{}
	links := regexp.MustCompile(`(?m)^(\S+) in \S+\n(?:.*\n)*?\s*(\S+)/#token=([\w.-]+)`)
	for _, link := range links.FindAllStringSubmatch(strings.Join(lines, "\n"), -1) {
		users[link[1]] = login{URL: link[2], Token: link[3]}
	}
	startEcho(t, users["carol"])
	env, err := json.Marshal(users)
	require.NoError(t, err)
	browser.Run(t, "package.test.mjs", "PARLEY_USERS="+string(env))
}

// startEcho starts a Go client that answers each of alice's messages with its text and a copy of its files.
func startEcho(t *testing.T, as login) {
	t.Helper()
	ctx, inbox := t.Context(), e2e.NewInbox()
	c, err := client.New(client.Config{
		URLs:     []string{as.URL},
		Token:    client.StaticToken(as.Token),
		Handlers: client.Handlers{Event: inbox.Put},
	})
	require.NoError(t, err)
	device, err := e2e.New(ctx, c, e2e.Config{Dir: t.TempDir()})
	require.NoError(t, err)
	_, err = device.SetUp(ctx)
	require.NoError(t, err)

	var running sync.WaitGroup
	t.Cleanup(func() {
		running.Wait()
		device.Close()
		c.Close()
	})
	running.Go(func() {
		for {
			m, err := device.Receive(ctx, inbox)
			if err == nil && m.IsEncrypted && m.Event.From == "alice" {
				err = echo(ctx, device, m)
			}
			if ctx.Err() != nil || !assert.NoError(t, err) {
				return
			}
		}
	})
}

func echo(ctx context.Context, device *e2e.Device, m *e2e.Message) error {
	answer := e2e.Draft{Conv: m.Event.Conv, Text: "Go read " + m.Event.Text}
	for _, file := range m.Files {
		content, err := device.Download(ctx, answer.Conv, file)
		if err != nil {
			return err
		}
		copied, err := device.Upload(ctx, answer.Conv, file, content)
		_ = content.Close()
		if err != nil {
			return err
		}
		answer.Files = append(answer.Files, copied)
	}
	_, _, err := device.Send(ctx, answer)
	return err
}
