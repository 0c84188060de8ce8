package gossip

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/util/retry"
)

// Two processes have the same name if a node's machine was cloned. The member list can't reveal that, because a name
// also appears at a new address after a restart. So processes introduce themselves whenever they exchange their lists,
// and only an answer from the other process counts.

const (
	// stopTime is how long a process may still answer after it was told to stop.
	stopTime = 15 * time.Second
	// claimInterval is how often ClaimName checks whether such a process has stopped.
	claimInterval = 250 * time.Millisecond
	// keepDuplicate is how long the region remembers a duplicate.
	keepDuplicate = time.Hour
	// maxDuplicates bounds the duplicates that a node remembers. It drops further ones.
	maxDuplicates = 16
)

// Duplicate is a process that has stopped because another process had its name.
type Duplicate struct {
	Name     string `json:"node"`
	Address  string `json:"address"`  // its gossip address
	Original string `json:"original"` // the gossip address of the process that kept the name
}

// introduction is what a process says about itself when it exchanges member lists.
type introduction struct {
	Name       string           `json:"name"`
	Address    string           `json:"address"`
	Process    string           `json:"process"`           // random
	Started    int64            `json:"started"`           // in Unix nanoseconds
	Serving    time.Duration    `json:"serving,omitempty"` // for how long it has served clients; 0 while it starts
	IsStopping bool             `json:"stopping,omitempty"`
	Duplicates []knownDuplicate `json:"duplicates,omitempty"`
}

// knownDuplicate is a duplicate, and how much longer the region remembers it.
type knownDuplicate struct {
	Duplicate
	Remaining time.Duration `json:"remaining"`
}

// yieldsTo reports whether this process must give up its name to other. The process that has served longer keeps the
// name. Clocks decide only if both processes are still starting.
func (i introduction) yieldsTo(other introduction) bool {
	if i.IsStopping || other.IsStopping {
		return false
	}
	return cmp.Or(cmp.Compare(other.Serving, i.Serving), cmp.Compare(i.Started, other.Started),
		cmp.Compare(i.Process, other.Process)) > 0
}

// nameClaim is the claim of this process to its name.
type nameClaim struct {
	lost chan struct{} // closed after loss is set

	mu           sync.Mutex
	self         introduction // without Serving and Duplicates
	servingSince time.Time
	loss         Duplicate
	elsewhere    map[string]bool         // other addresses at which the name was listed since takeElsewhere
	echoes       int                     // how often this process has received its own introduction
	duplicates   map[Duplicate]time.Time // with the time when each is forgotten
}

func newNameClaim(name string) *nameClaim {
	return &nameClaim{
		lost:       make(chan struct{}),
		self:       introduction{Name: name, Process: rand.Text(), Started: time.Now().UnixNano()},
		elsewhere:  make(map[string]bool),
		duplicates: make(map[Duplicate]time.Time),
	}
}

// locked calls f with the mutex held.
func (c *nameClaim) locked(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f()
}

// introduceLocked returns the current introduction of this process.
func (c *nameClaim) introduceLocked() introduction {
	i := c.self
	if !c.servingSince.IsZero() {
		i.Serving = max(1, time.Since(c.servingSince))
	}

	maps.DeleteFunc(c.duplicates, func(_ Duplicate, end time.Time) bool { return time.Until(end) <= 0 })
	for d, end := range c.duplicates {
		i.Duplicates = append(i.Duplicates, knownDuplicate{d, time.Until(end)})
	}
	return i
}

// LocalState returns the introduction of this process.
func (c *nameClaim) LocalState(bool) []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	data, _ := json.Marshal(c.introduceLocked()) // strings and numbers always encode
	return data
}

// MergeRemoteState receives the introduction of a running process.
func (c *nameClaim) MergeRemoteState(data []byte, _ bool) {
	var other introduction
	if json.Unmarshal(data, &other) != nil {
		return
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	for _, d := range other.Duplicates {
		known, isKnown := c.duplicates[d.Duplicate]
		end := time.Now().Add(min(d.Remaining, keepDuplicate))
		// Without the margin, the network's delay would extend the time with each exchange.
		if (isKnown && end.Sub(known) > streamTimeout) || (!isKnown && len(c.duplicates) < maxDuplicates) {
			c.duplicates[d.Duplicate] = end
		}
	}

	switch {
	case other.Process == c.self.Process:
		c.echoes++
	case other.Name == c.self.Name && other.Address != "" && c.introduceLocked().yieldsTo(other):
		c.loseLocked(other.Address)
	}
}

// loseLocked gives up the name to the process at an address.
func (c *nameClaim) loseLocked(original string) {
	if c.self.IsStopping || c.self.Address == "" { // without an address, Start has not returned yet
		return
	}
	c.self.IsStopping = true
	c.loss = Duplicate{Name: c.self.Name, Address: c.self.Address, Original: original}
	c.duplicates[c.loss] = time.Now().Add(keepDuplicate)
	close(c.lost)
}

// noteConflict records that a member list shows a name at an address where this node doesn't expect it.
func (c *nameClaim) noteConflict(name, address string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if name == c.self.Name {
		c.elsewhere[address] = true
	}
}

// takeElsewhere returns the other addresses at which member lists have shown this node's name since the last call.
func (c *nameClaim) takeElsewhere() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	defer clear(c.elsewhere)
	return slices.Sorted(maps.Keys(c.elsewhere))
}

// ClaimName returns when this node has looked for other processes with its name, and either no such process is left or
// NameLost is closed. It waits for a process that is stopping. That process keeps the name if it is still running
// after stopTime.
func (m *Members) ClaimName(ctx context.Context) error {
	if m.IsFixed() {
		return nil
	}

	select {
	case <-m.joined:
	case <-ctx.Done():
		return ctx.Err()
	}

	for end := time.Now().Add(stopTime); ; {
		address := *m.namesake.Load()
		if _, isLost := m.Loss(); isLost || address == "" || !m.answersToName(address) {
			return nil
		}
		if time.Now().After(end) {
			m.roster.locked(func() { m.roster.loseLocked(address) })
			return nil
		}
		if !retry.Sleep(ctx, claimInterval) {
			return ctx.Err()
		}
	}
}

// findNamesake exchanges introductions with the addresses at which member lists have shown this node's name. It returns
// an address at which another process has that name, or "".
func (m *Members) findNamesake() string {
	for _, address := range m.roster.takeElsewhere() {
		if m.answersToName(address) {
			return address
		}
	}
	return ""
}

// answersToName exchanges introductions with an address, and reports whether another process has this node's name
// there. The address may instead have been reassigned to another node, or lead back to this node.
func (m *Members) answersToName(address string) bool {
	to, err := net.ResolveUDPAddr("udp", address)
	if err != nil {
		return false
	}

	for range 3 { // a ping may be lost, and an echo may come from another exchange
		var before, after int
		m.roster.locked(func() { before = m.roster.echoes })
		if _, err := m.list.Join([]string{address}); err != nil {
			return false
		}
		m.roster.locked(func() { after = m.roster.echoes })
		if after != before {
			continue
		}

		if _, err := m.list.Ping(m.roster.selfNode().Name, to); err == nil { // only a node with that name answers
			return true
		}
	}
	return false
}

// MarkServing records that this node has begun to serve clients, so that it keeps its name against later processes.
func (m *Members) MarkServing() {
	if !m.IsFixed() {
		m.roster.locked(func() { m.roster.servingSince = time.Now() })
	}
}

// MarkStopping records that this process is about to exit, so that its successor waits for it and keeps the name.
func (m *Members) MarkStopping() {
	if !m.IsFixed() {
		m.roster.locked(func() { m.roster.nameClaim.self.IsStopping = true })
	}
}

// NameLost returns a channel that is closed when this process must exit, because another process keeps its name.
func (m *Members) NameLost() <-chan struct{} {
	if m.IsFixed() {
		return nil
	}
	return m.roster.lost
}

// Loss describes this process as a duplicate, if NameLost is closed.
func (m *Members) Loss() (_ Duplicate, isLost bool) {
	select {
	case <-m.NameLost():
		return m.roster.loss, true
	default:
		return Duplicate{}, false
	}
}

// announceLoss tells the other nodes that this process is a duplicate. It waits for them for a limited time.
func (m *Members) announceLoss(loss Duplicate, wait time.Duration) {
	addresses := append(slices.Collect(maps.Values(m.roster.gossipAddresses())), loss.Original)
	told := make(chan struct{}, len(addresses))
	for _, address := range addresses {
		go func() { // ends with streamTimeout
			_, _ = m.list.Join([]string{address}) // the nodes that answer tell the others
			told <- struct{}{}
		}()
	}

	timeout := time.After(wait)
	for range addresses {
		select {
		case <-told:
		case <-timeout:
			return
		}
	}
}

// Duplicates returns the region's duplicates of the last hour, except those whose address now belongs to a node of the
// region.
func (m *Members) Duplicates() (all []Duplicate) {
	if m.IsFixed() {
		return nil
	}

	var known []knownDuplicate
	m.roster.locked(func() { known = m.roster.introduceLocked().Duplicates })
	inUse := append(slices.Collect(maps.Values(m.roster.gossipAddresses())), m.addr)
	for _, d := range known {
		if d.Address == d.Original || !slices.Contains(inUse, d.Address) {
			all = append(all, d.Duplicate)
		}
	}

	slices.SortFunc(all, func(a, b Duplicate) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Address, b.Address))
	})
	return all
}
