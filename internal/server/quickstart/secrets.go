package quickstart

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/certs"
)

// SharedSecret is the name of the Secret with what all regions share: the certificate authority, and the secret that
// signs tokens.
const SharedSecret = "parley-shared" //nolint:gosec // a name, not a credential

// Region describes the Secret of one region.
type Region struct {
	Name   string
	Nodes  []string
	Secret string // the Secret's name
}

// CreateSecrets creates a region's Secret unless it exists, and reports whether it did. It creates SharedSecret only
// if it needs it, because a region that has a Secret already trusts a certificate authority.
func (n *Namespace) CreateSecrets(ctx context.Context, r Region) (isCreated bool, err error) {
	if _, err := n.get(ctx, r.Secret); !errors.Is(err, errNotFound) {
		return false, err
	}

	dir, err := os.MkdirTemp("", "parley-secrets-")
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()

	if err := n.fetchShared(ctx, dir); err != nil {
		return false, err
	}

	// Every pod mounts every key, so the role edge would protect nothing, and would keep a node from becoming a voter.
	if err := certs.MakeFor(dir, r.Name, transport.RoleVoter, r.Nodes...); err != nil {
		return false, fmt.Errorf("issue certificates with the Secret %s: %w", SharedSecret, err)
	}

	names := []string{"ca.pem", "secret"}
	for _, node := range r.Nodes {
		names = append(names, node+".pem", node+".key")
	}
	content, err := readFiles(dir, names...)
	if err != nil {
		return false, err
	}
	content["gossip.key"] = newKey()

	err = n.create(ctx, r.Secret, content)
	return err == nil, err
}

// fetchShared writes the files of SharedSecret to an empty directory. It first offers new ones, which the API server
// refuses if the Secret exists.
func (n *Namespace) fetchShared(ctx context.Context, dir string) error {
	if _, err := certs.OpenAuthority(dir); err != nil {
		return err
	}
	offered, err := readFiles(dir, "ca.pem", "ca.key")
	if err != nil {
		return err
	}
	offered["secret"] = newKey()

	if err := n.create(ctx, SharedSecret, offered); err != nil && !errors.Is(err, errExists) {
		return err
	}

	shared, err := n.get(ctx, SharedSecret)
	if err != nil {
		return err
	}
	for name := range offered {
		if len(shared[name]) == 0 {
			return fmt.Errorf("the Secret %s lacks %s: want ca.pem, ca.key and secret", SharedSecret, name)
		}
		if err := os.WriteFile(filepath.Join(dir, name), shared[name], 0o600); err != nil {
			return err
		}
	}

	return nil
}

// newKey returns 32 random bytes in base64.
func newKey() []byte {
	key := make([]byte, 32)
	_, _ = rand.Read(key) // never fails
	return base64.StdEncoding.AppendEncode(nil, key)
}
