package atomicfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"time"

	"github.com/google/renameio/v2"
)

// abandonedAfter is how long a temporary file must be unchanged before its writer is assumed dead.
const abandonedAfter = time.Hour

// randomSuffix matches the 63-bit number in renameio's temporary names. It skips the rare short ones, which could be a
// counter or a date in the name of a user's file.
var randomSuffix = regexp.MustCompile(`^\d{15,19}$`)

// partSuffix does the same for the 32-bit number in the temporary names of WriteOutput.
var partSuffix = regexp.MustCompile(`^\.\d{9,10}\.part$`)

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
	removeAbandoned(dir, "."+filepath.Base(name), randomSuffix)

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
	removeAbandoned(dir, filepath.Base(name), partSuffix)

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

	err = SyncDir(dir)
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EINVAL) || errors.Is(err, errors.ErrUnsupported) {
		return nil
	}
	return err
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
func removeAbandoned(dir, prefix string, suffix *regexp.Regexp) {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		rest, ok := strings.CutPrefix(e.Name(), prefix)
		if !ok || !suffix.MatchString(rest) {
			continue
		}

		if info, err := e.Info(); err == nil && time.Since(info.ModTime()) > abandonedAfter {
			_ = os.Remove(filepath.Join(dir, e.Name()))
		}
	}
}
