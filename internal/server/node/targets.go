package node

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/job"
)

const (
	// listingPoll is how often a node checks whether it can list itself, while it waits for its region's name to be
	// used again.
	listingPoll = 5 * time.Second
	// unlistTimeout is how long unlisting may delay a shutdown.
	unlistTimeout = time.Second
)

// targetsPart keeps the node among the targets of Prometheus's service discovery.
func targetsPart(n *Node) part {
	var listing context.Context
	return part{
		start: func(context.Context) error {
			listing, n.stopListing = context.WithCancel(n.background.ctx)
			return nil
		},
		run: func(context.Context) { n.keepListed(listing) },
	}
}

// keepListed lists the node whenever it is missing from its region's list, until ctx is done.
func (n *Node) keepListed(ctx context.Context) {
	j := job.Job{
		Name:       "service_discovery",
		Failure:    "cannot list this node for service discovery",
		Interval:   time.Minute,
		MaxBackoff: listingPoll,
		Wake:       job.NewSignal(),
	}
	self := &logpb.ListedNode{Name: n.cfg.Node, Address: n.metricsAddress()}

	n.jobs.Run(ctx, j, func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, j.Interval)
		defer cancel()

		isSettled, err := n.listSelf(ctx, self)
		if err == nil && !isSettled {
			time.AfterFunc(listingPoll, j.Wake.Send)
		}
		return err
	})
}

// listSelf lists the node if that is necessary and possible. It reports whether the node was already listed. If not,
// the caller checks again soon, because the first list of a new log may lose to one that other regions still have.
func (n *Node) listSelf(ctx context.Context, self *logpb.ListedNode) (wasListed bool, _ error) {
	first := n.region.Shards()[0]
	lists, err := first.NodeLists(ctx)
	if err != nil {
		return false, err
	}
	for _, list := range lists {
		if list.GetRegion() == n.cfg.Region && isListed(list, self) {
			return true, nil
		}
	}

	roster, err := first.Roster(ctx)
	if err != nil {
		return false, err
	}
	if logpb.FindRegion(roster.GetRecords(), n.cfg.Region).GetIsRemoved() {
		return false, nil
	}

	_, err = first.Execute(ctx, &logpb.Command{ListNode: self})
	return false, err
}

func isListed(list *logpb.NodeList, node *logpb.ListedNode) bool {
	return slices.ContainsFunc(list.GetNodes(), func(x *logpb.ListedNode) bool {
		return x.GetName() == node.GetName() && x.GetAddress() == node.GetAddress()
	})
}

// Retire removes a non-voter from the targets of service discovery, because it may never return: autoscaling stops such
// nodes. It precedes Close in a shutdown that is neither a failure nor a restart, and takes a second at most.
func (n *Node) Retire() {
	if n.stopListing == nil { // it never started
		return
	}
	n.stopListing()

	ctx, cancel := context.WithTimeout(context.Background(), unlistTimeout)
	defer cancel()
	if n.mayBeVoter(ctx) {
		return
	}

	if err := n.admin.Unlist(ctx, n.cfg.Node); err != nil {
		n.log.Warn("cannot remove this node from service discovery: "+
			"if it won't return, run parley admin targets --remove", "err", err)
	}
}

// mayBeVoter reports whether the node is a voter, or can't tell. A voter that was removed takes a while to notice, so
// it asks the shards' leaders.
func (n *Node) mayBeVoter(ctx context.Context) bool {
	if table := n.cluster.Placement(); table != nil {
		stays := func(v *logpb.PoolVoter) bool { return v.GetName() == n.cfg.Node && !v.GetLeaving() }
		isHere := func(s *logpb.PlacedShard) bool { return slices.Contains(s.GetVoters(), n.cfg.Node) }
		return slices.ContainsFunc(table.GetVoters(), stays) || slices.ContainsFunc(table.GetShards(), isHere)
	}
	if self, _ := n.members.Find(n.cfg.Node); !self.Voter {
		return false
	}

	ctx, cancel := context.WithTimeout(ctx, unlistTimeout/2)
	defer cancel()
	voters, err := n.cluster.Voters(ctx)
	return err != nil || admin.Voters(voters).Contains(n.cfg.Node)
}

// isRunning reports whether gossip lists a node of the region.
func (n *Node) isRunning(name string) bool {
	_, isFound := n.members.Find(name)
	return isFound
}

// metricsAddress returns the address at which Prometheus can scrape the node.
func (n *Node) metricsAddress() string {
	self, _ := n.members.Find(n.cfg.Node)
	return scrapeAddress(cmp.Or(n.listeners.Metrics, n.listeners.Admin).Addr().String(), self.Peer, self.Edge)
}

// scrapeAddress returns a listener's address. It replaces an unspecified host with the one in the node's address for
// peers or, as a region's only node needn't advertise that, in its URL for clients.
func scrapeAddress(listener, peer, clientURL string) string {
	host, port, _ := net.SplitHostPort(listener) // a listener's address is valid
	if isUnspecified(host) {
		host, _, _ = net.SplitHostPort(peer)
	}
	if u, err := url.Parse(clientURL); err == nil && isUnspecified(host) {
		host = u.Hostname()
	}
	return net.JoinHostPort(host, port)
}

func isUnspecified(host string) bool { return host == "" || net.ParseIP(host).IsUnspecified() }

// withTargets lets metrics.listen answer GET /targets like the admin listener.
func withTargets(metrics, api http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", metrics)
	mux.Handle("GET "+admin.TargetsPath, api)
	return mux
}
