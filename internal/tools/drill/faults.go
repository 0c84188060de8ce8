package drill

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/parley-chat/parley/internal/tools/pgserver"
	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/internal/util/retry"
)

// fault is a kind of failure.
type fault struct {
	name   string
	choose func(ctx context.Context, w *world, random *rand.Rand) (place, error)
	// cause causes the fault at a place and ends it, if ctx does not end first.
	cause func(ctx context.Context, w *world, at place) error
	// needs returns an error if the fault is not possible in such a world; nil means that it always is.
	needs func(Config) error
	// isSandboxed is true if the fault filters packets or mounts disks. It then also needs a machine that allows this.
	isSandboxed bool
	// hasDetour is true if messages must arrive through a third region while the fault lasts.
	hasDetour bool
	// movesShards is true if the fault needs a region with log.replicas and a spare node.
	movesShards bool
}

// place is where a fault happens.
type place struct {
	name    string
	regions []*region // whose users may notice it
	node    *node     // nil if it concerns more than one
}

// affects reports whether the users of a region may notice a fault here.
func (p place) affects(name string) bool {
	return slices.ContainsFunc(p.regions, func(r *region) bool { return r.name == name })
}

// faults are all kinds, in the order of the documentation.
var faults = []fault{
	{name: "kill", choose: anyNode, cause: onNode(func(ctx context.Context, n *node) error {
		n.kill()
		return n.startLater(ctx)
	})},
	{name: "leader", choose: leadingNode, cause: onNode(func(ctx context.Context, n *node) error {
		n.kill()
		return n.startLater(ctx)
	})},
	{name: "pause", choose: leadingNode, cause: onNode(func(ctx context.Context, n *node) error {
		n.signal(syscall.SIGSTOP)
		retry.Sleep(ctx, n.world.outage)
		n.signal(syscall.SIGCONT)
		return nil
	})},
	{name: "drop", needs: threeNodes, isSandboxed: true, choose: leadingNode, cause: dropAll(packetsBetween)},
	{
		name:        "deaf",
		needs:       threeNodes,
		isSandboxed: true,
		choose:      leadingNode,
		cause: dropAll(func(self, peers []*node) []packets {
			return packetsFrom(peers, self)
		}),
	},
	{
		name:        "partial",
		needs:       threeNodes,
		isSandboxed: true,
		choose:      leadingNode,
		cause: dropAll(func(self, peers []*node) []packets {
			return packetsBetween(self, peers[:1])
		}),
	},
	{
		name:        "loss",
		isSandboxed: true,
		choose:      anyRegion,
		cause: onRegion(func(ctx context.Context, w *world, r *region) error {
			return w.dropPackets(ctx, 10, packetsOf(r.nodes))
		}),
	},
	{name: "disk", choose: leadingNode, cause: onNode(refuseWrites)},
	{name: "clock", choose: leadingNode, cause: onNode(func(ctx context.Context, n *node) error {
		// The node that leads next has the right clock, so the second error meets a follower, and the end of both a
		// node that has just been wrong in both directions.
		for _, step := range []time.Duration{time.Hour, -2 * time.Hour} {
			if err := n.setClock(step); err != nil {
				return err
			}
			retry.Sleep(ctx, n.world.outage/2)
		}
		return n.setClock(time.Hour)
	})},
	{name: "wipe", needs: threeNodes, choose: anyNode, cause: onNode(func(ctx context.Context, n *node) error {
		n.kill()
		if err := os.RemoveAll(n.dataDir); err != nil {
			return err
		}
		return n.startLater(ctx)
	})},
	{
		name:   "database",
		needs:  postgreSQL,
		choose: anyRegion,
		cause: onRegion(func(ctx context.Context, w *world, r *region) error {
			if err := r.database.Stop(); err != nil {
				return err
			}
			retry.Sleep(ctx, w.outage)
			return r.database.Start(ctx)
		}),
	},
	{
		name:   "majority",
		needs:  threeNodes,
		choose: anyRegion,
		cause: onRegion(func(ctx context.Context, w *world, r *region) error {
			return killAndRestart(ctx, w.outage, r.nodes[len(r.nodes)/2:], nil)
		}),
	},
	{name: "region", choose: anyRegion, cause: onRegion(func(ctx context.Context, w *world, r *region) error {
		return killAndRestart(ctx, w.outage, r.nodes, nil)
	})},
	{name: "power", needs: loopDevices, isSandboxed: true, choose: anyRegion, cause: onRegion(losePower)},
	{name: "restart", choose: anyRegion, cause: onRegion(func(ctx context.Context, w *world, r *region) error {
		for _, n := range r.nodes {
			n.end(syscall.SIGTERM)
			if err := n.start(); err != nil {
				return err
			}
			if err := w.settle(ctx); err != nil {
				return err
			}
		}
		return nil
	})},
	{name: "voters", needs: threeNodes, movesShards: true, choose: placedRegion, cause: onRegion(changeVoters)},
	{name: "move", needs: threeNodes, movesShards: true, choose: placedNode, cause: interruptMoves},
	{name: "cut", needs: twoRegions, hasDetour: true, choose: anyLink, cause: cutLink((*wan.WAN).Cut)},
	{name: "one-way", needs: twoRegions, hasDetour: true, choose: anyLink, cause: cutLink((*wan.WAN).CutOneWay)},
	{
		name:   "slow",
		needs:  twoRegions,
		choose: anyLink,
		cause: onLink(func(ctx context.Context, w *world, a, b string) error {
			for _, way := range [][2]string{{a, b}, {b, a}} {
				if err := w.wan.SetDelay(way[0], way[1], time.Second); err != nil {
					return err
				}
			}
			retry.Sleep(ctx, w.outage)
			return w.wan.Reset(a, b)
		}),
	},
	{name: "narrow", needs: twoRegions, choose: anyLink, cause: onLink(narrowLink)},
	{
		name:   "flap",
		needs:  twoRegions,
		choose: anyLink,
		cause: onLink(func(ctx context.Context, w *world, a, b string) error {
			for end := time.Now().Add(w.outage); time.Now().Before(end) && ctx.Err() == nil; {
				if err := w.wan.Cut(a, b); err != nil {
					return err
				}
				retry.Sleep(ctx, time.Second)
				if err := w.wan.Reset(a, b); err != nil {
					return err
				}
				retry.Sleep(ctx, time.Second)
			}
			return nil
		}),
	},
	{
		name:   "isolate",
		needs:  twoRegions,
		choose: anyRegion,
		cause: onRegion(func(ctx context.Context, w *world, r *region) error {
			each := func(change func(a, b string) error) error {
				for _, o := range w.regions {
					if o != r {
						if err := change(r.name, o.name); err != nil {
							return err
						}
					}
				}
				return nil
			}
			if err := each(w.wan.Cut); err != nil {
				return err
			}
			retry.Sleep(ctx, w.outage)
			return each(w.wan.Reset)
		}),
	},
	{name: "drain", needs: twoRegions, choose: anyRegion, cause: onRegion(drainRegion)},
}

// narrowLink leaves a link less bandwidth than the users' messages need.
func narrowLink(ctx context.Context, w *world, a, b string) error {
	if err := w.wan.SetBandwidth(a, b, 32*wan.Kbit); err != nil {
		return err
	}
	retry.Sleep(ctx, w.outage)
	return w.wan.Reset(a, b)
}

func namesOf(faults []fault) []string {
	names := make([]string, len(faults))
	for i, f := range faults {
		names[i] = f.name
	}
	return names
}

// chosen returns the faults that a configuration names. If it names none, these are all that are possible, and skipped
// says why the others are not.
func chosen(cfg Config) (some []fault, skipped []error, _ error) {
	for _, name := range cfg.Faults {
		if !includes(faults, name) {
			return nil, nil, fmt.Errorf("%q: want one or more of %s", name, strings.Join(namesOf(faults), ", "))
		}
	}

	for _, f := range faults {
		named := slices.Contains(cfg.Faults, f.name)
		if !named && len(cfg.Faults) > 0 {
			continue
		}
		switch err := f.check(cfg); {
		case err == nil:
			some = append(some, f)
		case named:
			return nil, nil, fmt.Errorf("%s: %w", f.name, err)
		default:
			skipped = append(skipped, fmt.Errorf("%s: %w", f.name, err))
		}
	}

	return some, skipped, nil
}

// check returns an error if the fault is not possible with this configuration or on this machine.
func (f fault) check(cfg Config) error {
	if f.needs != nil {
		if err := f.needs(cfg); err != nil {
			return err
		}
	}
	if f.isSandboxed {
		return checkSandbox()
	}
	return nil
}

func includes(faults []fault, name string) bool {
	return slices.ContainsFunc(faults, func(f fault) bool { return f.name == name })
}

func needSandbox(faults []fault) bool {
	return slices.ContainsFunc(faults, func(f fault) bool { return f.isSandboxed })
}

func threeNodes(cfg Config) error {
	if cfg.Nodes < 3 {
		return fmt.Errorf("requires at least 3 nodes per region, not %d", cfg.Nodes)
	}
	return nil
}

func twoRegions(cfg Config) error {
	if cfg.Regions < 2 {
		return fmt.Errorf("requires at least 2 regions")
	}
	return nil
}

// postgreSQL returns an error if the regions cannot have databases.
func postgreSQL(Config) error { return pgserver.CheckInstalled() }

type causeFunc = func(context.Context, *world, place) error

func onRegion(do func(context.Context, *world, *region) error) causeFunc {
	return func(ctx context.Context, w *world, at place) error { return do(ctx, w, at.regions[0]) }
}

func onNode(do func(context.Context, *node) error) causeFunc {
	return func(ctx context.Context, _ *world, at place) error { return do(ctx, at.node) }
}

func onLink(do func(ctx context.Context, w *world, a, b string) error) causeFunc {
	return func(ctx context.Context, w *world, at place) error {
		return do(ctx, w, at.regions[0].name, at.regions[1].name)
	}
}

// cutLink cuts the link between two regions.
func cutLink(cut func(network *wan.WAN, a, b string) error) causeFunc {
	return onLink(func(ctx context.Context, w *world, a, b string) error {
		if err := cut(w.wan, a, b); err != nil {
			return err
		}
		retry.Sleep(ctx, w.outage)
		return w.wan.Reset(a, b)
	})
}

// dropAll drops packets between a node and the other nodes of its region. Its clients still reach it.
func dropAll(selection func(self, peers []*node) []packets) causeFunc {
	return func(ctx context.Context, w *world, at place) error {
		peers := slices.DeleteFunc(slices.Clone(at.regions[0].nodes), func(n *node) bool { return n == at.node })
		return w.dropPackets(ctx, 100, selection([]*node{at.node}, peers))
	}
}

func anyRegion(_ context.Context, w *world, random *rand.Rand) (place, error) {
	r := w.regions[random.IntN(len(w.regions))]
	return place{name: r.name, regions: []*region{r}}, nil
}

func anyNode(_ context.Context, w *world, random *rand.Rand) (place, error) {
	r := w.regions[random.IntN(len(w.regions))]
	return placeOf(r, r.nodes[random.IntN(len(r.nodes))]), nil
}

// leadingNode chooses the leading node of a random region.
func leadingNode(ctx context.Context, w *world, random *rand.Rand) (place, error) {
	r := w.regions[random.IntN(len(w.regions))]
	n, err := r.leader(ctx)
	if err != nil {
		return place{}, err
	}
	return placeOf(r, n), nil
}

func placeOf(r *region, n *node) place { return place{name: n.Name, regions: []*region{r}, node: n} }

// anyLink chooses the link between two random regions.
func anyLink(_ context.Context, w *world, random *rand.Rand) (place, error) {
	order := random.Perm(len(w.regions))
	a, b := w.regions[order[0]], w.regions[order[1]]
	return place{name: a.name + " – " + b.name, regions: []*region{a, b}}, nil
}

// startLater starts the node after an outage.
func (n *node) startLater(ctx context.Context) error {
	retry.Sleep(ctx, n.world.outage)
	return n.start()
}

// killAndRestart kills nodes, and starts them after an outage. If repair is not nil, it runs before the start.
func killAndRestart(ctx context.Context, outage time.Duration, nodes []*node, repair func() error) error {
	for _, n := range nodes {
		n.kill()
	}
	retry.Sleep(ctx, outage)

	if repair != nil {
		if err := repair(); err != nil {
			return err
		}
	}

	for _, n := range nodes {
		if err := n.start(); err != nil {
			return err
		}
	}
	return nil
}
