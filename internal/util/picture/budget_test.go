package picture

import (
	"bytes"
	"context"
	"image"
	"image/jpeg"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/picture/picturetest"
)

// The estimate depends on how the decoders work, so this test notices a new version that needs more.
func TestDecodersNeedNoMoreMemoryThanEstimated(t *testing.T) {
	const side = 1024
	var baseline bytes.Buffer
	require.NoError(t, jpeg.Encode(&baseline, image.NewYCbCr(image.Rect(0, 0, side, side), image.YCbCrSubsampleRatio420), nil))
	for name, content := range map[string][]byte{
		"baseline JPEG":         baseline.Bytes(),
		"progressive RGB JPEG":  picturetest.ProgressiveJPEG(side, 3, 10),
		"progressive CMYK JPEG": picturetest.ProgressiveJPEG(side, 4, 10),
		"PNG":                   picturetest.BlackPNG(side, 8, 0, side*(1+4*side)),
		"interlaced 16-bit PNG": picturetest.BlackPNG(side, 16, 1, side*15/8+8*side*side),
		"GIF":                   picturetest.SmallGIF(t, side),
		"lossless WebP":         picturetest.LosslessWebP(side),
	} {
		about, format, err := image.DecodeConfig(bytes.NewReader(content))
		require.NoError(t, err, name)
		estimate, _ := decodeCost(content, format, about)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err = decodeWithinBudget(t.Context(), content)
		runtime.ReadMemStats(&after)
		require.NoError(t, err, name)
		require.LessOrEqual(t, int64(after.TotalAlloc-before.TotalAlloc), estimate, name)
	}
}

func TestDecodingEndsWithItsTime(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := decodeWithinBudget(ctx, picturetest.ProgressiveJPEG(64, 1, maxScans))
	require.ErrorIs(t, err, context.Canceled)
}

func TestExpensiveProfilePictureIsRefused(t *testing.T) {
	for _, content := range [][]byte{
		picturetest.ProgressiveJPEG(128, 3, 10), picturetest.LosslessWebP(maxProfileSide), picturetest.SmallGIF(t, 128),
	} {
		require.NoError(t, checkProfile(content))
	}
	understated := picturetest.SmallGIF(t, 300)
	understated[7] = 0 // the high byte of the width
	for want, content := range map[string][]byte{
		"16384 by 16384 pixels":              picturetest.LosslessWebP(16384),
		"1000 scans":                         picturetest.ProgressiveJPEG(2048, 1, 1000),
		"cannot read the image's dimensions": []byte("\x89PNG\r\n\x1a\n and more"),
		"cannot read the first frame":        understated,
	} {
		require.ErrorContains(t, checkProfile(content), want)
	}
}
