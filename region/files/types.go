package files

import (
	"bytes"
	"mime"
	"strings"

	"github.com/gabriel-vasile/mimetype"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/region/event"
)

// sniffBytes is how much of a file determines its type.
const sniffBytes = 3072

const unknownType = "application/octet-stream"

// parseType returns the media type that a client states, without parameters. An invalid one counts as unknown.
func parseType(stated string) string {
	t, _, err := mime.ParseMediaType(stated)
	if err != nil || !strings.Contains(t, "/") || len(t) > event.MaxFileType {
		return unknownType
	}
	return t
}

// typeOf returns the type of a file that begins with head, or an error if files of that type aren't allowed.
//
// Clients guess the stated type from the suffix, so that go.mod is audio and answer.ts is video. It therefore only
// refines what the content shows, and never causes a refusal.
func (f *Files) typeOf(stated string, head []byte) (string, error) {
	detected, _, _ := strings.Cut(mimetype.Detect(head).String(), ";")
	if bytes.HasPrefix(head, []byte(event.CiphertextPrefix)) { // random bytes may look like any type
		detected = event.CiphertextType
		stated = ""
	}

	if refined := refine(detected, stated); f.permits(refined) {
		return refined, nil
	}
	if !f.permits(detected) {
		return "", refusalWith(sentence.FileTypeNotAllowed(detected, strings.Join(f.cfg.Types, ", ")))
	}
	return detected, nil
}

// refine returns a more exact type than the detected one, if the stated type has one that fits the content.
func refine(detected, stated string) string {
	family, _, _ := strings.Cut(stated, "/")
	_, container, _ := strings.Cut(detected, "/")
	switch {
	case family == "audio" && (detected == "video/mp4" || detected == "video/webm"), // they may have no video track
		(family == "audio" || family == "video") && detected == "application/ogg":
		return family + "/" + container
	case family == "audio", family == "video", family == "image": // clients show these, so the content must prove them
		return detected
	case stated != event.CiphertextType && mayBe(stated, detected):
		return stated
	}
	return detected
}

// mayBe reports whether content may have the stated type, although it was detected as another one. That needs content
// without a signature, and a type that has none either: a kind of text, or a type that the detector does not know.
func mayBe(stated, detected string) bool {
	known := mimetype.Lookup(stated)
	switch detected {
	case unknownType: // text looks like this in some encodings
		return known == nil || strings.HasPrefix(stated, "text/")
	case "text/plain":
		return !isMarkup(stated) && (known == nil || isText(known))
	}
	return false
}

// isText reports whether a type is plain text or a kind of it, such as JSON.
func isText(t *mimetype.MIME) bool {
	for t != nil && !t.Is("text/plain") {
		t = t.Parent()
	}
	return t != nil
}

// isMarkup reports whether browsers run scripts in files of a type.
func isMarkup(t string) bool { return strings.Contains(t, "html") || strings.Contains(t, "xml") }

func (f *Files) permits(t string) bool {
	family, _, _ := strings.Cut(t, "/")
	for _, permitted := range f.cfg.Types {
		if permitted == t || permitted == family+"/*" {
			return true
		}
	}
	return len(f.cfg.Types) == 0
}

// inlineTypes are the types that browsers show safely. All other files are served as downloads. The web client has the
// same list, in shared/media.mjs.
var inlineTypes = map[string]bool{
	"image/jpeg": true, "image/png": true, "image/apng": true, "image/vnd.mozilla.apng": true, "image/gif": true,
	"image/webp": true, "image/avif": true, "image/bmp": true,
	"audio/mpeg": true, "audio/mp4": true, "audio/x-m4a": true, "audio/aac": true, "audio/ogg": true,
	"audio/webm": true, "audio/wav": true, "audio/x-wav": true, "audio/flac": true,
	"video/mp4": true, "video/x-m4v": true, "video/webm": true, "video/matroska": true, "video/ogg": true,
	"video/quicktime": true,
}

// Headers returns the Content-Type and the Content-Disposition of a file.
func Headers(file event.File) (contentType, disposition string) {
	how := "attachment"
	t := unknownType
	if inlineTypes[file.Type] {
		how = "inline"
		t = file.Type
	}
	return t, contentDisposition(how, file.Name)
}

// contentDisposition returns a Content-Disposition with a name in the forms of RFC 6266: ASCII for old clients, and
// UTF-8.
func contentDisposition(disposition, name string) string {
	plain := strings.Map(func(c rune) rune {
		if c < ' ' || c > '~' || c == '"' || c == '\\' || c == '%' {
			return '_'
		}
		return c
	}, name)
	value := disposition + `; filename="` + plain + `"`
	if plain == name {
		return value
	}

	const safe = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~"
	const digits = "0123456789ABCDEF"
	b := []byte(value + "; filename*=UTF-8''")
	for i := range len(name) {
		if c := name[i]; strings.IndexByte(safe, c) >= 0 {
			b = append(b, c)
		} else {
			b = append(b, '%', digits[c>>4], digits[c&15])
		}
	}
	return string(b)
}
