package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"

	"github.com/parley-chat/parley/region/backup"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/files"
	"github.com/parley-chat/parley/region/storage"
)

// filesCopier returns the function that copies the region's files to a backup, or nil if they are not in a folder.
func (n *node) filesCopier(place func() storage.Place) backup.CopyFiles {
	if !n.files.IsInFolder() {
		return nil
	}
	return func(ctx context.Context, to files.Sink) ([]string, error) {
		return n.files.BackUp(ctx, to, place().MayHold)
	}
}

// copyFiles sends the files for a backup. If it is interrupted, the answer is incomplete.
func (n *node) copyFiles(w http.ResponseWriter, r *http.Request) {
	var q copyRequest
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxAdminRequest)).Decode(&q); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	place, err := n.storage.Load().oneOffBackup(q.Zone)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	copier := n.filesCopier(func() storage.Place { return place })
	if copier == nil {
		http.Error(w, "files.to: backups have files only if it is a folder", http.StatusUnprocessableEntity)
		return
	}
	if _, err := n.files.BucketID(r.Context()); err != nil { // while the reason can still be sent
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	if err := backup.SendFiles(r.Context(), w, copier); err != nil {
		panic(http.ErrAbortHandler)
	}
}

// downloadBackup writes a backup of the log and the files into the new folder dir, and returns its size. If it fails,
// dir does not exist.
func downloadBackup(ctx context.Context, admin, dir string, all shardsResult, q copyRequest) (bytes int64, err error) {
	dir = filepath.Clean(dir)
	if _, err := os.Stat(dir); err == nil {
		return 0, fmt.Errorf("%s exists: want a new folder", dir)
	}
	unfinished := dir + commitlog.UnfinishedSuffix
	if err := os.RemoveAll(unfinished); err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(unfinished)) }()
	b, err := commitlog.WriteBackup(unfinished, all.Region, all.Shards, func(shard int) (io.ReadCloser, int64, error) {
		q.Shard = shard
		body, err := postAdmin(ctx, admin, "/copy", q)
		return body, -1, err
	})
	if err != nil {
		return 0, err
	}
	if all.HasFiles {
		body, err := postAdmin(ctx, admin, "/copy-files", q)
		if err == nil {
			bytes, err = backup.ReceiveFiles(ctx, body, backup.Folder(unfinished), all.Region)
			err = errors.Join(err, body.Close())
		}
		if err != nil {
			return 0, fmt.Errorf("files: %w", err)
		}
	}
	for _, size := range b.Shards {
		bytes += size
	}
	return bytes, commitlog.PublishBackup(unfinished, dir)
}
