package main

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// printedStep matches the instruction of a step that init prints, and the text below it.
var printedStep = regexp.MustCompile(`(?m)^\d+\. (.*):\n\n((?:.+\n)+)`)

// followInit runs parley init, and does what it prints. It returns the output of the last step.
func (b *runbook) followInit(dir, args string) (last string) {
	b.t.Helper()
	printed := b.output("./parley init --out " + shellWord(dir) + " " + args)
	for _, step := range printedStep.FindAllStringSubmatch(printed, -1) {
		instruction, text := step[1], step[2]
		edit := func(node string, change func(string) string) {
			file := filepath.Join(b.dir, dir, node, "parley.yaml")
			old, err := os.ReadFile(file)
			require.NoError(b.t, err)
			require.NoError(b.t, os.WriteFile(file, []byte(change(string(old))), 0o600))
		}
		switch {
		case strings.HasPrefix(instruction, "If users send files"): // they don't
		case strings.HasSuffix(instruction, "restart the node"):
			node := nodeName.FindString(instruction)
			edit(node, func(old string) string { return old + text })
			b.stop(os.Interrupt, node)
			b.serve("./parley serve --config " + shellWord(dir+"/"+node+"/parley.yaml"))
		case strings.Contains(instruction, "links section"):
			for _, node := range nodeName.FindAllString(instruction, -1) {
				edit(node, func(old string) string { return strings.Replace(old, "\nlinks:\n", "\nlinks:\n"+text, 1) })
				require.NoError(b.t, b.nodes[node].Process.Signal(syscall.SIGHUP))
				b.logs[node].until(b.t, "changed=[links]", 1)
			}
		case strings.HasPrefix(instruction, "Start"):
			b.serve(text)
		default:
			last = b.output(text)
		}
	}
	return last
}

// The printed steps start one node, grow it to a region that survives the loss of that node, and link a second region.
func TestInitPrintsStepsThatWork(t *testing.T) {
	t.Parallel()
	b := openRunbook(t)
	const dir = "ann's $nodes"
	address := func(n int) string { return fmt.Sprint("127.0.0.1:", b.port+n) }

	link := b.followInit(dir, "us-east="+address(0))
	url := "http://" + address(0)
	require.Equal(t, http.StatusOK, openLink(t, "register", link, "alice"))
	secret, err := auth.ReadSecret(filepath.Join(b.dir, dir, "us-east-1", "secret"))
	require.NoError(t, err)
	ann := connect(t, secret, "ann", "", url, "http://"+address(1))
	room, err := ann.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "a room"})
	require.NoError(t, err)
	ann.say(room.ID, "one node")

	b.followInit(dir, "us-east="+address(1)+","+address(2))
	b.followInit(dir, "eu-west="+address(3))
	b.stop(os.Kill, "us-east-1")

	ben := connect(t, secret, "ben", "", "http://"+address(3))
	require.NoError(t, ann.Add(t.Context(), room.ID, "ben"))
	ben.waitFor(room.ID, 1)
	ben.say(room.ID, "two regions")
	until(t, func() string {
		heard := string(ann.pages(room.ID))
		if !strings.Contains(heard, "one node") || !strings.Contains(heard, "two regions") {
			return "ann lacks a message: " + heard
		}
		return ""
	})
}

func TestInitPrintsStepsForOtherMachines(t *testing.T) {
	t.Chdir(t.TempDir())
	got := parley(t, "init", "--packaged", "--url", "https://chat.example.net", "us-east=one.example.net,fd00::2")
	require.Zero(t, got.Code, got.Errors)
	require.Equal(t, `Created nodes/us-east-1 for one.example.net
Created nodes/us-east-2 for fd00::2

Keep nodes/ca.key off the nodes: it can sign a certificate for any node.

To let users in us-east send files, point files.to at storage that all its nodes share.

us-east-2 starts as a non-voter. To change the voters, see parley admin voters --help.

1. Get a TLS certificate for https://chat.example.net, and copy it and its key to each node:

   cp edge.pem edge.key nodes/us-east-1
   cp edge.pem edge.key nodes/us-east-2

2. Copy each node's directory to its machine:

   scp -rp nodes/us-east-1 one.example.net:
   scp -rp nodes/us-east-2 '[fd00::2]:'

3. Start each node on its machine:

   sudo install -b -m 640 -g parley us-east-1/* /etc/parley && sudo systemctl enable --now parley
   sudo install -b -m 640 -g parley us-east-2/* /etc/parley && sudo systemctl enable --now parley

4. Check the status of us-east-1, on its machine:

   parley status

5. Use DNS or a load balancer to point https://chat.example.net at:

   one.example.net:443
   [fd00::2]:443

6. Print a link that creates the first administrator, on its machine, and open it:

   parley admin setup-link
`, strings.ReplaceAll(got.Out, invocation(), "parley"))

	got = parley(t, "init", "--out", "alone", "--url", "https://one.example.net", "a=one.example.net,fd00::2")
	require.Contains(t, got.Out, "To listen on port 443, parley needs root")
	require.NotContains(t, got.Out, "load balancer")

	got = parley(t, "init", "--out", "proxied", "--url", "https://chat.example.net")
	require.Contains(t, got.Out, "Use a reverse proxy to point https://chat.example.net at:\n\n   127.0.0.1:8080\n")

	got = parley(t, "init", "--out", "plain", "--url", "http://10.1.0.1", "us-east=10.1.0.1")
	require.Contains(t, got.Out, "Built-in accounts require TLS")
	require.Contains(t, got.Out, `echo "http://10.1.0.1/#token=$(`)

	got = parley(t, "init", "us-east=0.0.0.0")
	require.Equal(t, exitUsage, got.Code)
	require.Contains(t, got.Errors, `us-east: address "0.0.0.0": want`)
}
