package processtest

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/region/event"
)

// runbook runs the commands of the manual in docs, in a separate directory and on free ports.
type runbook struct {
	t     *testing.T
	dir   string
	text  string
	port  int
	nodes map[string]*process // by name
	logs  map[string]*nodeLog // by name, since the last start
}

func openRunbook(t *testing.T) *runbook {
	t.Helper()
	programtest.Need(t, "Linux", "bash", "openssl")
	pages, err := filepath.Glob("../../../docs/*/*.md")
	require.NoError(t, err)
	var text strings.Builder
	for _, page := range pages {
		content, err := os.ReadFile(page)
		require.NoError(t, err)
		text.Write(content)
	}
	port, err := strconv.Atoi(freePort(t))
	require.NoError(t, err)
	b := &runbook{
		t:     t,
		dir:   t.TempDir(),
		text:  text.String(),
		port:  port,
		nodes: make(map[string]*process),
		logs:  make(map[string]*nodeLog),
	}
	require.NoError(t, os.Symlink(build(t), filepath.Join(b.dir, "parley")))
	return b
}

// commands returns the block of commands that follows the comment <!-- runbook: marker --> in the manual. The block
// may be indented, as in a numbered list.
func (b *runbook) commands(marker string) string {
	b.t.Helper()
	block := regexp.MustCompile(`(?s)<!-- runbook: ` + regexp.QuoteMeta(marker) + " -->\\s*?\n( *)```sh\n(.*?) *```")
	found := block.FindAllStringSubmatch(b.text, -1)
	require.Len(b.t, found, 1, "the manual needs one block of commands right after <!-- runbook: %s -->", marker)
	indent, commands := found[0][1], found[0][2]
	return strings.ReplaceAll("\n"+commands, "\n"+indent, "\n")[1:]
}

// loopback matches an address in the arguments of parley init.
var loopback = regexp.MustCompile(`([=,]127\.0\.0\.\d+)`)

// run runs the commands that have a marker, on the test's ports.
func (b *runbook) run(marker string) {
	b.t.Helper()
	admin := fmt.Sprint(":", b.port+1000)
	commands := loopback.ReplaceAllString(b.commands(marker), fmt.Sprint("$1:", b.port))
	commands = strings.NewReplacer("parley admin", "parley admin --admin http://127.0.0.1"+admin, ":9080", admin).
		Replace(commands)
	if strings.Contains(commands, "parley serve") {
		b.serve(commands)
	} else {
		b.output(commands)
	}
}

// output runs commands that must succeed, and returns their output.
func (b *runbook) output(commands string) string {
	b.t.Helper()
	out, err := b.shell("set -e\n" + commands).CombinedOutput()
	require.NoError(b.t, err, "%s\n%s", commands, out)
	return string(out)
}

func (b *runbook) shell(commands string) *exec.Cmd {
	cmd := exec.CommandContext(b.t.Context(), "bash", "-c", commands)
	cmd.Dir = b.dir
	return cmd
}

// serve runs each command in a separate shell, and waits until all nodes serve clients.
func (b *runbook) serve(commands string) {
	b.t.Helper()
	var started []*process
	for line := range strings.Lines(commands) {
		if line = strings.TrimSpace(line); strings.HasPrefix(line, "./parley serve") {
			started = append(started, b.launch(line))
		} else {
			b.output(line)
		}
	}
	awaitServing(b.t, started...)
}

// nodeName matches the name that parley init gives a node.
var nodeName = regexp.MustCompile(`[a-z]+-[a-z]+-\d`)

// launch starts a node without waiting for it.
func (b *runbook) launch(command string) *process {
	b.t.Helper()
	p := launch(b.t, b.shell("exec "+command))
	node := nodeName.FindString(command)
	b.nodes[node], b.logs[node] = p, p.log
	return p
}

// kill kills all nodes.
func (b *runbook) kill() { b.stop(os.Kill, slices.Collect(maps.Keys(b.nodes))...) }

// stop sends nodes a signal, and waits until they exit.
func (b *runbook) stop(how os.Signal, nodes ...string) {
	for _, node := range nodes {
		b.nodes[node].end(how)
		delete(b.nodes, node)
	}
}

// connect signs a user in at one of the nodes.
func (b *runbook) connect(name string) *testUser {
	b.t.Helper()
	secret, err := auth.ReadSecret(filepath.Join(b.dir, "trial", "us-east-1", "secret"))
	require.NoError(b.t, err)
	var urls []string
	for n := range 3 {
		urls = append(urls, fmt.Sprintf("http://127.0.0.%d:%d", n+1, b.port))
	}
	return connect(b.t, secret, name, "", urls...)
}

// A region that has lost all voters, or all but one, works again after the commands of the manual.
func TestRunbookRecoversARegion(t *testing.T) {
	t.Parallel()
	b := openRunbook(t)
	b.run("init-region")
	b.run("start-region")
	ann := b.connect("ann")
	room, err := ann.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "a room"})
	require.NoError(t, err)
	say := func(texts ...string) {
		for _, text := range texts {
			_, err := ann.Send(t.Context(), wire.Send{Conv: room.ID, Key: text, Text: text})
			require.NoError(t, err)
		}
	}
	expect := func(texts ...string) {
		t.Helper()
		ben := b.connect("ann")
		defer ben.Close()
		page, err := ben.History(t.Context(), wire.History{Conv: room.ID, Limit: 100})
		require.NoError(t, err)
		var found []string
		for _, e := range page.Events {
			if e.Kind == event.KindMessage {
				found = append(found, e.Text)
			}
		}
		require.Equal(t, texts, found)
	}
	say("one", "two")
	b.run("back-up")
	b.stop(os.Interrupt, "us-east-2") // so that the first node has all later messages
	say("three")
	b.kill()

	b.launch("./parley serve --config trial/us-east-1/parley.yaml")
	until(t, func() string {
		out, _ := b.shell(fmt.Sprint("./parley status --json --admin http://127.0.0.1:", b.port+1000)).Output()
		if !strings.Contains(string(out), `"most_complete"`) {
			return "a voter without a majority does not name the most complete commit log: " + string(out)
		}
		return ""
	})
	b.kill()
	b.run("recover-voter")
	b.run("recover-start-others")
	b.run("recover-add-voters")
	expect("one", "two", "three")
	b.stop(os.Kill, "us-east-1")
	say("four")
	expect("one", "two", "three", "four")

	b.kill()
	for n := range 3 {
		require.NoError(t, os.RemoveAll(filepath.Join(b.dir, "trial", fmt.Sprint("us-east-", n+1), "data")))
	}
	b.run("recover-from-backup")
	expect("one", "two")
}

// The commands of the manual replace the gossip key node by node. The nodes stay connected, and afterwards only the
// new key is valid. A node that was left out is named with the reason, and starts when it has the key. Then other commands
// replace a voter by a new node.
func TestRunbookRotatesTheGossipKeyAndReplacesAVoter(t *testing.T) {
	t.Parallel()
	b := openRunbook(t)
	b.run("init-region")
	b.run("start-region")
	const seen = `now="[us-east-1 us-east-2 us-east-3]"`
	before := make(map[string]int)
	for node, log := range b.logs {
		log.until(t, seen, 1)
		before[node] = strings.Count(log.String(), "region membership changed")
	}
	const third = "us-east-3"
	b.output("cp trial/us-east-3/gossip.key old.key")
	for i, step := range []string{"gossip-key-add", "gossip-key-use", "gossip-key-remove"} {
		b.run(step)
		for node, cmd := range b.nodes {
			require.NoError(t, cmd.signal(syscall.SIGHUP))
			b.logs[node].until(t, "changed=[gossip.key_file]", i+1)
		}
	}
	first := b.logs["us-east-1"]
	was := strings.Count(first.String(), seen)
	b.stop(os.Interrupt, "us-east-3")
	first.until(t, `now="[us-east-1 us-east-2]"`, 1)
	for _, node := range []string{"us-east-1", "us-east-2"} {
		told := b.logs[node].String()
		require.LessOrEqual(t, strings.Count(told, "region membership changed"), before[node]+1, "only us-east-3 has gone:\n%s", told)
	}

	b.output("cp old.key trial/us-east-3/gossip.key")
	starting := b.launch("./parley serve --config trial/us-east-3/parley.yaml")
	for node, others := range map[int][]string{1: {"us-east-3"}, 3: {"us-east-1", "us-east-2"}} {
		until(t, func() string {
			out, _ := b.shell(fmt.Sprintf("./parley status --admin http://127.0.0.%d:%d", node, b.port+1000)).Output()
			for _, other := range others {
				if !regexp.MustCompile(other + ` +not ready: its gossip key differs from that of`).Match(out) {
					return other + " is not named as one with another key: " + string(out)
				}
			}
			if strings.Contains(string(out), "recover the region") {
				return "the other voters run, and may have a more complete log: " + string(out)
			}
			return ""
		})
	}
	b.output("cp trial/us-east-1/gossip.key trial/us-east-3")
	require.NoError(t, b.nodes[third].signal(syscall.SIGHUP))
	awaitServing(t, starting)
	first.until(t, seen, was+1)
	b.logs[third].until(t, seen, 1)

	b.run("replace-voter-start")
	b.run("replace-voter-swap")
	out, err := b.shell(fmt.Sprint("./parley status --admin http://127.0.0.2:", b.port+1000)).CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.Regexp(t, ` us-east-2\b.*, us-east-3\b.*, us-east-4\b.*\n`, string(out))
}
