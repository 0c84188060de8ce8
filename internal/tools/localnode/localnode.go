package localnode

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"time"

	"github.com/parley-chat/parley/internal/transport"
)

// Node is a node of a region, with its addresses on this machine.
type Node struct{ Name, Edge, Admin, Peer, Gossip string }

// New returns nodes with these names, on unused addresses.
func New(ctx context.Context, names ...string) ([]Node, error) {
	const perNode = 4
	addrs, err := FreeAddresses(ctx, perNode*len(names))
	if err != nil {
		return nil, err
	}
	nodes := make([]Node, len(names))
	for i, name := range names {
		at := addrs[perNode*i:]
		nodes[i] = Node{Name: name, Edge: at[0], Admin: at[1], Peer: at[2], Gossip: at[3]}
	}
	return nodes, nil
}

// FreeAddresses returns unused addresses on this machine. Their ports are below those that systems give to outgoing
// connections, so that none takes them while a node does not run.
func FreeAddresses(ctx context.Context, n int) ([]string, error) {
	const first, last = 10_000, 32_000
	addrs := make([]string, 0, n)
	for port := first + rand.IntN(last-first)/2; port < last; port++ { //nolint:gosec // not a secret
		addr := fmt.Sprint("127.0.0.1:", port)
		l, err := transport.TCP().Listen(ctx, addr)
		if err != nil {
			continue // in use
		}
		if err := l.Close(); err != nil {
			return nil, err
		}

		addrs = append(addrs, addr)
		if len(addrs) == n {
			return addrs, nil
		}
	}

	return nil, errors.New("no free ports on 127.0.0.1")
}

// Settings returns the settings of a node in a region that consists of these nodes, all of them voters. The caller adds
// others, and writes them as YAML.
func (n Node) Settings(region, dataDir, secretFile string, nodes []Node) map[string]any {
	type m = map[string]any
	settings := m{
		"region": region, "node": n.Name, "data_dir": dataDir,
		"edge": m{"listen": n.Edge}, "admin": m{"listen": n.Admin}, "peer": m{"listen": n.Peer},
		"auth": m{"keys": []m{{"secret_file": secretFile}}},
	}

	if len(nodes) < 2 {
		return settings
	}

	var voters, others []string
	for _, other := range nodes {
		voters = append(voters, other.Name)
		if other.Name != n.Name {
			others = append(others, other.Gossip)
		}
	}
	settings["gossip"], settings["log"] = m{"listen": n.Gossip, "join": others}, m{"voters": voters}
	return settings
}

// LogSettings returns the log section of a node's settings, and adds it if it is missing.
func LogSettings(settings map[string]any) map[string]any {
	log, ok := settings["log"].(map[string]any)
	if !ok {
		log = make(map[string]any)
		settings["log"] = log
	}
	return log
}

// Command returns the command that runs a program for nodes. The process ignores Ctrl-C in the terminal: the caller
// ends it, or ctx does. It then has some seconds to remove its temporary files.
func Command(ctx context.Context, program string, args ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, program, args...) //nolint:gosec // the caller chooses it
	c.Cancel = func() error { return c.Process.Signal(os.Interrupt) }
	c.WaitDelay = 10 * time.Second
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	return c
}

// CancelOnHangup returns a context that SIGHUP cancels, except under nohup. A terminal that closes doesn't signal the
// processes of Command, so their parent must survive to end them.
func CancelOnHangup(ctx context.Context) (context.Context, context.CancelFunc) {
	if signal.Ignored(syscall.SIGHUP) {
		return context.WithCancel(ctx)
	}
	return signal.NotifyContext(ctx, syscall.SIGHUP)
}
