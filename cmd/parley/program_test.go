package main

import (
	"bytes"
	"flag"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cmd/internal/admin"
	"github.com/parley-chat/parley/cmd/parley/parleytest"
	"github.com/parley-chat/parley/region/store/storetest"
)

// Short names for the helpers that nearly every test uses.
const patience = parleytest.Patience

type result = parleytest.Result

var (
	freePort   = parleytest.FreePort
	secretFile = parleytest.SecretFile
	until      = parleytest.Until
)

// built is the program, after a test has needed it.
var built struct {
	sync.Once
	dir, file string
	err       error
}

func TestMain(m *testing.M) {
	// Tests wait for nodes more than for a processor. The flag -parallel, which is read later, has priority.
	if err := flag.Set("test.parallel", strconv.Itoa(max(6, runtime.GOMAXPROCS(0)))); err != nil {
		panic(err)
	}
	http.DefaultClient.Timeout = patience
	code := storetest.Run(m)
	if built.dir != "" {
		_ = os.RemoveAll(built.dir) // temporary files
	}
	os.Exit(code)
}

func build(t testing.TB) string {
	t.Helper()
	built.Do(func() {
		if built.dir, built.err = os.MkdirTemp("", "parley"); built.err != nil { //nolint:usetesting // for all tests
			return
		}
		built.file, built.err = parleytest.Build(built.dir)
	})
	require.NoError(t, built.err)
	return built.file
}

// program returns a command that runs the program in a child process, which ends with the test at the latest.
func program(t testing.TB, args ...string) *exec.Cmd {
	t.Helper()
	return run(t, build(t), args...)
}

// run is program for another program.
func run(t testing.TB, program string, args ...string) *exec.Cmd {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) } // so that it removes its temporary files
	cmd.WaitDelay = 10 * time.Second
	return cmd
}

func adminAt(url string) *admin.Client { return &admin.Client{URL: url} }

// The shell receives the exit code, and separate outputs.
func TestExitCodeAndOutputReachTheShell(t *testing.T) {
	for args, want := range map[string]int{
		"version": exitDone,
		"token --user alice --secret-file /no/such": exitFailed,
		"tokn": exitUsage,
	} {
		cmd := program(t, strings.Fields(args)...)
		var errs bytes.Buffer
		cmd.Stderr = &errs
		out, err := output(t, cmd)
		if err != nil {
			require.ErrorAs(t, err, new(*exec.ExitError))
		}
		require.Equal(t, want, cmd.ProcessState.ExitCode(), &errs)
		require.Equal(t, want == exitDone, strings.HasPrefix(out, "parley "))
		require.Equal(t, want != exitDone, strings.HasPrefix(errs.String(), "parley: "))
	}
}
