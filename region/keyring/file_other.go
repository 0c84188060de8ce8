//go:build !unix

package keyring

import (
	"io/fs"
	"os"
)

// copyOwner does nothing: a file inherits its permissions from its directory.
func copyOwner(*os.File, fs.FileInfo) error { return nil }

// syncDirectory does nothing: a directory can't be synced.
func syncDirectory(string) error { return nil }
