package gossip

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/hashicorp/memberlist"

	"github.com/parley-chat/parley/region/event"
)

// roster records what memberlist reports about the other nodes. memberlist calls it under its own lock, so the roster
// does not block or call memberlist.
type roster struct {
	*nameClaim // has its own mutex

	region  string
	changed chan struct{} // contains a value if something has changed

	mu        sync.Mutex
	self      Node
	meta      []byte // self, encoded
	others    map[string]Node
	addresses map[string]string // gossip addresses of the others
	refused   map[string]string // the reasons by node name, since the last takeRefused
	damaged   map[string]bool   // see Members.IsDamaged
}

// newRoster checks the region and the description of this node.
func newRoster(region string, self Node) (*roster, error) {
	if err := event.CheckRegion(region); err != nil {
		return nil, err
	}
	meta, err := encode(region, self)
	if err != nil {
		return nil, fmt.Errorf("node %q: %w", self.Name, err)
	}

	return &roster{
		nameClaim: newNameClaim(self.Name),
		region:    region, self: self, meta: meta, changed: make(chan struct{}, 1),
		others: make(map[string]Node), addresses: make(map[string]string), refused: make(map[string]string),
		damaged: make(map[string]bool),
	}, nil
}

// nodes splits the known nodes into rivals, which belong to a different log than this node does, and all others. Both
// lists are sorted by name.
func (r *roster) nodes() (nodes, rivals []Node) {
	r.mu.Lock()
	own := r.self.Side()
	all := slices.AppendSeq([]Node{r.self}, maps.Values(r.others))
	r.mu.Unlock()

	slices.SortFunc(all, func(a, b Node) int { return strings.Compare(a.Name, b.Name) })
	for _, n := range all {
		if own != 0 && n.Side() != 0 && n.Side() != own {
			rivals = append(rivals, n)
		} else {
			nodes = append(nodes, n)
		}
	}
	return nodes, rivals
}

// gossipAddresses returns the gossip addresses of the other nodes, by name.
func (r *roster) gossipAddresses() map[string]string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.addresses)
}

func (r *roster) isDamaged(name string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.damaged[name]
}

func (r *roster) selfNode() Node {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.self
}

// changeSelf changes the description of this node, and reports whether the description differs from before. change must
// not block.
func (r *roster) changeSelf(change func(*Node)) (isOther bool, err error) {
	r.update(func() {
		self := r.self
		change(&self)

		var meta []byte
		if meta, err = encode(r.region, self); err == nil {
			isOther = r.self != self
			r.self = self
			r.meta = meta
		}
	})
	return isOther, err
}

// takeRefused returns the nodes that were refused since the last call, with the reasons.
func (r *roster) takeRefused() map[string]string {
	r.mu.Lock()
	defer r.mu.Unlock()
	refused := r.refused
	r.refused = make(map[string]string)
	return refused
}

// update changes the roster and signals the change.
func (r *roster) update(change func()) {
	r.mu.Lock()
	change()
	r.mu.Unlock()
	select {
	case r.changed <- struct{}{}:
	default: // already signalled
	}
}

// NotifyAlive refuses a node whose description is invalid or names another region.
func (r *roster) NotifyAlive(n *memberlist.Node) error {
	_, err := decode(r.region, n)
	if err != nil {
		r.update(func() { r.refused[n.Name] = err.Error() })
	}
	return err
}

// NotifyJoin adds a node.
func (r *roster) NotifyJoin(n *memberlist.Node) { r.NotifyUpdate(n) }

// NotifyUpdate stores the new description of a node.
func (r *roster) NotifyUpdate(n *memberlist.Node) {
	node, err := decode(r.region, n)
	if err != nil {
		return // NotifyAlive has refused the node
	}

	r.update(func() {
		if node.Name != r.self.Name {
			r.others[node.Name] = node
			r.addresses[node.Name] = n.Address()
		}
		if node.Damaged {
			r.damaged[node.Name] = true
		} else if node.HasStarted() {
			delete(r.damaged, node.Name)
		}
	})
}

// NotifyLeave removes a node that has left or died.
func (r *roster) NotifyLeave(n *memberlist.Node) {
	r.update(func() {
		delete(r.others, n.Name)
		delete(r.addresses, n.Name)
	})
}

// NotifyConflict records that a second node uses a name. The first node keeps the name until it is removed.
func (r *roster) NotifyConflict(first, second *memberlist.Node) {
	reason := fmt.Sprintf("%s has the same name as %s: either the node changed its address and the old one is not "+
		"yet marked as failed, or two nodes share a name",
		second.Address(), first.Address())
	r.update(func() { r.refused[second.Name] = reason })
	r.noteConflict(second.Name, second.Address())
}

// NodeMeta returns the encoded description of this node.
func (r *roster) NodeMeta(int) []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.meta
}

// This package does not use memberlist's messages.

// NotifyMsg ignores a message.
func (r *roster) NotifyMsg([]byte) {}

// GetBroadcasts has no messages to send.
func (r *roster) GetBroadcasts(int, int) [][]byte { return nil }
