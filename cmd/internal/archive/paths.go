package archive

import (
	"net/url"
	"path"
	"strings"
	"time"
	"unicode"
)

// The sizes of the parts of a path, in bytes. Windows fails to extract paths that exceed 260 characters in all.
const maxStem, maxExtension = 60, 16

// FileName returns the name under which to save the archive of a user or a room.
func FileName(subject string, created time.Time) string {
	return "parley-" + safeName(subject, maxStem) + created.UTC().Format("-2006-01-02") + ".zip"
}

// directoryOf returns the directory of a conversation. The ID makes it unique, and no name that Windows reserves.
func directoryOf(c Conversation) string {
	return "conversations/" + safeName(strings.TrimSuffix(c.Title(), " "+c.ID), maxStem) + "-" + c.ID
}

// pathOf returns the path of a file's content. Likewise, it begins with the ID.
func pathOf(f File) string {
	stem, extension := f.Name, ""
	if e := path.Ext(f.Name); len(e) > 1 && len(e) <= maxExtension {
		stem, extension = strings.TrimSuffix(f.Name, e), "."+safeName(e[1:], maxExtension)
	}
	return "files/" + safeName(f.ID, 2*maxStem) + "-" + safeName(stem, maxStem) + extension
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

// link returns the URL of a path, relative to the top of the archive. For a page of events, it is that of the HTML.
func link(to string) string {
	if strings.HasPrefix(to, "conversations/") {
		to = strings.TrimSuffix(to, ".json") + ".html"
	}
	return (&url.URL{Path: to}).EscapedPath()
}
