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
	period      periodFlags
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

A date means 00:00 UTC, so a month ends with the first day of the next one. With a date, a time or --until,
objectives are judged over the whole period, even if their window is shorter. Regions keep 35 days.

Use --gate before a deployment. It exits with status 1 if an error budget is exhausted, if there is no
data, if a region does not respond, or if fewer than --min-messages messages were measured.
An objective with too few events to judge does not fail the gate.
"parley probe" generates traffic to measure.`,
		Example: `  parley slo report --out report.html
  parley slo report --since 24h --format md
  parley slo report --since 2026-03-01 --until 2026-04-01 --out march.html
  parley slo report --since 7d --gate > /dev/null && ./deploy`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			cfg, err := o.reportPeriod(time.Now().UTC())
			if err != nil {
				return err
			}
			write, err := writerFor(o.format, o.out, o.out == "" && terminalOf(cmd.OutOrStdout()) != nil)
			if err != nil {
				return err
			}
			cfg.Objectives, err = config.LoadObjectives(o.objectives)
			if err != nil {
				return err
			}
			builder := sloreport.New(cfg)
			if err := o.api.Measurements(cmd.Context(), cfg.From, builder.AddPart); err != nil {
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
	o.period.add(f, "30d")
	f.StringVar(&o.format, "format", "", "html, md or json (default: the extension of --out, or md)")
	f.StringVar(&o.out, "out", "", "write the report to `FILE` (default: standard output)")
	f.BoolVar(&o.gate, "gate", false, "fail if an objective is not met")
	f.Uint64Var(&o.minMessages, "min-messages", 100, "with --gate: fail if fewer messages were measured in total")
	addObjectivesFlag(c, &o.objectives)
	return c
}

// reportPeriod returns the configuration of a report on the period in the flags, without objectives.
func (o *reportOptions) reportPeriod(now time.Time) (sloreport.Config, error) {
	from, to, err := o.period.parse(now)
	if err != nil {
		return sloreport.Config{}, err
	}
	if to.IsZero() || to.After(now) {
		to = now
	}
	if length := to.Sub(from); length < shortestPeriod || length > longestPeriod {
		return sloreport.Config{}, usagef("--since %s: want a time from 1m to 366d before the end of the period, %s",
			o.period.since, to.Format(time.RFC3339))
	}
	return sloreport.Config{From: from, To: to, Now: now, JudgesWholePeriod: !o.period.isRolling()}, nil
}

// addObjectivesFlag adds the flag for the file with the objectives.
func addObjectivesFlag(c *cobra.Command, file *string) {
	c.Flags().StringVar(file, "objectives", "", "objectives `FILE`, like config/slo.yaml (default: built-in)")
}

// writerFor returns the function that writes a report in a format.
func writerFor(format, out string, isTerminal bool) (func(*sloreport.Report, io.Writer) error, error) {
	if format == "" {
		format = strings.TrimPrefix(filepath.Ext(out), ".")
		if format == "" {
			format = "md"
		}
	}

	switch format {
	case "html", "htm":
		return (*sloreport.Report).HTML, nil
	case "md":
		if isTerminal {
			return (*sloreport.Report).AlignedMarkdown, nil
		}
		return (*sloreport.Report).Markdown, nil
	case "json":
		return (*sloreport.Report).JSON, nil
	}
	return nil, usagef("--format %s: want html, md or json", format)
}
