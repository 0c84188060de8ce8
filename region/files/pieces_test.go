package files

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/internal/disk"
)

// A request that its client has given up writes what it has when it times out, which may be after the upload has
// resumed on another node.
func TestLateWritesOfADeadRequestLoseNothing(t *testing.T) {
	const content = "abcdefghijklmnopqrst"
	for name, writes := range map[string][][2]int64{
		"shorter than the last piece": {{0, 20}, {0, 3}},
		"shorter than a middle piece": {{0, 5}, {5, 12}, {5, 7}, {12, 20}},
		"longer than a middle piece":  {{0, 5}, {5, 10}, {10, 15}, {5, 12}, {15, 20}},
		"covers several pieces":       {{0, 5}, {5, 10}, {10, 15}, {0, 17}, {15, 20}},
	} {
		t.Run(name, func(t *testing.T) {
			buckets(t, func(t *testing.T, b Bucket) {
				f := newFiles(t, b, nil)
				home := f.UploadsTo("us-east")
				u, err := home.Create(t.Context(), "ann", event.File{Name: "a", Size: int64(len(content))})
				require.NoError(t, err)
				id, arrived := u.File.ID, int64(0)
				for _, w := range writes {
					node := newFiles(t, b, nil).UploadsTo("us-east")
					require.NoError(t, node.Append(t.Context(), "ann", id, w[0], []byte(content[w[0]:w[1]])))
					arrived = max(arrived, w[1])
					u, err = home.Find(t.Context(), "ann", id)
					require.NoError(t, err)
					require.Equal(t, min(arrived, u.File.Size-1), u.Offset)
				}
				_, err = home.Finish(t.Context(), "ann", id)
				require.NoError(t, err)
				_, object, err := f.Open(t.Context(), id)
				require.NoError(t, err)
				got, err := io.ReadAll(object)
				require.NoError(t, err)
				require.NoError(t, object.Close())
				require.Equal(t, content, string(got))
			})
		})
	}
}

// Earlier versions name every piece by its offset alone.
func TestUploadContinuesAcrossVersions(t *testing.T) {
	dir := t.TempDir()
	home := newFiles(t, NewFolder(dir, 0), nil).UploadsTo("us-east")
	u, err := home.Create(t.Context(), "ann", event.File{Name: "a", Size: 5})
	require.NoError(t, err)
	folder := filepath.Join(dir, uploadDir, u.File.ID)
	require.NoError(t, os.WriteFile(filepath.Join(folder, "000000000000000"), []byte("he"), 0o600))
	require.NoError(t, home.Append(t.Context(), "ann", u.File.ID, 2, []byte("llo")))
	require.FileExists(t, filepath.Join(folder, fmt.Sprintf("000000000000002-3-%08x", disk.Checksum([]byte("llo")))))
	_, err = home.Finish(t.Context(), "ann", u.File.ID)
	require.NoError(t, err)
}
