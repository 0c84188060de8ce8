package drill

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"

	"github.com/parley-chat/parley/internal/util/retry"
)

// All nodes have the same address, so the kernel tells them apart by group. Each node runs in a group of its own, and
// nftables marks the connections that it opens with that number. The port identifies the other end.

// firstGroup is the group of the first node. No account needs to have it.
const firstGroup = 61000

// usedGroups counts the groups that nodes have, so that a fault never matches the packets of another world.
var usedGroups atomic.Uint32

// packets selects packets, as the condition of an nftables rule.
type packets string

// setUpNetwork starts the sandbox's network, and marks each connection with the node that opens it.
func (w *world) setUpNetwork(ctx context.Context) error {
	if !isSandboxed() {
		return errors.New("these faults require a sandbox: call EnterSandbox first")
	}

	if err := runTool(ctx, "ip", "link", "set", "lo", "up"); err != nil {
		return err
	}

	commands := []string{
		"add table ip drill",
		"add chain ip drill marks { type filter hook output priority 0; }",
		// The sender would learn of a packet that is dropped on output.
		"add chain ip drill drops { type filter hook input priority 0; }",
	}
	for _, n := range w.nodes() {
		n.group = firstGroup + usedGroups.Add(1) - 1
		commands = append(commands,
			fmt.Sprintf("add rule ip drill marks ct state new meta skgid %d ct mark set %[1]d", n.group))
	}

	return runTool(ctx, "nft", strings.Join(commands, "\n"))
}

// dropPackets silently drops a percentage of some packets, for the duration of an outage.
func (w *world) dropPackets(ctx context.Context, percent int, selected []packets) error {
	if err := startDropping(ctx, percent, selected); err != nil {
		return err
	}
	retry.Sleep(ctx, w.outage)
	return stopDropping(ctx)
}

func startDropping(ctx context.Context, percent int, selected []packets) error {
	commands := make([]string, len(selected))
	for i, p := range selected {
		// A packet that matches several rules gets only one draw.
		commands[i] = fmt.Sprintf(
			"add rule ip drill drops %s numgen random mod 100 vmap { 0-%d : drop, %d-100 : accept }",
			p, percent-1, percent)
	}
	return runTool(ctx, "nft", strings.Join(commands, "\n"))
}

func stopDropping(ctx context.Context) error {
	return runTool(context.WithoutCancel(ctx), "nft", "flush chain ip drill drops")
}

// packetsFrom selects what some nodes send to others, whichever side has opened the connection.
func packetsFrom(senders, receivers []*node) (selected []packets) {
	for _, from := range senders {
		for _, to := range receivers {
			selected = append(selected,
				from.opened()+connectionsTo(to.Peer, to.Gossip)+"ct direction original",
				to.opened()+connectionsTo(from.Peer, from.Gossip)+"ct direction reply")
		}
	}
	return selected
}

// packetsBetween selects what two sets of nodes send to each other.
func packetsBetween(a, b []*node) []packets { return append(packetsFrom(a, b), packetsFrom(b, a)...) }

// packetsOf selects all that some nodes send and receive, except on the admin port, where the drill watches them.
func packetsOf(nodes []*node) (selected []packets) {
	for _, n := range nodes {
		selected = append(selected, n.opened(), connectionsTo(n.Edge, n.Peer, n.Gossip))
	}
	return selected
}

// opened selects the connections that the node has opened.
func (n *node) opened() packets { return packets(fmt.Sprintf("ct mark %d ", n.group)) }

// connectionsTo selects the connections to some addresses.
func connectionsTo(addrs ...string) packets {
	ports := make([]string, len(addrs))
	for i, addr := range addrs {
		ports[i] = addr[strings.LastIndexByte(addr, ':')+1:]
	}
	return packets("meta l4proto { tcp, udp } ct original proto-dst { " + strings.Join(ports, ", ") + " } ")
}
