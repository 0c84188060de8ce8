package files

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"image/gif"
	"image/png"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/internal/util/picture/picturetest"
	"github.com/parley-chat/parley/region/event"
)

// thumbnailOf uploads a file, and returns the function that requests its thumbnail.
func thumbnailOf(t *testing.T, f *Files, content []byte) func() ([]byte, error) {
	t.Helper()
	u, err := upload(t, f, "a", "", content)
	require.NoError(t, err)
	return func() ([]byte, error) {
		file, object, err := f.Open(t.Context(), u.File.ID)
		require.NoError(t, err)
		defer func() { require.NoError(t, object.Close()) }()
		return f.Thumbnail(t.Context(), "client", file, object)
	}
}

// lateAPNG returns a PNG that declares its animation after the bytes that determine its type.
func lateAPNG(t *testing.T) []byte {
	t.Helper()
	var out bytes.Buffer
	require.NoError(t, png.Encode(&out, picturetest.Noisy(1440, 20, 255)))
	const headerBytes = 33
	data := bytes.Clone(out.Bytes()[:headerBytes])
	comment := "tEXtComment\x00" + strings.Repeat("a", sniffBytes)
	for _, chunk := range []string{comment, "acTL\x00\x00\x00\x02\x00\x00\x00\x00"} {
		data = binary.BigEndian.AppendUint32(data, uint32(len(chunk)-4))
		data = binary.BigEndian.AppendUint32(append(data, chunk...), crc32.ChecksumIEEE([]byte(chunk)))
	}
	return append(data, out.Bytes()[headerBytes:]...)
}

func TestOriginalStandsInForAThumbnail(t *testing.T) {
	var wideGIF bytes.Buffer
	require.NoError(t, gif.Encode(&wideGIF, picturetest.Noisy(1000, 2, 255), nil))
	f := newFiles(t, NewFolder(t.TempDir(), 0), nil)
	for name, content := range map[string][]byte{
		"small":           sample(t, "located.jpg"),
		"may be animated": wideGIF.Bytes(),
		"animated":        lateAPNG(t),
		"over the budget": picturetest.LosslessWebP(5000),
		"damaged":         picturetest.PhotoWith(t, picturetest.Noisy(1000, 16, 255))[:1000],
		"text":            []byte("hello"),
	} {
		small, err := thumbnailOf(t, f, content)()
		require.NoError(t, err, name)
		require.Nil(t, small, name)
	}
}

// A region outside a pinned room's zone streams its files.
func TestRegionCachesNoThumbnailOfAFileThatItMayNotCopy(t *testing.T) {
	f := newFiles(t, NewFolder(t.TempDir(), 0), nil)
	file := event.File{ID: "eu-west.a", Type: "image/jpeg", Size: 1 << 20, Width: 4000, Height: 3000}
	small, err := f.Thumbnail(t.Context(), "client", file, &remoteFile{})
	require.NoError(t, err)
	require.Nil(t, small)
	_, isCached := f.thumbnails.Get(file.ID)
	require.False(t, isCached)
}

func TestOnlyTheFirstThumbnailNeedsTheDecoder(t *testing.T) {
	dir := t.TempDir()
	clocktest.Bubble(t, func(t *testing.T) {
		f := newFiles(t, NewFolder(dir, 0), nil)
		request := thumbnailOf(t, f, picturetest.PhotoWith(t, picturetest.Noisy(1000, 16, 255)))
		require.NoError(t, f.decodes.TryAcquire("bob"))
		_, err := request()
		require.ErrorIs(t, err, errDecoderBusy)
		f.decodes.Release("bob")
		first, err := request()
		require.NoError(t, err)
		require.NotEmpty(t, first)
		require.NoError(t, f.decodes.TryAcquire("bob"))
		second, err := request()
		require.NoError(t, err)
		require.Equal(t, first, second)
	})
}
