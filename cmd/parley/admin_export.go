package main

import (
	"archive/zip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/text/escape"
	"github.com/parley-chat/parley/internal/transfer/archive"
	"github.com/parley-chat/parley/internal/transfer/exporter"
	"github.com/parley-chat/parley/internal/util/atomicfile"
)

func newExport(api *admin.Client) *cobra.Command {
	var req exporter.Request
	var out string
	var isDryRun bool
	c := &cobra.Command{
		Use:   "export {--user USER | --room ROOM} --out FILE",
		Short: "Save a user's data or a room as a ZIP file",
		Long: `Save a ZIP file with JSON, HTML pages and files: either a user's account and everything that they and
their bots wrote, or all of a room. Private rooms and direct messages are included.

If something can't be read, such as a region that is down, the file lists what is missing and the
command fails. Pinned rooms are left out unless --zone declares that FILE is inside their zone.

Run this against any node in any region, or in the zone of a pinned room.`,
		Example: `  parley admin export --user bob --out bob.zip
  parley admin export --room ROOM --dry-run`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if isDryRun {
				p, err := api.PreviewExport(cmd.Context(), req)
				if err != nil {
					return err
				}
				return printf(cmd, "conversations: %d\n%s", p.Conversations, describeOmissions(p.Omissions))
			}
			m, err := saveExport(cmd.Context(), api, req, out)
			if err != nil {
				return err
			}
			messages := 0
			for _, c := range m.Conversations {
				messages += c.Messages
			}
			err = printf(cmd, "saved: %s\nconversations: %d\nmessages: %d\nfiles: %d\n%s",
				out, len(m.Conversations), messages, m.Files, describeOmissions(m.Omissions))
			if err == nil && !m.Complete {
				err = errors.New("the export is incomplete: run the command again later, with another --out")
			}
			return err
		},
	}
	c.Flags().StringVar(&req.User, "user", "", "`USER` whose data to export")
	c.Flags().StringVar(&req.Room, "room", "", "`ID` of the room to export")
	c.Flags().StringVar(&out, "out", "", "`FILE` to create")
	c.Flags().StringVar(&req.Zone, "zone", "", "`ZONE` or region in which FILE is stored")
	c.Flags().BoolVar(&isDryRun, "dry-run", false, "show what the export would include, without saving it")
	c.MarkFlagsOneRequired("user", "room")
	c.MarkFlagsMutuallyExclusive("user", "room")
	c.MarkFlagsOneRequired("out", "dry-run")
	return c
}

func describeOmissions(o archive.Omissions) (text string) {
	for _, sentence := range o.LeftOut {
		text += "left out: " + escape.Line(sentence) + "\n"
	}
	for _, sentence := range o.Missing {
		text += "missing: " + escape.Line(sentence) + "\n"
	}
	return text
}

// saveExport downloads an archive to a file that only its owner can read. The file appears only once it is whole.
func saveExport(
	ctx context.Context, api *admin.Client, req exporter.Request, path string,
) (m archive.Manifest, err error) {
	if _, err := os.Lstat(path); err == nil || path == "" {
		return m, fmt.Errorf("--out %q: want a file that doesn't exist yet", path)
	}

	var downloadErr error
	err = atomicfile.WriteOutput(path, func(file *os.File) error {
		m, downloadErr = downloadExport(ctx, api, req, file)
		return downloadErr
	})
	if err != nil && downloadErr == nil {
		return m, fmt.Errorf("--out: %w", err)
	}
	return m, err
}

// downloadExport writes an archive to an empty file, and returns its manifest.
func downloadExport(
	ctx context.Context, api *admin.Client, req exporter.Request, file *os.File,
) (m archive.Manifest, err error) {
	body, err := api.Export(ctx, req)
	if err != nil {
		return m, err
	}
	size, err := io.Copy(file, body)
	if err = errors.Join(err, body.Close()); err != nil {
		return m, fmt.Errorf("the download was interrupted, so nothing was saved: %w", err)
	}

	content, err := zip.NewReader(file, size)
	if err != nil {
		return m, err
	}
	return archive.ReadManifest(content)
}
