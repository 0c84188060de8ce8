//go:build unix

package logqueue

import (
	"context"
	"io"
	"os"
	"os/exec"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

const childVariable = "LOGQUEUE_CHILD"

// blockStderr runs in a child process. It fills standard error, and returns when that is diverted.
func blockStderr(t *testing.T) (written <-chan struct{}) {
	t.Helper()
	stderr, err := OpenStderr()
	require.NoError(t, err)
	done := make(chan struct{})
	go func() {
		_, _ = stderr.Write(make([]byte, 2<<20))
		close(done)
	}()
	for {
		info, err := os.Stderr.Stat()
		require.NoError(t, err)
		if info.Mode()&os.ModeNamedPipe == 0 {
			return done
		}
		runtime.Gosched()
	}
}

// startChild runs the calling test in a child process.
func startChild(t *testing.T) (child *exec.Cmd, stdout, stderr io.Reader) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	child = exec.CommandContext(ctx, os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), childVariable+"=1")
	stdout, err := child.StdoutPipe()
	require.NoError(t, err)
	stderr, err = child.StderrPipe()
	require.NoError(t, err)
	require.NoError(t, child.Start())
	return child, stdout, stderr
}

func TestAPanicExitsWhileStderrIsBlocked(t *testing.T) {
	t.Parallel()
	if os.Getenv(childVariable) != "" {
		blockStderr(t)
		panic("planted")
	}
	child, _, _ := startChild(t)
	require.EqualError(t, child.Wait(), "exit status 2")
}

func TestAPanicIsPrintedAfterStderrResumes(t *testing.T) {
	t.Parallel()
	if os.Getenv(childVariable) != "" {
		written := blockStderr(t)
		require.NoError(t, os.Stdout.Close())
		<-written
		panic("planted")
	}
	child, stdout, stderr := startChild(t)
	_, err := io.ReadAll(stdout)
	require.NoError(t, err)
	text, err := io.ReadAll(stderr)
	require.NoError(t, err)
	require.Contains(t, string(text[2<<20:]), "panic: planted")
	require.EqualError(t, child.Wait(), "exit status 2")
}
