package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/backup"
	"github.com/parley-chat/parley/region/commitlog"
)

// The paths of the commands below.
const (
	BackupInfoPath = "/shards"
	CopyShardPath  = "/copy"
	CopyFilesPath  = "/copy-files"
)

// BackupInfo says what a backup of a region consists of.
type BackupInfo struct {
	Region   string `json:"region"`
	Shards   int    `json:"shards"`
	HasFiles bool   `json:"has_files,omitempty"`
}

// CopyRequest is the request for a copy of a shard, or of the files.
type CopyRequest struct {
	Shard int       `json:"shard"`
	Zone  string    `json:"zone,omitempty"` // the zone or region in which the copy will be stored
	Began time.Time `json:"began,omitzero"` // the same for all shards of a backup
	// ListDamaged is always set for files. 1.3.0 needs it to name the damaged files that it leaves out.
	ListDamaged bool `json:"list_damaged,omitempty"`
}

// BackupResult describes a complete backup.
type BackupResult struct {
	Region       string
	Bytes        int64
	DamagedFiles []string // left out
}

// Backup downloads the region's commit log and files into the new directory dir, which is in the given zone or region,
// if any. If it fails, dir is not created.
func (c *Client) Backup(ctx context.Context, dir, zone string) (result BackupResult, err error) {
	info, err := call[BackupInfo](ctx, c, BackupInfoPath, struct{}{})
	if err != nil {
		return result, err
	}
	result.Region = info.Region

	dir = filepath.Clean(dir)
	if _, err := os.Stat(dir); err == nil {
		return result, fmt.Errorf("%s already exists: want a new directory", dir)
	}

	unfinished := dir + commitlog.UnfinishedSuffix
	if err := os.RemoveAll(unfinished); err != nil {
		return result, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(unfinished)) }()

	req := CopyRequest{Zone: zone, Began: time.Now()}
	log, err := commitlog.WriteBackup(unfinished, info.Region, info.Shards, func(i int) (io.ReadCloser, int64, error) {
		req.Shard = i
		body, err := c.download(ctx, CopyShardPath, req)
		return body, -1, err
	})
	if err != nil {
		return result, err
	}

	if info.HasFiles {
		req.ListDamaged = true
		onDamaged := func(id string) { result.DamagedFiles = append(result.DamagedFiles, id) }
		body, err := c.download(ctx, CopyFilesPath, req)
		if err == nil {
			result.Bytes, err = backup.ReceiveFiles(ctx, body, backup.Folder(unfinished), info.Region, onDamaged)
			err = errors.Join(err, body.Close())
		}
		if err != nil {
			return result, fmt.Errorf("files: %w", err)
		}
	}

	for _, size := range log.Shards {
		result.Bytes += size
	}
	return result, commitlog.PublishBackup(unfinished, dir)
}

// BackupStall is how long a node may send nothing of a backup, and its operator read nothing. A node lists all files
// before it sends the first one, and verifies each before it sends it.
const BackupStall = 5 * time.Minute

// download is post for a response that takes any time, but must not stall.
func (c *Client) download(ctx context.Context, path string, req any) (io.ReadCloser, error) {
	watched, web := *c, *cmp.Or(c.HTTP, directClient)
	web.Transport = progress.RoundTripper{Base: cmp.Or(web.Transport, http.DefaultTransport), Timeout: BackupStall}
	watched.HTTP = &web
	return watched.post(ctx, path, req)
}
