package adminserver

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/backup"
	"github.com/parley-chat/parley/region/files"
	"github.com/parley-chat/parley/region/residency"
)

var (
	backupInfoRoute = route{admin.BackupInfoPath, readAccess, operatorsOnly, jsonHandler((*Backend).backupInfo)}
	copyShardRoute  = route{admin.CopyShardPath, fullAccess, operatorsOnly, (*Backend).copyShard}
	copyFilesRoute  = route{admin.CopyFilesPath, fullAccess, operatorsOnly, (*Backend).copyFiles}
)

// backupWriter ends a response that is no longer read, because the copy of a shard takes up disk space.
type backupWriter struct{ response http.ResponseWriter }

// Write implements io.Writer.
func (w backupWriter) Write(piece []byte) (int, error) {
	deadline := time.Now().Add(admin.BackupStall)
	_ = http.NewResponseController(w.response).SetWriteDeadline(deadline) // fails as the write does
	return w.response.Write(piece)
}

func (b *Backend) backupInfo(context.Context, struct{}) (admin.BackupInfo, error) {
	return admin.BackupInfo{Region: b.RegionName, Shards: len(b.Region.Shards()), HasFiles: b.Files.IsInFolder()}, nil
}

// copyShard sends a copy of a shard. An interrupted response is shorter than its Content-Length.
func (b *Backend) copyShard(w http.ResponseWriter, r *http.Request) {
	var req admin.CopyRequest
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
	if errors.As(err, new(*residency.OutsideError)) {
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
	var req admin.CopyRequest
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
