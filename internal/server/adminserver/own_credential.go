package adminserver

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"

	"github.com/parley-chat/parley/internal/server/admin"
)

// Every user of a machine can reach its loopback ports. So a node writes a credential to a file that only its owner and
// root can read, and tells local clients where that file is.
//
// Any process can listen on a free port and name such a file. A client therefore sends the credential only to the
// address that the file itself states, and the node replaces the credential whenever it starts.

// ownCredentialName stands for whoever has read the file, in the audit log.
const ownCredentialName = "loopback"

// OwnCredential is the credential that a node has created for itself. The zero value is none.
type OwnCredential struct {
	path   string
	secret []byte
}

// WriteOwnCredential creates a credential for the admin listener at an address, and replaces the file in dataDir.
func WriteOwnCredential(dataDir string, listener net.Addr) (OwnCredential, error) {
	path, err := filepath.Abs(filepath.Join(dataDir, admin.OwnCredentialFile))
	if err != nil {
		return OwnCredential{}, err
	}
	if err := os.MkdirAll(dataDir, 0o750); err != nil {
		return OwnCredential{}, err
	}

	// Removing the old file drops permissions that were added to it, and makes room on a full disk.
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return OwnCredential{}, err
	}
	secret := rand.Text() + rand.Text()
	text := fmt.Sprintf("%s%s\n%s\n", admin.OwnAddressPrefix, listener, secret)
	return OwnCredential{path: path, secret: []byte(secret)}, os.WriteFile(path, []byte(text), 0o600)
}
