package client_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// The examples are for copying, so they use nothing from the tests. This file runs their code against a node.

func startNode(t *testing.T) (url string) {
	t.Helper()
	url, stop, err := client.StartNode(t.TempDir())
	require.NoError(t, err)
	t.Cleanup(stop)
	return url
}

// greet has ann send a message to the user greeter, and returns the messages that she gets from there.
func greet(t *testing.T, url, text string) <-chan string {
	t.Helper()
	answers := make(chan string, 1)
	cfg := client.Config{URLs: []string{url}, Token: client.StaticToken(client.TokenOf("ann"))}
	cfg.Handlers.Event = func(e *event.Event) {
		if e.From == "greeter" {
			answers <- e.Text
		}
	}
	ann, err := client.New(cfg)
	require.NoError(t, err)
	t.Cleanup(ann.Close)
	direct, err := ann.Create(t.Context(), wire.Create{Kind: event.ConvDM, Members: []string{"greeter"}})
	require.NoError(t, err)
	_, err = ann.Send(t.Context(), wire.Send{Conv: direct.ID, Text: text})
	require.NoError(t, err)
	return answers
}

func TestExampleBotAnswers(t *testing.T) {
	url := startNode(t)
	bot, err := startBot(url, client.TokenOf("greeter"))
	require.NoError(t, err)
	defer bot.Close()
	_, err = bot.Connected(t.Context())
	require.NoError(t, err)
	require.Equal(t, "Hello, world", <-greet(t, url, "/hello world"))
}

func TestResumingExampleGetsAConversationThatBeganMeanwhile(t *testing.T) {
	url, file := startNode(t), filepath.Join(t.TempDir(), "state.json")
	received := make(chan string, 10)
	handle := func(e *event.Event) { received <- e.Kind + " " + e.Text }
	bot, err := startResuming(url, client.TokenOf("greeter"), file, handle)
	require.NoError(t, err)
	_, err = bot.Connected(t.Context())
	require.NoError(t, err)
	bot.Close()

	greet(t, url, "are you there?")
	bot, err = startResuming(url, client.TokenOf("greeter"), file, handle)
	require.NoError(t, err)
	defer bot.Close()
	require.Equal(t, []string{"join ann greeter", "message are you there?"}, []string{<-received, <-received})
}

func TestExamplesUseNoTestHelpers(t *testing.T) {
	files, err := filepath.Glob("*example_test.go")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		source, err := os.ReadFile(file)
		require.NoError(t, err)
		require.NotRegexp(t, `TokenOf|[sS]tartNode`, string(source), file)
	}
}
