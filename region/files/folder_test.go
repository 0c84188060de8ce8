//go:build unix

package files

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/shard"
)

// Opening a named pipe hangs as a call of a lost NFS mount does. Requests end nevertheless, and leave a bounded number of calls.
func TestRequestsEndWhileTheFolderHangs(t *testing.T) {
	dir := t.TempDir()
	folder := NewFolder(dir, 0)
	f := newFiles(t, folder, nil)
	u, err := upload(t, f, "a", "", secretText(chunkBytes+1)) // Open reads all of a smaller file
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	_, content, err := f.Open(ctx, u.File.ID)
	require.NoError(t, err)
	pipe := filepath.Join(dir, fileDir, "us-east.hangs"+infoSuffix)
	require.NoError(t, syscall.Mkfifo(pipe, 0o600))

	errs := make(chan error)
	for range 2 * maxCalls {
		go func() { _, err := f.Uploaded(ctx, "us-east.hangs", "ann"); errs <- err }() // as a session does for a message
	}
	require.Eventually(t, func() bool { return len(folder.calls.running) == maxCalls }, time.Minute, time.Millisecond)
	others := []func() error{
		func() error { _, err := content.Read(make([]byte, 1)); return err },
		func() error { return folder.Put(ctx, "a", strings.NewReader("a"), 1) },
		func() error { return folder.Remove(ctx, "a") },
		func() error { return f.cleanUploads(ctx) },
	}
	for _, request := range others {
		go func() { errs <- f.bucketError(request()) }()
	}
	cancel()
	for range 2*maxCalls + len(others) {
		require.ErrorIs(t, <-errs, shard.ErrUnavailable)
	}
	require.NoError(t, content.Close())

	writer, err := os.OpenFile(pipe, os.O_RDWR, 0)
	require.NoError(t, err)
	require.Eventually(t, func() bool { return len(folder.calls.running) == 0 }, time.Minute, time.Millisecond)
	require.NoError(t, writer.Close())
	_, err = upload(t, f, "b", "", []byte("back again"))
	require.NoError(t, err)
}
