package atomicfile

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// requireOnly checks a file's content, and that its directory has no other file.
func requireOnly(t *testing.T, name, want string) {
	t.Helper()
	content, err := os.ReadFile(name)
	require.NoError(t, err)
	require.Equal(t, want, string(content))

	entries, err := os.ReadDir(filepath.Dir(name))
	require.NoError(t, err)
	require.Len(t, entries, 1)
}

func TestWriteReplacesContentAndMode(t *testing.T) {
	defer syscall.Umask(syscall.Umask(0o027))
	t.Chdir(t.TempDir())

	for _, c := range []struct {
		content    string
		perm, want fs.FileMode
	}{{"shared", 0o666, 0o640}, {"secret", 0o600, 0o600}, {"", 0o666, 0o640}} {
		require.NoError(t, Write("file", []byte(c.content), c.perm))
		requireOnly(t, "file", c.content)

		info, err := os.Stat("file")
		require.NoError(t, err)
		require.Equal(t, c.want, info.Mode())
	}
}

func TestFailedWriteLeavesOnlyTheOldFile(t *testing.T) {
	name := filepath.Join(t.TempDir(), "file")
	require.NoError(t, Write(name, []byte("old"), 0o600))

	err := WriteFunc(name, 0o600, func(f *os.File) error {
		require.Equal(t, filepath.Dir(name), filepath.Dir(f.Name()))
		_, err := f.WriteString("new")
		require.NoError(t, err)
		return io.ErrUnexpectedEOF
	})
	require.ErrorIs(t, err, io.ErrUnexpectedEOF)
	requireOnly(t, name, "old")
}

func TestWriteRemovesOnlyAbandonedTemporaryFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	var names []string
	for range 2 {
		require.NoError(t, WriteFunc("file", 0o600, func(f *os.File) error {
			names = append(names, f.Name())
			return nil
		}))
	}
	abandoned, inUse := names[0], names[1]

	others := []string{"file.part", "file.1.part", "file.20260101120000.part", "other.12345678901234567890.part"}
	for _, name := range append(others, abandoned) {
		require.NoError(t, os.WriteFile(name, nil, 0o600))
		require.NoError(t, os.Chtimes(name, time.Time{}, time.Now().Add(-2*abandonedAfter)))
	}
	require.NoError(t, os.WriteFile(inUse, nil, 0o600))

	require.NoError(t, Write("file", nil, 0o600))
	left, err := filepath.Glob("*.part")
	require.NoError(t, err)
	require.ElementsMatch(t, append(others, inUse), left)
}

func TestOutputIsAVisibleAndPrivatePartUntilItIsWhole(t *testing.T) {
	name := filepath.Join(t.TempDir(), "bob.zip")
	save := func(content string, result error) error {
		return WriteOutput(name, func(f *os.File) error {
			parts, err := filepath.Glob(name + ".*.part")
			require.NoError(t, err)
			require.Equal(t, []string{f.Name()}, parts)

			info, err := f.Stat()
			require.NoError(t, err)
			require.Equal(t, fs.FileMode(0o600), info.Mode())

			_, err = f.WriteString(content)
			require.NoError(t, err)
			return result
		})
	}

	require.NoError(t, save("whole", nil))
	require.ErrorIs(t, save("partial", io.ErrUnexpectedEOF), io.ErrUnexpectedEOF)
	requireOnly(t, name, "whole")
}
