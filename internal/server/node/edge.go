package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"google.golang.org/grpc"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge"
	"github.com/parley-chat/parley/edge/web"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/textfile"
	"github.com/parley-chat/parley/region/homes"
)

// edgePart creates the server for clients. It has no close hook: Close drains it before any background work stops.
func edgePart(n *Node) part {
	var streams *edge.Peers
	return part{
		open: func(context.Context) error {
			streams = edge.RegisterPeers(n.peerServer, func(node string) (grpc.ClientConnInterface, error) {
				return n.cluster.Conn(node)
			})
			return nil
		},
		start: func(context.Context) error {
			n.metrics.unregisterNotReady() // the edge exports parley_ready from here on
			n.edge = edge.New(edge.Config{
				Node:         n.cfg.Node,
				Region:       n.region,
				RegionURLs:   n.regionURLs,
				Links:        n.links,
				Presence:     n.presence,
				Streams:      streams,
				Latency:      n.latency,
				Notifier:     n.notifier,
				CallRelay:    n.turn,
				Admin:        n.serveAdministrator,
				Export:       n.serveOwnExport,
				Files:        n.files,
				FilesURL:     n.cfg.Files.CDNURL,
				Downloads:    downloadLimit(descriptorLimit()),
				QueueBudget:  n.queueBudget(),
				NoSearch:     !n.cfg.Search,
				Rules:        rulesOf(n.cfg, n.loaded),
				Compression:  n.cfg.Edge.Compression,
				CheckHealth:  func() error { return cmp.Or(n.cluster.CheckHealth(), n.limiter.checkLimit()) },
				CheckDisk:    n.cluster.CheckDiskResponds,
				ElectionTime: n.commitLog.ElectionTime(),
				IsLeaderless: n.cluster.IsLeaderless,
				Now:          n.now,
				TokenClock:   n.cluster.Time,
				Metrics:      n.metrics.labeled,
				Logger:       n.log,

				CheckCertificate: n.checkEdgeCertificate,
				IsIrreplaceable:  func() bool { return n.cfg.Standby == "" && n.cluster.IsOnlyVoter() },
			})
			return nil
		},
		status: func(s *report.Sources) {
			s.Self = n.edge
			s.Clients = n.edge.Clients
			s.Misrouted = n.misrouted
			s.HasSendHook = func() bool { return n.edge.SendHook() != nil }
			s.Watch(report.SendHookFails.While(n.checkSendHook))
		},
		run: func(ctx context.Context) {
			n.edge.RecordSeen(ctx, homes.Day(n.cfg.Homes.Period), n.admin.Follower().CountsVisits)
		},
		reload: func(r *reload) {
			n.setRules(rulesOf(r.next, r.loaded))
			r.inUse.Auth, r.inUse.Limits, r.inUse.Users = r.next.Auth, r.next.Limits, r.next.Users
			r.inUse.Edge.Origins = r.next.Edge.Origins
			r.inUse.SendHook = r.next.SendHook
			r.claim("auth.", "limits.", "users.", "edge.origins", "send_hook.")
		},
	}
}

// rulesOf returns the settings for clients that can change while the node runs.
func rulesOf(c *config.Config, f *configFiles) edge.Rules {
	return edge.Rules{
		Verifier:  f.verifier,
		Keys:      f.keys,
		Issuer:    f.issuer,
		Accounts:  f.accounts,
		Limits:    edge.Limits(c.Limits),
		Origins:   c.Edge.Origins,
		Directory: c.Users.Directory,
		SendHook:  f.sendHook,
	}
}

// readSendHook returns the hook in send_hook, or nil.
func readSendHook(c *config.Config) (*edge.SendHook, error) {
	if c.SendHook.URL == "" {
		return nil, nil
	}

	secret, err := textfile.ReadSecret(c.SendHook.SecretFile)
	if err != nil {
		return nil, settingError("send_hook.secret_file", err)
	}

	hook, err := edge.NewSendHook(edge.SendHookConfig{
		URL:              c.SendHook.URL,
		Secret:           secret,
		Timeout:          c.SendHook.Timeout,
		AcceptsOnFailure: c.SendHook.OnFailure == config.HookAccept,
		Place:            c.SendHookPlace(),
	})
	if err != nil {
		return nil, fmt.Errorf("send_hook.%w", err) // the error names secret_file
	}
	return hook, nil
}

// checkSendHook returns the effect and the cause if the node's send hook is failing.
func (n *Node) checkSendHook() error {
	hook := n.edge.SendHook()
	if hook == nil {
		return nil
	}
	if problem := hook.Problem(); problem != "" {
		return errors.New(problem)
	}
	return nil
}

// clientHandler returns the handler for the edge listener, with the web client.
func (n *Node) clientHandler() http.Handler {
	return n.edge.Handler(web.New(web.Config{
		Regions: func() (urls []string) {
			for _, p := range n.regionURLs() {
				urls = append(urls, p.URL)
			}
			return urls
		},
		Files:       n.cfg.Files.CDNURL,
		SignIn:      func() string { return *n.signInPage.Load() },
		HasAccounts: n.edge.HasAccounts,
	}))
}

// drainClients sends the node's clients to other nodes. The listener closes first, so that they try another node
// immediately, and so does a load balancer before its next health check.
func (n *Node) drainClients() {
	n.beginDrain()
	n.http.stopAcceptingClients()
	n.edge.Close()
	n.http.finishClientResponses()
	n.presence.Close()
}

// regionURLs returns the regions whose client URLs are known, including this one, sorted by name.
func (n *Node) regionURLs() []wire.Place {
	all := []wire.Place{{Name: n.cfg.Region, URL: n.url}}
	for name, url := range n.links.URLs() {
		all = append(all, wire.Place{Name: name, URL: url})
	}
	slices.SortFunc(all, func(a, b wire.Place) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// misrouted returns the networks with clients to which another region is closer.
func (n *Node) misrouted() []report.MisroutedNetwork {
	var all []report.MisroutedNetwork
	for _, m := range n.edge.Misrouted() {
		all = append(all, report.MisroutedNetwork{Network: m.Network.String(), Nearest: m.Nearest, Clients: m.Clients})
	}
	return all
}
