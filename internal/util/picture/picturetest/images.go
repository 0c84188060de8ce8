package picturetest

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"hash/crc32"
	"image"
	"image/color"
	"image/color/palette"
	"image/gif"
	"image/jpeg"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// ProgressiveJPEG returns a valid square image of one color, with a number of scans that each visit all blocks.
func ProgressiveJPEG(side, components, scans int) []byte {
	out := []byte{0xff, 0xd8}
	segment := func(marker byte, content ...byte) {
		out = append(binary.BigEndian.AppendUint16(append(out, 0xff, marker), uint16(len(content)+2)), content...)
	}

	segment(0xee, []byte("Adobe\x00\x64\x00\x00\x00\x00\x00")...)
	segment(0xfe, bytes.Repeat([]byte{0xff, 0xda, 0xff, 0xd9}, 100)...) // a comment, in which markers mean nothing
	segment(0xdb, append([]byte{0}, bytes.Repeat([]byte{1}, 64)...)...)

	frame := []byte{8, byte(side >> 8), byte(side), byte(side >> 8), byte(side), byte(components)}
	for c := range byte(components) {
		frame = append(frame, c, 0x11, 0)
	}
	segment(0xc2, frame...)
	segment(0xc4, slices.Concat([]byte{0x10, 1}, make([]byte, 15), []byte{0xe0})...) // one code: 16,384 empty blocks

	for i := range scans {
		segment(0xda, 1, byte(i%components), 0, 1, 63, 0)
		out = append(out, make([]byte, 2*(side*side/64/16384+1))...)
		out = append(out, 0xff, 0, 0xff) // a decoder skips these before the next marker
	}

	return append(out, 0xff, 0xd9)
}

// BlackPNG returns a square RGBA image. It is valid with enough rawBytes, and a decoder allocates it in any case.
func BlackPNG(side int, depth, interlace byte, rawBytes int, firstChunks ...string) []byte {
	out := []byte("\x89PNG\r\n\x1a\n")
	chunk := func(content []byte) {
		out = append(binary.BigEndian.AppendUint32(out, uint32(len(content)-4)), content...)
		out = binary.BigEndian.AppendUint32(out, crc32.ChecksumIEEE(content))
	}

	for _, c := range firstChunks {
		chunk([]byte(c))
	}
	size := binary.BigEndian.AppendUint32(nil, uint32(side))
	chunk(slices.Concat([]byte("IHDR"), size, size, []byte{depth, 6, 0, 0, interlace}))

	pixels := bytes.NewBufferString("IDAT")
	w := zlib.NewWriter(pixels)
	_, _ = w.Write(make([]byte, rawBytes)) // into memory
	_ = w.Close()

	chunk(pixels.Bytes())
	chunk([]byte("IEND"))
	return out
}

// LosslessWebP returns a valid square image of one color, whose pixels take no bits.
func LosslessWebP(side int) []byte {
	size := binary.LittleEndian.AppendUint32(nil, uint32(side-1)|uint32(side-1)<<14)
	return slices.Concat([]byte("RIFF\x14\x00\x00\x00WEBPVP8L\x08\x00\x00\x00\x2f"), size, []byte{0x88, 0x88, 0x08})
}

// SmallGIF returns a square image of one color.
func SmallGIF(t *testing.T, side int) []byte {
	t.Helper()
	var out bytes.Buffer
	require.NoError(t, gif.Encode(&out, image.NewPaletted(image.Rect(0, 0, side, side), palette.WebSafe), nil))
	return out.Bytes()
}

// Noisy returns a picture that compresses badly. Its left half is red, and its right half blue.
func Noisy(width, height int, alpha uint8) *image.NRGBA {
	random := rand.New(rand.NewPCG(1, 2)) //nolint:gosec // a fixed seed
	picture := image.NewNRGBA(image.Rect(0, 0, width, height))
	for i := range width * height {
		c := color.NRGBA{R: 255, G: uint8(random.UintN(128)), A: alpha}
		if i%width >= width/2 {
			c.R, c.B = 0, 255
		}
		picture.SetNRGBA(i%width, i/width, c)
	}
	return picture
}

// PhotoWith returns a JPEG with more segments.
func PhotoWith(t testing.TB, picture image.Image, segments ...[]byte) []byte {
	t.Helper()
	var out bytes.Buffer
	require.NoError(t, jpeg.Encode(&out, picture, &jpeg.Options{Quality: 95}))
	return slices.Concat(out.Bytes()[:2], slices.Concat(segments...), out.Bytes()[2:])
}
