package node

import (
	"context"
	"crypto/x509"
	"fmt"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge"
	"github.com/parley-chat/parley/internal/slo/probe"
	"github.com/parley-chat/parley/internal/text/textfile"
	"github.com/parley-chat/parley/region/shard"
)

// probesPart probes the other regions while this node leads shard 0.
func probesPart(n *Node) part {
	var monitor *probe.Monitor
	return part{
		start: func(context.Context) error {
			monitor = probe.NewMonitor(probe.MonitorConfig{
				Region:  n.cfg.Region,
				Targets: n.probeTargets,
				Record:  n.latency,
				Now:     n.now,
				Metrics: n.metrics.labeled,
				Logger:  n.log,
			})
			monitor.SetSettings(n.probeSettings(n.cfg, n.loaded))
			return nil
		},
		status: func(s *report.Sources) { s.Watch(report.ProbesFail.ForEach(monitor.Failing)) },
		run: func(ctx context.Context) {
			shard.LeadershipFunc(n.cluster.WaitLeadership).RunWhileLeader(ctx, 0, monitor.Run)
		},
		reload: func(r *reload) {
			monitor.SetSettings(n.probeSettings(r.next, r.loaded))
			r.inUse.Probes = r.next.Probes
			r.claim("probes.")
		},
	}
}

// probeSettings uses the first of auth.keys, which all nodes accept during a rotation.
func (n *Node) probeSettings(c *config.Config, f *configFiles) probe.Settings {
	return probe.Settings{
		Every:   c.Probes.Every,
		Token:   edge.ProbeToken(f.keys[0].Secret),
		Roots:   f.probeRoots,
		Network: n.dev.Network,
	}
}

func (n *Node) probeTargets() map[string]probe.Target {
	targets, urls, lost := make(map[string]probe.Target), n.links.URLs(), n.region.Failovers.Lost()
	for _, name := range probe.ChooseTargets(n.cfg.Region, n.links.Names(), lost) {
		isSilent := !n.links.Info(name).SilentSince.IsZero()
		targets[name] = probe.Target{URL: urls[name], IsSilent: isSilent, ServedBy: lost[name]}
	}
	return targets
}

// readRoots returns the system's certificate authorities and those in a file, or nil if file is "".
func readRoots(file string) (*x509.CertPool, error) {
	if file == "" {
		return nil, nil
	}

	text, err := textfile.Read(file)
	if err != nil {
		return nil, err
	}

	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	if !roots.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("%s has no certificate: want certificates in PEM format", file)
	}
	return roots, nil
}
