package node

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
)

const regionName, sharedName, appName = "us.example.net", "chat.example.net", "app.example.net"

// edgeTLSConfig returns the configuration of a node whose origins are the shared name and apps that are elsewhere.
func edgeTLSConfig(t *testing.T) *config.Config {
	t.Helper()
	c, dir := testConfig(t), t.TempDir()
	c.Edge.Advertise = "https://" + regionName
	c.Edge.Origins = []string{"https://" + sharedName, "https://" + appName + ":8443", "https://*.example.org"}
	c.Edge.TLS.CertFile, c.Edge.TLS.KeyFile = filepath.Join(dir, "edge.pem"), filepath.Join(dir, "edge.key")
	return c
}

// writeEdgeCertificate writes a certificate that is valid for 90 days, beginning some days from now.
func writeEdgeCertificate(t *testing.T, c *config.Config, startDay int, names ...string) {
	t.Helper()
	public, private, err := ed25519.GenerateKey(rand.Reader)
	require.NoError(t, err)
	start := time.Now().AddDate(0, 0, startDay)
	template := &x509.Certificate{DNSNames: names, NotBefore: start, NotAfter: start.AddDate(0, 0, 90)}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	require.NoError(t, err)
	key, err := x509.MarshalPKCS8PrivateKey(private)
	require.NoError(t, err)

	for file, block := range map[string]*pem.Block{
		c.Edge.TLS.CertFile: {Type: "CERTIFICATE", Bytes: cert},
		c.Edge.TLS.KeyFile:  {Type: "PRIVATE KEY", Bytes: key},
	} {
		require.NoError(t, os.WriteFile(file, pem.EncodeToMemory(block), 0o600))
	}
}

// getByName requests a path from a node under a host name, and returns the status. Like Route 53's health checks, it
// accepts any certificate.
func getByName(t *testing.T, n *Node, host, path string) int {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet,
		"https://"+n.listeners.Edge.Addr().String()+path, http.NoBody)
	require.NoError(t, err)
	request.Host = host + ":443"

	settings := &tls.Config{ServerName: host, InsecureSkipVerify: true} //nolint:gosec // see above
	response, err := (&http.Transport{TLSClientConfig: settings, DisableKeepAlives: true}).RoundTrip(request)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	return response.StatusCode
}

func TestStatusNamesWhatARenewedCertificateHasLost(t *testing.T) {
	t.Parallel()
	c := edgeTLSConfig(t)
	writeEdgeCertificate(t, c, -1, regionName, sharedName)
	n := startNode(t, c)
	require.NotContains(t, warnings(t, n), "edge.tls")

	writeEdgeCertificate(t, c, -1, regionName)
	require.NoError(t, n.loaded.renewEdgeCertificate(c))
	n.setInUse(c) // as in a reload
	require.Contains(t, warnings(t, n), "edge.tls certificate is not valid for chat.example.net, which")

	writeEdgeCertificate(t, c, -1, "*.example.net")
	require.NoError(t, n.loaded.renewEdgeCertificate(c))
	require.Empty(t, n.uncoveredNames())

	writeEdgeCertificate(t, c, -1, regionName, sharedName)
	require.NoError(t, n.loaded.renewEdgeCertificate(c))
	require.Empty(t, n.uncoveredNames(), "the wildcard has covered the app by chance")
}

func TestHandshakeShowsForAWhileThatAConfiguredNameIsUsed(t *testing.T) {
	t.Parallel()
	c := edgeTLSConfig(t)
	writeEdgeCertificate(t, c, -1, "one")
	n := startNode(t, c)
	for _, host := range []string{"one", "stranger.example.com", "any.example.org"} {
		getByName(t, n, host, "/livez")
	}
	require.Empty(t, n.uncoveredNames(), "as behind a load balancer")

	getByName(t, n, "Chat.example.net", "/livez")
	require.Equal(t, []string{sharedName}, n.uncoveredNames())
	require.False(t, n.loaded.edgeNames.all()[sharedName].isOurs(time.Now().Add(askedWithin)))
}
