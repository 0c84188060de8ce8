package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/region/backup"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/files"
	"github.com/parley-chat/parley/region/retry"
)

// recoveryOptions has the operator's settings for the recovery of a region that has permanently lost most voters.
type recoveryOptions struct {
	isRequested bool
	backup      string        // the address of a backup, or of a folder with backups; "" for the node's own data
	store       config.Backup // access settings of an S3-compatible store
	bucket      files.Bucket  // gets the files of the backup; nil if the region takes none
	// doneFile is a file that records the recovery, if the configuration asked for it and not the command.
	doneFile string
}

// recoveredFile is a file in data_dir. A node creates it after a recovery by recover.node, and removes it at the next start
// without this setting. While the file exists, a restart does not repeat the recovery: other nodes may have become voters
// since, and events that only they have would be lost.
const recoveredFile = "recovered"

// withConfig returns the recovery that the flags of the command request or, without such flags, the one that the
// configuration requests.
func (r recoveryOptions) withConfig(c *config.Config, log *slog.Logger) (recoveryOptions, error) {
	r.store = c.Backup
	done := filepath.Join(c.DataDir, recoveredFile)
	if c.Recover.Node != c.Node {
		if err := os.Remove(done); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return r, err
		}
		return r, nil
	}
	if r.isRequested {
		return r, nil
	}
	if _, err := os.Stat(done); !errors.Is(err, fs.ErrNotExist) {
		log.Info("recover.node: this node has recovered the region: remove the setting")
		return r, err
	}
	r.isRequested, r.backup, r.doneFile = true, c.Recover.Backup, done
	return r, nil
}

// setting returns the flag or the setting that requests the recovery.
func (r recoveryOptions) setting() string {
	if r.doneFile != "" {
		return "recover.node"
	}
	return "--recover"
}

// recordDone creates doneFile durably.
func (r recoveryOptions) recordDone() error {
	if r.doneFile == "" {
		return nil
	}
	f, err := os.Create(r.doneFile)
	if err != nil {
		return err
	}
	if err := errors.Join(f.Sync(), f.Close()); err != nil {
		return err
	}
	dir, err := os.Open(filepath.Dir(r.doneFile))
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// searchTime is how long a node searches for other running nodes before it recovers the log. Nodes search for each
// other every 5 s.
const searchTime = 6 * time.Second

// run recovers the region's log with this node as its only voter.
func (r recoveryOptions) run(ctx context.Context, log commitlog.Config, node string, members *gossip.Members) error {
	log.Node = node
	if !members.IsFixed() {
		log.Logger.Info("looking for other nodes of the region", "for", searchTime)
		for end := time.Now().Add(searchTime); time.Now().Before(end); {
			if other := findOtherNode(members, node); other != nil {
				return fmt.Errorf("%s: %s is running at %s: stop all other nodes of the region first or, if a majority of the voters is up, start this node without recovery",
					r.setting(), other.Name, other.Peer)
			}
			if !retry.Sleep(ctx, searchTime/10) {
				return ctx.Err()
			}
		}
	}
	content, restoreFiles, err := r.open(ctx, log)
	if err != nil {
		setting := "--backup"
		if r.doneFile != "" {
			setting = "recover.backup"
		}
		return fmt.Errorf("%s %s: %w", setting, r.backup, err)
	}
	confirm := func() error { // until it succeeds, the recovery can be repeated
		if err := restoreFiles(); err != nil {
			return fmt.Errorf("restore files: %w: repeat this command, or repeat it without the backup to continue without them", err)
		}
		if other := findOtherNode(members, node); other != nil { // its later events must not be lost
			return fmt.Errorf("%s was started at %s during the recovery, too early: stop all other nodes, and repeat this command. No data is lost. If the region runs without this node, empty %s instead, and start it without recovery",
				other.Name, other.Peer, log.Dir)
		}
		return nil
	}
	if err := commitlog.Recover(ctx, log, content, confirm); err != nil {
		return fmt.Errorf("%s: %w", r.setting(), err)
	}
	return r.recordDone()
}

// open returns the content of the backup, or nil if there is none, and a function that restores the users' files.
func (r recoveryOptions) open(ctx context.Context, log commitlog.Config) (content fs.FS, restoreFiles func() error, err error) {
	if r.backup == "" {
		return nil, func() error { return nil }, nil
	}
	target, err := backupTarget(r.store, r.backup)
	if err != nil {
		return nil, nil, err
	}
	content, name, err := backup.Find(ctx, target, log.Region)
	if err != nil {
		return nil, nil, err
	}
	log.Logger.Info("starting the log from a backup", "backup", name)
	return content, func() error {
		if r.bucket == nil {
			return nil
		}
		log.Logger.Info("restoring the files that the file storage lacks", "to", r.bucket.String())
		restored, err := backup.RestoreFiles(ctx, target, log.Region, name, r.bucket)
		if err == nil {
			log.Logger.Info("restored files", "files", restored)
		}
		return err
	}, nil
}

// findOtherNode returns another running node of the region, or nil. With one, the region would have two logs after a recovery.
func findOtherNode(members *gossip.Members, node string) *gossip.Node {
	for _, n := range members.JoinNow() {
		if n.Name != node {
			return &n
		}
	}
	return nil
}
