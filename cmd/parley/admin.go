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

On a node's machine, run commands with sudo, or as the user who runs the node. They then find the
node's own credential. Other users and machines need a credential from admin.credentials_file or
admin.read_credentials_file. Every command with an --admin flag reads it from the PARLEY_CREDENTIAL
environment variable, or from the file that PARLEY_CREDENTIAL_FILE names.`,
		Example: `  parley admin locate --user bob
  parley admin voters --admin http://127.0.0.1:9081
  parley admin wan --from us-east --to eu-west --cut`,
		Args: cobra.NoArgs,
	}
	addAdminFlag(c.PersistentFlags(), api)

	for _, group := range adminGroups(api) {
		c.AddGroup(&cobra.Group{ID: group.title, Title: group.title + ":"})
		for _, command := range group.commands {
			command.GroupID = group.title
			addExactFlag(command, api)
			c.AddCommand(command)
		}
	}
	return c
}

// commandGroup is a section of a command's help.
type commandGroup struct {
	title    string
	commands []*cobra.Command
}

// adminGroups returns the subcommands of parley admin.
func adminGroups(api *admin.Client) []commandGroup {
	return []commandGroup{
		{"Users", []*cobra.Command{
			newBots(api),
			newDeactivate(api),
			newDisconnect(api),
			newLocate(api),
			newReactivate(api),
			newRevoke(api),
			newUsers(api),
		}},
		{"Sign-in and administrators", []*cobra.Command{
			newAdministrators(api),
			newBind(api),
			newDemote(api),
			newMatchNames(api),
			newPromote(api),
			newResetLink(api),
			newSendReset(api),
			newSetupLink(api),
			newUnbind(api),
		}},
		{"Rooms", []*cobra.Command{
			newArchiveRoom(api),
			newDefaultRooms(api),
			newDeleteRoom(api),
			newMembers(api),
			newRooms(api),
			newSetRole(api),
			newUnarchiveRoom(api),
		}},
		{"Moderation", []*cobra.Command{
			newAudit(api),
			newBan(api),
			newBans(api),
			newDeleteMessage(api),
			newReports(api),
			newResolveReport(api),
			newUnban(api),
		}},
		{"Data", []*cobra.Command{
			newBackup(api),
			newDropReplicas(api),
			newErase(api),
			newExport(api),
			newImport(api),
			newRetention(api),
			newSetRetention(api),
			newWhere(api),
		}},
		{"Nodes and regions", []*cobra.Command{
			newAdoptDatabase(api),
			newDrain(api),
			newFailover(api),
			newFinalizeUpgrade(api),
			newRegions(api),
			newRehome(api),
			newRemoveRegion(api),
			newRestart(api),
			newTargets(api),
			newVoters(api),
			newWAN(api),
		}},
	}
}

// addExactFlag adds --exact to a command that has --user.
func addExactFlag(c *cobra.Command, api *admin.Client) {
	if c.Flags().Lookup("user") != nil {
		c.Flags().BoolVar(&api.IsExact, "exact", false, "accept a new --user, even if the name exists in another case")
	}
}

// addAdminFlag adds the flag that selects the node for api.
func addAdminFlag(flags *pflag.FlagSet, api *admin.Client) {
	flags.StringVar(&api.URL, "admin", admin.DefaultURL, "`URL` of a node's admin listener")
}
