package node

import (
	"context"
	"fmt"

	"github.com/parley-chat/parley/cluster/encryption"
	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/region/keyring"
)

// encryptionPart tells the keyring which key the region encrypts its storage with. It runs without keys too, so that a
// node that lacks them doesn't write plaintext.
func encryptionPart(n *Node) part {
	return part{
		start: func(ctx context.Context) (err error) {
			n.metrics.register(n.keyring)
			n.encryption, err = encryption.Start(ctx, encryption.Config{
				Node:       n.cfg.Node,
				Keyring:    n.keyring,
				Shards:     n.region.Shards(),
				Peers:      n.region.Peers,
				Members:    n.members,
				Placement:  n.cluster.Placement,
				IsRestored: n.recovery.Requested && n.recovery.Backup != "",
				Report:     n.report.Region,
				Logger:     n.log,
			})
			return err
		},
		status: func(s *report.Sources) { s.Encryption = n.encryption.Status },
		run:    func(ctx context.Context) { n.encryption.Run(ctx, n.jobs) },
		reload: func(r *reload) {
			if err := n.encryption.SetKeys(r.loaded.encryptionKeys, r.loaded.lostKeys); err != nil {
				n.log.Warn("cannot announce the encryption key to the other nodes", "err", err)
			}
			r.inUse.Encryption = r.next.Encryption
			r.claim("encryption.")
		},
	}
}

// readEncryptionKeys reads the keys for encryption at rest, and the IDs of the lost ones.
func (f *configFiles) readEncryptionKeys(c config.Encryption) (err error) {
	if f.encryptionKeys, err = keyring.ReadKeys(c.KeyFile); err != nil {
		return settingError("encryption.key_file", err)
	}
	for _, text := range c.LostKeys {
		id, err := keyring.ParseID(text)
		if err != nil {
			return fmt.Errorf("encryption.lost_keys: %q: %w", text, err)
		}
		if f.encryptionKeys.Has(id) {
			return fmt.Errorf("encryption.lost_keys: %q: want a key that encryption.key_file lacks", text)
		}
		f.lostKeys = append(f.lostKeys, id)
	}
	return nil
}
