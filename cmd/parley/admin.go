package main

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parley-chat/parley/internal/server/admin"
)

func newAdmin() *cobra.Command {
	api := &admin.Client{}
	c := &cobra.Command{
		Use:   "admin",
		Short: "Inspect and manage running nodes",
		Long: `Inspect and manage running nodes.

A node on another machine requires a credential from its admin.credentials_file or
admin.read_credentials_file. Every command with an --admin flag reads the credential from the
PARLEY_CREDENTIAL environment variable, or from the file that PARLEY_CREDENTIAL_FILE names.`,
		Example: `  parley admin locate --user bob
  parley admin voters --admin http://127.0.0.1:9081
  parley admin wan --from us-east --to eu-west --cut`,
		Args: cobra.NoArgs,
	}
	addAdminFlag(c.PersistentFlags(), api)
	c.AddCommand(
		newAdministrators(api),
		newArchiveRoom(api),
		newAudit(api),
		newBackup(api),
		newBan(api),
		newBans(api),
		newBind(api),
		newBots(api),
		newDeactivate(api),
		newDefaultRooms(api),
		newDeleteMessage(api),
		newDeleteRoom(api),
		newDemote(api),
		newDisconnect(api),
		newErase(api),
		newExport(api),
		newFailover(api),
		newFinalizeUpgrade(api),
		newImport(api),
		newLocate(api),
		newMembers(api),
		newPromote(api),
		newReactivate(api),
		newRegions(api),
		newRehome(api),
		newRemoveRegion(api),
		newReports(api),
		newResetLink(api),
		newResolveReport(api),
		newRestart(api),
		newRetention(api),
		newRevoke(api),
		newRooms(api),
		newSendReset(api),
		newSetRetention(api),
		newSetRole(api),
		newSetupLink(api),
		newUnarchiveRoom(api),
		newUnban(api),
		newUnbind(api),
		newUsers(api),
		newVoters(api),
		newWAN(api),
		newWhere(api),
	)
	for _, command := range c.Commands() {
		resolveUserFlag(command, api)
	}
	return c
}

// resolveUserFlag completes a command that has --user. If the node matches the name to a username that differs only in
// case, the command says so, and continues with that user.
func resolveUserFlag(c *cobra.Command, api *admin.Client) {
	flag := c.Flags().Lookup("user")
	if flag == nil {
		return
	}
	c.Flags().BoolVar(&api.IsExact, "exact", false, "don't match --user to a username in another case")
	c.PreRun = func(cmd *cobra.Command, _ []string) {
		api.OnResolved = func(user string) {
			notef(cmd, "note: no user is named %s, so this applies to %s", flag.Value, user)
			_ = flag.Value.Set(user) // a string can't fail
		}
	}
}

// addAdminFlag adds the flag that selects the node for api.
func addAdminFlag(flags *pflag.FlagSet, api *admin.Client) {
	flags.StringVar(&api.URL, "admin", admin.DefaultURL, "`URL` of a node's admin listener")
}
