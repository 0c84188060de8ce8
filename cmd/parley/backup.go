package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/region/backup"
	"github.com/parley-chat/parley/region/storage"
)

// shardsResult is the answer with the number of shards to back up.
type shardsResult struct {
	Region   string `json:"region"`
	Shards   int    `json:"shards"`
	HasFiles bool   `json:"has_files,omitempty"` // backups include files
}

func (n *node) shards(context.Context, struct{}) (shardsResult, error) {
	return shardsResult{Region: n.region.Name(), Shards: len(n.region.Shards()), HasFiles: n.files.IsInFolder()}, nil
}

// copyRequest is the request for a copy of a shard.
type copyRequest struct {
	Shard int    `json:"shard"`
	Zone  string `json:"zone,omitempty"` // the zone or region in which the copy will be stored
}

// copy sends a copy of a shard. If it is interrupted, it is shorter than its Content-Length.
func (n *node) copy(w http.ResponseWriter, r *http.Request) {
	var q copyRequest
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxAdminRequest)).Decode(&q); err != nil || q.Shard < 0 || q.Shard >= len(n.region.Shards()) {
		http.Error(w, fmt.Sprintf("shard: want 0 to %d", len(n.region.Shards())-1), http.StatusBadRequest)
		return
	}
	place, err := n.storage.Load().oneOffBackup(q.Zone)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	shardCopy, size, err := n.copyFor(r.Context(), q.Shard, place)
	if errors.As(err, new(*storage.OutsideError)) {
		http.Error(w, err.Error(), http.StatusUnprocessableEntity)
		return
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	defer func() { _ = shardCopy.Close() }() // it was only read
	w.Header().Set("Content-Length", strconv.FormatInt(size, 10))
	if _, err := io.Copy(w, shardCopy); err != nil {
		panic(http.ErrAbortHandler) // makes the client see an incomplete answer
	}
}

// backupTarget returns the folder or object store at an address. The configuration has the access settings of the
// store.
func backupTarget(c config.Backup, address string) (backup.Target, error) {
	if c.To = address; !c.InS3() {
		return backup.Folder(address), nil
	}
	return backup.NewS3(backup.S3Config{Address: address, Endpoint: c.Endpoint, CredentialsFile: c.CredentialsFile, IAMRole: c.IAMRole})
}

// checkBackupFolder checks that the folder for backups exists. A node starts without it too.
func checkBackupFolder(f *configFiles) error {
	dir, ok := f.backups.(backup.Folder)
	if !ok {
		return nil
	}
	info, err := os.Stat(string(dir))
	if err == nil && !info.IsDir() {
		err = fmt.Errorf("%s is not a folder", dir)
	}
	if err != nil {
		return fmt.Errorf("backup.to: %w", err)
	}
	return nil
}

func newBackup(admin *string) *cobra.Command {
	dir, zone := "", ""
	c := &cobra.Command{
		Use:   "backup --out DIR",
		Short: "Back up the region's log and files while the region serves clients",
		Long: `Copy the region's log, with all conversations that it stores, while the region serves clients. Any node of the region can be asked. DIR is
created on this machine when the copy is complete. A region with pinned rooms refuses the backup unless --zone says that DIR is inside
their zone.

If the region's file storage is a folder, the backup also has the files that users have sent.

"parley serve --recover --backup DIR" starts a region from it.`,
		Example: `  parley admin backup --out /backups/us-east-$(date +%F)`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx := cmd.Context()
			all, err := callAdmin[shardsResult](ctx, *admin, "/shards", struct{}{})
			if err != nil {
				return err
			}
			total, err := downloadBackup(ctx, *admin, dir, all, copyRequest{Zone: zone})
			if err != nil {
				return err
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s is in %s: %d KB\n", all.Region, dir, (total+999)/1000)
			return err
		},
	}
	c.Flags().StringVar(&dir, "out", "", "`DIR` to create for the backup")
	c.Flags().StringVar(&zone, "zone", "", "`ZONE` or region in which DIR is stored")
	requireFlags(c, "out")
	return c
}
