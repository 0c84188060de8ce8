package keyring

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/parley-chat/parley/internal/text/textfile"
)

// ReadKeys reads a key file. Without a file there are no keys.
func ReadKeys(file string) (Keys, error) {
	if file == "" {
		return nil, nil
	}
	text, err := textfile.Read(file)
	if err != nil {
		return nil, err
	}
	keys, err := ParseKeys(string(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return keys, nil
}

// Create writes a new key file that only its owner can read. It fails if the file exists.
func (ks Keys) Create(file string) error {
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(ks.writeAndClose(f), syncDirectory(file))
}

// Replace writes a key file atomically, so that a crash can't lose a key. An existing file keeps its owner and mode,
// and a symbolic link is followed.
func (ks Keys) Replace(file string) error {
	target, err := filepath.EvalSymlinks(file)
	if errors.Is(err, fs.ErrNotExist) {
		return ks.Create(file)
	} else if err != nil {
		return err
	}
	old, err := os.Stat(target)
	if err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(target), "."+filepath.Base(target))
	if err != nil {
		return err
	}
	if err = errors.Join(copyOwner(f, old), f.Chmod(old.Mode()), ks.writeAndClose(f)); err == nil {
		err = os.Rename(f.Name(), target)
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return syncDirectory(target)
}

func (ks Keys) writeAndClose(f *os.File) error {
	_, err := f.Write(ks.Text())
	return errors.Join(err, f.Sync(), f.Close())
}
