package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/bugreport"
	"github.com/parley-chat/parley/internal/text/escape"
)

func newDebug() *cobra.Command {
	var api admin.Client
	var req admin.DebugRequest
	var out string
	c := &cobra.Command{
		Use:   "debug",
		Short: "Save an archive for a bug report",
		Long: `Save a tar.gz archive for a bug report. It has the status, version, configuration, metrics, goroutines,
and CPU and heap profiles of every node in the region. One node collects them from the others, even if
the region has no leader. This needs a credential with full access.

The archive has no message text, usernames, room names, secrets or logs. It does have the names and
addresses of your nodes. Only you can read the file.

Anything that can't be captured is listed in the archive and as a warning, and the exit status is
still 0. The command fails only if it gets nothing. On Ctrl-C, it saves what it has.`,
		Example: `  parley debug
  parley debug --node us-east-2 --duration 2m --out slow.tar.gz
  kubectl exec us-east-1 -- parley debug --out - > debug.tar.gz`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := req.Check(); err != nil {
				return &usageError{err}
			}
			if out == "-" {
				if terminalOf(cmd.OutOrStdout()) != nil {
					return usagef("--out: standard output is a terminal: want a file or a pipe, and kubectl without -t")
				}
				return captureDebug(cmd, unescaped(cmd.OutOrStdout()), &api, req)
			}
			if out == "" {
				out = "parley-debug-" + time.Now().UTC().Format("20060102T150405Z") + ".tar.gz"
			}
			file, err := os.OpenFile(out, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
			if err != nil {
				return fmt.Errorf("--out: %w", err)
			}
			if err := errors.Join(captureDebug(cmd, file, &api, req), file.Close()); err != nil {
				return errors.Join(err, os.Remove(out))
			}
			return printf(cmd, "saved: %s\n", out)
		},
	}
	addAdminFlag(c.Flags(), &api)
	c.Flags().StringVar(&out, "out", "",
		"`FILE` to create, or - for standard output (default parley-debug-TIME.tar.gz)")
	c.Flags().DurationVar(&req.Duration, "duration", 30*time.Second, "length of the CPU profile, up to 5m; 0s skips it")
	c.Flags().StringSliceVar(&req.Nodes, "node", nil, "capture only these `NODES`, separated by commas")
	return c
}

// captureDebug writes the archive, and warns about what it lacks.
func captureDebug(cmd *cobra.Command, out io.Writer, api *admin.Client, req admin.DebugRequest) error {
	notef(cmd, "capturing for %v", req.Duration)
	gaps, err := bugreport.Write(cmd.Context(), out, api, req)
	if err != nil {
		return err
	}
	for _, gap := range gaps {
		warnf(cmd, "missing: %s", escape.Line(gap.What+": "+gap.Why))
	}
	return nil
}
