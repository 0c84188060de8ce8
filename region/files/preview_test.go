package files

import (
	"bytes"
	"image"
	"image/jpeg"
	"maps"
	"os"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/internal/util/picture"
	"github.com/parley-chat/parley/internal/util/picture/picturetest"
)

func sample(t testing.TB, name string) []byte {
	t.Helper()
	content, err := os.ReadFile("testdata/" + name)
	require.NoError(t, err)
	return content
}

// The sizes are those at which Chromium shows these files.
func TestPictureHasTheSizeThatBrowsersShow(t *testing.T) {
	f := newFiles(t, NewFolder(t.TempDir(), 0), nil)
	upright, turned := image.Pt(96, 64), image.Pt(64, 96)
	for name, want := range map[string]struct {
		kind       string
		size       image.Point
		hasPreview bool
	}{
		"located.jpg":   {"image/jpeg", turned, true},
		"located.png":   {"image/png", turned, true},
		"located.avif":  {"image/avif", turned, false},
		"located.webp":  {"image/webp", upright, true},
		"located.gif":   {"image/gif", upright, true},
		"animated.apng": {"image/apng", upright, true},
		"plain.bmp":     {"image/bmp", upright, true},
		"located.heic":  {kind: "image/heic"},
	} {
		u, err := upload(t, f, name, "", sample(t, name))
		require.NoError(t, err, name)
		require.Equal(t, want.kind, u.File.Type, name)
		require.Equal(t, want.size, image.Pt(u.File.Width, u.File.Height), name)
		require.Equal(t, want.hasPreview, len(u.File.Preview) > 0, name)
		if want.hasPreview {
			small, err := jpeg.DecodeConfig(bytes.NewReader(u.File.Preview))
			require.NoError(t, err, name)
			require.Equal(t, want.size == turned, small.Height > small.Width, name)
		}
	}
}

// Phones store the depth map of a portrait before the size of the photo.
func TestSizeIsFoundAfterLargeMetadata(t *testing.T) {
	photo := sample(t, "located.jpg")
	at := bytes.Index(photo, []byte{0xff, 0xdb}) // the quantization tables
	segment := append([]byte{0xff, 0xe1, 0xff, 0xff}, make([]byte, 0xffff-2)...)
	photo = slices.Concat(photo[:at], bytes.Repeat(segment, 5), photo[at:])
	u, err := upload(t, newFiles(t, NewFolder(t.TempDir(), 0), nil), "a.jpg", "", photo)
	require.NoError(t, err)
	require.Equal(t, image.Pt(64, 96), image.Pt(u.File.Width, u.File.Height))
}

func TestWebClientShowsTheTypesThatAreServedInline(t *testing.T) {
	source, err := os.ReadFile("../../edge/web/static/js/shared/media.mjs")
	require.NoError(t, err)
	var shown []string
	for _, match := range regexp.MustCompile(`'(\w+/[\w.-]+)'`).FindAllSubmatch(source, -1) {
		shown = append(shown, string(match[1]))
	}
	require.ElementsMatch(t, slices.Collect(maps.Keys(inlineTypes)), shown)
}

func TestGIFWithAnEmptyFrameGetsNoPreview(t *testing.T) {
	const screen = "GIF89a\x0a\x00\x0a\x00\x80\x00\x00" + "\x00\x00\x00\xff\xff\xff" // 10 by 10, in two colors
	const frame = ",\x00\x00\x00\x00\x00\x00\x00\x00\x00" + "\x02\x01\x2c\x00"
	u, err := upload(t, newFiles(t, NewFolder(t.TempDir(), 0), nil), "a.gif", "", []byte(screen+frame+";"))
	require.NoError(t, err)
	require.Equal(t, 10, u.File.Width)
	require.Empty(t, u.File.Preview)
}

func TestExpensiveImageIsStoredWithoutAPreview(t *testing.T) {
	f := newFiles(t, NewFolder(t.TempDir(), 0), nil)
	for name, content := range map[string][]byte{
		"progressive CMYK JPEG":     picturetest.ProgressiveJPEG(5000, 4, 4),
		"JPEG with 10,000 scans":    picturetest.ProgressiveJPEG(2048, 1, 10_000),
		"interlaced 16-bit PNG":     picturetest.BlackPNG(4000, 16, 1, 0),
		"PNG with a hidden header":  picturetest.BlackPNG(4000, 16, 1, 0, "abCd"+string(make([]byte, 20))),
		"lossless WebP of 28 bytes": picturetest.LosslessWebP(5000),
	} {
		_, err := picture.Preview(t.Context(), content)
		require.ErrorIs(t, err, picture.ErrOverBudget, name)
		u, err := upload(t, f, "a", "", content)
		require.NoError(t, err, name)
		require.True(t, u.Finished, name)
		require.NotZero(t, u.File.Width, name)
		require.Empty(t, u.File.Preview, name)
	}
}

func TestUploadWaitsOnlyBrieflyForOtherImages(t *testing.T) {
	dir := t.TempDir()
	clocktest.Bubble(t, func(t *testing.T) {
		f := newFiles(t, NewFolder(dir, 0), nil)
		require.NoError(t, f.decodes.TryAcquire("bob"))
		start := time.Now()
		u, err := upload(t, f, "a", "", picturetest.SmallGIF(t, 8))
		require.NoError(t, err)
		require.Empty(t, u.File.Preview)
		require.Equal(t, decodeWait, time.Since(start))
		f.decodes.Release("bob")
		u, err = upload(t, f, "a", "", picturetest.SmallGIF(t, 8))
		require.NoError(t, err)
		require.NotEmpty(t, u.File.Preview)
	})
}
