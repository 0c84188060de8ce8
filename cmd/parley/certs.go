package main

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/certs"
	"github.com/parley-chat/parley/region/event"
)

func newCerts() *cobra.Command {
	var (
		dir, region, role string
		nodes             []string
	)
	c := &cobra.Command{
		Use:   "certs --out DIR --region REGION --node NAME [--node NAME ...]",
		Short: "Create or renew the certificates that nodes use with each other",
		Long: `Create or renew the certificates that nodes use with each other (peer.tls). To set up new nodes, use
parley init, which creates their certificates too.

Each node gets DIR/NAME.pem and DIR/NAME.key, which replace existing files. They are signed by the
certificate authority in DIR/ca.pem and DIR/ca.key, which is created if it doesn't exist.

A certificate is valid for 5 years. It names the node, its region and its role, but not its address. With
--role edge, the node can serve clients but never vote. Without --region, the certificate is valid for
any region and role.

Each node needs ca.pem and its own two files. Keep ca.key off the nodes: it can sign a certificate
for any node.`,
		Example: `  parley certs --out certs --region us-east --node us-east-1 --node us-east-2
  parley certs --out certs --region us-east --node us-east-4 --role edge
  parley certs --out certs --region eu-west --node eu-west-1    # another region, signed by the same authority`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			for _, node := range nodes {
				if err := certs.CheckNode(node); err != nil {
					return usagef("--node: %w", err)
				}
			}
			if region != "" {
				if err := event.CheckRegion(region); err != nil {
					return usagef("--region: %w", err)
				}
			} else if cmd.Flags().Changed("role") {
				return usagef("--role: want --region with it")
			}
			if err := transport.CheckRole(role); err != nil {
				return usagef("--role: %w", err)
			}
			if err := certs.MakeFor(dir, region, role, nodes...); err != nil {
				return fmt.Errorf("--out: %w", err)
			}
			var text strings.Builder
			for _, node := range nodes {
				at := filepath.Join(dir, node)
				fmt.Fprintf(&text, "%s: %s.pem, %s.key and %s\n", node, at, at, filepath.Join(dir, "ca.pem"))
			}
			_, err := fmt.Fprint(cmd.OutOrStdout(), text.String())
			return err
		},
	}
	f := c.Flags()
	f.StringVar(&dir, "out", "", "`DIR` for the files")
	f.StringVar(&region, "region", "", "`REGION` of the nodes")
	f.StringVar(&role, "role", transport.RoleVoter, "`ROLE` of the nodes: voter or edge")
	f.StringSliceVar(&nodes, "node", nil, "`NAME` of a node, as in its configuration; repeatable")
	requireFlags(c, "out", "node")
	return c
}
