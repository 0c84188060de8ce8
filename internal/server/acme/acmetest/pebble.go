package acmetest

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/miekg/dns"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/programtest"
)

// Name resolves to 127.0.0.1 for the authority, like any other.
const Name = "chat.example.net"

// Authority is a running Pebble.
type Authority struct {
	Directory string         // its URL
	CAFile    string         // has the certificate of that URL
	Roots     *x509.CertPool // has that certificate, and the root of those that it issues

	command *exec.Cmd
}

// Start starts an authority that looks for its challenges on a port of 127.0.0.1, instead of 443.
func Start(t *testing.T, challengePort int) *Authority {
	t.Helper()
	program, dir := programtest.Path(t, "pebble"), t.TempDir()
	a := &Authority{CAFile: filepath.Join(dir, "pebble.pem"), Roots: x509.NewCertPool()}
	keyFile, configFile := filepath.Join(dir, "pebble.key"), filepath.Join(dir, "pebble.json")
	a.Roots.AddCert(writeCertificate(t, a.CAFile, keyFile))
	public, management := FreeAddress(t).String(), FreeAddress(t).String()
	settings, err := json.Marshal(map[string]any{"pebble": map[string]any{
		"listenAddress":           public,
		"managementListenAddress": management,
		"certificate":             a.CAFile,
		"privateKey":              keyFile,
		"tlsPort":                 challengePort,
	}})
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(configFile, settings, 0o600))

	a.Directory = "https://" + public + "/dir"
	a.command = exec.CommandContext(t.Context(), program, "-config", configFile, "-dnsserver", startDNS(t)) //nolint:gosec // a test
	a.command.Env = []string{"PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=0", "PEBBLE_AUTHZREUSE=0"}
	require.NoError(t, a.command.Start())
	t.Cleanup(a.Stop)
	client := &http.Client{Transport: &http.Transport{
		TLSClientConfig:   &tls.Config{RootCAs: a.Roots.Clone(), MinVersion: tls.VersionTLS12},
		DisableKeepAlives: true,
	}}
	require.Eventually(t, func() bool {
		return get(t, client, a.Directory) != nil &&
			a.Roots.AppendCertsFromPEM(get(t, client, "https://"+management+"/roots/0"))
	}, time.Minute, 20*time.Millisecond, "Pebble starts")
	return a
}

// Stop ends the authority.
func (a *Authority) Stop() {
	_ = a.command.Process.Kill() // it may have ended
	_ = a.command.Wait()
}

// Handshake connects to a server as a browser does, and returns its certificate if the authority has issued that.
func (a *Authority) Handshake(t *testing.T, address net.Addr) (*x509.Certificate, error) {
	t.Helper()
	dialer := tls.Dialer{Config: &tls.Config{
		ServerName: Name,
		RootCAs:    a.Roots,
		NextProtos: []string{"h2", "http/1.1"},
		MinVersion: tls.VersionTLS12,
	}}
	conn, err := dialer.DialContext(t.Context(), "tcp", address.String())
	if err != nil {
		return nil, err
	}
	secured, _ := conn.(*tls.Conn) // a tls.Dialer returns no other
	return secured.ConnectionState().PeerCertificates[0], conn.Close()
}

// get returns the body at a URL, or nil.
func get(t *testing.T, client *http.Client, url string) []byte {
	t.Helper()
	request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil) // the URL is valid
	response, err := client.Do(request)
	if err != nil {
		return nil
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body)
	return body
}

// writeCertificate writes the certificate that package httptest has for loopback addresses, and its key.
func writeCertificate(t *testing.T, certFile, keyFile string) *x509.Certificate {
	t.Helper()
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	require.NoError(t, err)
	for file, block := range map[string]*pem.Block{
		certFile: {Type: "CERTIFICATE", Bytes: server.Certificate().Raw},
		keyFile:  {Type: "PRIVATE KEY", Bytes: key},
	} {
		require.NoError(t, os.WriteFile(file, pem.EncodeToMemory(block), 0o600))
	}
	return server.Certificate()
}

// FreeAddress returns a loopback address on which nothing listens.
func FreeAddress(t *testing.T) *net.TCPAddr {
	t.Helper()
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	require.NoError(t, l.Close())
	address, _ := l.Addr().(*net.TCPAddr) // a TCP listener has no other
	return address
}

// startDNS starts a server that resolves every name to 127.0.0.1, and returns its address.
func startDNS(t *testing.T) string {
	t.Helper()
	conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() }) // which ends the server
	answer := func(w dns.ResponseWriter, query *dns.Msg) {
		reply := new(dns.Msg).SetReply(query)
		if q := query.Question[0]; q.Qtype == dns.TypeA {
			header := dns.RR_Header{Name: q.Name, Rrtype: dns.TypeA, Class: dns.ClassINET}
			reply.Answer = []dns.RR{&dns.A{Hdr: header, A: net.IPv4(127, 0, 0, 1)}}
		}
		_ = w.WriteMsg(reply) // Pebble reports a failure
	}
	go func() { _ = dns.ActivateAndServe(nil, conn, dns.HandlerFunc(answer)) }()
	return conn.LocalAddr().String()
}
