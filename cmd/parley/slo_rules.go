package main

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo/slorules"
)

func newSLORules() *cobra.Command {
	var (
		file, alertmanager string
		cfg                slorules.Config
	)
	c := &cobra.Command{
		Use:   "rules",
		Short: "Generate alert rules for Prometheus and Alertmanager",
		Long: `Generate Prometheus recording rules and alerts, for error budgets that burn too fast and for nodes,
shards and links that need attention. docs/alerts.md explains each alert. Prometheus must retain data
for at least the longest objective window.

With --alertmanager, also write routes and inhibition rules to add to alertmanager.yml, so that a fault
sends one page, which names its cause. Install both outputs together.`,
		Example: `  parley slo rules > /etc/prometheus/parley.rules.yml
  parley slo rules --alertmanager parley.alertmanager.yml --receiver on-call > parley.rules.yml
  parley slo rules --shorten 60 > trial.rules.yml             # an hour becomes a minute, to test alerts`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cfg.Shorten < 1 || cfg.Shorten > 60 {
				return usagef("--shorten %d: want 1 to 60", cfg.Shorten)
			}
			if (alertmanager == "") != (cfg.Receiver == "") {
				return usagef("--alertmanager and --receiver: want both, or neither")
			}
			o, err := config.LoadObjectives(file)
			if err != nil {
				return err
			}
			cfg.Objectives = o
			if alertmanager != "" {
				if err := writeAlertmanagerRules(alertmanager, cfg); err != nil {
					return fmt.Errorf("--alertmanager: %w", err)
				}
			}
			if err := slorules.Write(cmd.OutOrStdout(), cfg); err != nil {
				return err
			}
			if len(o.Regions()) == 0 {
				return nil
			}
			notef(cmd, "Cross-region latency alerts cover only %s. To cover other regions, add their delays to a copy "+
				"of the objectives: see parley slo objectives", strings.Join(o.Regions(), ", "))
			return nil
		},
	}
	addObjectivesFlag(c, &file)
	c.Flags().IntVar(&cfg.Shorten, "shorten", 1, "divide all durations by this factor, to test alerts")
	c.Flags().StringVar(&alertmanager, "alertmanager", "", "also write rules for Alertmanager to this `file`")
	c.Flags().StringVar(&cfg.Receiver, "receiver", "", "`name` of the receiver in alertmanager.yml that gets the pages")
	return c
}

// writeAlertmanagerRules writes the rules for Alertmanager to a file. It replaces only a file that it wrote itself,
// because the path of the user's own alertmanager.yml is an easy mistake.
func writeAlertmanagerRules(file string, cfg slorules.Config) error {
	var text bytes.Buffer
	if err := slorules.WriteAlertmanager(&text, cfg); err != nil {
		return err
	}
	old, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if len(old) > 0 && !slorules.IsAlertmanagerFile(old) {
		return fmt.Errorf("%s has other settings: want a new file, such as parley.alertmanager.yml", file)
	}
	return os.WriteFile(file, text.Bytes(), 0o644) //nolint:gosec // it has no secrets
}

func newSLODashboard() *cobra.Command {
	return &cobra.Command{
		Use:   "dashboard",
		Short: "Generate a Grafana dashboard",
		Long: `Generate a Grafana dashboard as JSON to import. It shows the nodes' metrics, and the error budgets from
the rules that "parley slo rules" generates.`,
		Example: "  parley slo dashboard > parley.json",
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return slorules.Dashboard(cmd.OutOrStdout()) },
	}
}
