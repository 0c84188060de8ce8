package node

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/certs"
)

func TestRenewedCertificatesAreUsedOnceTheyAreComplete(t *testing.T) {
	dir, c := t.TempDir(), testConfig(t)
	require.NoError(t, certs.MakeFor(dir, "us-east", "", "one"))
	usePeerCertificate(c, dir)
	c.Edge.TLS.CertFile, c.Edge.TLS.KeyFile = c.Peer.TLS.CertFile, c.Peer.TLS.KeyFile
	var logged strings.Builder
	log := slog.New(slog.NewTextHandler(&logged, nil))
	w := newCertificateWatcher(c, log)
	defer w.stop()
	loaded, err := readConfigFiles(c, transport.TCP(), log)
	require.NoError(t, err)
	first := loaded.edgeCertificate.Load()
	checkThrice := func() string {
		logged.Reset()
		for range 3 {
			w.check(c, loaded)
		}
		return logged.String()
	}
	require.Empty(t, checkThrice())

	certFile, keyFile := filepath.Join(dir, "one.pem"), filepath.Join(dir, "one.key")
	read := func(file string) string {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		return string(text)
	}
	oldKey := read(keyFile)
	require.NoError(t, certs.MakeFor(dir, "us-east", "", "one"))
	newCert, newKey := read(certFile), read(keyFile)
	write := func(cert, key string) {
		require.NoError(t, os.WriteFile(certFile, []byte(cert), 0o600))
		require.NoError(t, os.WriteFile(keyFile, []byte(key), 0o600))
	}
	for problem, pair := range map[string][2]string{
		"the key isn't there yet": {newCert, oldKey},
		"the chain is truncated":  {newCert + newCert[:100], newKey},
		"the file is empty":       {"", newKey},
	} {
		write(pair[0], pair[1])
		require.Equal(t, 2, strings.Count(checkThrice(), "keeping the current one"), problem)
		require.Same(t, first, loaded.edgeCertificate.Load(), problem)
	}

	write(newCert, newKey)
	w.check(c, loaded)
	require.Same(t, first, loaded.edgeCertificate.Load(), "more files may follow")
	require.Regexp(t, `^[^\n]*reloaded" setting=edge.tls\n[^\n]*reloaded" setting=peer.tls\n$`, checkThrice())
	require.NotEqual(t, first.Leaf.SerialNumber, loaded.edgeCertificate.Load().Leaf.SerialNumber)
}
