package admin

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/backup"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/files"
	"github.com/parley-chat/parley/region/storage"
)

var (
	backupInfoRoute = route{"/shards", readAccess, operatorsOnly, jsonHandler((*Backend).backupInfo)}
	copyShardRoute  = route{"/copy", fullAccess, operatorsOnly, (*Backend).copyShard}
	copyFilesRoute  = route{"/copy-files", fullAccess, operatorsOnly, (*Backend).copyFiles}
)

// backupInfo says what a backup of a region consists of.
type backupInfo struct {
	Region   string `json:"region"`
	Shards   int    `json:"shards"`
	HasFiles bool   `json:"has_files,omitempty"`
}

// copyRequest is the request for a copy of a shard, or of the files.
type copyRequest struct {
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
	info, err := call[backupInfo](ctx, c, backupInfoRoute, struct{}{})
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

	req := copyRequest{Zone: zone, Began: time.Now()}
	log, err := commitlog.WriteBackup(unfinished, info.Region, info.Shards, func(i int) (io.ReadCloser, int64, error) {
		req.Shard = i
		body, err := c.download(ctx, copyShardRoute, req)
		return body, -1, err
	})
	if err != nil {
		return result, err
	}

	if info.HasFiles {
		req.ListDamaged = true
		onDamaged := func(id string) { result.DamagedFiles = append(result.DamagedFiles, id) }
		body, err := c.download(ctx, copyFilesRoute, req)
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

// backupStall is how long a node may send nothing of a backup, and its operator read nothing. A node lists all files
// before it sends the first one, and verifies each before it sends it.
const backupStall = 5 * time.Minute

// download is post for a response that takes any time, but must not stall.
func (c *Client) download(ctx context.Context, r route, req any) (io.ReadCloser, error) {
	watched, web := *c, *cmp.Or(c.HTTP, directClient)
	web.Transport = progress.RoundTripper{Base: cmp.Or(web.Transport, http.DefaultTransport), Timeout: backupStall}
	watched.HTTP = &web
	return watched.post(ctx, r, req)
}

// backupWriter ends a response that is no longer read, because the copy of a shard takes up disk space.
type backupWriter struct{ response http.ResponseWriter }

// Write implements io.Writer.
func (w backupWriter) Write(piece []byte) (int, error) {
	_ = http.NewResponseController(w.response).SetWriteDeadline(time.Now().Add(backupStall)) // fails as the write does
	return w.response.Write(piece)
}

func (b *Backend) backupInfo(context.Context, struct{}) (backupInfo, error) {
	return backupInfo{Region: b.RegionName, Shards: len(b.Region.Shards()), HasFiles: b.Files.IsInFolder()}, nil
}

// copyShard sends a copy of a shard. An interrupted response is shorter than its Content-Length.
func (b *Backend) copyShard(w http.ResponseWriter, r *http.Request) {
	var req copyRequest
	shards := len(b.Region.Shards())
	if err := json.NewDecoder(r.Body).Decode(&req); err != nil || req.Shard < 0 || req.Shard >= shards {
		http.Error(w, fmt.Sprintf("shard: want 0 to %d", shards-1), http.StatusBadRequest)
		return
	}

	place, err := b.Storage.BackupPlace(req.Zone)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}

	content, size, err := b.Storage.CopyShard(r.Context(), req.Shard, place)
	if errors.As(err, new(*storage.OutsideError)) {
		http.Error(w, err.Error(), http.StatusUnprocessableEntity)
		return
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	defer func() { _ = content.Close() }() // it was only read

	stored, size, err := backup.EncryptShard(b.Keys, b.RegionName, req.Shard, req.Began, content, size)
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}

	w.Header().Set("Content-Length", strconv.FormatInt(size, 10))
	if _, err := io.Copy(backupWriter{w}, stored); err != nil {
		panic(http.ErrAbortHandler) // makes the client see an incomplete response
	}
}

// copyFiles sends the files for a backup.
func (b *Backend) copyFiles(w http.ResponseWriter, r *http.Request) {
	var req copyRequest
	if err := json.NewDecoder(r.Body).Decode(&req); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}

	place, err := b.Storage.BackupPlace(req.Zone)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}

	if !b.Files.IsInFolder() {
		http.Error(w, "files.to: backups include files only if this is a directory", http.StatusUnprocessableEntity)
		return
	}
	if _, err := b.Files.BucketID(r.Context()); err != nil { // while the reason can still be sent
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}

	err = backup.SendFiles(r.Context(), backupWriter{w}, func(ctx context.Context, to files.Sink) ([]string, error) {
		return b.Files.BackUp(ctx, backup.ListingDamage{Sink: to}, place.MayHold)
	})
	if err != nil {
		panic(http.ErrAbortHandler) // makes the client see an incomplete response
	}
}
