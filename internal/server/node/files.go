package node

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/systemd"
	"github.com/parley-chat/parley/internal/util/s3"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/files"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/keyring"
	"github.com/parley-chat/parley/region/residency"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// filesReserve is the space that files leave free on their disk. The commit log of a single-node region is on the
	// same disk, and has a smaller reserve of its own.
	filesReserve = 2 << 30
	// filesTimeout limits the wait for file storage during a check.
	filesTimeout = 5 * time.Second
)

// filesPart stores the files that users send, and checks that all nodes in the region share one file storage.
func filesPart(n *Node) part {
	if n.loaded.fileStorage == nil {
		return part{run: n.watchFileStorage}
	}

	var rotation *keyring.Rotation
	return part{
		open: func(context.Context) error {
			n.files = files.New(n.peerServer, files.Config{
				Region:      n.cfg.Region,
				Bucket:      n.loaded.fileStorage,
				Log:         n.logID,
				Keys:        n.keyring,
				MaxBytes:    int64(n.cfg.Files.FileBytes),
				UserBytes:   int64(n.cfg.Files.UserBytes),
				CopyBytes:   int64(n.cfg.Files.CopyBytes),
				PurgeWithin: n.cfg.Log.PurgeWithin,
				Types:       n.cfg.Files.Types,
				Place:       n.placeOf(residency.Files),
				Conn:        func(region string) (grpc.ClientConnInterface, error) { return n.links.Conn(region) },
				Regions:     func() []string { return n.region.Peers.All() },
				Now:         n.now,
				Logger:      n.log,
			})
			n.calls.Serve(n.files)
			n.metrics.register(n.files)
			n.metrics.register(n.fileStorageGauges())
			return nil
		},
		start: func(ctx context.Context) error {
			n.region.Eraser.SetUploads(n.files)
			rotation = n.keyring.Track("files", 1)
			return n.checkFileStorage(ctx)
		},
		status: func(s *report.Sources) { s.Watch(report.CannotStoreFiles.While(n.fileStorageProblem)) },
		run: func(ctx context.Context) {
			var watching sync.WaitGroup
			watching.Go(func() { n.watchFileStorage(ctx) })
			watching.Go(func() { n.rotate(ctx, rotation, n.files.Reencrypt) })
			n.files.Run(ctx, n.region, n.jobs)
			watching.Wait()
		},
	}
}

// logID returns the identity of the region's commit log, which file storage and backups record.
func (n *Node) logID(ctx context.Context) (commitlog.LogID, error) {
	b, err := n.region.Shards()[0].Bootstrap(ctx)
	return commitlog.IDOf(b), err
}

// rotate runs the rotation of a store with one part while this node leads shard 0, until ctx ends.
func (n *Node) rotate(ctx context.Context, rotation *keyring.Rotation, pass keyring.Pass) {
	shard.LeadershipFunc(n.cluster.WaitLeadership).RunWhileLeader(ctx, 0, func(ctx context.Context) {
		rotation.Run(ctx, 0, pass)
	})
}

// openFileStorage returns the storage in files.to, or nil if the region accepts no files.
func openFileStorage(c *config.Config) (files.Bucket, error) {
	to := c.FilesTo()
	switch {
	case to == "":
		return nil, nil
	case strings.HasPrefix(to, "s3://"):
		b, err := s3.Open(s3.Config{
			Address:         to,
			Endpoint:        c.Files.Endpoint,
			CredentialsFile: c.Files.CredentialsFile,
			IAMRole:         c.Files.IAMRole,
		})
		if err != nil {
			return nil, err
		}
		return files.NewS3(b), nil
	case c.Files.To == "":
		return files.NewOwnFolder(to, filesReserve), nil
	}
	return files.NewFolder(to, filesReserve), nil
}

// uploadReserve returns the free disk space that uploads need, or 0 unless they go to a folder.
func (n *Node) uploadReserve() uint64 {
	if _, isFolder := n.loaded.fileStorage.(*files.Folder); isFolder {
		return filesReserve
	}
	return 0
}

// checkFileStorage announces this node's file storage to the others in the region, and fails if one of them uses
// another, or if this node lacks its key. While the storage is unavailable or read-only, the check passes, status
// reports the problem, and watchFileStorage repeats the check.
func (n *Node) checkFileStorage(ctx context.Context) error {
	if n.files == nil {
		for _, other := range n.members.Nodes() {
			if other.Files != "" {
				return fmt.Errorf("files.to: not set here, but node %s has file storage: "+
					"want the same on all nodes in the region", other.Name)
			}
		}
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, filesTimeout)
	defer cancel()
	id, err := n.files.BucketID(ctx)
	n.files.CheckWritable(ctx)
	if errors.Is(err, keyring.ErrMissingKey) {
		return settingError("files.to", err)
	}
	if err != nil {
		return nil // it was logged
	}

	if err := n.members.UpdateSelf(func(self *gossip.Node) { self.Files = id }); err != nil {
		return err
	}
	return n.compareFileStorage(id)
}

// fileStorageProblem returns why the node can't write to its file storage, or nil.
func (n *Node) fileStorageProblem() error {
	return settingError("files.to", systemd.ExplainReadOnly(n.files.WriteProblem(), n.cfg.FilesTo()))
}

// fileStorageGauges exports whether the node can write to its file storage.
func (n *Node) fileStorageGauges() *gauges {
	g := &gauges{}
	writable := g.add("parley_files_store_writable", "1 if this node could write to its file storage, else 0.")
	g.collect = func(emit emitFunc) { emit(writable, boolValue(n.files.WriteProblem() == nil)) }
	return g
}

// compareFileStorage returns an error if another node in the region uses file storage with another ID.
func (n *Node) compareFileStorage(id string) error {
	for _, other := range n.members.Nodes() {
		if other.Name != n.cfg.Node && other.Files != "" && other.Files != id {
			return fmt.Errorf("files.to: node %s uses different file storage, or its parley-files.json differs: "+
				"want the same S3 bucket or shared directory on all nodes in the region", other.Name)
		}
	}
	return nil
}

// watchFileStorage fails while this node and another one use different file storage. The check at startup cannot find
// all such nodes: the storage may be unavailable then, and a node without file storage is allowed to start, so that an
// operator can add the setting one node at a time.
func (n *Node) watchFileStorage(ctx context.Context) {
	n.jobs.Run(ctx, job.Job{
		Name:     "files_shared",
		Failure:  "some files are not available on all nodes",
		Interval: time.Minute,
		Delay:    time.Minute,
	}, n.checkFileStorage)
}
