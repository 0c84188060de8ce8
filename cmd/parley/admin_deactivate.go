package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
)

func newDeactivate(api *admin.Client) *cobra.Command {
	var keepsLinks bool
	deactivate := func(ctx context.Context, user string) (admin.AccountResult, error) {
		if keepsLinks {
			return api.DeactivateKeepingInvitations(ctx, user)
		}
		return api.Deactivate(ctx, user)
	}

	c := newAccountCommand("deactivate", deactivate, &cobra.Command{
		Short: "Lock a user out and revoke everything they set up",
		Long: `Lock a user out of all regions until you run "parley admin reactivate". This closes their sessions
and revokes their tokens, bots, webhooks, push subscriptions, email digests and invitations. Each
room of which they are the only owner passes to its longest-standing active member. Their messages
and memberships remain. The invite links that they joined rooms with are revoked too, so that they
can't return under another name.

Run this against any node in any region. The command lists unreachable regions, which catch up when
they are back.`,
	})
	c.Flags().BoolVar(&keepsLinks, "keep-link", false, "keep the invite links that the user joined with")
	return c
}

func newReactivate(api *admin.Client) *cobra.Command {
	return newAccountCommand("reactivate", api.Reactivate, &cobra.Command{
		Short: "Let a deactivated user sign in again",
		Long: `Let a deactivated user sign in again, with a new token or through single sign-on. They are still a
member of their conversations. Their previous tokens, bots, push subscriptions, digests, invitations
and room ownership are not restored.

Run this against any node in any region.`,
	})
}

// newAccountCommand completes the command for an action on a user, such as deactivate.
func newAccountCommand(
	action string, apply func(context.Context, string) (admin.AccountResult, error), c *cobra.Command,
) *cobra.Command {
	var user string
	c.Use, c.Example, c.Args = action+" --user USER", "  parley admin "+action+" --user bob", cobra.NoArgs

	c.RunE = func(cmd *cobra.Command, _ []string) error {
		r, err := apply(cmd.Context(), user)
		if err != nil {
			return err
		}

		if r.Unknown {
			warnUnknownUser(cmd, user)
		} else if r.Unchanged {
			warnf(cmd, "user %s was not deactivated", user)
		}

		lines := []string{action + "d: " + user}
		for _, p := range r.Pending {
			lines = append(lines, fmt.Sprintf("pending in %s: %s", p.Region, p.Why))
		}
		return printf(cmd, "%s\n", strings.Join(lines, "\n"))
	}

	c.Flags().StringVar(&user, "user", "", "`USER` to "+action)
	requireFlags(c, "user")
	return c
}

func warnUnknownUser(cmd *cobra.Command, user string) {
	warnf(cmd, "user %s has never signed in to any region: check the name", user)
}
