package picture

import (
	"bytes"
	"context"
	"image"
	"image/jpeg"
	"image/png"
	"slices"

	"golang.org/x/image/draw"

	"github.com/parley-chat/parley/region/event"
)

const (
	// thumbnailWidth and thumbnailHeight bound a thumbnail. They are twice the web client's size, for dense screens.
	thumbnailWidth, thumbnailHeight = 720, 600
	thumbnailQuality                = 80
)

// NeedsThumbnail reports whether a file is a large picture that can be decoded. GIFs and APNGs would stop moving, and
// the decoder rejects an animated WebP.
func NeedsThumbnail(file event.File) bool {
	return slices.Contains([]string{"image/jpeg", "image/png", "image/webp", "image/bmp"}, file.Type) &&
		(file.Width > thumbnailWidth || file.Height > thumbnailHeight) && IsDecodable(file)
}

// Thumbnail returns a smaller JPEG or PNG, without metadata and already rotated. It returns nil for a picture that is
// animated, damaged, over the budget, or no larger than its thumbnail.
func Thumbnail(ctx context.Context, data []byte) ([]byte, error) {
	if pngChunk(data, "acTL") != nil { // an APNG is detected as a PNG if much metadata precedes this chunk
		return nil, nil
	}
	picture, err := decodeWithinBudget(ctx, data)
	if err != nil {
		return nil, ctx.Err()
	}
	small, err := encodeThumbnail(shrink(picture, orientation(data)), colorProfile(data, picture))
	if len(small) >= len(data) {
		return nil, err
	}
	return small, err
}

// shrink returns a picture at the size of a thumbnail. turn is its Exif orientation.
func shrink(picture image.Image, turn int) *image.RGBA {
	from, limit := picture.Bounds().Size(), image.Pt(thumbnailWidth, thumbnailHeight)
	if turn >= 5 {
		limit = image.Pt(limit.Y, limit.X)
	}
	size := image.Pt(limit.X, max(from.Y*limit.X/from.X, 1))
	if size.Y > limit.Y {
		size = image.Pt(max(from.X*limit.Y/from.Y, 1), limit.Y)
	}
	// Two steps average 16 samples for each pixel. A kernel would read all of them, and need 70 MB for a photo.
	double := image.NewRGBA(image.Rectangle{Max: size.Mul(2)})
	draw.ApproxBiLinear.Scale(double, double.Rect, picture, picture.Bounds(), draw.Src, nil)
	small := image.NewRGBA(image.Rectangle{Max: size})
	draw.ApproxBiLinear.Scale(small, small.Rect, double, double.Rect, draw.Src, nil)
	return orient(small, turn)
}

// colorProfile returns the ICC segments of a color JPEG. Without them, the wide-gamut photos of phones look pale.
func colorProfile(data []byte, picture image.Image) (segments []byte) {
	if _, isColor := picture.(*image.YCbCr); !isColor { // a gray or CMYK profile doesn't describe the thumbnail
		return nil
	}
	for marker, segment := range jpegSegments(data) {
		if marker == 0xe2 && bytes.HasPrefix(segment[4:], []byte("ICC_PROFILE\x00")) {
			segments = append(segments, segment...)
		}
	}
	return segments
}

// encodeThumbnail returns a JPEG with the segments of a color profile, or a PNG if the picture has transparency.
func encodeThumbnail(small *image.RGBA, profile []byte) ([]byte, error) {
	var out bytes.Buffer
	if !small.Opaque() {
		err := png.Encode(&out, small)
		return bytes.Clone(out.Bytes()), err // without spare capacity, for the cache
	}
	if err := jpeg.Encode(&out, small, &jpeg.Options{Quality: thumbnailQuality}); err != nil {
		return nil, err
	}
	return slices.Concat(out.Bytes()[:2], profile, out.Bytes()[2:]), nil
}
