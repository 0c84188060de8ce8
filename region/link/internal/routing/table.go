package routing

import (
	"fmt"
	"log/slog"
	"sync"

	"golang.org/x/sync/semaphore"

	"github.com/parley-chat/parley/internal/transport"
)

// Options configure a Table.
type Options struct {
	Network transport.Network
	Detours Detours
	// OnDetour is called when this node begins to reach a region through a third region. The function that it returns
	// is called when that ends. OnDetour may be nil.
	OnDetour func(region, via string) (ended func())
	Logger   *slog.Logger
}

// Table has a node's routers, one for each other region, and the state that they share. It is safe for concurrent use.
type Table struct {
	opts        Options
	attention   *attention
	searches    *semaphore.Weighted // counts up to maxSearches
	packetTests *semaphore.Weighted // counts up to maxPacketTests
	loss        transport.LossMeter

	mu      sync.Mutex
	region  string             // this region; "" before SetRegion
	routers map[string]*Router // by region; the map is replaced as a whole, and never changed
	detours Detours
}

// NewTable returns a table without routers.
func NewTable(opts Options) *Table {
	return &Table{
		opts:        opts,
		detours:     opts.Detours,
		attention:   newAttention(),
		searches:    semaphore.NewWeighted(maxSearches),
		packetTests: semaphore.NewWeighted(maxPacketTests),
	}
}

// SetRegion sets the name of this region. Until then, the node neither takes nor carries detours.
func (t *Table) SetRegion(name string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.region = name
}

// SetAddresses replaces the other regions and their addresses, and returns their routers in a map that the caller must
// not change. The caller must close each router, at the latest when its region is no longer in the table. After an
// error nothing has changed.
func (t *Table) SetAddresses(addresses map[string][]string) (map[string]*Router, error) {
	routers, unused, err := t.replaceRouters(addresses)
	for _, r := range unused {
		r.Close()
	}
	return routers, err
}

// replaceRouters replaces the routers. With an error, it returns the routers that it had already started.
func (t *Table) replaceRouters(addresses map[string][]string) (_ map[string]*Router, unused []*Router, _ error) {
	t.mu.Lock()
	defer t.mu.Unlock()

	routers := make(map[string]*Router, len(addresses))
	var added []*Router
	for name := range addresses {
		routers[name] = t.routers[name]
		if routers[name] != nil {
			continue
		}

		r, err := newRouter(t, name, addresses[name])
		if err != nil {
			return nil, added, fmt.Errorf("link to %s: %w", name, err)
		}
		routers[name] = r
		added = append(added, r)
	}

	for name, r := range t.routers {
		if routers[name] != nil {
			r.setAddresses(addresses[name])
		}
	}

	t.routers = routers
	t.attention.hasManyLinks.Store(len(routers) > maxAlertLinks)
	return routers, nil, nil
}

// Clear removes all regions, so that no router looks for a detour while the caller closes them.
func (t *Table) Clear() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.routers = nil
}

// all returns the routers by region. Callers must not change the map.
func (t *Table) all() map[string]*Router {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.routers
}

// HasManyLinks reports whether the node has so many links that some of them may be quiet.
func (t *Table) HasManyLinks() bool { return t.attention.hasManyLinks.Load() }

// PacketLoss returns the meter of the packets that this node sends to other regions.
func (t *Table) PacketLoss() *transport.LossMeter { return &t.loss }
