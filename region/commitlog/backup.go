package commitlog

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/parley-chat/parley/internal/util/atomicfile"
	"github.com/parley-chat/parley/region/commitlog/engine"
)

// Copy is a point-in-time copy of a shard's state. The caller reads and closes it.
type Copy struct {
	*engine.Archive
}

// Copy copies the current state of the shard. Reading the copy does not block the shard.
func (l *Leader) Copy() (*Copy, error) {
	if !l.shard.acquire() {
		return nil, ErrUnavailable
	}
	defer l.shard.release()

	if err := l.CheckRollback(); err != nil { // backups of a rolled-back log would displace the good backups
		return nil, err
	}

	// If a crash leaves this directory behind, the next start removes it.
	dir := filepath.Join(l.shard.dir, "snapshots", workPrefix+"copy-"+strconv.FormatInt(l.shard.copyCount.Add(1), 10))
	// The term is read first, so that the copy includes an entry from that term.
	term := l.shard.appliedTerm()
	a, err := l.shard.state.Archive(dir)
	if err != nil {
		return nil, fmt.Errorf("copy shard %d: %w", l.shard.number, err)
	}

	a.AddTerm(term)
	return &Copy{a}, nil
}

// appliedTerm returns the term of the last entry in the state, or 0 if it is unknown. The shard must be acquired.
func (s *Shard) appliedTerm() uint64 {
	var entry raft.Log
	if meta, err := s.state.Meta(); err == nil && s.store.GetLog(meta.GetApplied(), &entry) == nil {
		return entry.Term
	}
	if marks, err := s.snapshots.List(); err == nil && len(marks) > 0 { // the log was truncated
		return marks[0].Term
	}
	return 0
}

// backupTerm returns the term of the last entry of a shard in a backup, or 0 if the backup doesn't record it.
func backupTerm(backup fs.FS, shard int) (uint64, error) {
	f, err := backup.Open(shardDir(shard))
	if err != nil {
		return 0, err
	}
	defer func() { _ = f.Close() }() // it was only read
	return engine.ReadTerm(f)
}

// BackupFile is the name of the file that describes a backup. It is written last: a folder without it is not a
// backup.
const BackupFile = "backup.json"

// BackupShardFile returns the name of the file with the copy of a shard.
func BackupShardFile(shard int) string { return shardDir(shard) }

// Backup describes the content of a backup.
type Backup struct {
	Region string    `json:"region"`
	Taken  time.Time `json:"taken"`
	Shards []int64   `json:"shards"` // the size of each copy, in bytes
}

// CopyOf returns a copy of a shard and its size in bytes, or -1 if the size is not known in advance. The caller
// closes the copy.
type CopyOf func(shard int) (content io.ReadCloser, size int64, err error)

// maxCopyAttempts is how many times copying a shard may be interrupted before a backup fails.
const maxCopyAttempts = 3

// brokenCopyError is a failure of a copy's source, not of the backup's storage.
type brokenCopyError struct{ error }

// Unwrap returns the failure.
func (e brokenCopyError) Unwrap() error { return e.error }

// PutBackup calls put for each file of a backup, with the file's size in bytes or -1 if that is unknown. BackupFile
// comes last, after put has stored all other files. put must return an error unless it has stored the whole file.
//
// If a copy is interrupted, for example because its shard moves to another voter, PutBackup gets a new copy and calls
// put again.
func PutBackup(
	region string, shards int, copyOf CopyOf, put func(name string, content io.Reader, size int64) error,
) (Backup, error) {
	b := Backup{Region: region, Taken: time.Now().UTC()}
	for i := range shards {
		size, err := putShard(i, copyOf, put)
		for attempt := 1; attempt < maxCopyAttempts && errors.As(err, new(brokenCopyError)); attempt++ {
			size, err = putShard(i, copyOf, put)
		}
		if err != nil {
			return b, fmt.Errorf("shard %d: %w", i, err)
		}
		b.Shards = append(b.Shards, size)
	}

	description, err := json.MarshalIndent(b, "", "  ")
	if err != nil {
		return b, err
	}
	description = append(description, '\n')
	return b, put(BackupFile, bytes.NewReader(description), int64(len(description)))
}

func putShard(
	shard int, copyOf CopyOf, put func(name string, content io.Reader, size int64) error,
) (size int64, err error) {
	content, want, err := copyOf(shard)
	if err != nil {
		return 0, err
	}
	defer func() { _ = content.Close() }() // it was only read

	read := &countingReader{Reader: content}
	switch err := put(shardDir(shard), read, want); {
	case err != nil && read.hasFailed.Load():
		return 0, brokenCopyError{err}
	case err != nil:
		return 0, err
	case want >= 0 && read.n != want:
		return 0, brokenCopyError{fmt.Errorf("incomplete copy: got %d bytes, want %d", read.n, want)}
	}
	return read.n, nil
}

// countingReader counts the bytes read, and records a failure.
type countingReader struct {
	io.Reader
	n         int64
	hasFailed atomic.Bool // an HTTP client may still read after its request has failed
}

// Read implements io.Reader.
func (c *countingReader) Read(p []byte) (int, error) {
	n, err := c.Reader.Read(p)
	c.n += int64(n)
	if err != nil && !errors.Is(err, io.EOF) {
		c.hasFailed.Store(true)
	}
	return n, err
}

// UnfinishedSuffix ends the name of a folder in which a backup is being written. A crash may leave such a folder.
const UnfinishedSuffix = ".unfinished"

// WriteBackup writes copies of all shards into the new folder dir. If it fails, dir does not exist.
func WriteBackup(dir, region string, shards int, copyOf CopyOf) (b Backup, err error) {
	dir = filepath.Clean(dir)
	if _, err := os.Stat(dir); err == nil {
		return b, fmt.Errorf("%s already exists: want a new directory", dir)
	}

	unfinished := dir + UnfinishedSuffix
	if err := os.RemoveAll(unfinished); err != nil {
		return b, err
	}
	if err := makeDir(unfinished); err != nil {
		return b, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(unfinished)) }()

	b, err = PutBackup(region, shards, copyOf, func(name string, content io.Reader, _ int64) error {
		f, err := os.Create(filepath.Join(unfinished, name))
		if err != nil {
			return err
		}
		_, err = io.Copy(f, content)
		return errors.Join(err, f.Sync(), f.Close())
	})
	if err != nil {
		return b, err
	}

	return b, PublishBackup(unfinished, dir)
}

// PublishBackup durably renames the folder of a backup that is complete.
func PublishBackup(unfinished, dir string) error {
	if err := errors.Join(atomicfile.SyncDir(unfinished), os.Rename(unfinished, dir)); err != nil {
		return err
	}
	return atomicfile.SyncDir(filepath.Dir(dir))
}

// IsBackup reports whether files make up a complete backup.
func IsBackup(files fs.FS) (bool, error) {
	f, err := files.Open(BackupFile)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}

	_, err = f.Stat() // an object store may report a missing file only here
	err = errors.Join(err, f.Close())
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// readBackup reads the description of a backup, and checks that all files have the expected size.
func readBackup(files fs.FS) (b Backup, err error) {
	data, err := fs.ReadFile(files, BackupFile)
	if err != nil {
		return b, fmt.Errorf("not a backup: %w", err)
	}
	if err := json.Unmarshal(data, &b); err != nil {
		return b, fmt.Errorf("%s: %w", BackupFile, err)
	}

	if len(b.Shards) < 1 || len(b.Shards) > maxShards {
		return b, fmt.Errorf("%s: %d shards, want 1 to %d", BackupFile, len(b.Shards), maxShards)
	}
	for i, size := range b.Shards {
		info, err := fs.Stat(files, shardDir(i))
		if err != nil {
			return b, err
		}
		if info.Size() != size {
			return b, fmt.Errorf("%s has %d bytes, want %d: the backup is corrupt", shardDir(i), info.Size(), size)
		}
	}
	return b, nil
}

// restoreFolder is the folder in which the shards of a backup are restored.
const restoreFolder = "restoring"

// restoreAll restores the shards of a backup into restoreFolder, and returns their number.
func restoreAll(cfg Config, backup fs.FS) (int, error) {
	b, err := readBackup(backup)
	if err != nil {
		return 0, err
	}
	if b.Region != cfg.Region {
		return 0, fmt.Errorf("backup of region %s: want a backup of %s", b.Region, cfg.Region)
	}

	target := filepath.Join(cfg.Dir, restoreFolder)
	if err := os.RemoveAll(target); err != nil {
		return 0, err
	}
	for i := range b.Shards {
		if err := restoreShard(cfg, backup, shardDir(i), filepath.Join(target, shardDir(i))); err != nil {
			return 0, fmt.Errorf("%s: %w", shardDir(i), err)
		}
	}
	return len(b.Shards), nil
}

func restoreShard(cfg Config, backup fs.FS, name, to string) error {
	if err := makeDir(to); err != nil {
		return err
	}

	f, err := backup.Open(name)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // it was only read

	st, err := cfg.openState(to)
	if err != nil {
		return err
	}
	return errors.Join(st.Restore(f, filepath.Join(to, "unpacked")), st.Close())
}

// installRestored moves the restored shards into the log's directory. It continues an interrupted move.
func installRestored(dir string, shards int) error {
	from := filepath.Join(dir, restoreFolder)
	for i := range shards {
		if _, err := os.Stat(filepath.Join(from, shardDir(i))); errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err := os.RemoveAll(filepath.Join(dir, shardDir(i))); err != nil { // an empty folder
			return err
		}
		if err := os.Rename(filepath.Join(from, shardDir(i)), filepath.Join(dir, shardDir(i))); err != nil {
			return err
		}
	}
	return errors.Join(os.RemoveAll(from), atomicfile.SyncDir(dir))
}
