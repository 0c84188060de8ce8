package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/restart"
	"github.com/parley-chat/parley/internal/server/tuning"
	"github.com/parley-chat/parley/internal/server/version"
	"github.com/parley-chat/parley/internal/text/escape"
)

// Exit codes.
const (
	exitDone   = 0
	exitFailed = 1
	exitUsage  = 2
)

func newRoot() *cobra.Command {
	root := &cobra.Command{
		Use:   "parley",
		Short: "A multi-region chat service",
		Long: `Parley is a multi-region chat service. Clients connect to the nearest region and can message users
in any region.`,
		Example: `  parley dev                                       # run three regions on this machine
  parley init                                      # set up a node of your own
  parley token --secret-file secret --user alice   # create a sign-in token for alice
  parley help token                                # show a command's help and examples`,
		Version: version.String(),
	}

	root.AddCommand(
		newAdmin(),
		newBackupGroup(),
		newBench(),
		newDrill(),
		newCerts(),
		newChat(),
		newConfig(),
		newDebug(),
		newDev(),
		newGeoDNS(),
		newHelmSecrets(),
		newInit(),
		newKeyring(),
		newProbe(),
		newPushKey(),
		newServe(),
		newSLO(),
		newStatus(),
		newStore(),
		newToken(),
		newVersion(),
	)
	return root
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // so that a second signal exits immediately

	root := newRoot()
	if c, _, err := root.Find(os.Args[1:]); err == nil {
		switch c.Name() { // not in the commands, because tests run those in their own process
		case "serve":
			tuning.ForServe()
			queueStdout(root)
			queueStderr(root)
		case "dev":
			tuning.ForDev()
			queueStderr(root)
		}
	}

	os.Exit(execute(ctx, root))
}

// execute runs the command in the command line, and returns the exit code.
func execute(ctx context.Context, root *cobra.Command) int {
	root.SilenceErrors, root.SilenceUsage = true, true
	root.SetFlagErrorFunc(flagError)
	prepare(root)

	root.SetOut(&escape.Writer{To: root.OutOrStdout()})
	root.SetErr(&escape.Writer{To: root.ErrOrStderr()})
	defer flushOutput(root)

	cmd, err := root.ExecuteContextC(ctx)
	if err == nil {
		return exitDone
	}
	if errors.Is(err, restart.ErrExit) {
		return restart.ExitStatus
	}
	if errors.As(err, new(*loggedError)) {
		return exitFailed
	}

	fmt.Fprintf(cmd.ErrOrStderr(), "parley: %v\n", err)
	var failed *failure
	if errors.As(err, &failed) {
		return exitFailed
	}
	fmt.Fprintf(cmd.ErrOrStderr(), "Run '%s --help' for usage.\n", cmd.CommandPath())
	return exitUsage
}

// failure is an error of a command that ran. All other errors concern the command line.
type failure struct{ error }

func (f *failure) Unwrap() error { return f.error }

// loggedError is a failure that the command has logged, in a format that a plain line would break.
type loggedError struct{ error }

// usageError is the error for an invalid command line.
type usageError struct{ error }

func usagef(format string, args ...any) error {
	return &usageError{fmt.Errorf(format, args...)}
}

// prepare makes c and its subcommands distinguish failures from usage errors.
func prepare(c *cobra.Command) {
	for _, sub := range c.Commands() {
		prepare(sub)
	}

	run := c.RunE
	switch {
	case run != nil:
		c.RunE = func(cmd *cobra.Command, args []string) error {
			err := run(cmd, args)
			var usage *usageError
			if err == nil || errors.As(err, &usage) || errors.Is(err, admin.ErrInvalidURL) {
				return err
			}
			return &failure{err}
		}
	case c.HasParent() && c.HasSubCommands():
		// Otherwise cobra would show the help for an unknown subcommand, and report success.
		c.RunE = func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return cmd.Help()
			}
			return usagef("unknown command %q for %q", args[0], cmd.CommandPath())
		}
	}
}

// flagError adds an example of a valid value to the error about a flag.
func flagError(_ *cobra.Command, err error) error {
	var bad *pflag.InvalidValueError
	if errors.As(err, &bad) {
		return fmt.Errorf("%w: want something like %s", err, bad.GetFlag().DefValue)
	}
	return err
}

// requireFlags makes flags of c required.
func requireFlags(c *cobra.Command, flags ...string) {
	for _, name := range flags {
		if err := c.MarkFlagRequired(name); err != nil {
			panic(err) // c has no such flag
		}
	}
}
