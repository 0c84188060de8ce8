package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/region/backup"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/files"
	"github.com/parley-chat/parley/region/transport"
)

func newServe() *cobra.Command {
	file, verbose, clockSteps := "", false, false
	var recovery recoveryOptions
	c := &cobra.Command{
		Use:   "serve --config FILE",
		Short: "Run one node of a region",
		Long: `Run one node of a region. It serves clients as soon as the region's log has a leader. The voters in log.voters bootstrap the log
together, so the first start waits for all of them.

On SIGHUP the node reads its configuration again, with all files that it names, and no client is disconnected. New links, keys, leeway and certificates
take effect at once, new limits for new connections. The log names other changed settings, which need a restart. If anything is invalid, the node keeps
the running configuration, and logs the reason.

The node logs to standard error. Ctrl-C or SIGTERM stops it, after it has sent its clients to other nodes.`,
		Example: `  parley config check node.yaml
  parley serve --config node.yaml`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if recovery.backup != "" && !recovery.isRequested {
				return usagef("--backup: want --recover too")
			}
			c, err := config.Load(file, os.Environ())
			if err != nil {
				return err
			}
			load := func() (*config.Config, error) { return config.Load(file, os.Environ()) }
			log, now := newServerLog(cmd.ErrOrStderr(), c, verbose), time.Now
			if clockSteps {
				now = readClockSteps(cmd.InOrStdin(), log.Logger)
			}
			err = serve(cmd.Context(), c, load, now, cmd.OutOrStdout(), log, recovery)
			if err != nil && c.Log.Format == config.LogJSON {
				return &loggedError{err}
			}
			return err
		},
	}
	c.Flags().StringVar(&file, "config", "", "`FILE` with the node's configuration")
	c.Flags().BoolVar(&verbose, "verbose", false, "log at level debug, whatever log.level is")
	c.Flags().BoolVar(&recovery.isRequested, "recover", false, "recover the region from this node's data; only if the other voters are lost permanently")
	c.Flags().StringVar(&recovery.backup, "backup", "", "with --recover: start from the backup at `ADDRESS`, a folder or s3://bucket/prefix, or from the latest one there")
	c.Flags().BoolVar(&clockSteps, "clock-steps", false, "set the node's clock by each duration in standard input, for drills")
	requireFlags(c, "config")
	if err := c.Flags().MarkHidden("clock-steps"); err != nil {
		panic(err) // the flag exists
	}
	return c
}

// serve runs a node until ctx ends. load reads its configuration again, and now is the node's clock.
func serve(ctx context.Context, c *config.Config, load func() (*config.Config, error), now func() time.Time, out io.Writer, log *serverLog, recovery recoveryOptions) (err error) {
	defer func() {
		if err != nil {
			log.Error("node stopped", "err", err)
		}
	}()
	logger := log.Logger
	if recovery, err = recovery.withConfig(c, logger); err != nil {
		return err
	}
	log.logStart(c, recovery.isRequested)
	reloadSignals := make(chan os.Signal, 1)
	signal.Notify(reloadSignals, syscall.SIGHUP)
	defer signal.Stop(reloadSignals)
	f, err := openFiles(c, transport.TCP(), logger)
	if err != nil {
		return err
	}
	limiter := &clientLimiter{limit: clientLimit(descriptorLimit()), log: logger}
	l, err := listenAll(ctx, c, f, limiter, logger)
	if err != nil {
		return err
	}
	url := c.Edge.Advertise
	if url == "" {
		url = "http://" + l.client.Addr().String()
		if f.clientCertificate != nil {
			url = "https://" + l.client.Addr().String()
		}
	}
	self := gossip.Node{
		Name: c.Node, Peer: c.Peer.Advertise, Edge: url, Voter: slices.Contains(c.Log.Voters, c.Node), Version: version(),
		MaxEntryVersion: state.Version, // before the log is open, or the node would count as one of an earlier version
	}
	if self.Peer == "" {
		self.Peer = l.peer.Addr().String()
	}
	members := gossip.NewSolo(self)
	if c.Gossip.Enabled() {
		members, err = gossip.Start(gossip.Config{
			Region: c.Region, Node: self, Listen: c.Gossip.Listen, Advertise: c.Gossip.Advertise, Join: c.Gossip.Join, Keys: f.gossip, Logger: logger,
			AddressFile: filepath.Join(c.DataDir, "nodes.json"),
		})
		if err != nil {
			return errors.Join(err, l.close())
		}
	}
	shards := commitlog.Config{Region: c.Region, Dir: c.DataDir, Shards: c.Log.Shards, ReserveBytes: uint64(c.Log.ReserveBytes), Now: now, Logger: logger} //nolint:gosec // not negative
	shards.ElectionTimeout = c.Log.ElectionTimeout
	var prepare func(context.Context) error
	if recovery.isRequested {
		recovery.bucket = f.files
		prepare = func(ctx context.Context) error { return recovery.run(ctx, shards, c.Node, members) }
	}
	node := nodeConfig{
		name: c.Node, log: shards, prepare: prepare,
		voters: c.Log.Voters, members: members, client: l.client, clientLimiter: limiter, peer: l.peer, admin: l.admin, metrics: l.metrics,
		adminRules: adminRulesOf(c, f, logger),
		standby:    c.Standby, standbyAfter: c.StandbyAfter, zones: c.HeldZones(), detours: detoursOf(c),
		links: c.Links, network: f.peers, url: url, rules: rulesOf(c, f), compression: c.Edge.Compression,
		store: c.Store.URL, maxBacklogBytes: c.Store.UnflushedBytes, keepContent: c.Log.Keep, purgeWithin: c.Log.PurgeWithin, finalizeAfter: c.Log.FinalizeAfter, signIn: signInPage(c.Auth), logger: logger,
		storage:    storageOf(c),
		exports:    f.exports,
		notifies:   c.Notifications.Enabled(),
		notify:     f.notify,
		backup:     backup.Config{Target: f.backups, Every: c.Backup.Every, Keep: c.Backup.Keep},
		files:      files.Config{Bucket: f.files, MaxBytes: int64(c.Files.FileBytes), UserBytes: int64(c.Files.UserBytes), Types: c.Files.Types, CopyBytes: int64(c.Files.CopyBytes)},
		filesURL:   c.Files.CDNURL,
		noSearch:   !c.Search,
		objectives: f.objectives, certificates: f.certificateValidities,
	}
	r := &reloader{members: members, files: f, config: c, log: log}
	stopReloading := r.reloadWhileStarting(reloadSignals, load)
	n, err := startNode(ctx, node)
	reloaded := stopReloading()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, n.drain()) }()
	if shardCount := len(n.region.Shards()); shardCount != c.Log.Shards {
		logger.Warn("log.shards: cannot be changed after the bootstrap of the log", "has", shardCount, "wanted", c.Log.Shards)
	}
	if _, err := fmt.Fprintf(out, "%s serves %s at %s\n", c.Node, c.Region, url); err != nil {
		return err
	}
	if r.node = n; reloaded {
		r.reload(load)
	}
	for {
		select {
		case <-reloadSignals:
			r.reload(load)
		case <-n.cluster.Superseded():
			return errors.New("the region was recovered without this node: restart it, and it moves its outdated log aside")
		case <-ctx.Done():
			log.Info("node stopping: sending its clients to other nodes", "reason", context.Cause(ctx))
			return nil
		}
	}
}

// listenAll opens a node's listeners.
func listenAll(ctx context.Context, c *config.Config, f *configFiles, limiter *clientLimiter, logger *slog.Logger) (l listeners, err error) {
	edge := transport.TCP()
	for _, to := range []struct {
		listener *net.Listener
		network  transport.Network
		address  string
		key      string
	}{
		{&l.client, edge, c.Edge.Listen, "edge.listen"}, {&l.admin, edge, c.Admin.Listen, "admin.listen"}, {&l.peer, f.peers, c.Peer.Listen, "peer.listen"},
		{&l.metrics, edge, c.Metrics.Listen, "metrics.listen"},
	} {
		if to.address == "" {
			continue // no listener for metrics
		}
		if *to.listener, err = to.network.Listen(ctx, to.address); err != nil {
			return l, errors.Join(fmt.Errorf("%s: %w", to.key, err), l.close())
		}
	}
	l.client = countedListener{l.client, limiter}
	if l.client, err = behindProxies(l.client, c.Edge.Proxies, logger); err != nil {
		return l, errors.Join(fmt.Errorf("edge.proxies: %w", err), l.close())
	}
	if f.clientCertificate != nil {
		l.client = tls.NewListener(l.client, &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: f.certificate})
	}
	return l, nil
}
