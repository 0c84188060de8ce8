package worldtest

import (
	"os"
	"path/filepath"

	"github.com/stretchr/testify/require"
)

// HasFile reports whether the region's file storage has the content of a file, as a kept file or a cached copy.
func (r *Region) HasFile(id string) bool {
	return r.KeepsFile(id) || len(r.findObjects("copies", id)) > 0
}

// KeepsFile is like HasFile, but a cached copy doesn't count.
func (r *Region) KeepsFile(id string) bool { return len(r.findObjects("files", id)) > 0 }

// EvictFile removes the region's cached copy of a file, if it has one.
func (r *Region) EvictFile(id string) {
	for _, path := range r.findObjects("copies", id+"*") {
		require.NoError(r.world.t, os.RemoveAll(path))
	}
}

// DestroyFiles deletes the file storage of a stopped region.
func (r *Region) DestroyFiles() { require.NoError(r.world.t, os.RemoveAll(r.filesDir())) }

func (r *Region) filesDir() string { return filepath.Join(r.Dir(), "files") }

// findObjects returns the paths in a folder of the file storage that match a pattern.
func (r *Region) findObjects(folder, pattern string) []string {
	found, err := filepath.Glob(filepath.Join(r.filesDir(), folder, pattern))
	require.NoError(r.world.t, err)
	return found
}
