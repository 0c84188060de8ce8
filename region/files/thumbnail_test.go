package files

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"image"
	"image/color"
	"image/gif"
	"image/jpeg"
	"image/png"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/clock/clocktest"
	"github.com/parley-chat/parley/region/event"
)

// noisy returns a picture that compresses badly. Its left half is red, and its right half blue.
func noisy(width, height int, alpha uint8) *image.NRGBA {
	random := rand.New(rand.NewPCG(1, 2)) //nolint:gosec // a fixed seed
	picture := image.NewNRGBA(image.Rect(0, 0, width, height))
	for i := range width * height {
		c := color.NRGBA{R: 255, G: uint8(random.UintN(128)), A: alpha} //nolint:gosec // it fits
		if i%width >= width/2 {
			c.R, c.B = 0, 255
		}
		picture.SetNRGBA(i%width, i/width, c)
	}
	return picture
}

// photoWith returns a JPEG with more segments.
func photoWith(t testing.TB, picture image.Image, segments ...[]byte) []byte {
	t.Helper()
	var out bytes.Buffer
	require.NoError(t, jpeg.Encode(&out, picture, &jpeg.Options{Quality: 95}))
	return slices.Concat(out.Bytes()[:2], slices.Concat(segments...), out.Bytes()[2:])
}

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

func TestThumbnailIsRotatedAndKeepsOnlyTheColorProfile(t *testing.T) {
	profile := []byte("\xff\xe2\x00\x12ICC_PROFILE\x00\x01\x01P3")
	segments := [][]byte{profile}
	for marker, segment := range jpegSegments(sample(t, "located.jpg")) {
		if marker == 0xe1 { // Exif and XMP
			segments = append(segments, segment)
		}
	}
	f := newFiles(t, NewFolder(t.TempDir(), 0), nil)
	small, err := thumbnailOf(t, f, photoWith(t, noisy(1200, 40, 255), segments...))()
	require.NoError(t, err)
	picture, err := jpeg.Decode(bytes.NewReader(small))
	require.NoError(t, err)
	require.Equal(t, image.Pt(20, thumbnailHeight), picture.Bounds().Size())
	r, _, b, _ := picture.At(10, 10).RGBA()
	require.Greater(t, r, b, "the left half is at the top")
	require.True(t, bytes.Contains(small, profile))
	require.NotContains(t, string(small), "Exif")
	require.NotContains(t, string(small), "Paris")
}

func TestThumbnailKeepsTransparency(t *testing.T) {
	var out bytes.Buffer
	require.NoError(t, png.Encode(&out, noisy(1440, 20, 128)))
	small, err := thumbnailOf(t, newFiles(t, NewFolder(t.TempDir(), 0), nil), out.Bytes())()
	require.NoError(t, err)
	picture, err := png.Decode(bytes.NewReader(small))
	require.NoError(t, err)
	require.Equal(t, image.Pt(thumbnailWidth, 10), picture.Bounds().Size())
	_, _, _, alpha := picture.At(5, 5).RGBA()
	require.InDelta(t, 128, alpha>>8, 1)
}

// lateAPNG returns a PNG that declares its animation after the bytes that determine its type.
func lateAPNG(t *testing.T) []byte {
	t.Helper()
	var out bytes.Buffer
	require.NoError(t, png.Encode(&out, noisy(1440, 20, 255)))
	const headerBytes = 33
	data := bytes.Clone(out.Bytes()[:headerBytes])
	comment := "tEXtComment\x00" + strings.Repeat("a", sniffBytes)
	for _, chunk := range []string{comment, "acTL\x00\x00\x00\x02\x00\x00\x00\x00"} {
		data = binary.BigEndian.AppendUint32(data, uint32(len(chunk)-4)) //nolint:gosec // it fits
		data = binary.BigEndian.AppendUint32(append(data, chunk...), crc32.ChecksumIEEE([]byte(chunk)))
	}
	return append(data, out.Bytes()[headerBytes:]...)
}

func TestOriginalStandsInForAThumbnail(t *testing.T) {
	var wideGIF bytes.Buffer
	require.NoError(t, gif.Encode(&wideGIF, noisy(1000, 2, 255), nil))
	f := newFiles(t, NewFolder(t.TempDir(), 0), nil)
	for name, content := range map[string][]byte{
		"small":           sample(t, "located.jpg"),
		"may be animated": wideGIF.Bytes(),
		"animated":        lateAPNG(t),
		"over the budget": losslessWebP(5000),
		"damaged":         photoWith(t, noisy(1000, 16, 255))[:1000],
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
	require.Zero(t, f.thumbnails.entries.Len())
}

func TestOnlyTheFirstThumbnailNeedsTheDecoder(t *testing.T) {
	dir := t.TempDir()
	clocktest.Bubble(t, func(t *testing.T) {
		f := newFiles(t, NewFolder(dir, 0), nil)
		request := thumbnailOf(t, f, photoWith(t, noisy(1000, 16, 255)))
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

func TestThumbnailCacheEvictsTheOldestBytes(t *testing.T) {
	c, small := newThumbnailCache(), make([]byte, maxCachedThumbnailBytes/32)
	for i := range 33 {
		c.add(strconv.Itoa(i), small)
	}
	_, hasFirst := c.get("0")
	_, hasSecond := c.get("1")
	require.Equal(t, []any{false, true, maxCachedThumbnailBytes}, []any{hasFirst, hasSecond, c.bytes})
}

func BenchmarkThumbnailOf12Megapixels(b *testing.B) {
	data := photoWith(b, noisy(4032, 3024, 255))
	b.ReportAllocs()
	for b.Loop() {
		picture, err := decodeWithinBudget(b.Context(), data)
		require.NoError(b, err)
		_, err = encodeThumbnail(shrink(picture, 6), nil)
		require.NoError(b, err)
	}
}
