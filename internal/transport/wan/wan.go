package wan

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/transport"
)

// Config contains the optional settings of a WAN.
type Config struct {
	// BufferBytes limits the data in flight in one direction of a connection. Beyond it, the sender blocks. 0 means
	// 64 MiB, which is enough for 640 MB/s over 100 ms.
	BufferBytes int
	// Logger logs each change of the network; it may be nil.
	Logger *slog.Logger
}

// WAN is an emulated wide-area network. Its methods are safe for concurrent use.
type WAN struct {
	base    transport.Network
	cfg     Config
	regions []string
	routes  map[routeKey]*route // from each region to each; fixed

	ctx     context.Context // ends with Close
	cancel  context.CancelFunc
	running sync.WaitGroup // connections

	mu              sync.Mutex
	regionByAddress map[string]string // the region of each address listened at: "host:port", or ":port" for all hosts
}

// New returns a WAN that adds the delays of table to base. Close ends it.
func New(base transport.Network, table *Table, cfg Config) *WAN {
	if cfg.BufferBytes <= 0 {
		cfg.BufferBytes = 64 << 20
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}

	w := &WAN{
		base:            base,
		cfg:             cfg,
		regions:         table.regions,
		routes:          make(map[routeKey]*route),
		regionByAddress: make(map[string]string),
	}
	for _, from := range table.regions {
		for _, to := range table.regions {
			w.routes[routeKey{from, to}] = newRoute(table.OneWay(from, to), table.Bandwidth(from, to))
		}
	}

	w.ctx, w.cancel = context.WithCancel(context.Background())
	return w
}

// Close ends all connections between regions and waits for them. The network below, its listeners and the connections
// inside regions continue.
func (w *WAN) Close() error {
	w.mu.Lock()
	w.cancel()
	w.mu.Unlock()
	w.running.Wait()
	return nil
}

// SetDelay sets the one-way delay from one region to another. It also affects data in flight, but the order does not
// change.
func (w *WAN) SetDelay(from, to string, oneWay time.Duration) error {
	if err := checkDelay(oneWay); err != nil {
		return err
	}
	forward, _, err := w.routesBetween(from, to)
	if err != nil {
		return err
	}
	forward.setDelay(oneWay)
	w.cfg.Logger.Info("emulated network: delay changed", "from", from, "to", to, "one_way", oneWay)
	return nil
}

// Cut interrupts both directions between two regions until Reset.
func (w *WAN) Cut(a, b string) error {
	if err := w.changeBoth(a, b, func(r *route) { r.cut = true }); err != nil {
		return err
	}
	w.cfg.Logger.Info("emulated network: cut", "between", a, "and", b)
	return nil
}

// CutOneWay interrupts the direction from one region to another until Reset.
func (w *WAN) CutOneWay(from, to string) error {
	forward, _, err := w.routesBetween(from, to)
	if err != nil {
		return err
	}
	forward.setCut()
	w.cfg.Logger.Info("emulated network: cut in one direction", "from", from, "to", to)
	return nil
}

// Reset restores the delay and bandwidth of the table between two regions, and ends all faults there.
func (w *WAN) Reset(a, b string) error {
	forward, backward, err := w.routesBetween(a, b)
	if err != nil {
		return err
	}
	forward.reset()
	backward.reset()
	w.cfg.Logger.Info("emulated network: reset", "between", a, "and", b)
	return nil
}

// Isolate cuts a region off from all others.
func (w *WAN) Isolate(region string) error {
	if err := w.checkRegion(region); err != nil {
		return err
	}
	for key, r := range w.routes {
		if (key.from == region) != (key.to == region) {
			r.setCut()
		}
	}
	w.cfg.Logger.Info("emulated network: isolated", "region", region)
	return nil
}

// ResetAll is Reset for all pairs of regions.
func (w *WAN) ResetAll() {
	for _, r := range w.routes {
		r.reset()
	}
	w.cfg.Logger.Info("emulated network: reset")
}

// changeBoth changes both directions between two regions. It calls set with the route locked.
func (w *WAN) changeBoth(a, b string, set func(*route)) error {
	forward, backward, err := w.routesBetween(a, b)
	if err != nil {
		return err
	}
	forward.change(func() { set(forward) })
	backward.change(func() { set(backward) })
	return nil
}

func (w *WAN) routesBetween(a, b string) (forward, backward *route, err error) {
	if err := errors.Join(w.checkRegion(a), w.checkRegion(b)); err != nil {
		return nil, nil, err
	}
	if a == b {
		return nil, nil, fmt.Errorf("region %s is given twice: want two different regions", a)
	}
	return w.routes[routeKey{a, b}], w.routes[routeKey{b, a}], nil
}

func (w *WAN) checkRegion(region string) error {
	if slices.Contains(w.regions, region) {
		return nil
	}
	return fmt.Errorf("unknown region %q: want one of %s", region, strings.Join(w.regions, ", "))
}
