package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/node"
	"github.com/parley-chat/parley/region/backup"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/keyring"
)

func newBackupGroup() *cobra.Command {
	c := &cobra.Command{
		Use:     "backup",
		Short:   "Test a backup",
		Long:    `Test a backup. To take one, run "parley admin backup".`,
		Example: "  parley backup check backups/us-east",
		Args:    cobra.NoArgs,
	}
	c.AddCommand(newBackupCheck())
	return c
}

func newBackupCheck() *cobra.Command {
	var check node.BackupCheck
	file, asJSON := "", false
	c := &cobra.Command{
		Use:   "check [ADDRESS]",
		Short: "Check that a backup can be restored, and show what it holds",
		Long: `Restore a backup into a temporary directory, one shard at a time, read all of its data and files, and
show what it holds. The exit status is 1 if the backup is damaged or incomplete, or needs a missing key.

ADDRESS is a directory or s3://bucket/prefix, and defaults to backup.to in --config. If it has several
backups, the region's latest complete one is checked, which a recovery would use.

The command starts no node and connects only to the backup's storage, so it is safe to run beside a
running node with that node's configuration. It removes its temporary files when it ends.`,
		Example: `  parley backup check backups/us-east
  parley backup check --config /etc/parley/parley.yaml   # the latest scheduled backup
  parley backup check s3://example-backups/parley --region us-east --json`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if file != "" {
				if check.Config, err = config.Load(file, os.Environ()); err != nil {
					return err
				}
				check.Address = check.Config.Backup.To
			}
			if len(args) > 0 {
				check.Address = args[0]
			}
			if check.Address == "" || strings.Contains(strings.TrimPrefix(check.Address, "s3://"), "://") {
				return usagef("ADDRESS: want a directory or s3://bucket/prefix, or --config with backup.to")
			}
			if err := event.CheckRegion(check.Region); err != nil && check.Region != "" {
				return usagef("--region: %v", err)
			}
			report, err := check.Run(cmd.Context())
			switch {
			case errors.Is(err, backup.ErrNoRegion):
				err = fmt.Errorf("%w: if it contains scheduled backups, pass --region or --config", err)
			case errors.Is(err, keyring.ErrMissingKey) && file == "":
				err = fmt.Errorf("%w, and pass that configuration with --config", err)
			}
			if asJSON {
				return cmp.Or(err, writeJSON(cmd.OutOrStdout(), newCheckResult(report, err)))
			}
			if report == nil {
				return err
			}
			return cmp.Or(err, printBackupReport(cmd.OutOrStdout(), report, err == nil))
		},
	}
	f := c.Flags()
	f.StringVar(&file, "config", "", "a node's configuration `FILE`, for the encryption keys and S3 credentials")
	f.StringVar(&check.Region, "region", "", "`REGION` whose backup to check (default: the one in --config)")
	f.StringVar(&check.TempDir, "temp-dir", "", "`DIR` with room for twice the largest shard (default: $TMPDIR)")
	f.BoolVar(&asJSON, "json", false, "print JSON")
	return c
}

// checkResult is the JSON output of parley backup check.
type checkResult struct {
	OK    bool   `json:"ok"`
	Error string `json:"error,omitempty"`

	*backup.Report // nil if the commit log can't be read
}

func newCheckResult(report *backup.Report, err error) checkResult {
	if err != nil {
		return checkResult{Error: err.Error(), Report: report}
	}
	return checkResult{OK: true, Report: report}
}

func printBackupReport(out io.Writer, r *backup.Report, isOK bool) error {
	messages, newest := fmt.Sprint(r.Messages), "none"
	if r.InDatabase > 0 {
		messages += fmt.Sprintf(", %d of them with content only in the database", r.InDatabase)
	}
	if !r.NewestEvent.IsZero() {
		newest = r.NewestEvent.Format(time.RFC3339)
	}

	files := fmt.Sprintf("%d intact (%d KB)", r.Files.Intact, (r.Files.Bytes+999)/1000)
	if r.Files.Unreadable > 0 {
		files += fmt.Sprintf(", %d missing or unreadable", r.Files.Unreadable)
	}
	if r.Files.NotIncluded > 0 {
		files += fmt.Sprintf(", %d not included in the backup", r.Files.NotIncluded)
	}

	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintf(w, "Backup\t%s\nRegion\t%s\nTaken\t%s\n", r.Backup, r.Region, r.Taken.Format(time.RFC3339))
	fmt.Fprintf(w, "Commit log\t%s\nEntry version\t%d\n", r.Log, r.EntryVersion)
	fmt.Fprintf(w, "Shards\t%d (%d KB)\n", r.Shards, (r.Bytes+999)/1000)
	fmt.Fprintf(w, "Users\t%d\nConversations\t%d\nMessages\t%s\n", r.Users, r.Conversations, messages)
	fmt.Fprintf(w, "Newest event\t%s\nFiles\t%s\nEncryption keys\t%s\n", newest, files, strings.Join(r.Keys, ", "))
	if isOK {
		fmt.Fprintln(w, "\nThe backup can be restored.")
	}

	return w.Flush()
}
