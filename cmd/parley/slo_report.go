package main

import (
	"io"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/slo/sloreport"
)

// reportOptions are the flags of slo report.
type reportOptions struct {
	api         admin.Client
	objectives  string
	since       string
	format      string
	out         string
	gate        bool
	minMessages uint64 // minimum number of messages for the gate
}

func newSLOReport() *cobra.Command {
	var o reportOptions
	c := &cobra.Command{
		Use:   "report",
		Short: "Report delivery latency between regions and the remaining error budget",
		Long: `Report delivery latency between all regions, whether the objectives are met, how much error budget
remains, and what happened in the worst minutes. The command queries one node, which queries the other
regions. The regions record these measurements themselves, so Prometheus is not required.

The html format is a single file that you can share or print. Use md for a pull request or a chat, and
json for scripts.

Use --gate before a deployment. It exits with status 1 if an error budget is exhausted, if there is no
data, if a region does not respond, or if fewer than --min-messages messages were measured.
An objective with too few events to judge does not fail the gate.
"parley probe" generates traffic to measure.`,
		Example: `  parley slo report --out report.html
  parley slo report --since 24h --format md
  parley slo report --since 7d --gate > /dev/null && ./deploy`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			since, err := parseSince(o.since)
			if err != nil {
				return err
			}
			write, err := writerFor(o.format, o.out)
			if err != nil {
				return err
			}
			objectives, err := config.LoadObjectives(o.objectives)
			if err != nil {
				return err
			}
			now := time.Now().UTC()
			builder := sloreport.New(sloreport.Config{Objectives: objectives, From: now.Add(-since), To: now})
			if err := o.api.Measurements(cmd.Context(), now.Add(-since), builder.AddPart); err != nil {
				return err
			}
			r := builder.Report()
			if o.out == "" {
				err = write(r, cmd.OutOrStdout())
			} else {
				err = writeAtomically(o.out, func(out io.Writer) error { return write(r, out) })
			}
			if err == nil && o.gate {
				err = r.CheckGate(o.minMessages)
			}
			return err
		},
	}
	f := c.Flags()
	addAdminFlag(f, &o.api)
	f.StringVar(&o.since, "since", "30d", "period to report on, such as 24h or 7d")
	f.StringVar(&o.format, "format", "", "html, md or json (default: the extension of --out, or md)")
	f.StringVar(&o.out, "out", "", "write the report to `FILE` (default: standard output)")
	f.BoolVar(&o.gate, "gate", false, "fail if an objective is not met")
	f.Uint64Var(&o.minMessages, "min-messages", 100, "with --gate: fail if fewer messages were measured in total")
	addObjectivesFlag(c, &o.objectives)
	return c
}

// addObjectivesFlag adds the flag for the file with the objectives.
func addObjectivesFlag(c *cobra.Command, file *string) {
	c.Flags().StringVar(file, "objectives", "", "objectives `FILE`, like config/slo.yaml (default: built-in)")
}

// parseSince parses a duration, which may be in days or weeks.
func parseSince(text string) (time.Duration, error) {
	const shortest, longest = time.Minute, 366 * 24 * time.Hour
	d, err := config.ParseDuration(text)
	if err != nil || d < shortest || d > longest {
		return 0, usagef("--since %s: want a duration from 1m to 366d, such as 90m, 24h, 7d or 4w", text)
	}
	return d, nil
}

// writerFor returns the function that writes a report in a format.
func writerFor(format, out string) (func(*sloreport.Report, io.Writer) error, error) {
	if format == "" {
		if format = strings.TrimPrefix(filepath.Ext(out), "."); format == "" {
			format = "md"
		}
	}
	switch format {
	case "html", "htm":
		return (*sloreport.Report).HTML, nil
	case "md":
		return (*sloreport.Report).Markdown, nil
	case "json":
		return (*sloreport.Report).JSON, nil
	}
	return nil, usagef("--format %s: want html, md or json", format)
}
