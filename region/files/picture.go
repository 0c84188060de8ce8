package files

import (
	"bytes"
	"context"
	"errors"
	"image"
	_ "image/gif" // the formats of pictures with a preview
	"image/jpeg"
	_ "image/png"
	"io"

	_ "golang.org/x/image/bmp"
	"golang.org/x/image/draw"
	_ "golang.org/x/image/webp"

	"github.com/parley-chat/parley/region/event"
)

const (
	// previewSide is the width or height of a preview, whichever is larger.
	previewSide = 40
	// maxPictureBytes is the size of the largest file with a preview.
	maxPictureBytes = 32 << 20
	// maxPictureSide is the largest width and height that are believed.
	maxPictureSide = 1 << 16
)

// addPicture adds the size and the preview of a user's picture. One that cannot be decoded has no preview.
func (f *Files) addPicture(ctx context.Context, user string, file *event.File) error {
	if !inlineTypes[file.Type] {
		return nil
	}
	size, err := f.measure(ctx, *file)
	if err != nil || size.X == 0 {
		return f.bucketError(err)
	}
	file.Width, file.Height = size.X, size.Y
	if file.Type == "image/avif" { // there is no decoder
		return nil
	}
	if !isDecodable(*file) {
		f.metrics.noPreview.WithLabelValues("size").Inc()
		return nil
	}
	if !f.acquireDecoder(ctx, user) {
		f.metrics.noPreview.WithLabelValues("busy").Inc()
		return nil
	}
	defer f.decodes.Release(user)
	return f.addPreview(ctx, file)
}

// measure returns the display size of a picture that this region keeps, or zeros.
func (f *Files) measure(ctx context.Context, file event.File) (image.Point, error) {
	content, err := f.vault().open(ctx, fileDir+file.ID, file.Size)
	if err != nil {
		return image.Point{}, err
	}
	defer content.Close() //nolint:errcheck // it was only read
	head := make([]byte, min(file.Size, headBytes))
	if _, err := io.ReadFull(content, head); err != nil {
		return image.Point{}, err
	}
	return displaySize(head, io.LimitReader(content, maxPictureBytes)), nil
}

// isDecodable reports whether a picture is small enough to read it and compute the cost of decoding it.
func isDecodable(file event.File) bool {
	return file.Width*file.Height <= maxPixels && file.Size <= maxPictureBytes
}

// acquireDecoder waits up to decodeWait for a slot of decodes, and reports whether it got one.
func (f *Files) acquireDecoder(ctx context.Context, user string) bool {
	ctx, cancel := context.WithTimeout(ctx, decodeWait)
	defer cancel()
	return f.decodes.Acquire(ctx, user) == nil
}

// addPreview adds the preview of a picture, unless decoding it is over the budget. The caller holds a slot of decodes.
func (f *Files) addPreview(ctx context.Context, file *event.File) error {
	ctx, cancel := context.WithTimeout(ctx, decodeTimeout)
	defer cancel()
	data := make([]byte, file.Size)
	var picture image.Image
	readErr := f.readContent(ctx, fileDir+file.ID, data)
	err := readErr
	if err == nil {
		picture, err = decodeWithinBudget(ctx, data)
	}
	switch {
	case err == nil:
		file.Preview = preview(picture, orientation(data))
	case errors.Is(err, errOverBudget):
		f.metrics.noPreview.WithLabelValues("size").Inc()
	case ctx.Err() != nil:
		f.metrics.noPreview.WithLabelValues("time").Inc()
	default:
		return f.bucketError(readErr) // nil for a damaged picture
	}
	return nil
}

// readContent reads the content of a file into a buffer of its size.
func (f *Files) readContent(ctx context.Context, name string, into []byte) error {
	content, err := f.vault().open(ctx, name, int64(len(into)))
	if err != nil {
		return err
	}
	_, err = io.ReadFull(content, into)
	return errors.Join(err, content.Close())
}

// preview returns a small JPEG of a picture, or nil. turn is the Exif orientation of the picture, 1 to 8.
func preview(picture image.Image, turn int) []byte {
	size := picture.Bounds().Size()
	longer := max(size.X, size.Y)
	width, height := max(size.X*previewSide/longer, 1), max(size.Y*previewSide/longer, 1)
	small := image.NewRGBA(image.Rect(0, 0, width, height))
	draw.Draw(small, small.Bounds(), image.White, image.Point{}, draw.Src) // behind what is transparent
	draw.ApproxBiLinear.Scale(small, small.Bounds(), picture, picture.Bounds(), draw.Over, nil)
	small = orient(small, turn)
	for quality := 60; quality > 0; quality -= 20 {
		var out bytes.Buffer
		if err := jpeg.Encode(&out, small, &jpeg.Options{Quality: quality}); err == nil && out.Len() <= event.MaxPreview {
			return out.Bytes()
		}
	}
	return nil
}

// orient returns a picture as its Exif orientation demands.
func orient(from *image.RGBA, turn int) *image.RGBA {
	if turn <= 1 {
		return from
	}
	w, h := from.Rect.Dx(), from.Rect.Dy()
	to := image.NewRGBA(image.Rect(0, 0, w, h))
	if turn >= 5 {
		to = image.NewRGBA(image.Rect(0, 0, h, w))
	}
	for y := range h {
		for x := range w {
			left, top := x, y // where the pixel goes
			switch turn {
			case 2:
				left = w - 1 - x
			case 3:
				left, top = w-1-x, h-1-y
			case 4:
				top = h - 1 - y
			case 5:
				left, top = y, x
			case 6:
				left, top = h-1-y, x
			case 7:
				left, top = h-1-y, w-1-x
			case 8:
				left, top = y, w-1-x
			}
			to.SetRGBA(left, top, from.RGBAAt(x, y))
		}
	}
	return to
}
