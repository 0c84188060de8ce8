package node

import (
	"context"

	"github.com/parley-chat/parley/cluster/presence"
)

// presencePart tracks who is online. It has no close hook: drainClients closes the tracker along with the sessions.
func presencePart(n *Node) part {
	return part{
		open: func(context.Context) error {
			cfg := presence.Config{Region: n.cfg.Region, Node: n.cfg.Node, Members: n.members, Logger: n.log}
			n.presence = presence.New(n.peerServer, cfg)
			return nil
		},
		start: func(context.Context) error {
			n.presence.Start(n.cluster.Conn, n.links.Conn, n.edge)
			return nil
		},
	}
}
