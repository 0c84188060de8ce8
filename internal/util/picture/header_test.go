package picture

import (
	"bytes"
	"image"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func sample(t testing.TB, name string) []byte {
	t.Helper()
	content, err := os.ReadFile("../../../region/files/testdata/" + name)
	require.NoError(t, err)
	return content
}

func FuzzDisplaySize(f *testing.F) {
	for _, name := range []string{"located.jpg", "located.png", "located.avif", "plain.bmp"} {
		f.Add(sample(f, name))
	}
	f.Fuzz(func(t *testing.T, head []byte) {
		size := displaySize(head, bytes.NewReader(nil))
		require.True(t, size.In(image.Rect(0, 0, maxPictureSide+1, maxPictureSide+1)), size)
	})
}
