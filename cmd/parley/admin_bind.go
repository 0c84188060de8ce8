package main

import (
	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
)

func newBind(api *admin.Client) *cobra.Command {
	var req admin.BindRequest
	c := &cobra.Command{
		Use:   "bind --user USER --subject ID",
		Short: "Bind an account to a single sign-on identity",
		Long: `Bind an account to a single sign-on identity, in all regions. That person then signs in as USER,
whatever their name at the provider. USER can be an existing account or a new name. If the account
was bound to someone else, its tokens are revoked, as by "parley admin revoke".

When a sign-in is rejected, the person's ID appears on the error page and in the node's logs.

Run this against any node in any region. Unreachable regions catch up when they are back.`,
		Example: `  parley admin bind --user alice.nguyen --subject 00u1a2b3c4`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			r, err := api.Bind(cmd.Context(), req)
			if err != nil {
				return err
			}
			note := ""
			switch {
			case r.IsNew:
				note = " (a new account)"
			case r.Replaced:
				note = " (was bound to someone else: tokens revoked)"
			}
			warnPending(cmd, r.Pending)
			noteRemains(cmd, req.User, r.Remains)
			return printf(cmd, "bound: %s to %q at %s%s\n", req.User, req.Subject, r.Issuer, note)
		},
	}
	c.Flags().StringVar(&req.User, "user", "", "`USER` that the person signs in as")
	c.Flags().StringVar(&req.Subject, "subject", "", "the person's `ID` at the provider")
	requireFlags(c, "user", "subject")
	return c
}

func newUnbind(api *admin.Client) *cobra.Command {
	var req admin.UnbindRequest
	c := &cobra.Command{
		Use:   "unbind (--user USER | --issuer URL)",
		Short: "Unbind accounts from their single sign-on identities",
		Long: `Unbind an account from its single sign-on identity, in all regions. If you know who should have the
account, use "parley admin bind" instead. To let people claim unbound accounts by their usernames,
run "parley admin match-names".

--user also revokes the user's tokens. --issuer unbinds all accounts of a provider that you have
replaced, and keeps their sessions open.

Run this against any node in any region. Unreachable regions catch up when they are back.`,
		Example: `  parley admin unbind --user alice
  parley admin unbind --issuer https://old.example.net`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			r, err := api.Unbind(cmd.Context(), req)
			if err != nil {
				return err
			}
			warnPending(cmd, r.Pending)
			noteRemains(cmd, req.User, r.Remains)
			return printf(cmd, "accounts unbound: %d\n", r.Accounts)
		},
	}
	c.Flags().StringVar(&req.User, "user", "", "`USER` to unbind")
	c.Flags().StringVar(&req.Issuer, "issuer", "", "`URL` of the provider whose accounts to unbind")
	c.MarkFlagsOneRequired("user", "issuer")
	c.MarkFlagsMutuallyExclusive("user", "issuer")
	return c
}

func newMatchNames(api *admin.Client) *cobra.Command {
	var days int
	c := &cobra.Command{
		Use:   "match-names --days DAYS",
		Short: "Let single sign-on claim existing accounts by username, for a while",
		Long: `Let each person at the single sign-on provider claim the unbound account that has exactly their
username, in all regions. Use this when you move to single sign-on or change providers, and only if
people can't choose their names at the provider. "parley status" shows when the period ends.

Run this against any node in any region. Unreachable regions catch up when they are back.`,
		Example: `  parley admin match-names --days 14
  parley admin match-names --days 0`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			r, err := api.MatchNames(cmd.Context(), days)
			if err != nil {
				return err
			}
			if r.Until.IsZero() {
				return printf(cmd, "stopped matching names at %s\n", r.Issuer)
			}
			return printf(cmd, "matching names at %s until %s\n", r.Issuer, r.Until.Format("2006-01-02 15:04 MST"))
		},
	}
	c.Flags().IntVar(&days, "days", 0, "for how many `DAYS` from now, up to 90, or 0 to stop")
	requireFlags(c, "days")
	return c
}

// warnPending names the regions in which revoked sessions may still be open.
func warnPending(cmd *cobra.Command, pending []admin.PendingRegion) {
	for _, p := range pending {
		warnf(cmd, "the revocation is pending in %s: %s", p.Region, p.Why)
	}
}
