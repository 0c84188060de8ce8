package node

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/region/backup"
	"github.com/parley-chat/parley/region/keyring"
)

// BackupCheck is a request to test a backup. It needs no node.
type BackupCheck struct {
	Address string // as in Recovery.Backup
	// Config has the keys and the credentials, and may be nil. Its data_dir and its file storage aren't touched.
	Config  *config.Config
	Region  string // overrides the region in Config
	TempDir string // as in backup.Source
}

// Run reads the backup as a recovery would. It returns the same results as backup.Source.Check.
func (b BackupCheck) Run(ctx context.Context) (*backup.Report, error) {
	c, loaded := cmp.Or(b.Config, &config.Config{}), &configFiles{}
	if err := loaded.readEncryptionKeys(c.Encryption); err != nil {
		return nil, err
	}

	address := b.Address
	if !strings.Contains(address, "://") { // a backup's name and parent lead to its files, even if the address is "."
		var err error
		if address, err = filepath.Abs(address); err != nil {
			return nil, err
		}
	}
	target, err := openBackupTarget(c.Backup, address)
	if err != nil {
		return nil, err
	}

	source := backup.Source{
		Target:  target,
		Region:  cmp.Or(b.Region, c.Region),
		Keys:    keyring.New(loaded.encryptionKeys, loaded.lostKeys...),
		TempDir: b.TempDir,
	}

	wantsFiles := b.Config != nil && c.FilesTo() != "" && !strings.HasPrefix(c.FilesTo(), "s3://")
	report, err := source.Check(ctx, wantsFiles)
	if err != nil {
		err = fmt.Errorf("%s: %w", target, err)
	}
	return report, err
}
