package picture

import (
	"bytes"
	"image"
	"image/jpeg"
	"image/png"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/picture/picturetest"
)

func TestThumbnailIsRotatedAndKeepsOnlyTheColorProfile(t *testing.T) {
	profile := []byte("\xff\xe2\x00\x12ICC_PROFILE\x00\x01\x01P3")
	segments := [][]byte{profile}
	for marker, segment := range jpegSegments(sample(t, "located.jpg")) {
		if marker == 0xe1 { // Exif and XMP
			segments = append(segments, segment)
		}
	}
	small, err := Thumbnail(t.Context(), picturetest.PhotoWith(t, picturetest.Noisy(1200, 40, 255), segments...))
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
	require.NoError(t, png.Encode(&out, picturetest.Noisy(1440, 20, 128)))
	small, err := Thumbnail(t.Context(), out.Bytes())
	require.NoError(t, err)
	picture, err := png.Decode(bytes.NewReader(small))
	require.NoError(t, err)
	require.Equal(t, image.Pt(thumbnailWidth, 10), picture.Bounds().Size())
	_, _, _, alpha := picture.At(5, 5).RGBA()
	require.InDelta(t, 128, alpha>>8, 1)
}

func TestThumbnailCacheEvictsTheOldestBytes(t *testing.T) {
	c, small := NewCache(), make([]byte, maxCachedThumbnailBytes/32)
	for i := range 33 {
		c.Add(strconv.Itoa(i), small)
	}
	_, hasFirst := c.Get("0")
	_, hasSecond := c.Get("1")
	require.Equal(t, []any{false, true, maxCachedThumbnailBytes}, []any{hasFirst, hasSecond, c.bytes})
}

func BenchmarkThumbnailOf12Megapixels(b *testing.B) {
	data := picturetest.PhotoWith(b, picturetest.Noisy(4032, 3024, 255))
	b.ReportAllocs()
	for b.Loop() {
		picture, err := decodeWithinBudget(b.Context(), data)
		require.NoError(b, err)
		_, err = encodeThumbnail(shrink(picture, 6), nil)
		require.NoError(b, err)
	}
}
