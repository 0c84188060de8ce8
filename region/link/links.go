package link

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/link/internal/routing"
	"github.com/parley-chat/parley/region/link/linkpb"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
)

// Config configures Links.
type Config struct {
	// Peers contains the addresses of the other regions, as "host:port". Any node of a region can answer; they are
	// tried in turn.
	Peers   map[string][]string
	Network transport.Network
	// Now is the node's clock; nil means time.Now.
	Now func() time.Time
	// Steady is the node's clock for traces; nil means a steady clock based on Now.
	Steady *clock.Steady
	// OnIncident is called when the link from a region has been down, slow or flapping for some time. The function that
	// it returns is called when that ends. OnIncident may be nil.
	OnIncident func(i slo.Incident, lasted time.Duration) (ended func())
	// OnDetour is called when this node begins to reach a region through a third region. The function that it returns
	// is called when that ends. OnDetour may be nil.
	OnDetour func(region, via string) (ended func())
	Detours  Detours
	// AwayAfter is how long a region must be unresponsive before new users are registered without asking it.
	AwayAfter time.Duration
	Logger    *slog.Logger
}

// Links holds a region's connections to all other regions.
type Links struct {
	cfg    Config
	routes *routing.Table // has the same regions as peers
	first  firstLinks

	mu         sync.Mutex
	region     *region.Region // set by Follow, with leadership
	leadership shard.LeadershipFunc
	peers      map[string]*peer // by region; the map is replaced as a whole, and never changed
	closed     bool

	setting    sync.Mutex          // held while peers are replaced; taken before mu
	configured map[string][]string // as in Config.Peers; guarded by setting
	unlinked   []string            // configured regions that were removed as lost; guarded by setting
}

var _ peers.Links = (*Links)(nil)

// New returns the links of a region. They accept requests at once. Follow starts the replication.
func New(cfg Config) (*Links, error) {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.Steady == nil {
		cfg.Steady = clock.NewSteady(cfg.Now)
	}

	routes := routing.NewTable(routing.Options{
		Network:  cfg.Network,
		Detours:  cfg.Detours,
		OnDetour: cfg.OnDetour,
		Logger:   cfg.Logger,
	})
	l := &Links{cfg: cfg, routes: routes}
	if err := l.SetAddresses(cfg.Peers); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return l, nil
}

// Follow replicates the other regions' logs into the shards of r that this node leads, until Close. It must be called
// once, before the first Relay.
func (l *Links) Follow(r *region.Region, leadership shard.LeadershipFunc) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.region = r
	l.leadership = leadership
	l.routes.SetRegion(r.Name())
	for _, p := range l.peers {
		p.follow(r, leadership)
	}
}

// SetAddresses replaces the other regions and their addresses. Links to remaining regions continue; requests to
// removed regions end. After an error nothing has changed.
func (l *Links) SetAddresses(addresses map[string][]string) error {
	l.setting.Lock()
	removed, err := l.replacePeers(without(addresses, l.unlinked))
	if err == nil {
		l.configured = addresses
	}
	l.setting.Unlock()
	return errors.Join(err, closeAll(removed))
}

// replacePeers replaces the peers, and returns the peers that are no longer needed.
func (l *Links) replacePeers(addresses map[string][]string) (removed []*peer, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil, shard.ErrUnavailable
	}

	routers, err := l.routes.SetAddresses(addresses)
	if err != nil {
		return nil, err
	}

	peers := make(map[string]*peer, len(routers))
	for name, router := range routers {
		peers[name] = l.peers[name]
		if peers[name] != nil {
			continue
		}

		peers[name] = newPeer(name, router, l)
		if l.region != nil {
			peers[name].follow(l.region, l.leadership)
		}
	}

	for name, p := range l.peers {
		if peers[name] == nil {
			removed = append(removed, p)
		}
	}

	l.peers = peers
	return removed, nil
}

// maxClockRegions is the number of regions with which a node compares its clock.
const maxClockRegions = 4

// Clocks returns how far ahead the clocks of a few other regions are, leaving out regions that don't answer. It asks
// the nearest regions that have been answering, because their clocks can be compared most accurately.
func (l *Links) Clocks(ctx context.Context) (all []clock.Offset) {
	greet := func(ctx context.Context, p *peer) (*linkpb.GreetReply, error) {
		ctx, cancel, err := p.whileReachable(ctx)
		if err != nil {
			return nil, err
		}
		defer cancel()
		return p.greet(ctx)
	}

	nearest := l.sortedPeers()
	distances := make(map[*peer]time.Duration)
	for _, p := range nearest {
		distances[p] = p.distance()
	}
	slices.SortStableFunc(nearest, func(a, b *peer) int { return cmp.Compare(distances[a], distances[b]) })

	for _, a := range fanout.Stream(ctx, askTimeout, nearest[:min(len(nearest), maxClockRegions)], greet) {
		if ahead, uncertainty, known := a.From.clock.Ahead(a.From.now()); known && a.Err == nil {
			all = append(all, clock.Offset{Ahead: ahead, Uncertainty: uncertainty})
		}
	}
	return all
}

func closeAll(peers []*peer) error {
	for _, p := range peers {
		p.conn.Stop() // so that the links close in parallel
	}
	var errs []error
	for _, p := range peers {
		errs = append(errs, p.close())
	}
	return errors.Join(errs...)
}

// allPeers returns the other regions by name. Callers must not change the map.
func (l *Links) allPeers() map[string]*peer {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.peers
}

// askTimeout bounds a request to all regions if its caller has no earlier deadline.
const askTimeout = 10 * time.Second

// sortedPeers returns the other regions, sorted by name.
func (l *Links) sortedPeers() []*peer {
	return slices.SortedFunc(maps.Values(l.allPeers()), func(a, b *peer) int { return cmp.Compare(a.name, b.name) })
}

// IsUnreachable reports whether no address of a region answers, or the region waits for a recovery. A cut is detected
// when this node next needs the region.
func (l *Links) IsUnreachable(region string) bool {
	p := l.allPeers()[region]
	return p != nil && p.isDown()
}

// IsCongested reports whether a request to a region would wait behind a backlog.
func (l *Links) IsCongested(region string) bool {
	p := l.allPeers()[region]
	return p != nil && p.conn.Pace().IsCongested()
}

// Close ends all links.
func (l *Links) Close() error {
	l.mu.Lock()
	removed := slices.Collect(maps.Values(l.peers))
	l.peers = nil
	l.routes.Clear()
	l.closed = true
	l.mu.Unlock()
	return closeAll(removed)
}

// WaitConnected waits until this node reads a shard of the logs of all other regions. A node reads a shard only while
// it leads the same shard of this region.
func (l *Links) WaitConnected(ctx context.Context, shard int) error {
	for name, p := range l.allPeers() {
		if err := p.waitUntil(ctx, func() bool { return p.reading[shard] }); err != nil {
			return fmt.Errorf("link to %s: %w", name, err)
		}
	}
	return nil
}

// WaitURLs waits until URLs includes all other regions.
func (l *Links) WaitURLs(ctx context.Context) error {
	for name, p := range l.allPeers() {
		if err := p.waitUntil(ctx, func() bool { return p.url != "" }); err != nil {
			return fmt.Errorf("link to %s: %w", name, err)
		}
	}
	return nil
}

// URLs returns the known client URLs of the other regions.
func (l *Links) URLs() map[string]string {
	peers := l.allPeers()
	urls := make(map[string]string, len(peers))
	for name, p := range peers {
		p.mu.Lock()
		if p.url != "" {
			urls[name] = p.url
		}
		p.mu.Unlock()
	}
	return urls
}

// RoundTrips returns the known round-trip times to the other regions.
func (l *Links) RoundTrips() map[string]time.Duration {
	peers := l.allPeers()
	trips := make(map[string]time.Duration, len(peers))
	for name, p := range peers {
		p.mu.Lock()
		if p.roundTrip > 0 {
			trips[name] = p.roundTrip
		}
		p.mu.Unlock()
	}
	return trips
}

// HasLink reports whether there is a link to a region.
func (l *Links) HasLink(region string) bool { return l.allPeers()[region] != nil }

func (l *Links) peer(name string) (*peer, error) {
	if p := l.allPeers()[name]; p != nil {
		return p, nil
	}
	return nil, fmt.Errorf("%w: no link to region %q is configured", shard.ErrUnavailable, name)
}

// IsAway implements peers.Links.
func (l *Links) IsAway(region string) bool {
	p := l.allPeers()[region]
	return p != nil && p.isAway(l.cfg.AwayAfter)
}

// Names implements peers.Links.
func (l *Links) Names() []string { return slices.Sorted(maps.Keys(l.allPeers())) }

// LastRows implements peers.Links.
func (l *Links) LastRows(ctx context.Context, name string) ([]uint64, error) {
	p, err := l.peer(name)
	if err != nil {
		return nil, err
	}
	ctx, cancel, err := p.whileReachable(ctx)
	if err != nil {
		return nil, err
	}
	defer cancel()

	reply, err := p.requestPositions(ctx)
	return reply.GetLastRows(), err
}

// Positions implements peers.Links.
func (l *Links) Positions(ctx context.Context, name string) (peers.Positions, error) {
	p, err := l.peer(name)
	if err != nil {
		return peers.Positions{}, err
	}
	reply, err := p.requestPositions(ctx) // without whileReachable, because an answer ends the unreachable state
	return peers.Positions{LastRows: reply.GetLastRows(), ReadRows: reply.GetReadRows()}, err
}

// Info implements peers.Links.
func (l *Links) Info(name string) peers.Info {
	p := l.allPeers()[name]
	if p == nil {
		return peers.Info{}
	}

	reroutedAt := p.conn.ReroutedAt()
	p.mu.Lock()
	defer p.mu.Unlock()
	info := p.info
	info.AnsweredAt = p.greetedAt
	info.ReroutedAt = reroutedAt
	info.RoundTrip = p.roundTrip
	return info
}
