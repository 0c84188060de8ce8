package workload

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/setup"
	"github.com/parley-chat/parley/internal/tools/dev"
	"github.com/parley-chat/parley/internal/tools/localnode"
	"github.com/parley-chat/parley/internal/tools/pgserver"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/certs"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/keyring"
)

// serverName is the name in the certificate that nodes show their clients.
const serverName = "localhost"

// startDeployment starts one or two regions as parley init configures them, with TLS for clients. Two regions are each
// other's standby. The binary under test writes the configuration and the schema, so it may be an earlier release.
func (b *localNodes) startDeployment(ctx context.Context, cfg *Config) error {
	regions := dev.RegionNames(max(cfg.Regions, 1))
	if len(regions) > 1 {
		b.regions = regions
	}
	voters := len(regions) * cfg.Nodes
	b.edges = len(regions) * cfg.Edges
	firstPort, err := freePorts(ctx, voters+b.edges)
	if err != nil {
		return err
	}

	out := filepath.Join(b.dir, "nodes")
	err = b.initNodes(ctx, regions, firstPort, cfg.Nodes, "--out", out, "--shards", fmt.Sprint(cfg.Shards))
	if err == nil && cfg.Edges > 0 {
		err = b.initNodes(ctx, regions, firstPort+voters, cfg.Edges, "--out", out, "--role", transport.RoleEdge)
	}
	if err != nil {
		return err
	}

	b.secretFile = filepath.Join(out, regions[0]+"-1", "secret")
	if b.secret, err = auth.ReadSecret(b.secretFile); err != nil {
		return err
	}
	if err := b.createCertificate(); err != nil {
		return err
	}
	settings := map[string]any{"search": cfg.Search, "data_dir": "data"}
	if cfg.Reconnects > 0 {
		settings["limits"] = map[string]any{"reconnects_per_second": cfg.Reconnects}
	}
	if cfg.Database {
		if err := b.startDatabase(ctx, regions, settings); err != nil {
			return err
		}
	}

	var files []string
	for i := range voters + b.edges {
		b.names = append(b.names, fmt.Sprint(regions[i%len(regions)], "-", i/len(regions)+1))
		dir := filepath.Join(out, b.names[i])
		files = append(files, filepath.Join(dir, setup.ConfigFile))
		b.dataDirs = append(b.dataDirs, filepath.Join(dir, "data"))
		b.admins = append(b.admins, "http://"+loopback(firstPort+i+setup.AdminOffset))
		if b.edges == 0 || i >= voters {
			b.urls = append(b.urls, "https://"+loopback(firstPort+i))
		}

		if len(regions) > 1 {
			settings["standby"] = regions[(i+1)%len(regions)]
		}
		if err := b.editConfig(files[i], firstPort+i, settings); err != nil {
			return err
		}
	}

	if err := b.serve(ctx, files); err != nil {
		return err
	}
	return b.waitForRegions(ctx)
}

// initNodes runs parley init for a number of nodes in each region. Consecutive ports alternate between the regions, and
// so do the members of a room.
func (b *localNodes) initNodes(ctx context.Context, regions []string, firstPort, count int, flags ...string) error {
	args := append([]string{"init"}, flags...)
	for r, region := range regions {
		var addresses []string
		for n := range count {
			addresses = append(addresses, loopback(firstPort+n*len(regions)+r))
		}
		args = append(args, region+"="+strings.Join(addresses, ","))
	}
	return b.runCommand(ctx, args...)
}

func loopback(port int) string { return fmt.Sprint("127.0.0.1:", port) }

// freePorts returns the first of n consecutive client ports whose nodes would find all their ports unused.
func freePorts(ctx context.Context, n int) (int, error) {
	offsets := []int{0, setup.AdminOffset, setup.PeerOffset, setup.GossipOffset}
	areFree := func(first int) bool {
		for i := range n * len(offsets) {
			l, err := transport.TCP().Listen(ctx, loopback(first+i%n+offsets[i/n]))
			if err != nil {
				return false
			}
			_ = l.Close()
		}
		return true
	}

	const lowest, choices, attempts = 12_000, 4000, 100 // below the ports of outgoing connections
	for range attempts {
		if first := lowest + rand.IntN(choices); areFree(first) { //nolint:gosec // not a secret
			return first, nil
		}
	}
	return 0, errors.New("no free ports on 127.0.0.1")
}

// runCommand runs a command of the binary under test.
func (b *localNodes) runCommand(ctx context.Context, args ...string) error {
	ctx, cancel := context.WithTimeout(ctx, b.timeout)
	defer cancel()
	if output, err := localnode.Command(ctx, b.binary, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("parley %s: %w: %s", args[0], cmp.Or(ctx.Err(), err), output)
	}
	return nil
}

// createCertificate writes a certificate for serverName, and makes the clients trust it.
func (b *localNodes) createCertificate() error {
	if err := certs.Make(b.dir, serverName); err != nil {
		return err
	}
	authority, err := os.ReadFile(filepath.Join(b.dir, "ca.pem"))
	if err != nil {
		return err
	}

	b.tls = &tls.Config{ServerName: serverName, RootCAs: x509.NewCertPool(), MinVersion: tls.VersionTLS13}
	b.tls.RootCAs.AppendCertsFromPEM(authority)
	return nil
}

// startDatabase starts one PostgreSQL server for all regions, and adds it and an encryption key to the settings.
func (b *localNodes) startDatabase(ctx context.Context, regions []string, settings map[string]any) (err error) {
	if err := pgserver.CheckInstalled(); err != nil {
		return fmt.Errorf("%w: install it, or pass --database=false", err)
	}
	if b.database, err = pgserver.New(ctx); err != nil {
		return err
	}
	url := b.database.URL("postgres")
	err = b.runCommand(ctx, "store", "migrate", "--store", url, "--region", strings.Join(regions, ","))
	if err != nil {
		return err
	}

	keyFile := filepath.Join(b.dir, "encryption.keys")
	settings["store"] = map[string]any{"url": url}
	settings["encryption"] = map[string]any{"key_file": keyFile}
	return b.runCommand(ctx, "keyring", "create", keyFile)
}

// editConfig adds top-level settings to a node's configuration, and TLS on its client port.
func (b *localNodes) editConfig(file string, port int, added map[string]any) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	var settings map[string]any
	if err := yaml.Unmarshal(text, &settings); err != nil {
		return err
	}
	edge, ok := settings["edge"].(map[string]any)
	if !ok {
		return fmt.Errorf("%s: edge: missing", file)
	}

	maps.Copy(settings, added)
	certificate := filepath.Join(b.dir, serverName)
	edge["tls"] = map[string]any{"cert_file": certificate + ".pem", "key_file": certificate + ".key"}
	edge["advertise"] = fmt.Sprintf("https://%s:%d", serverName, port)

	if text, err = yaml.Marshal(settings); err != nil {
		return err
	}
	return os.WriteFile(file, text, 0o600)
}

// waitForRegions waits until each region of a deployment passes checkSettled.
func (b *localNodes) waitForRegions(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, balanceTimeout)
	defer cancel()
	for _, url := range b.admins[:max(len(b.regions), 1)] {
		node := &admin.Client{URL: url}
		err := retry.Until(ctx, func() (bool, error) {
			status, err := node.Status(ctx)
			err = cmp.Or(err, checkSettled(&status))
			return err == nil, err
		})
		if err != nil {
			return fmt.Errorf("wait for the regions to settle: %w", err)
		}
	}
	return nil
}

// waitForIndexes waits until each search index of a deployment has a number of messages.
func (b *localNodes) waitForIndexes(ctx context.Context, messages int) error {
	indexed, advancedAt := 0.0, time.Now()
	for {
		c, err := b.readCounters(ctx, true)
		switch {
		case err != nil || c.indexed >= float64(messages):
			return err
		case c.indexed > indexed:
			indexed, advancedAt = c.indexed, c.at
		case c.at.Sub(advancedAt) > b.timeout:
			return fmt.Errorf("a search index has stopped at %.0f of %d messages", indexed, messages)
		}
		retry.Sleep(ctx, time.Second/2)
	}
}

// checkSettled returns an error while a region is still setting itself up, or a part of it doesn't work.
func checkSettled(s *admin.Status) error {
	for _, link := range s.Links {
		if link.Why != "" {
			return fmt.Errorf("link to %s: %s", link.Region, link.Why)
		}
	}
	for _, shard := range s.Shards {
		if shard.Backlog != nil && shard.Backlog.Why != "" {
			return fmt.Errorf("database of shard %d: %s", shard.Number, shard.Backlog.Why)
		}
	}

	if e := s.Encryption; e != nil && e.Primary == keyring.Plaintext {
		return fmt.Errorf("the encryption key is pending: %s", e.Waiting)
	}
	if p := s.Standby; p != nil && p.Prepared < p.Users {
		return fmt.Errorf("the standby has %d of %d users", p.Prepared, p.Users)
	}

	return checkBalance(s.Shards)
}
