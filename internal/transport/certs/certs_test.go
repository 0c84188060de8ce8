package certs

import (
	"crypto/tls"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

func read(t *testing.T, dir, name string) tls.Certificate {
	t.Helper()
	cert, err := tls.LoadX509KeyPair(filepath.Join(dir, name+".pem"), filepath.Join(dir, name+".key"))
	require.NoError(t, err)
	return cert
}

func TestMadeCertificatesAreAccepted(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "certs")
	require.NoError(t, Make(dir, "us-east-1", "us-east-2"))
	files, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Len(t, files, 6)
	for _, file := range files {
		info, err := file.Info()
		require.NoError(t, err)
		require.Equal(t, os.FileMode(0o600), info.Mode(), file.Name())
	}
	ca, first, second := read(t, dir, "ca"), read(t, dir, "us-east-1"), read(t, dir, "us-east-2")
	require.Equal(t, []string{"us-east-1"}, first.Leaf.DNSNames)
	require.Empty(t, first.Leaf.IPAddresses)
	require.NoError(t, second.Leaf.CheckSignatureFrom(ca.Leaf))

	// Again: the authority stays, as does who is not named.
	require.NoError(t, Make(dir, "us-east-2", "us-east-3"))
	require.Equal(t, ca.Certificate, read(t, dir, "ca").Certificate)
	require.Equal(t, first.Certificate, read(t, dir, "us-east-1").Certificate)
	require.NotEqual(t, second.Certificate, read(t, dir, "us-east-2").Certificate)
	require.NoError(t, read(t, dir, "us-east-3").Leaf.CheckSignatureFrom(ca.Leaf))
}

func TestMakeRejectsInvalidNames(t *testing.T) {
	dir := t.TempDir()
	require.ErrorContains(t, Make(dir, "a", "ca"), "this name is reserved")
	require.ErrorContains(t, Make(dir, "../a"), "want up to 63 lowercase")
	files, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Empty(t, files)

	require.NoError(t, Make(dir, "a"))
	require.NoError(t, os.Remove(filepath.Join(dir, "ca.key")))
	require.ErrorContains(t, Make(dir, "b"), "want both ca.pem and ca.key")
}

// No certificate outlives the authority.
func TestCertificatesExpireBeforeTheirAuthority(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		dir := t.TempDir()
		require.NoError(t, Make(dir, "a"))
		end := read(t, dir, "ca").Leaf.NotAfter
		time.Sleep(time.Until(end) - time.Hour) // virtual time
		require.NoError(t, Make(dir, "a"))
		require.Equal(t, end, read(t, dir, "a").Leaf.NotAfter)
		time.Sleep(2 * time.Hour) // virtual time
		require.ErrorContains(t, Make(dir, "a"), "has not expired")
	})
}
