package gossip

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
)

// Members is the list of the nodes of a region, as one node sees them.
type Members struct {
	current atomic.Pointer[view]

	// Start sets the following fields. Only the atomic ones change later. They are unset without gossip.
	list          *memberlist.Memberlist
	keys          *memberlist.Keyring // nil if gossip is not encrypted
	addr          string
	roster        *roster
	join          atomic.Pointer[[]string] // see UseJoin
	addresses     *addressBook
	withOtherKeys atomic.Pointer[[]string] // see NodesWithOtherKeys
	health        *health
	joined        chan struct{}          // closed after the first attempt to join
	namesake      atomic.Pointer[string] // as of the latest attempt, see findNamesake
	log           *slog.Logger
	cancel        context.CancelFunc
	running       sync.WaitGroup
	closeOnce     sync.Once

	refreshing sync.Mutex // so that an older list does not replace a newer one
}

// view is a list of nodes, and a channel that is closed when another list replaces it.
type view struct {
	nodes    []Node
	rivals   []Node
	replaced chan struct{}
}

// NewSolo returns the members of a region with a single node. It opens no port.
func NewSolo(n Node) *Members { return NewFixed(n) }

// NewFixed returns a list of nodes that never changes.
func NewFixed(nodes ...Node) *Members {
	m := &Members{}
	m.publish(nodes, nil)
	return m
}

// Start opens the gossip port and starts to join other nodes. At first the list contains only this node.
func Start(cfg Config) (*Members, error) {
	if cfg.route == nil {
		cfg.resolve = net.ResolveTCPAddr
		cfg.route = route
	}

	r, err := newRoster(cfg.Region, cfg.Node)
	if err != nil {
		return nil, fmt.Errorf("gossip: %w", err)
	}
	settings, err := memberlistConfig(cfg, r)
	if err != nil {
		return nil, fmt.Errorf("gossip: %w", err)
	}

	health := newHealth(cfg.Logger)
	settings.Ping = health
	list, err := memberlist.Create(settings)
	if err != nil {
		return nil, fmt.Errorf("gossip.listen: cannot listen on %s: %w", cfg.Listen, err)
	}

	ctx, cancel := context.WithCancel(context.Background())
	m := &Members{
		list:      list,
		keys:      settings.Keyring,
		addr:      list.LocalNode().Address(),
		roster:    r,
		log:       cfg.Logger,
		cancel:    cancel,
		addresses: openAddressBook(cfg.AddressFile, cfg.Logger),
		health:    health,
		joined:    make(chan struct{}),
	}
	r.locked(func() { r.nameClaim.self.Address = m.addr })
	m.join.Store(&cfg.Join)

	m.publish([]Node{r.selfNode()}, nil)
	m.refresh() // other nodes may have joined already; refresh logs them

	m.running.Go(func() { m.follow(ctx) })
	m.running.Go(func() { m.watchHealth(ctx, cfg) })
	go m.keepJoining(ctx) // Close does not wait for it, because a lookup or a dial ends only with its timeout
	return m, nil
}

// IsFixed reports whether the list is fixed and there is no gossip.
func (m *Members) IsFixed() bool { return m.list == nil }

// Nodes returns all nodes except the Rivals, including this node, sorted by name. The caller must not change the list.
func (m *Members) Nodes() []Node { return m.current.Load().nodes }

// Rivals returns the nodes that belong to a different log than this node does, sorted by name. The caller must not
// change the list.
func (m *Members) Rivals() []Node { return m.current.Load().rivals }

// Changed returns a channel that is closed at the next change of the list.
func (m *Members) Changed() <-chan struct{} { return m.current.Load().replaced }

// Find returns the node with the name, if it is in the list.
func (m *Members) Find(name string) (Node, bool) {
	nodes := m.Nodes()
	i, ok := slices.BinarySearchFunc(nodes, name, func(n Node, name string) int {
		return strings.Compare(n.Name, name)
	})
	if !ok {
		return Node{}, false
	}
	return nodes[i], true
}

// IsDamaged reports whether a node has announced damage, and hasn't started since. It need not be in the list.
func (m *Members) IsDamaged(name string) bool { return !m.IsFixed() && m.roster.isDamaged(name) }

// UpdateSelf changes the description of this node. It waits until some nodes have received the change, for two
// seconds at most. The others receive it when they join or at the next full exchange.
func (m *Members) UpdateSelf(change func(*Node)) error {
	if m.list == nil {
		return nil // there are no other nodes
	}
	if changed, err := m.roster.changeSelf(change); err != nil || !changed {
		return err
	}

	m.refresh() // the change may have made nodes rivals
	if err := m.list.UpdateNode(leaveTimeout); err != nil {
		m.log.Info("no other node acknowledged this node's new metadata", "err", err)
	}
	return nil
}

// Addr returns the "host:port" at which other nodes can join this one, or "" without gossip.
func (m *Members) Addr() string { return m.addr }

// Leave announces that this node leaves, and closes gossip. It waits until some nodes have received the announcement
// and the addresses are saved, each for two seconds at most and not beyond the deadline of ctx.
func (m *Members) Leave(ctx context.Context) {
	m.closeOnce.Do(func() {
		if m.list == nil {
			return
		}

		m.cancel() // so that the last save can finish even if the announcement takes until the deadline

		wait := leaveTimeout
		if deadline, ok := ctx.Deadline(); ok {
			wait = min(wait, time.Until(deadline))
		}

		if loss, isLost := m.Loss(); isLost {
			m.announceLoss(loss, wait) // leaving would make the others remove the node that keeps the name
		} else if ctx.Err() == nil && wait > 0 {
			if err := m.list.Leave(wait); err != nil {
				m.log.Info("no other node acknowledged that this node is leaving: they will mark it as failed",
					"err", err)
			}
		}

		m.close(ctx)
	})
}

// Close ends gossip without an announcement, as a crash does. The other nodes detect it by their probes.
func (m *Members) Close() {
	m.closeOnce.Do(func() {
		if m.list != nil {
			m.close(context.Background())
		}
	})
}

func (m *Members) close(ctx context.Context) {
	m.cancel()
	if err := m.list.Shutdown(); err != nil {
		m.log.Warn("cannot close the gossip port", "err", err)
	}
	m.running.Wait()
	m.addresses.waitForLastSave(ctx)
}

// refresh publishes a new list if the roster has changed.
func (m *Members) refresh() {
	m.refreshing.Lock()
	defer m.refreshing.Unlock()

	before := m.Nodes()
	nodes, rivals := m.roster.nodes()
	if slices.Equal(before, nodes) && slices.Equal(m.Rivals(), rivals) {
		return
	}

	if now, before := names(nodes), names(before); !slices.Equal(now, before) {
		m.log.Info("region membership changed", "now", now, "before", before)
	}
	m.publish(nodes, rivals)
}

// publish replaces the list and closes the channel of the previous one.
func (m *Members) publish(nodes, rivals []Node) {
	if before := m.current.Swap(&view{nodes: nodes, rivals: rivals, replaced: make(chan struct{})}); before != nil {
		close(before.replaced)
	}
}

// follow updates the list after changes of the roster until ctx ends.
func (m *Members) follow(ctx context.Context) {
	saves := make(chan struct{}, 1)
	defer close(saves)
	go m.addresses.keepSaving(saves)

	logged := make(map[string]string) // the reasons by node; refused nodes try repeatedly
	for {
		select {
		case <-m.roster.changed:
		case <-ctx.Done():
			return
		}
		select {
		case <-time.After(coalesceDelay):
		case <-ctx.Done():
			return
		}

		maps.DeleteFunc(logged, func(node, _ string) bool { _, isMember := m.Find(node); return isMember })
		refused := m.roster.takeRefused()
		maps.DeleteFunc(refused, func(node, why string) bool { return logged[node] == why })
		if len(refused) > 0 {
			m.log.Warn("rejected nodes", "why", refused)
			maps.Copy(logged, refused)
		}

		m.refresh()
		if m.addresses.update(m.roster.gossipAddresses(), time.Now()) {
			select {
			case saves <- struct{}{}:
			default: // already requested
			}
		}
	}
}

func names(nodes []Node) []string {
	all := make([]string, len(nodes))
	for i, n := range nodes {
		all[i] = n.Name
	}
	return all
}
