package admin

import (
	"context"
	"net/http"
	"net/http/httptrace"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/parley-chat/parley/internal/text/textfile"
)

const (
	// OwnCredentialFile is the name of the file in data_dir.
	OwnCredentialFile = "admin.credential" //nolint:gosec // a name
	// OwnAddressPrefix begins the file's first line, which is a comment in a credentials file.
	OwnAddressPrefix = "# valid until the node restarts, at "
	// OwnCredentialHeader has the path of the file, escaped as in a URL, in responses to the node's own machine.
	OwnCredentialHeader = "Parley-Credential-File" //nolint:gosec // a name
)

// findOwnCredential asks a node on this machine for its credential file. If this process can read the file, it returns
// the credential, and the address to send it to. Otherwise it returns empty strings, and the node will say why.
func (c *Client) findOwnCredential(ctx context.Context, base *url.URL) (secret, address string) {
	if ip, _ := netip.ParseAddr(base.Hostname()); !ip.IsLoopback() && base.Hostname() != "localhost" {
		return "", ""
	}

	trace := &httptrace.ClientTrace{GotConn: func(c httptrace.GotConnInfo) { address = c.Conn.RemoteAddr().String() }}
	probe := base.JoinPath(StatusPath).String() // needs no credential, and does nothing for this method
	request, err := http.NewRequestWithContext(httptrace.WithClientTrace(ctx, trace), http.MethodOptions, probe, nil)
	if err != nil {
		return "", ""
	}
	response, err := c.httpClient().Do(request)
	if err != nil {
		return "", ""
	}
	_ = response.Body.Close() // only the header matters

	path, _ := url.PathUnescape(response.Header.Get(OwnCredentialHeader)) // an invalid one names no file
	secret = ReadOwnCredential(path, address)
	if secret == "" {
		return "", ""
	}
	return secret, address
}

// ReadOwnCredential returns the credential in a node's file, or "" unless the file is for the listener at an address.
func ReadOwnCredential(path, address string) string {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || filepath.Base(path) != OwnCredentialFile {
		return ""
	}
	text, err := textfile.Read(path)
	if err != nil {
		return ""
	}

	first, _, _ := strings.Cut(string(text), "\n")
	listener, listenerErr := netip.ParseAddrPort(strings.TrimPrefix(first, OwnAddressPrefix))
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
