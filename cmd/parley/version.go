package main

import (
	"runtime"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/node"
)

func newVersion() *cobra.Command {
	return &cobra.Command{
		Use:     "version",
		Short:   "Print the version",
		Example: `  parley version`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return printf(cmd, "parley %s, %s %s/%s\n", node.Version(), runtime.Version(), runtime.GOOS, runtime.GOARCH)
		},
	}
}
