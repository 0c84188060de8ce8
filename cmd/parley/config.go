package main

import (
	"crypto/sha256"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/config/textfile"
	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/signin"
	"github.com/parley-chat/parley/region/backup"
	"github.com/parley-chat/parley/region/export"
	"github.com/parley-chat/parley/region/files"
	"github.com/parley-chat/parley/region/notify"
	"github.com/parley-chat/parley/region/transport"
)

func newConfig() *cobra.Command {
	c := &cobra.Command{
		Use:     "config",
		Short:   "Check a node's configuration",
		Example: "  parley config check node.yaml",
		Args:    cobra.NoArgs,
	}
	c.AddCommand(newConfigCheck())
	return c
}

func newConfigCheck() *cobra.Command {
	skip, quiet := false, false
	c := &cobra.Command{
		Use:   "check FILE",
		Short: "Validate a configuration, and print the effective settings",
		Long: `Validate the configuration of a node and the files that it names, and print the effective settings: with defaults, and with the values of
environment variables. Each error has a line.

The variable of a setting is its path: PARLEY_LIMITS_SENDS_PER_SECOND for limits.sends_per_second. Names and addresses in a list are
separated by commas; links, export and auth.keys are YAML.`,
		Example: `  parley config check node.yaml
  PARLEY_LIMITS_SENDS_PER_SECOND=1000 parley config check node.yaml
  parley config check --skip-files node.yaml                # written for another machine`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			c, err := config.Load(args[0], os.Environ())
			if err != nil {
				return err
			}
			if !skip {
				f, err := openFiles(c, transport.TCP(), slog.New(slog.DiscardHandler))
				if err := errors.Join(err, checkBackupFolder(f)); err != nil {
					return err
				}
			}
			if quiet {
				return nil
			}
			text, err := c.YAML()
			if err != nil {
				return err
			}
			_, err = cmd.OutOrStdout().Write(text)
			return err
		},
	}
	c.Flags().BoolVar(&skip, "skip-files", false, "do not read the files that the configuration names")
	c.Flags().BoolVar(&quiet, "quiet", false, "print errors only")
	return c
}

// configFiles has the content of the files that a configuration names.
type configFiles struct {
	verifier   *auth.Verifier
	issuer     *signin.Issuer        // not started; nil without auth.oidc
	peers      transport.Network     // to other nodes, with mutual TLS if that is configured
	peersTLS   *transport.TLSNetwork // the same network; nil without TLS
	gossip     [][]byte              // the encryption keys, or none
	objectives *config.Objectives
	files      files.Bucket  // the store for files; nil if the region takes none
	backups    backup.Target // the target of backups; nil if the node makes none
	exports    []export.Target
	notify     notify.Config // Push, Mail, Webhook and HidesContent
	// operators are the credentials for the admin listener, or none.
	operators []credential
	digests   map[string][sha256.Size]byte // of the files, by the setting that names them

	mu                sync.Mutex
	clientCertificate *tls.Certificate // for clients; nil without TLS
}

// openFiles reads all files that a configuration names. The error has a line for each file that cannot be used.
func openFiles(c *config.Config, network transport.Network, logger *slog.Logger) (*configFiles, error) {
	f := &configFiles{peers: network, digests: c.FileDigests()}
	var errs []error
	addError := func(key string, err error) {
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", key, err))
		}
	}
	keys := make([]auth.Key, len(c.Auth.Keys))
	for i, k := range c.Auth.Keys {
		key, err := auth.ReadKey(k.ID, k.SecretFile)
		addError(fmt.Sprintf("auth.keys[%d].secret_file", i), err)
		keys[i] = key
	}
	var err error
	if len(errs) == 0 {
		f.verifier, err = auth.New(auth.Config{Keys: keys, Leeway: c.Auth.Leeway, MaxLife: c.Auth.MaxLife})
		addError("auth.keys", err)
	}
	if c.Auth.OIDC.Enabled() {
		secret, err := readClientSecret(c.Auth.OIDC.SecretFile)
		addError("auth.oidc.secret_file", err)
		if len(errs) == 0 {
			f.issuer, err = signin.New(issuerConfig(c.Auth, secret, keys, logger))
			addError("auth.oidc", err)
		}
	}
	if files := c.Edge.TLS; files.CertFile != "" {
		cert, err := textfile.KeyPair(files.CertFile, files.KeyFile)
		addError("edge.tls", err)
		f.clientCertificate = &cert
	}
	if files := c.Peer.TLS; files.CertFile != "" {
		f.peersTLS, err = transport.TLS(network, transport.TLSConfig{
			CAFile: files.CAFile, CertFile: files.CertFile, KeyFile: files.KeyFile, Region: c.Region, Node: c.Node, Voter: slices.Contains(c.Log.Voters, c.Node),
			RequireRegion: files.RequireRegion, Logger: logger,
		})
		addError("peer.tls", err)
		f.peers = f.peersTLS
	}
	if c.Gossip.KeyFile != "" {
		f.gossip, err = readGossipKeys(c.Gossip.KeyFile)
		addError("gossip.key_file", err)
	}
	f.operators, err = readCredentials(c.Admin.CredentialsFile, false)
	addError("admin.credentials_file", err)
	readers, err := readCredentials(c.Admin.ReadCredentialsFile, true)
	if err == nil && slices.ContainsFunc(readers, func(r credential) bool { return findCredential(f.operators, r.secret) != nil }) {
		err = errors.New("a credential is also in admin.credentials_file: want a different one for reading")
	}
	addError("admin.read_credentials_file", err)
	f.operators = append(f.operators, readers...)
	if c.Backup.To != "" {
		f.backups, err = backupTarget(c.Backup, c.Backup.To)
		addError("backup", err)
	}
	f.files, err = filesBucket(c)
	addError("files", err)
	if f.exports, err = exportTargets(c); err != nil {
		errs = append(errs, err)
	}
	if f.notify, err = notifications(c.Notifications); err != nil {
		errs = append(errs, err)
	}
	f.objectives, err = config.LoadObjectives(c.Admin.ObjectivesFile)
	addError("admin.objectives_file", err)
	return f, errors.Join(errs...)
}

// readGossipKeys reads the keys that encrypt gossip, one on each line.
func readGossipKeys(file string) ([][]byte, error) {
	text, err := textfile.Read(file)
	if err != nil {
		return nil, err
	}
	var keys [][]byte
	lines := strings.Fields(string(text))
	for _, line := range lines {
		key, err := base64.StdEncoding.DecodeString(line)
		if err != nil || len(key) != 32 {
			break
		}
		keys = append(keys, key)
	}
	switch {
	case len(keys) == 0:
		return nil, fmt.Errorf("%s: want 32 bytes in base64, such as from \"openssl rand -base64 32\"", file)
	case len(keys) < len(lines):
		return nil, fmt.Errorf("%s: key %d: want 32 bytes in base64 on each line", file, len(keys)+1)
	}
	return keys, nil
}
