package archive

import (
	"net/url"
	"path"
	"slices"
	"strings"
	"time"
	"unicode"
)

// maxStem is the size of a name in a path, in bytes. Windows fails to extract paths that exceed 260 characters in all.
const maxStem = 60

// FileName returns the name under which to save the archive of a user or a room.
func FileName(subject string, created time.Time) string {
	return "parley-" + safeName(subject, maxStem) + created.UTC().Format("-2006-01-02") + ".zip"
}

// directoryOf returns the directory of a conversation. The ID makes it unique, and no name that Windows reserves.
func directoryOf(c Conversation) string {
	return "conversations/" + safeName(strings.TrimSuffix(c.Title(), " "+c.ID), maxStem) + "-" + c.ID
}

// inertExtensions are the extensions for images, recordings, documents without macros and plain archives. Desktops and
// browsers choose a program by the extension, and none of these runs its file, whatever the content. The extensions
// that do are too many to list.
var inertExtensions = strings.Fields(`
	apng avif bmp gif heic heif jpeg jpg png tif tiff webp
	aac flac m4a mp3 oga ogg opus wav
	avi m4v mkv mov mp4 mpeg mpg ogv webm
	docx json pdf pptx txt xlsx
	7z bz2 gz tar tgz xz zip`)

// extensionOf returns an inert extension for a media type. The fallback is "txt", because without a known
// extension, Linux desktops and some browsers go by the content.
func extensionOf(mediaType string) string {
	if _, subtype, _ := strings.Cut(mediaType, "/"); slices.Contains(inertExtensions, subtype) {
		return subtype
	}
	return "txt"
}

// pathOf returns the path of a file's content. Likewise, it begins with the ID. An extension that isn't inert becomes
// part of the stem: cat.html is cat_html.png if it is a picture, and otherwise cat_html.txt.
func pathOf(f File) string {
	stem, extension := f.Name, extensionOf(f.Type)
	own := path.Ext(f.Name)
	if lower := strings.ToLower(strings.TrimPrefix(own, ".")); slices.Contains(inertExtensions, lower) {
		stem, extension = strings.TrimSuffix(f.Name, own), lower
	}
	return "files/" + safeName(f.ID, 2*maxStem) + "-" + safeName(stem, maxStem) + "." + extension
}

// safeName returns a name of 1 to size bytes that has only letters, digits, hyphens and underscores.
func safeName(name string, size int) string {
	var safe strings.Builder
	for _, r := range name {
		if r != '-' && !unicode.In(r, unicode.Letter, unicode.Digit, unicode.Mark) {
			r = '_'
		}
		if safe.Len()+len(string(r)) > size {
			break
		}
		safe.WriteRune(r)
	}
	if trimmed := strings.Trim(safe.String(), "_-"); trimmed != "" {
		return trimmed
	}
	return "unnamed"
}

// link returns the URL of a path, relative to the top of the archive. For a page of events, it links to the HTML file.
func link(to string) string {
	if strings.HasPrefix(to, "conversations/") {
		to = strings.TrimSuffix(to, ".json") + ".html"
	}
	return (&url.URL{Path: to}).EscapedPath()
}
