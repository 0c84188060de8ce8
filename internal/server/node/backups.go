package node

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/systemd"
	"github.com/parley-chat/parley/region/backup"
	"github.com/parley-chat/parley/region/files"
	"github.com/parley-chat/parley/region/keyring"
	"github.com/parley-chat/parley/region/residency"
)

// backupsPart backs up the region on a schedule.
func backupsPart(n *Node) part {
	if n.loaded.backupTarget == nil {
		return part{start: func(context.Context) error { return os.RemoveAll(n.backupTempDir()) }}
	}

	var schedule *backup.Schedule
	var rotation *keyring.Rotation
	return part{
		start: func(context.Context) error {
			if err := os.RemoveAll(n.backupTempDir()); err != nil {
				return err
			}

			place := n.placeOf(residency.Backup)
			cfg := backup.Config{
				Region:  n.cfg.Region,
				Shards:  len(n.region.Shards()),
				Keys:    n.keyring,
				Target:  n.loaded.backupTarget,
				Every:   n.cfg.Backup.Every,
				Keep:    n.cfg.Backup.Keep,
				Log:     n.logID,
				TempDir: n.backupTempDir(),
				Copy: func(ctx context.Context, shard int) (io.ReadCloser, int64, error) {
					return zonedStorage{n}.CopyShard(ctx, shard, place())
				},
				Leads:  n.cluster.WaitLeadership,
				Now:    n.cluster.Time,
				Logger: n.log,
			}
			if n.files.IsInFolder() {
				cfg.CopyFiles = func(ctx context.Context, to files.Sink) ([]string, error) {
					return n.files.BackUp(ctx, to, place().MayHold)
				}
			}

			schedule, rotation = backup.New(cfg), n.keyring.Track("backups", 1)
			n.metrics.register(schedule)
			return nil
		},
		status: func(s *report.Sources) {
			s.Backups = func() (backup.Status, bool) {
				status, isActive := schedule.Status()
				status.Err = systemd.ExplainReadOnly(status.Err, n.cfg.Backup.To)
				return status, isActive
			}
		},
		run: func(ctx context.Context) {
			var rotating sync.WaitGroup
			rotating.Go(func() { n.rotate(ctx, rotation, schedule.Reencrypt) })
			schedule.Run(ctx)
			rotating.Wait()
		},
	}
}

// backupTempDir is where the node unpacks a backup to find out its log. A start removes what a crash has left there.
func (n *Node) backupTempDir() string { return filepath.Join(n.cfg.DataDir, "backup-temp") }

// openBackupTarget returns the directory or object storage at an address, with the access settings in c.
func openBackupTarget(c config.Backup, address string) (backup.Target, error) {
	c.To = address
	if !c.InS3() {
		return backup.Folder(address), nil
	}
	return backup.NewS3(backup.S3Config{
		Address:         address,
		Endpoint:        c.Endpoint,
		CredentialsFile: c.CredentialsFile,
		IAMRole:         c.IAMRole,
	})
}

// checkBackupDirectory checks that the directory for backups exists. A node starts even without it.
func checkBackupDirectory(target backup.Target) error {
	dir, ok := target.(backup.Folder)
	if !ok {
		return nil
	}
	info, err := os.Stat(string(dir))
	if err == nil && !info.IsDir() {
		err = fmt.Errorf("%s is not a directory", dir)
	}
	return settingError("backup.to", err)
}
