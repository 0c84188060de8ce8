package dev

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"syscall"
)

// The distance of a node's admin and peer ports from its client port.
const (
	adminOffset = 1000
	peerOffset  = 2000
)

// MaxPort returns the largest Config.Port for a number of regions with up to five nodes each.
func MaxPort(regions int) int { return 65535 - peerOffset - 5*regions }

// listen opens the listeners of all nodes, because each node's configuration names the addresses of the others. The
// first nodes of all regions get the first ports, so that those do not depend on the number of nodes.
func (d *Deployment) listen(ctx context.Context) error {
	for _, name := range d.cfg.Regions {
		d.Regions = append(d.Regions, &Region{Name: name})
	}
	for k := range d.cfg.Nodes {
		for i, r := range d.Regions {
			n := &Node{Name: fmt.Sprintf("%s-%d", r.Name, k+1)}
			r.Nodes = append(r.Nodes, n)
			if err := d.listenFor(ctx, r, n, k*len(d.Regions)+i); err != nil {
				return err
			}
		}
	}
	return nil
}

// listenFor opens the listeners of a node. index is its position among the nodes of all regions.
func (d *Deployment) listenFor(ctx context.Context, r *Region, n *Node, index int) error {
	l := &n.listeners
	for _, p := range []struct {
		purpose  string
		offset   int
		listener *net.Listener
	}{
		{"client", 0, &l.Edge},
		{"admin", adminOffset, &l.Admin},
		{"peer", peerOffset, &l.Peer},
	} {
		port := 0
		if d.cfg.Port != 0 {
			port = d.cfg.Port + p.offset + index
		}

		listener, err := d.network.Region(r.Name).Listen(ctx, net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
		if err != nil {
			const remedy = "choose another --port, or use --port 0 to pick free ports"
			name := fmt.Sprintf("port %d (the %s port of node %s in region %s)", port, p.purpose, n.Name, r.Name)
			if errors.Is(err, syscall.EADDRINUSE) {
				return fmt.Errorf("%s is already in use: %s", name, remedy)
			}
			return fmt.Errorf("%s: %w: %s", name, err, remedy)
		}
		*p.listener = listener
	}

	n.URL, n.Admin = "http://"+l.Edge.Addr().String(), "http://"+l.Admin.Addr().String()
	n.peer = l.Peer.Addr().String()
	return nil
}
