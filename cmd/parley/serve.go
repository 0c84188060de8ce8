package main

import (
	"errors"
	"os"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/node"
	"github.com/parley-chat/parley/internal/server/restart"
	"github.com/parley-chat/parley/internal/server/systemd"
)

func newServe() *cobra.Command {
	var (
		file       string
		clockSteps bool
		isCheck    bool
		opts       node.ServeOptions
	)
	c := &cobra.Command{
		Use:   "serve --config FILE",
		Short: "Run a node",
		Long: `Run one node of a region. It serves clients as soon as the region's commit log has a leader. The
voters in log.voters bootstrap the commit log together, so the first start waits for all of them.

With built-in accounts, the node prints a link that creates the first administrator, until there is
one.

On SIGHUP, the node reloads its configuration and all the files it names, without disconnecting
clients. Links, token keys, auth.leeway and certificates take effect immediately; limits apply to
new connections. The node logs any changed settings that need a restart. If anything is invalid, it
keeps the running configuration and logs the reason. Renewed certificate files need no signal: the
node uses them within 10 s.

The node logs to standard error. On Ctrl-C or SIGTERM, it sends its clients to other nodes and exits.`,
		Example: `  parley config check parley.yaml
  parley serve --config parley.yaml`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if opts.Recovery.Backup != "" && !opts.Recovery.Requested {
				return usagef("--backup requires --recover")
			}
			if opts.Recovery.AllowEmptyShards && !opts.Recovery.Requested {
				return usagef("--allow-empty-shards requires --recover")
			}
			if len(opts.Recovery.LostVoters) > 0 && !opts.Recovery.Requested {
				return usagef("--lost-voters requires --recover")
			}
			opts.Load = func() (*config.Config, error) { return config.Load(file, os.Environ()) }
			nextEnviron := config.NextEnviron(os.Environ())
			opts.LoadNext = func() (*config.Config, error) { return config.Load(file, nextEnviron()) }
			if isCheck {
				_, err := opts.LoadNext()
				return err
			}
			launcher := restart.NewLauncher(restartArgs(file, opts.Verbose, clockSteps), opts.Recovery.Requested)
			opts.CheckBinary = launcher.Check
			opts.Stdout, opts.Stderr = cmd.OutOrStdout(), cmd.ErrOrStderr()
			opts.LogsToJournal = systemd.IsJournal(streamOf(opts.Stderr).file)
			opts.StderrQueue = streamOf(opts.Stderr).Queue
			if systemd.IsJournal(streamOf(opts.Stdout).file) {
				opts.Stdout = systemd.Informational(opts.Stdout)
			}
			if clockSteps {
				opts.ClockSteps = cmd.InOrStdin()
			}
			cfg, err := opts.Load()
			if err != nil {
				return err
			}
			err = node.Serve(cmd.Context(), cfg, opts)
			if errors.Is(err, node.ErrRestart) {
				return launcher.Launch(func() { handOverOutput(cmd) })
			}
			if err != nil && cfg.Log.Format == config.LogJSON {
				return &loggedError{err}
			}
			return err
		},
	}
	f := c.Flags()
	f.StringVar(&file, "config", "", "the node's configuration `FILE`")
	f.BoolVar(&opts.Verbose, "verbose", false, "log at debug level, regardless of log.level")
	f.BoolVar(&opts.Recovery.Requested, "recover", false,
		"recover the region from this node's data; use only if the other voters are permanently lost")
	f.StringVar(&opts.Recovery.Backup, "backup", "",
		"with --recover: restore the backup at `ADDRESS` (a directory or s3://bucket/prefix), or the latest one there")
	f.BoolVar(&opts.Recovery.AllowEmptyShards, "allow-empty-shards", false,
		"with --recover: start a shard empty if no surviving voter has it and there is no backup")
	f.StringSliceVar(&opts.Recovery.LostVoters, "lost-voters", nil,
		"with --recover and log.replicas: the `NODES` whose data is gone, separated by commas")
	f.BoolVar(&clockSteps, "clock-steps", false, "step the node's clock by each duration on standard input, for drills")
	f.BoolVar(&isCheck, restart.CheckFlag, false, "only read the configuration, for a node that is about to restart")
	requireFlags(c, "config")
	if err := errors.Join(f.MarkHidden("clock-steps"), f.MarkHidden(restart.CheckFlag)); err != nil {
		panic(err) // the flags exist
	}
	return c
}

// restartArgs returns the arguments of a node's next process: its own, without the recovery flags.
func restartArgs(file string, verbose, clockSteps bool) []string {
	args := []string{"serve", "--config", file}
	if verbose {
		args = append(args, "--verbose")
	}
	if clockSteps {
		args = append(args, "--clock-steps")
	}
	return args
}
