package picture

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"image"
	_ "image/gif" // the formats that are decoded
	_ "image/jpeg"
	_ "image/png"
	"io"

	_ "golang.org/x/image/bmp"
	_ "golang.org/x/image/webp"

	"github.com/parley-chat/parley/region/event"
)

// A small file can describe an image that takes gigabytes or minutes to decode, and the decoders can't be interrupted
// or limited. So their memory is computed from the headers first, and their input ends when the time is up.

const (
	// maxDecodeBytes bounds the memory for decoding an image, with the file itself.
	maxDecodeBytes = 192 << 20
	// maxPictureBytes is the size of the largest file that is decoded.
	maxPictureBytes = 32 << 20
	// maxPixels bounds the work that a decoder does without reading.
	maxPixels = 24 << 20
	// maxScans bounds the scans of a JPEG, each of which visits the whole image. Encoders write about 10.
	maxScans = 64
	// webpTreeBytes is the size of the 2,600 groups of Huffman trees that a lossless WebP of nearly any size can have.
	webpTreeBytes = 136 << 20
)

// ErrOverBudget means that decoding an image would take too much memory or time.
var ErrOverBudget = errors.New("too expensive to decode")

// IsDecodable reports whether a picture is small enough to read it and compute the cost of decoding it.
func IsDecodable(file event.File) bool {
	return file.Width*file.Height <= maxPixels && file.Size <= maxPictureBytes
}

// checkBudget returns an error that wraps ErrOverBudget if an image needs too much memory or too many passes.
func checkBudget(data []byte, format string, about image.Config) error {
	pixels := int64(about.Width) * int64(about.Height)
	if pixels > maxPixels {
		return fmt.Errorf("%w: %d pixels, want at most %d", ErrOverBudget, pixels, maxPixels)
	}
	memory, scans := decodeCost(data, format, about)
	if scans > maxScans {
		return fmt.Errorf("%w: %d scans, want at most %d", ErrOverBudget, scans, maxScans)
	}
	if memory > maxDecodeBytes {
		return fmt.Errorf("%w: %d MiB of memory, want at most %d", ErrOverBudget, memory>>20, maxDecodeBytes>>20)
	}
	return nil
}

// decodeCost returns an upper bound of the memory for decoding an image, and the number of scans of a JPEG. The format
// and the size are those that image.DecodeConfig has returned for data.
func decodeCost(data []byte, format string, about image.Config) (memory int64, scans int) {
	pixels := int64(about.Width+32) * int64(about.Height+32) // decoders round up to whole blocks
	memory = int64(len(data)) + 1<<20                        // with tables and buffers

	switch format {
	case "jpeg":
		perBlock, scans := jpegCost(data)
		return memory + pixels*perBlock/64, scans
	case "png":
		const nameAt, depthAt, interlaceAt = 12, 24, 28      // in the first chunk
		if !bytes.HasPrefix(data[nameAt:], []byte("IHDR")) { // invalid, but the decoder skips chunks before the header
			return memory + 16*pixels, 0
		}
		perPixel := int64(4)
		if data[depthAt] == 16 {
			perPixel = 8
		}
		if data[interlaceAt] != 0 { // each pass is an image of its own
			perPixel *= 2
		}
		return memory + pixels*perPixel, 0
	case "bmp":
		return memory + 4*pixels, 0
	case "gif": // only the first frame, which is copied if it is interlaced
		return memory + 2*pixels, 0
	}

	if bytes.Contains(data, []byte("VP8L")) || bytes.Contains(data, []byte("ALPH")) { // WebP with a lossless chunk
		return 2*memory + webpTreeBytes + 10*pixels, 0
	}
	return 2*memory + 2*pixels, 0
}

// jpegCost returns the memory that decoding a JPEG takes for 64 pixels, and the number of scans. It finds segments as
// the decoder does, which skips whatever is between them.
func jpegCost(data []byte) (perBlock int64, scans int) {
	const (
		baseline     = 0xc0
		progressive  = 0xc2
		firstRestart = 0xd0
		startOfImage = 0xd8
		endOfImage   = 0xd9
		startOfScan  = 0xda
	)

	for {
		i := bytes.IndexByte(data, 0xff)
		if i < 0 || len(data) < i+4 || data[i+1] == endOfImage {
			return perBlock, scans
		}

		marker := data[i+1]
		if marker == 0 || marker == 0xff || (marker >= firstRestart && marker <= startOfImage) { // no segment follows
			data = data[i+1:]
			continue
		}

		end := min(i+2+max(int(binary.BigEndian.Uint16(data[i+2:])), 2), len(data))
		switch {
		case marker == startOfScan:
			scans++
		case marker >= baseline && marker <= progressive:
			perBlock = max(perBlock, frameCost(data[i+4:end], marker == progressive))
		}
		data = data[end:]
	}
}

// frameCost returns the memory for 64 pixels of a JPEG with this frame header.
func frameCost(header []byte, isProgressive bool) int64 {
	const firstSampling, componentBytes = 7, 3
	var blocks, largest int64 // of all components in a unit, and of the component with the full resolution
	for i := firstSampling; i < len(header); i += componentBytes {
		n := int64(header[i]>>4) * int64(header[i]&0xf)
		blocks, largest = blocks+n, max(largest, n)
	}
	perBlock := 64 * blocks / max(largest, 1)
	if isProgressive { // each sample also has a coefficient of 4 bytes
		perBlock *= 5
	}
	return perBlock + 64*4 // RGB and CMYK are copied into another image
}

// decodeWithinBudget decodes an image unless it is over the budget. It gives up soon after ctx has ended.
func decodeWithinBudget(ctx context.Context, data []byte) (picture image.Image, err error) {
	defer func() {
		if cause := recover(); cause != nil { // the file is still usable without a preview
			err = fmt.Errorf("the decoder failed: %v", cause)
		}
	}()

	about, format, err := image.DecodeConfig(bytes.NewReader(data))
	if err == nil {
		err = checkBudget(data, format, about)
	}
	if err != nil {
		return nil, err
	}

	picture, _, err = image.Decode(interruptibleReader{ctx, bytes.NewReader(data)})
	if err != nil && ctx.Err() != nil {
		return nil, ctx.Err() // the decoders report it as a damaged image
	}
	if err == nil && picture.Bounds().Empty() { // a GIF's first frame can be, whatever size its header states
		return nil, errors.New("the image has no pixels")
	}
	return picture, err
}

// interruptibleReader fails once its context has ended. The decoders read 4 KiB at a time.
type interruptibleReader struct {
	ctx  context.Context // of the request that reads it
	from io.Reader
}

// Read implements io.Reader.
func (r interruptibleReader) Read(into []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	return r.from.Read(into)
}
