package atomicfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/google/renameio/v2"
)

// abandonedAfter is how long a temporary file must be unchanged before its writer is assumed dead.
const abandonedAfter = time.Hour

// randomSuffix matches the 63-bit number in renameio's temporary names. It skips the rare short ones, which could be a
// counter or a date in the name of a user's file.
var randomSuffix = regexp.MustCompile(`^\d{15,19}$`)

// Write creates or replaces a file. The file gets the mode perm (before umask), whatever mode it had. A symbolic link
// is replaced, not followed.
func Write(name string, data []byte, perm fs.FileMode) error {
	return WriteFunc(name, perm, func(f *os.File) error {
		_, err := f.Write(data)
		return err
	})
}

// WriteFunc is like Write, but passes a temporary file to write, which must not close it. If write fails, the old file
// is unchanged.
func WriteFunc(name string, perm fs.FileMode, write func(*os.File) error) error {
	dir := filepath.Dir(name)
	removeAbandoned(dir, filepath.Base(name))

	// By default, renameio prefers TMPDIR, where the file wouldn't inherit the directory's group and ACL.
	pending, err := renameio.NewPendingFile(name, renameio.WithTempDir(dir), renameio.WithPermissions(perm))
	if err != nil {
		return err
	}
	defer func() { _ = pending.Cleanup() }() // if this fails, a later write removes the file

	if err := write(pending.File); err != nil {
		return err
	}
	if err := pending.CloseAtomicallyReplace(); err != nil {
		return err
	}
	return SyncDir(dir)
}

// WriteOutput is like WriteFunc with the mode 0600, for a file that a command saves in a directory of the user's
// choice. The temporary file is NAME.NUMBER.part, so that the user sees what a killed command has left. The directory
// is synced only if possible: it may be write-only, or on a network file system.
func WriteOutput(name string, write func(*os.File) error) error {
	dir := filepath.Dir(name)
	part, err := os.CreateTemp(dir, filepath.Base(name)+".*.part") // renameio always hides its files
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(part.Name()) }() // fails after the rename

	if err := write(part); err != nil {
		return errors.Join(err, part.Close())
	}
	if err := errors.Join(part.Sync(), part.Close()); err != nil {
		return err
	}
	if err := os.Rename(part.Name(), name); err != nil {
		return err
	}

	_ = SyncDir(dir)
	return nil
}

// SyncDir makes the names in a directory durable.
func SyncDir(dir string) error {
	f, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// removeAbandoned removes the temporary files that killed writers of one file have left. It ignores errors, which
// shouldn't prevent a write.
func removeAbandoned(dir, base string) {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		suffix, ok := strings.CutPrefix(e.Name(), "."+base)
		if !ok || !randomSuffix.MatchString(suffix) {
			continue
		}

		if info, err := e.Info(); err == nil && time.Since(info.ModTime()) > abandonedAfter {
			_ = os.Remove(filepath.Join(dir, e.Name()))
		}
	}
}
