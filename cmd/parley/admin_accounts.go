package main

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/text/escape"
)

func newSetupLink(api *admin.Client) *cobra.Command {
	return &cobra.Command{
		Use:   "setup-link",
		Short: "Print a link that creates the first administrator",
		Long: `Print a one-time link that creates the first administrator. It expires after 24 hours, and replaces
the link that this node printed before. The command fails if there is an administrator. With
edge.tls.acme, it warns while the node has no certificate.`,
		Example: `  parley admin setup-link`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			link, err := api.SetupLink(cmd.Context())
			if err != nil {
				return err
			}
			if link.Warning != "" {
				warnf(cmd, "%s", escape.Line(link.Warning))
			}
			return printf(cmd, "%s\n", link.URL)
		},
	}
}

func newResetLink(api *admin.Client) *cobra.Command {
	var user string
	c := &cobra.Command{
		Use:   "reset-link --user USER",
		Short: "Print a link with which a user regains their account",
		Long: `Print a one-time link with which a user sets a new password or passkey. It expires after 24 hours.
Using it removes their password, passkeys and email address, and signs out all their devices.

Whoever opens the link gets the account, so make sure who is asking, and send it privately.`,
		Example: `  parley admin reset-link --user bob`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			link, err := api.ResetLink(cmd.Context(), user)
			if err != nil {
				return err
			}
			return printf(cmd, "%s\n", link.URL)
		},
	}
	c.Flags().StringVar(&user, "user", "", "`USER` who has lost access")
	requireFlags(c, "user")
	return c
}

func newAdministrators(api *admin.Client) *cobra.Command {
	return &cobra.Command{
		Use:     "administrators",
		Short:   "List the administrators",
		Long:    `List the users with the administrator role, one per line.`,
		Example: `  parley admin administrators`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			r, err := api.Administrators(cmd.Context())
			if err != nil || len(r.Users) == 0 {
				return err
			}
			return printf(cmd, "%s\n", strings.Join(r.Users, "\n"))
		},
	}
}

func newPromote(api *admin.Client) *cobra.Command {
	return newAccountCommand("promote", api.Promote, &cobra.Command{
		Short: "Make a user an administrator",
		Long: `Make a user an administrator, in all regions. They must have signed in before, by any method.
Deactivating them ends the role.`,
	})
}

func newDemote(api *admin.Client) *cobra.Command {
	return newAccountCommand("demote", api.Demote, &cobra.Command{
		Short: "Remove a user's administrator role",
		Long:  `Remove a user's administrator role, in all regions. Unreachable regions catch up when they are back.`,
	})
}

func newSendReset(api *admin.Client) *cobra.Command {
	var user string
	c := &cobra.Command{
		Use:   "send-reset --user USER",
		Short: "Email a user a link to reset their password",
		Long: `Email a reset link to a user's confirmed address. It is valid for an hour. For a user without one,
see "parley admin reset-link". Run this against any node in any region.`,
		Example: `  parley admin send-reset --user bob`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := api.SendReset(cmd.Context(), user); err != nil {
				return err
			}
			return printf(cmd, "reset link sent: %s\n", user)
		},
	}

	c.Flags().StringVar(&user, "user", "", "`USER` to send the link to")
	requireFlags(c, "user")
	return c
}
