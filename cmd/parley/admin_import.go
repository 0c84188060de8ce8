package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/text/escape"
	"github.com/parley-chat/parley/internal/text/textfile"
	"github.com/parley-chat/parley/internal/transfer/slackimport"
)

func newImport(api *admin.Client) *cobra.Command {
	c := &cobra.Command{
		Use:     "import",
		Short:   "Import users and history from another chat service",
		Example: `  parley admin import slack export.zip --dry-run`,
		Args:    cobra.NoArgs,
	}
	c.AddCommand(newImportSlack(api))
	return c
}

// slackImport has the flags of parley admin import slack.
type slackImport struct {
	slackimport.Options

	tokenFile, linksFile string
	printsJSON           bool
}

func newImportSlack(api *admin.Client) *cobra.Command {
	var s slackImport
	c := &cobra.Command{
		Use:   "slack EXPORT",
		Short: "Import users, channels, messages and files from a Slack export",
		Long: `Import users, channels, direct messages, threads, reactions, pins and files from a Slack export,
with their original times. EXPORT is the ZIP file, or the folder that it unpacks to.

Start with --dry-run. You can interrupt the import and run it again: it adds nothing twice. A message
can't get its files later, so the import stops if it would skip any: use --download, --token-file,
--files or --skip-files.

Run this against any node in any region. All regions must be reachable.`,
		Example: `  parley admin import slack export.zip --dry-run
  parley admin import slack export.zip --download --users users.csv`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			s.Archive = args[0]
			return s.run(cmd, api)
		},
	}
	f := c.Flags()
	f.BoolVar(&s.DryRun, "dry-run", false, "list what would be imported and skipped, and change nothing")
	f.StringVar(&s.UsersFile, "users", "", "CSV `FILE` with the columns slack,user,home: who each Slack user is here")
	f.BoolVar(&s.MatchesNames, "match-names", false, "treat an existing user with the same name as the same person")
	f.BoolVar(&s.UsesEmailNames, "email-names", false, "use email addresses as the usernames of new users")
	f.StringVar(&s.Home, "home", "", "home `REGION` of new users (default: that of the node)")
	f.StringVar(&s.SignIn, "sign-in", "", "`METHOD` by which people claim their accounts if both are on: link or sso")
	f.StringVar(&s.linksFile, "links", "claim-links.csv", "CSV `FILE` to add each new user's claim link to")
	f.BoolVar(&s.RenewsLinks, "new-links", false, "replace the unused claim links of earlier runs")
	f.BoolVar(&s.SendsLinks, "send-links", false, "email the claim links, and save only those that can't be sent")
	f.StringVar(&s.FilesFolder, "files", "", "`FOLDER` with the files that the export only links to")
	f.BoolVar(&s.Downloads, "download", false, "download files from Slack with the export's own token")
	f.StringVar(&s.tokenFile, "token-file", "", "download files with the Slack token in `FILE`")
	f.BoolVar(&s.SkipsFiles, "skip-files", false,
		"leave out files that can't be fetched or stored, instead of stopping")
	f.BoolVar(&s.printsJSON, "json", false, "print the report as JSON")
	return c
}

func (s *slackImport) run(cmd *cobra.Command, api *admin.Client) (err error) {
	if s.Token, err = textfile.ReadSecret(s.tokenFile); err != nil {
		return fmt.Errorf("--token-file: %w", err)
	} else if s.tokenFile != "" && s.Token == "" {
		return fmt.Errorf("--token-file: %s is empty: want a Slack token", s.tokenFile)
	}
	if !s.DryRun {
		if err := s.saveLinks(&slackimport.Report{}); err != nil { // now, rather than when the links would be lost
			return err
		}
	}

	s.Progress = printProgress(cmd)
	report, err := slackimport.Run(cmd.Context(), api, s.Options)
	if report.MailedLinks > 0 {
		defer notef(cmd, "Claim links sent by email: %d.", report.MailedLinks)
	}
	if len(report.Links) > 0 {
		err = errors.Join(err, s.saveLinks(report))
		defer notef(cmd,
			"Added the claim links of new users to %s. Send each person theirs: it works once, for 14 days.",
			s.linksFile)
	}
	if err != nil && len(report.People) > 0 && !s.DryRun {
		return fmt.Errorf("incomplete: run the same command again to resume: %w", cmp.Or(cmd.Context().Err(), err))
	} else if err != nil {
		return err
	}

	if s.printsJSON {
		err = writeJSON(cmd.OutOrStdout(), report)
	} else {
		err = report.Print(cmd.OutOrStdout())
	}
	for _, warning := range report.Warnings {
		warnf(cmd, "%s", warning)
	}
	return err
}

// saveLinks adds the links of a report to the file. It leaves no empty file.
func (s *slackImport) saveLinks(report *slackimport.Report) error {
	info, statErr := os.Stat(s.linksFile)
	file, err := os.OpenFile(s.linksFile, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return fmt.Errorf("--links: %w", err)
	}
	if len(report.Links) > 0 {
		err = report.WriteLinks(file, statErr != nil || info.Size() == 0)
	} else if statErr != nil {
		defer func() { _ = os.Remove(s.linksFile) }() // otherwise it stays empty
	}
	return errors.Join(err, file.Close())
}

// printProgress returns a function that prints a line every few seconds.
func printProgress(cmd *cobra.Command) func(activity string, done, all int) {
	const interval = 3 * time.Second
	var printedAt time.Time
	return func(activity string, done, all int) {
		if time.Since(printedAt) < interval {
			return
		}
		printedAt = time.Now()
		if done == 0 {
			notef(cmd, "%s", escape.Line(activity))
		} else {
			notef(cmd, "%d%%: %d of %d messages: %s", 100*done/all, done, all, escape.Line(activity))
		}
	}
}
