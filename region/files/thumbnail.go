package files

import (
	"bytes"
	"context"
	"errors"
	"image"
	"image/jpeg"
	"image/png"
	"io"
	"slices"
	"sync"

	"github.com/hashicorp/golang-lru/simplelru"
	"golang.org/x/image/draw"

	"github.com/parley-chat/parley/region/event"
)

// Thumbnails are made on request, and cached only in memory. So there is nothing to replicate, charge, back up or
// erase, and whoever can't open a file can't get its thumbnail.

const (
	// thumbnailWidth and thumbnailHeight bound a thumbnail. They are twice the web client's size, for dense screens.
	thumbnailWidth, thumbnailHeight = 720, 600
	thumbnailQuality                = 80
	// maxCachedThumbnails and maxCachedThumbnailBytes bound the cache of a node.
	maxCachedThumbnails, maxCachedThumbnailBytes = 4096, 32 << 20
)

var errDecoderBusy = errors.New("the image decoder is busy")

// Thumbnail returns a smaller JPEG or PNG of a file and content that Open has returned, without metadata and already
// rotated. It doesn't read content. It returns nil if the original has to do, and an error if a later call may succeed.
//
// Clients take turns with each other and with uploads. A client's name must not contain a colon.
func (f *Files) Thumbnail(ctx context.Context, client string, file event.File, content Object) ([]byte, error) {
	if _, isRemote := content.(*remoteFile); isRemote || !needsThumbnail(file) { // this region may keep nothing of it
		return nil, nil
	}
	small, result, err := f.cachedOrNewThumbnail(ctx, client, file)
	f.metrics.thumbnails.WithLabelValues(result).Inc()
	return small, err
}

// needsThumbnail reports whether a file is a large picture that can be decoded. GIFs and APNGs would stop moving, and
// the decoder rejects an animated WebP.
func needsThumbnail(file event.File) bool {
	return slices.Contains([]string{"image/jpeg", "image/png", "image/webp", "image/bmp"}, file.Type) &&
		(file.Width > thumbnailWidth || file.Height > thumbnailHeight) && isDecodable(file)
}

// cachedOrNewThumbnail is Thumbnail, and also returns the result for the metric.
func (f *Files) cachedOrNewThumbnail(ctx context.Context, client string, file event.File) ([]byte, string, error) {
	if small, ok := f.thumbnails.get(file.ID); ok {
		return small, "cached", nil
	}
	if !f.acquireDecoder(ctx, client) {
		return nil, "busy", errDecoderBusy
	}
	defer f.decodes.Release(client)
	if small, ok := f.thumbnails.get(file.ID); ok { // all members of a room ask at once
		return small, "cached", nil
	}
	small, err := f.makeThumbnail(ctx, file)
	if err != nil {
		return nil, "failed", err
	}
	f.thumbnails.add(file.ID, small)
	return small, "made", nil
}

// makeThumbnail returns nil for a picture that is animated, damaged, over the budget, or no larger than its thumbnail.
// The caller holds a slot of decodes.
func (f *Files) makeThumbnail(ctx context.Context, file event.File) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, decodeTimeout)
	defer cancel()
	_, content, err := f.Open(ctx, file.ID) // again, so that reading it ends with the timeout
	if err != nil {
		return nil, err
	}
	defer content.Close() //nolint:errcheck // it was only read
	data := make([]byte, file.Size)
	if _, err := io.ReadFull(content, data); err != nil {
		return nil, f.bucketError(err)
	}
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

// thumbnailCache has the most recently used thumbnails by file ID, and nil for pictures that get none.
type thumbnailCache struct {
	mu      sync.Mutex
	entries *simplelru.LRU
	bytes   int
}

func newThumbnailCache() *thumbnailCache {
	c := &thumbnailCache{}
	c.entries, _ = simplelru.NewLRU(maxCachedThumbnails, func(_, value any) { // the size is valid
		small, _ := value.([]byte)
		c.bytes -= len(small)
	})
	return c
}

func (c *thumbnailCache) get(id string) (small []byte, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	value, ok := c.entries.Get(id)
	small, _ = value.([]byte)
	return small, ok
}

func (c *thumbnailCache) add(id string, small []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.entries.Remove(id)
	c.entries.Add(id, small)
	for c.bytes += len(small); c.bytes > maxCachedThumbnailBytes; {
		c.entries.RemoveOldest()
	}
}
