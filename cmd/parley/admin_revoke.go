package main

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
)

func newRevoke(api *admin.Client) *cobra.Command {
	var req admin.RevokeRequest
	c := &cobra.Command{
		Use:   "revoke (--user USER | --token-id ID)",
		Short: "Revoke a user's tokens and close their sessions",
		Long: `Revoke all tokens issued to a user so far, and close the sessions that use them, in all regions.
Tokens issued after the command returns are valid. The user's push subscriptions, email digests,
invite links and one-time links end too, and their bots are suspended until the user gives them new
tokens. The command lists what remains, such as a password: see "parley admin reset-link".

With --token-id, revoke only the token with that ID (jti) and its push subscriptions. --user is not
needed in that case.

If the user has never signed in, the command prints a warning and still revokes their tokens. A token
without an issue time (iat) always counts as revoked, so the user's new tokens must have one.

Run this against any node in any region. The command lists the regions in which sessions may still
be open, because they are unreachable or split. They catch up when they are back.`,
		Example: `  parley admin revoke --user bob
  parley admin revoke --token-id 5f0c2b9e`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			r, err := api.Revoke(cmd.Context(), req)
			if err != nil {
				return err
			}
			if r.Unknown {
				warnUnknownUser(cmd, req.User)
			}
			noteRemains(cmd, req.User, r.Remains)
			return printRevocation(cmd, req, r)
		},
	}
	c.Flags().StringVar(&req.User, "user", "", "`USER` whose tokens to revoke")
	c.Flags().StringVar(&req.TokenID, "token-id", "", "`ID` (jti) of a single token to revoke")
	c.MarkFlagsOneRequired("user", "token-id")
	return c
}

// noteRemains says what a revocation has left of a user's access. r may be nil.
func noteRemains(cmd *cobra.Command, user string, r *admin.Remains) {
	if r == nil {
		return
	}

	if len(r.SuspendedBots) > 0 {
		notef(cmd, "note: these bots are suspended, and keep their rooms until %s gives them new tokens: %s",
			user, strings.Join(r.SuspendedBots, ", "))
	}

	var credentials []string
	if r.HasPassword {
		credentials = append(credentials, "password")
	}
	if r.Passkeys > 0 {
		credentials = append(credentials, fmt.Sprintf("passkeys (%d)", r.Passkeys))
	}
	if r.HasEmail {
		credentials = append(credentials, "recovery email")
	}
	if len(credentials) > 0 {
		notef(cmd, "note: these still give access to %s's account: %s. To replace them, run parley admin reset-link",
			user, strings.Join(credentials, ", "))
	}

	if r.IsAdministrator {
		notef(cmd, "note: %s is still an administrator. To see what they did, run parley admin audit", user)
	}
}

// printRevocation prints what was revoked.
func printRevocation(cmd *cobra.Command, req admin.RevokeRequest, r admin.RevokeResult) error {
	text := fmt.Sprintf("revoked: the token %s\n", req.TokenID)
	if req.TokenID == "" {
		text = fmt.Sprintf("revoked: all tokens of %s issued up to %s UTC\n", req.User, r.Upto.Format(time.DateTime))
	}

	for _, p := range r.Pending {
		text += fmt.Sprintf("pending in %s: %s. The region will revoke them once it is reachable\n", p.Region, p.Why)
	}
	return printf(cmd, "%s", text)
}
