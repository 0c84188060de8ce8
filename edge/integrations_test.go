package edge

import (
	"bufio"
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/internal/test/rabbitmqtest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/export"
)

// examples returns the code blocks of one language in a section of the pages on the HTTP API and on bots.
func examples(t testing.TB, section, language string) []string {
	t.Helper()
	var text []byte
	for _, page := range []string{"http-api.md", "bots.md"} {
		content, err := os.ReadFile("../docs/integrate/" + page)
		require.NoError(t, err)
		text = append(text, content...)
	}
	_, code, found := strings.Cut(string(text), "\n## "+section+"\n")
	require.True(t, found, section)
	code, _, _ = strings.Cut(code, "\n## ")
	var all []string
	for _, block := range regexp.MustCompile("(?s)( *)```"+language+"(\n.*?)```").FindAllStringSubmatch(code, -1) {
		all = append(all, strings.ReplaceAll(block[2], "\n"+block[1], "\n")[1:]) // without the indent of a numbered step
	}
	return all
}

// command returns a command of the manual as alice runs it.
func (n *node) command(text string) *exec.Cmd {
	n.t.Helper()
	home := n.t.TempDir()
	require.NoError(n.t, os.WriteFile(filepath.Join(home, ".curlrc"), []byte("silent\nshow-error\nfail-with-body\nmax-time = 60\n"), 0o600))
	c := exec.CommandContext(n.t.Context(), "bash", "-euo", "pipefail", "-c", text)
	c.Env = append(os.Environ(), "HOME="+home, "CURL_HOME="+home, "URL="+n.http.URL, "TOKEN="+token(n.t, "alice"))
	return c
}

func TestExamplesOfTheHTTPAPIWork(t *testing.T) {
	t.Parallel()
	programtest.Need(t, "bash", "curl", "jq")
	n, _ := startWithFiles(t)
	bob, _ := n.connect("bob")
	commands := examples(t, "Send a message", "sh")
	require.Len(t, commands, 3)
	out, err := n.command(commands[0]).CombinedOutput()
	require.NoError(t, err, "%s", out)
	next[*wire.Conversation](bob)
	require.Equal(t, "join", next[*wire.Event](bob).Event.Kind)
	require.Equal(t, "The backup is done", next[*wire.Event](bob).Event.Text)
	out, err = n.command(commands[1]).CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.Contains(t, string(out), "\nalice bob\nDeploy 812 has begun\n")
	next[*wire.Conversation](bob)
	upload := n.command(commands[2])
	upload.Dir = t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(upload.Dir, "plan.pdf"), []byte("%PDF-1.7\n"), 0o600))
	out, err = upload.CombinedOutput()
	require.NoError(t, err, "%s", out)
	for sent := next[*wire.Event](bob).Event; ; sent = next[*wire.Event](bob).Event {
		if len(sent.Files) > 0 {
			require.Equal(t, "plan.pdf", sent.Files[0].Name)
			return
		}
	}
}

func TestExampleOfAStreamedAnswerWorks(t *testing.T) {
	t.Parallel()
	programtest.Need(t, "bash", "curl", "jq")
	n := start(t, nil)
	n.connect("bob")
	out, err := n.command(examples(t, "Stream an answer", "sh")[0]).CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.Contains(t, string(out), "message: The disk\nedit: The disk is full of old logs.\n")
}

// Whatever follows the stream gets what bob writes.
func TestExamplesOfEventStreamsWork(t *testing.T) {
	t.Parallel()
	programtest.Need(t, "bash", "curl", "jq", "node")
	n := start(t, nil)
	alice, _ := n.connect("alice")
	bob, _ := n.connect("bob")
	bob.send(&wire.Create{ID: 2, Kind: event.ConvDM, Members: []string{"alice"}})
	conv := next[*wire.Conversation](bob).ID
	next[*wire.Conversation](alice)
	commands := examples(t, "Event streams", "sh")
	require.Len(t, commands, 2)
	for _, script := range examples(t, "Event streams", "js") {
		commands = append(commands, "node --experimental-eventsource --no-warnings -e '"+script+"'")
	}
	for _, text := range commands {
		c := n.command("exec " + text)
		out, err := c.StdoutPipe()
		require.NoError(t, err)
		require.NoError(t, c.Start())
		said := make(chan struct{})
		go func() { // ends with the command
			defer close(said)
			for lines := bufio.NewScanner(out); lines.Scan(); {
				if strings.Contains(lines.Text(), "hello alice") {
					return
				}
			}
		}()
		for waiting := true; waiting; { // the stream may begin after the first messages
			bob.say(conv, "hello alice")
			select {
			case <-said:
				waiting = false
			case <-time.After(100 * time.Millisecond):
			}
		}
		require.NoError(t, c.Process.Kill())
		_ = c.Wait() // it was killed
	}
}

func TestExamplesOfBotsAndWebhooksWork(t *testing.T) {
	t.Parallel()
	programtest.Need(t, "bash", "curl", "jq")
	n := start(t, nil)
	bob, _ := n.connect("bob")
	for section, text := range map[string]string{
		"Create a bot":              "The disk is nearly full",
		"Slack-compatible webhooks": "Build [7](https://ci.example.net/7) is green",
	} {
		commands := examples(t, section, "sh")
		require.Len(t, commands, 1)
		out, err := n.command(commands[0]).CombinedOutput()
		require.NoError(t, err, "%s", out)
		for {
			if e, ok := bob.read().(*wire.Event); ok && e.Event.Kind == event.KindMessage {
				require.Equal(t, text, e.Event.Text)
				break
			}
		}
	}
}

// Three people talk, over a WebSocket, server-sent events and curl, while Prometheus' Alertmanager reports an alert. All of it
// is configured as in the manual.
func TestPeopleAndAlertmanagerTalkOverAllInterfaces(t *testing.T) {
	t.Parallel()
	programtest.Need(t, "bash", "curl", "jq", "prometheus-alertmanager")
	n := start(t, nil)
	alice, _ := n.connect("alice")
	for _, user := range []string{"bob", "carol"} {
		n.connect(user) // users exist from their first sign-in
	}
	commands := examples(t, "Example: an on-call room", "sh")
	require.Len(t, commands, 4)
	queueGets := func(...string) {}
	if slowtest.Enabled("check-export") {
		queueGets = n.exportToRabbitMQ(commands[3])
	}
	out, err := n.command(commands[0]).Output()
	require.NoError(t, err)
	printed := strings.Fields(string(out))
	require.Len(t, printed, 3)
	_, room, _ := strings.Cut(printed[1], "=")
	conv, err := event.ParseConv(room)
	require.NoError(t, err)

	follow := n.command("exec " + commands[1])
	follow.Env = append(follow.Env, "room="+room, "TOKEN="+token(t, "bob"))
	stream, err := follow.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, follow.Start())
	t.Cleanup(func() { _ = follow.Wait() }) // ends with the test's context
	lines := bufio.NewScanner(stream)
	bobReads := func(text string) {
		for lines.Scan() {
			if strings.Contains(lines.Text(), text) {
				return
			}
		}
		require.FailNow(t, "the stream has ended before "+text)
	}
	bobReads("id: ") // it has begun

	write := n.command(commands[2])
	write.Env = append(write.Env, "room="+room, "TOKEN="+token(t, "carol"))
	require.NoError(t, write.Run())
	aliceReads := func(from, text string) {
		for {
			if e, ok := alice.read().(*wire.Event); ok && e.Event.Kind == event.KindMessage {
				require.Equal(t, from, e.Event.From)
				require.Regexp(t, text, e.Event.Text)
				return
			}
		}
	}
	aliceReads("carol", "Is the shop slow")
	bobReads("Is the shop slow")
	alice.say(conv, "It is. I am looking")
	aliceReads("alice", "It is")
	bobReads("It is. I am looking")
	startAlertmanager(t, "prometheus-alertmanager", printed[2])(time.Now().Add(time.Hour))
	aliceReads("alice:alerts", `^\*\*\[\[FIRING:1\] .*DiskFull`)
	bobReads("DiskFull")
	queueGets("carol: Is the shop slow", "alice: It is. I am looking", "alice:alerts: **[[FIRING:1]")
}

// exportToRabbitMQ exports the node's events to a server, as the manual configures it, and runs the commands that read them. It
// returns a function that waits for events with the given texts, in this order.
func (n *node) exportToRabbitMQ(commands string) (gets func(texts ...string)) {
	t, server := n.t, rabbitmqtest.Start(n.t)
	here := strings.NewReplacer("127.0.0.1:5672", server.Address)
	read := n.command(here.Replace(commands))
	out, err := read.StdoutPipe()
	require.NoError(t, err)
	read.Stderr = t.Output()
	require.NoError(t, read.Start())
	t.Cleanup(func() { _ = read.Wait() }) // ends with the test's context

	var settings struct{ Export []config.ExportTarget }
	require.NoError(t, yaml.Unmarshal([]byte(here.Replace(examples(t, "Example: an on-call room", "yaml")[0])), &settings))
	require.Len(t, settings.Export, 1)
	target := settings.Export[0]
	exporter := export.New(export.Config{Node: "us-east-1", AppendEvent: wire.AppendEvent, Logger: slog.New(slog.NewTextHandler(t.Output(), nil))}, n.server.region,
		func(ctx context.Context, _ int) (<-chan struct{}, error) { return ctx.Done(), nil })
	t.Cleanup(exporter.Close)
	exporter.SetTargets([]export.Target{{Name: target.Name, URL: target.URL, Queue: target.Queue, Secret: "guest"}})
	for _, shard := range n.server.region.Shards() { // a new target receives later events only
		require.Eventually(t, func() bool {
			p, err := shard.ExportPosition(t.Context(), target.Name)
			return err == nil && p != nil
		}, time.Minute, time.Millisecond)
	}
	lines := bufio.NewScanner(out)
	return func(texts ...string) {
		for len(texts) > 0 && lines.Scan() {
			if strings.Contains(lines.Text(), texts[0]) {
				texts = texts[1:]
			}
		}
		require.Empty(t, texts, "the queue lacks them")
	}
}

// startAlertmanager starts an Alertmanager that posts to the URL of a webhook, as the manual configures it. setAlert
// gives it an alert that fires until a time.
func startAlertmanager(t *testing.T, binary, hook string) (setAlert func(until time.Time)) {
	t.Helper()
	config := examples(t, "Slack-compatible webhooks", "yaml")
	require.Len(t, config, 1)
	dir := t.TempDir()
	text := strings.Replace(config[0], "HOOK_URL", hook, 1)
	text = strings.Replace(text, "route:\n", "route:\n  group_wait: 0s\n  group_interval: 5s\n", 1)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "alertmanager.yml"), []byte(text), 0o600))
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	address := l.Addr().String()
	require.NoError(t, l.Close())
	c := exec.CommandContext(t.Context(), binary, "--config.file="+filepath.Join(dir, "alertmanager.yml"),
		"--storage.path="+dir, "--web.listen-address="+address, "--cluster.listen-address=")
	require.NoError(t, c.Start())
	t.Cleanup(func() { _ = c.Wait() }) // ends with the test's context
	return func(until time.Time) {
		alerts := `[{"labels":{"alertname":"DiskFull","severity":"page"},` +
			`"annotations":{"summary":"free < 5 and load > 90"},` +
			`"startsAt":"2020-01-01T00:00:00Z","endsAt":"` + until.Format(time.RFC3339) + `"}]`
		require.Eventually(t, func() bool {
			r, err := http.Post("http://"+address+"/api/v2/alerts", "application/json", strings.NewReader(alerts))
			return err == nil && errors.Join(r.Body.Close()) == nil && r.StatusCode == http.StatusOK
		}, time.Minute, 50*time.Millisecond)
	}
}

// The example in the manual of the JavaScript client works.
func TestExampleOfTheJavaScriptClientWorks(t *testing.T) {
	t.Parallel()
	programtest.Need(t, "bash", "node")
	n := start(t, nil)
	alice, _ := n.connect("alice")
	bob, _ := n.connect("bob")
	text, err := os.ReadFile("client/js/README.md")
	require.NoError(t, err)
	_, code, _ := strings.Cut(string(text), "```js\n")
	code, _, _ = strings.Cut(code, "```")
	c := n.command("exec node --input-type=module -e \"$EXAMPLE\"")
	c.Dir, c.Env = "client/js", append(c.Env, "EXAMPLE="+code)
	out, err := c.StdoutPipe()
	require.NoError(t, err)
	c.Stderr = t.Output()
	require.NoError(t, c.Start())
	t.Cleanup(func() { _ = c.Wait() }) // ends with the test's context
	lines := bufio.NewScanner(out)
	require.True(t, lines.Scan())
	require.Equal(t, "alice is online", lines.Text())
	bob.send(&wire.Create{ID: 2, Kind: event.ConvDM, Members: []string{"alice"}})
	bob.say(next[*wire.Conversation](bob).ID, "echo hello")
	for {
		if e, ok := alice.read().(*wire.Event); ok && e.Event.From == "alice" {
			require.Equal(t, "hello", e.Event.Text)
			return
		}
	}
}
