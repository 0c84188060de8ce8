package admin

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/parley-chat/parley/internal/text/textfile"
)

// Every user of a machine can reach its loopback ports. So a node writes a credential to a file that only its owner and
// root can read, and tells local clients where that file is.
//
// Any process can listen on a free port and name such a file. A client therefore sends the credential only to the
// address that the file itself states, and the node replaces the credential whenever it starts.

const (
	// ownCredentialFile is the name of the file in data_dir.
	ownCredentialFile = "admin.credential" //nolint:gosec // a name
	// ownAddressPrefix begins the file's first line, which is a comment in a credentials file.
	ownAddressPrefix = "# valid until the node restarts, at "
	// ownCredentialHeader has the path of the file, escaped as in a URL, in responses to the node's own machine.
	ownCredentialHeader = "Parley-Credential-File" //nolint:gosec // a name
	// ownCredentialName stands for whoever has read the file, in the audit log.
	ownCredentialName = "loopback"
)

// OwnCredential is the credential that a node has created for itself. The zero value is none.
type OwnCredential struct {
	path   string
	secret []byte
}

// WriteOwnCredential creates a credential for the admin listener at an address, and replaces the file in dataDir.
func WriteOwnCredential(dataDir string, listener net.Addr) (OwnCredential, error) {
	path, err := filepath.Abs(filepath.Join(dataDir, ownCredentialFile))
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
	text := fmt.Sprintf("%s%s\n%s\n", ownAddressPrefix, listener, secret)
	return OwnCredential{path: path, secret: []byte(secret)}, os.WriteFile(path, []byte(text), 0o600)
}

// findOwnCredential asks a node on this machine for its credential file. If this process can read the file, it returns
// the credential, and the address to send it to. Otherwise it returns empty strings, and the node will say why.
func (c *Client) findOwnCredential(ctx context.Context, base *url.URL) (secret, address string) {
	if ip, _ := netip.ParseAddr(base.Hostname()); !ip.IsLoopback() && base.Hostname() != "localhost" {
		return "", ""
	}

	trace := &httptrace.ClientTrace{GotConn: func(c httptrace.GotConnInfo) { address = c.Conn.RemoteAddr().String() }}
	probe := base.JoinPath(statusRoute.path).String() // needs no credential, and does nothing for this method
	request, err := http.NewRequestWithContext(httptrace.WithClientTrace(ctx, trace), http.MethodOptions, probe, nil)
	if err != nil {
		return "", ""
	}
	response, err := c.httpClient().Do(request)
	if err != nil {
		return "", ""
	}
	_ = response.Body.Close() // only the header matters

	path, _ := url.PathUnescape(response.Header.Get(ownCredentialHeader)) // an invalid one names no file
	secret = readOwnCredential(path, address)
	if secret == "" {
		return "", ""
	}
	return secret, address
}

// readOwnCredential returns the credential in a node's file, or "" unless the file is for the listener at an address.
func readOwnCredential(path, address string) string {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || filepath.Base(path) != ownCredentialFile {
		return ""
	}
	text, err := textfile.Read(path)
	if err != nil {
		return ""
	}

	first, _, _ := strings.Cut(string(text), "\n")
	listener, listenerErr := netip.ParseAddrPort(strings.TrimPrefix(first, ownAddressPrefix))
	reached, reachedErr := netip.ParseAddrPort(address)
	if listenerErr != nil || reachedErr != nil || listener.Port() != reached.Port() {
		return ""
	}
	isOnAllAddresses := listener.Addr().IsUnspecified() && reached.Addr().IsLoopback()
	if listener.Addr() != reached.Addr() && !isOnAllAddresses {
		return ""
	}
	return firstCredential(string(text))
}
