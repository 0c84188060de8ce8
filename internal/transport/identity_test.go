package transport_test

import (
	"bytes"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/certs"
)

// journal is a log that tests read while it is written.
type journal struct {
	mu   sync.Mutex
	text bytes.Buffer
	line chan struct{} // receives one for each
}

// Write implements io.Writer.
func (j *journal) Write(b []byte) (int, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	defer func() { j.line <- struct{}{} }()
	return j.text.Write(b)
}

func (j *journal) next() string {
	<-j.line
	j.mu.Lock()
	defer j.mu.Unlock()
	defer j.text.Reset()
	return j.text.String()
}

// logged returns a node's network that logs, and a listener there.
func logged(t *testing.T, files transport.TLSConfig) (*transport.TLSNetwork, net.Listener, *journal) {
	t.Helper()
	j := &journal{line: make(chan struct{}, 100)}
	files.Logger = slog.New(slog.NewTextHandler(j, &slog.HandlerOptions{Level: slog.LevelDebug}))
	n, err := transport.TLS(transport.TCP(), files)
	require.NoError(t, err)
	l, err := n.Listen(t.Context(), "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { _ = l.Close() })
	return n, l, j
}

func TestBothSidesSayWhichCertificateIsRefused(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, certs.MakeFor(dir, "us-east", "", "a"))
	require.NoError(t, certs.Make(dir, "b"))
	strict := filesOf(dir, "a")
	strict.Region, strict.RequireRegion = "us-east", true
	_, atA, log := logged(t, strict)
	b, _, logB := logged(t, filesOf(dir, "b"))

	conn, err := b.Dial(t.Context(), atA.Addr().String())
	require.NoError(t, err, "a looks at the certificate later")
	defer conn.Close()
	_, err = conn.Read(make([]byte, 1))
	require.ErrorIs(t, err, transport.ErrRefused)
	require.ErrorContains(t, err, "(for node b with no region")
	require.Contains(t, logB.next(), "another node rejected this node's certificate")
	said := log.next()
	require.Contains(t, said, "level=WARN")
	require.Contains(t, said, "certificate for node b with no region, issued by CN=Parley nodes: want a certificate that identifies a region")
}

// Whether a node dials or is dialled, its log says why it refuses the other one, and says it once.
func TestTheRefusingNodeLogsWhy(t *testing.T) {
	a, atA, logA := logged(t, filesOf(authority(t), "a"))
	b, atB, logB := logged(t, filesOf(authority(t), "b"))
	for range 3 {
		_, err := a.Dial(t.Context(), atB.Addr().String())
		require.ErrorContains(t, err, "unknown authority")
	}
	const refused, why = "rejected a node: invalid certificate", "certificate for node b with no region, issued by CN=Parley nodes: x509: certificate signed by unknown authority"
	said := logA.next()
	require.Contains(t, said, refused)
	require.Contains(t, said, why)
	require.Contains(t, logB.next(), "another node rejected this node's certificate")
	_, err := b.Dial(t.Context(), atA.Addr().String())
	require.ErrorContains(t, err, "unknown authority")
	require.Contains(t, logB.next(), refused, "it logged the earlier refusals once")
	require.Contains(t, logA.next(), "another node rejected this node's certificate", "it logged the earlier refusals once")
}

func TestACutLinkIsNoFaultOfACertificate(t *testing.T) {
	_, atA, log := logged(t, filesOf(authority(t), "a"))
	for _, first := range []string{"", "\x16\x03\x01\x02\x00\x01"} { // the beginning of a handshake
		conn, err := transport.TCP().Dial(t.Context(), atA.Addr().String())
		require.NoError(t, err)
		_, err = conn.Write([]byte(first))
		require.NoError(t, err)
		require.NoError(t, conn.(*net.TCPConn).SetLinger(0)) // it ends with a reset
		require.NoError(t, conn.Close())
		said := log.next()
		require.Contains(t, said, "level=DEBUG")
		require.NotContains(t, strings.ToLower(said), "authority")
	}
}

func TestNodeRejectsTheCertificateOfAnotherIdentity(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, certs.MakeFor(dir, "us-east", "", "a"))
	files := filesOf(dir, "a")
	files.Region = "eu-west"
	_, err := transport.TLS(transport.TCP(), files)
	require.ErrorContains(t, err, "it identifies node a in region us-east, want node a in region eu-west")

	files.Region, files.Voter = "us-east", true
	for role, want := range map[string]string{
		"": "", transport.RoleVoter: "", transport.RoleEdge: "it gives node a in region us-east the role edge, want voter", "boss": `"boss": want the role voter or edge`,
	} {
		require.NoError(t, certs.MakeFor(dir, "us-east", role, "a"))
		_, err := transport.TLS(transport.TCP(), files)
		if want == "" {
			require.NoError(t, err, role)
			continue
		}
		require.ErrorContains(t, err, want)
	}
}
