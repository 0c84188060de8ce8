package picture

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"image"
	"net/http"
	"slices"
	"strings"
)

// maxProfileSide is the largest width and height of a profile picture.
const maxProfileSide = 2048

// DecodeProfile returns the type and the content of an image in a data URL, or nothing for an empty one.
func DecodeProfile(url string) (kind string, picture []byte, err error) {
	if url == "" {
		return "", nil, nil
	}
	head, encoded, _ := strings.Cut(url, ";base64,")
	kind, isData := strings.CutPrefix(head, "data:")
	if isData && slices.Contains([]string{"image/png", "image/jpeg", "image/gif", "image/webp"}, kind) {
		picture, err = base64.StdEncoding.DecodeString(encoded)
	}
	if err != nil || len(picture) == 0 || http.DetectContentType(picture) != kind {
		return "", nil, errors.New(
			"want a data URL with a PNG, JPEG, GIF or WebP image, such as data:image/png;base64,iVBO")
	}
	return kind, picture, checkProfile(picture)
}

// checkProfile returns an error if an image is too expensive for a profile. It has no preview to leave out: the client
// of everyone who sees the user decodes the picture itself.
func checkProfile(data []byte) error {
	about, format, err := image.DecodeConfig(bytes.NewReader(data))
	if err != nil {
		return errors.New("cannot read the image's dimensions: want a valid PNG, JPEG, GIF or WebP image")
	}
	if about.Width > maxProfileSide || about.Height > maxProfileSide {
		return fmt.Errorf("%d by %d pixels: want at most %d per side", about.Width, about.Height, maxProfileSide)
	}
	if format == "gif" { // browsers enlarge the image if its first frame is larger than it says
		if _, _, err := image.Decode(bytes.NewReader(data)); err != nil {
			return errors.New("cannot read the first frame: want a valid GIF image")
		}
	}
	return checkBudget(data, format, about)
}
