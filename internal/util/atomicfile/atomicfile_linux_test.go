package atomicfile

import (
	"io/fs"
	"os"
	"runtime"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyOutputToleratesADirectoryThatCannotBeSynced(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, syscall.Chmod(".", 0o333))
	defer func() { require.NoError(t, syscall.Chmod(".", 0o700)) }()

	if os.Geteuid() == 0 { // root can read any directory, so this thread acts as another user
		const nobody = 65534
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		require.NoError(t, syscall.Setfsuid(nobody))
		defer func() { require.NoError(t, syscall.Setfsuid(0)) }()
	}

	require.ErrorIs(t, Write("data", nil, 0o600), fs.ErrPermission)
	require.NoError(t, WriteOutput("output", func(*os.File) error { return nil }))
	require.FileExists(t, "output")
}
