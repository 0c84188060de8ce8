package main

import (
	"os"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/node"
)

func newConfig() *cobra.Command {
	c := &cobra.Command{
		Use:     "config",
		Short:   "Check a node's configuration",
		Example: "  parley config check parley.yaml",
		Args:    cobra.NoArgs,
	}
	c.AddCommand(newConfigCheck())
	return c
}

func newConfigCheck() *cobra.Command {
	skip, quiet := false, false
	c := &cobra.Command{
		Use:   "check FILE",
		Short: "Validate a configuration and print the effective settings",
		Long: `Validate a node's configuration and the files it names, and print the effective settings, including
defaults and environment variables. Each error is printed on its own line.

A setting's environment variable follows its path: PARLEY_LIMITS_SENDS_PER_SECOND sets
limits.sends_per_second. Lists of names and addresses are comma-separated; links, export and
auth.keys are YAML.`,
		Example: `  parley config check parley.yaml
  PARLEY_LIMITS_SENDS_PER_SECOND=1000 parley config check parley.yaml
  parley config check --skip-files parley.yaml   # for a file written for another machine`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			c, err := config.Load(args[0], os.Environ())
			if err != nil {
				return err
			}
			if !skip {
				if err := node.CheckFiles(c); err != nil {
					return err
				}
			}
			if quiet {
				return nil
			}
			text, err := c.YAML()
			if err != nil {
				return err
			}
			_, err = cmd.OutOrStdout().Write(text)
			return err
		},
	}
	c.Flags().BoolVar(&skip, "skip-files", false, "do not read the files that the configuration names")
	c.Flags().BoolVar(&quiet, "quiet", false, "print only errors")
	return c
}
