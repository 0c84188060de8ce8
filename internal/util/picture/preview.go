package picture

import (
	"bytes"
	"context"
	"image"
	"image/jpeg"

	"golang.org/x/image/draw"

	"github.com/parley-chat/parley/region/event"
)

// previewSide is the width or height of a preview, whichever is larger.
const previewSide = 40

// Preview returns a tiny JPEG of a picture, or nil if that doesn't fit into a message. Its error wraps ErrOverBudget,
// comes from ctx, or means that the picture is damaged.
func Preview(ctx context.Context, data []byte) ([]byte, error) {
	picture, err := decodeWithinBudget(ctx, data)
	if err != nil {
		return nil, err
	}
	return preview(picture, orientation(data)), nil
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
		err := jpeg.Encode(&out, small, &jpeg.Options{Quality: quality})
		if err == nil && out.Len() <= event.MaxPreview {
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
