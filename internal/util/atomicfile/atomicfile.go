package atomicfile

import (
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"time"
)

// abandonedAfter is how long a temporary file must be unchanged before its writer is assumed dead.
const abandonedAfter = time.Hour

// partSuffix matches what replace appends to a name. A counter or a date in the name of a user's file is too short.
var partSuffix = regexp.MustCompile(`^\.\d{20}\.part$`)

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
	if err := replace(name, perm, write); err != nil {
		return err
	}
	return SyncDir(filepath.Dir(name))
}

// WriteOutput is like WriteFunc with the mode 0600, for a file that a command saves in a directory of the user's
// choice. The directory is synced only if possible: it may be write-only, or on a network file system.
func WriteOutput(name string, write func(*os.File) error) error {
	if err := replace(name, 0o600, write); err != nil {
		return err
	}

	err := SyncDir(filepath.Dir(name))
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EINVAL) || errors.Is(err, errors.ErrUnsupported) {
		return nil
	}
	return err
}

// replace writes and syncs a temporary file, and renames it. The caller syncs the directory.
func replace(name string, perm fs.FileMode, write func(*os.File) error) error {
	removeAbandoned(name)

	temporary := fmt.Sprintf("%s.%020d.part", name, rand.Uint64()) //nolint:gosec // not a secret
	part, err := os.OpenFile(temporary, os.O_RDWR|os.O_CREATE|os.O_EXCL, perm)
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(temporary) }() // fails after the rename

	if err := write(part); err != nil {
		return errors.Join(err, part.Close())
	}
	if err := errors.Join(part.Sync(), part.Close()); err != nil {
		return err
	}
	return os.Rename(temporary, name)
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
func removeAbandoned(name string) {
	dir := filepath.Dir(name)
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		rest, ok := strings.CutPrefix(e.Name(), filepath.Base(name))
		if !ok || !partSuffix.MatchString(rest) {
			continue
		}

		if info, err := e.Info(); err == nil && time.Since(info.ModTime()) > abandonedAfter {
			_ = os.Remove(filepath.Join(dir, e.Name()))
		}
	}
}
