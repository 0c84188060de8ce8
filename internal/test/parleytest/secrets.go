package parleytest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// AdminSecret and ReaderSecret are the credentials that OperatorFiles writes.
var AdminSecret, ReaderSecret = strings.Repeat("a", 32), strings.Repeat("r", 32)

// OperatorFiles writes a credential for an operator named ann, and a read-only one.
func OperatorFiles(t *testing.T) (all, read string) {
	t.Helper()
	all, read = filepath.Join(t.TempDir(), "operators"), filepath.Join(t.TempDir(), "readers")
	require.NoError(t, os.WriteFile(all, []byte("ann "+AdminSecret+"\r\n\r\n"), 0o600))
	require.NoError(t, os.WriteFile(read, []byte(ReaderSecret), 0o600))
	return all, read
}

// SecretFile writes a secret for signing tokens, and returns its path.
func SecretFile(t *testing.T) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "secret")
	require.NoError(t, os.WriteFile(file, []byte(strings.Repeat("s", 32)+"\n"), 0o600))
	return file
}
