package processtest

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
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

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/internal/test/storetest"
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

// The program's exit codes.
const (
	exitDone   = 0
	exitFailed = 1
	exitUsage  = 2
)

// parley runs the program until it ends. It may be called on any goroutine: if the program cannot start or is killed,
// the result has the code -1, and the reason among its errors.
func parley(t *testing.T, args ...string) result {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	var out, errs bytes.Buffer
	cmd := exec.CommandContext(ctx, build(t), args...)
	cmd.Stdout, cmd.Stderr = &out, &errs
	if err := cmd.Run(); cmd.ProcessState.ExitCode() < 0 {
		fmt.Fprintf(&errs, "parley %q has not exited: %v\n", args, errors.Join(err, ctx.Err()))
	}
	return result{Code: cmd.ProcessState.ExitCode(), Out: out.String(), Errors: errs.String()}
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
