package picture

import (
	"bytes"
	"encoding/binary"
	"image"
	"io"
	"iter"
)

const (
	// headBytes is how much of a picture is searched for its orientation.
	headBytes = 256 << 10
	// maxPictureSide is the largest width and height that are believed.
	maxPictureSide = 1 << 16
)

// Size returns the size at which browsers show a file of a length, or zeros if the file is no picture.
func Size(content io.Reader, length int64) (image.Point, error) {
	head := make([]byte, min(length, headBytes))
	if _, err := io.ReadFull(content, head); err != nil {
		return image.Point{}, err
	}
	return displaySize(head, io.LimitReader(content, maxPictureBytes)), nil
}

// displaySize returns the size at which browsers show a picture, or zeros. rest is what follows head: a portrait photo
// can have megabytes of metadata before its size.
func displaySize(head []byte, rest io.Reader) image.Point {
	size, isSideways := avifSize(head)
	if size == (image.Point{}) {
		about, _, err := image.DecodeConfig(io.MultiReader(bytes.NewReader(head), rest))
		if err != nil {
			return image.Point{}
		}
		size, isSideways = image.Pt(about.Width, about.Height), orientation(head) >= 5
	}

	if min(size.X, size.Y) < 1 || max(size.X, size.Y) > maxPictureSide {
		return image.Point{}
	}
	if isSideways {
		return image.Pt(size.Y, size.X)
	}
	return size
}

// orientation returns the Exif orientation of a JPEG or PNG, 1 to 8. Like Chromium, it ignores WebP orientation.
func orientation(data []byte) int {
	head := data[:min(len(data), headBytes)]
	for marker, segment := range jpegSegments(head) {
		if exif, ok := bytes.CutPrefix(segment[4:], []byte("Exif\x00\x00")); ok && marker == 0xe1 {
			return tiffOrientation(exif)
		}
	}
	return tiffOrientation(pngChunk(head, "eXIf"))
}

// jpegSegments yields the segments before the first scan of a JPEG, with their 4 bytes of marker and length.
func jpegSegments(data []byte) iter.Seq2[byte, []byte] {
	return func(yield func(byte, []byte) bool) {
		rest, isJPEG := bytes.CutPrefix(data, []byte{0xff, 0xd8})
		for isJPEG && len(rest) > 4 && rest[0] == 0xff && rest[1] != 0xda {
			end := 2 + int(binary.BigEndian.Uint16(rest[2:]))
			if end < 4 || end > len(rest) || !yield(rest[1], rest[:end]) {
				return
			}
			rest = rest[end:]
		}
	}
}

// pngChunk returns the content of a chunk before the pixels of a PNG, or nil.
func pngChunk(data []byte, name string) []byte {
	rest, isPNG := bytes.CutPrefix(data, []byte("\x89PNG\r\n\x1a\n"))
	for isPNG && len(rest) >= 12 && string(rest[4:8]) != "IDAT" {
		end := 8 + int64(binary.BigEndian.Uint32(rest))
		if end+4 > int64(len(rest)) {
			break
		}
		if string(rest[4:8]) == name {
			return rest[8:end]
		}
		rest = rest[end+4:] // after the checksum
	}
	return nil
}

// tiffOrientation returns the orientation in the first directory of Exif data, or 1 if it has no valid one.
func tiffOrientation(tiff []byte) int {
	const orientationTag, entryBytes = 0x112, 12
	var order binary.ByteOrder = binary.BigEndian
	if bytes.HasPrefix(tiff, []byte("II")) {
		order = binary.LittleEndian
	}
	if len(tiff) < 8 {
		return 1
	}

	at := int64(order.Uint32(tiff[4:]))
	if at+2 > int64(len(tiff)) {
		return 1
	}

	entries := tiff[at+2:]
	for range min(int(order.Uint16(tiff[at:])), len(entries)/entryBytes) {
		if turn := order.Uint16(entries[8:]); order.Uint16(entries) == orientationTag && turn >= 1 && turn <= 8 {
			return int(turn)
		}
		entries = entries[entryBytes:]
	}
	return 1
}

// avifSize returns the stored size of an AVIF's primary image, or zeros, and whether it is shown after a quarter turn.
// The file can have other images, such as tiles or a thumbnail.
func avifSize(head []byte) (size image.Point, isSideways bool) {
	const versionBytes = 4 // the version and flags with which most boxes begin
	meta := findBox(head, "meta")
	if len(meta) < versionBytes {
		return size, false
	}

	primary, itemProperties := findBox(meta[versionBytes:], "pitm"), findBox(meta[versionBytes:], "iprp")
	if len(primary) < versionBytes {
		return size, false
	}

	used := propertiesOf(bigEndian(primary[versionBytes:]), findBox(itemProperties, "ipma"))
	index := 0
	for name, content := range boxes(findBox(itemProperties, "ipco")) {
		index++
		switch {
		case !used[index]:
		case name == "ispe" && len(content) >= 12:
			size = image.Pt(bigEndian(content[4:8]), bigEndian(content[8:12]))
		case name == "irot" && len(content) >= 1:
			isSideways = content[0]%2 == 1
		}
	}

	return size, isSideways
}

// propertiesOf returns the indexes, from 1, of the properties that an ipma box associates with an item.
func propertiesOf(item int, ipma []byte) map[int]bool {
	if len(ipma) < 8 {
		return nil
	}

	idBytes, indexBytes := 2+2*min(int(ipma[0]), 1), 1+int(ipma[3]&1) // by version, and by flag
	for rest := ipma[8:]; len(rest) > idBytes; {
		end := idBytes + 1 + int(rest[idBytes])*indexBytes
		if end > len(rest) {
			break
		}
		if bigEndian(rest[:idBytes]) == item {
			used := make(map[int]bool)
			for at := idBytes + 1; at < end; at += indexBytes {
				used[bigEndian(rest[at:at+indexBytes])&^(1<<(8*indexBytes-1))] = true // without the "essential" bit
			}
			return used
		}
		rest = rest[end:]
	}
	return nil
}

// boxes yields the name and content of each complete box in ISO base media data.
func boxes(data []byte) iter.Seq2[string, []byte] {
	return func(yield func(string, []byte) bool) {
		for rest := data; len(rest) >= 8; {
			size := bigEndian(rest[:4])
			if size < 8 || size > len(rest) || !yield(string(rest[4:8]), rest[8:size]) {
				return
			}
			rest = rest[size:]
		}
	}
}

// findBox returns the content of the first box with a name, or nil.
func findBox(data []byte, name string) []byte {
	for found, content := range boxes(data) {
		if found == name {
			return content
		}
	}
	return nil
}

func bigEndian(data []byte) (n int) {
	for _, b := range data {
		n = n<<8 | int(b)
	}
	return n
}
