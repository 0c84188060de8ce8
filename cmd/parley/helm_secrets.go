package main

import (
	"fmt"
	"net"
	"os"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/quickstart"
	"github.com/parley-chat/parley/region/event"
)

func newHelmSecrets() *cobra.Command {
	var region quickstart.Region
	var accountDir string
	c := &cobra.Command{
		Use:     "helm-secrets",
		Short:   "Create a region's missing Kubernetes Secrets, for the Helm chart's quickstart",
		Example: "  parley helm-secrets --region us-east --node us-east-1 --secret us-east --account DIR",
		Hidden:  true,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := event.CheckRegion(region.Name); err != nil {
				return usagef("--region: %w", err)
			}
			host, port := os.Getenv("KUBERNETES_SERVICE_HOST"), os.Getenv("KUBERNETES_SERVICE_PORT")
			if host == "" || port == "" {
				return usagef("KUBERNETES_SERVICE_HOST or KUBERNETES_SERVICE_PORT is missing: run this in a pod")
			}

			namespace, err := quickstart.OpenNamespace(net.JoinHostPort(host, port), accountDir)
			if err != nil {
				return fmt.Errorf("--account: %w", err)
			}
			isCreated, err := namespace.CreateSecrets(cmd.Context(), region)
			if err != nil {
				return err
			}

			if isCreated {
				return printf(cmd, "created the Secret %s\n", region.Secret)
			}
			return printf(cmd, "the Secret %s already exists\n", region.Secret)
		},
	}

	f := c.Flags()
	f.StringVar(&region.Name, "region", "", "`REGION` of the nodes")
	f.StringSliceVar(&region.Nodes, "node", nil, "`NAME` of a node; repeatable")
	f.StringVar(&region.Secret, "secret", "", "`NAME` of the region's Secret")
	f.StringVar(&accountDir, "account", "", "`DIR` with the service account's token, namespace and ca.crt")
	requireFlags(c, "region", "node", "secret", "account")
	return c
}
