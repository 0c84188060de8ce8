package screen

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"
)

// maxSavedName is the length of a saved file's name in bytes, which leaves room for a number.
const maxSavedName = 240

// cutPath returns the path at the start of a text, and the rest from the space after it. As in a shell, quotes and
// backslashes protect spaces: that is how terminals paste a dropped file.
func cutPath(text string) (path, rest string) {
	var out strings.Builder
	quote, isEscaped := rune(0), false
	for i, r := range text {
		switch {
		case isEscaped:
			out.WriteRune(r)
			isEscaped = false
		case r == '\\' && quote != '\'' && filepath.Separator != '\\':
			isEscaped = true
		case r == quote:
			quote = 0
		case quote == 0 && (r == '"' || r == '\''):
			quote = r
		case quote == 0 && (r == ' ' || r == '\t' || r == '\n'):
			return out.String(), text[i:]
		default:
			out.WriteRune(r)
		}
	}
	return out.String(), ""
}

// quotePath is the inverse of cutPath.
func quotePath(path string) string {
	if filepath.Separator == '\\' {
		return strings.NewReplacer(" ", `" "`, "'", `"'"`).Replace(path)
	}
	return strings.NewReplacer(" ", `\ `, "'", `\'`, `"`, `\"`, `\`, `\\`).Replace(path)
}

// expandHome replaces a leading ~ with the home directory.
func expandHome(path string) string {
	rest, ok := strings.CutPrefix(path, "~")
	if home, err := os.UserHomeDir(); ok && err == nil && (rest == "" || os.IsPathSeparator(rest[0])) {
		return home + rest
	}
	return path
}

// glob returns the paths that match a pattern. As in a shell, hidden files and folders need their dot.
func glob(pattern string) []string {
	matches, _ := filepath.Glob(pattern) // a bad pattern has none
	hidden := func(path string) int { return strings.Count("/"+filepath.ToSlash(filepath.Clean(path)), "/.") }
	return slices.DeleteFunc(matches, func(path string) bool { return hidden(path) > hidden(pattern) })
}

// pathSuggestions returns the files and folders whose paths start with typed. Hidden ones need their dot.
func pathSuggestions(typed string, onlyFolders bool) (found []suggestion) {
	dir, start := filepath.Split(typed)
	folder := filepath.Clean(expandHome(dir))
	entries, _ := os.ReadDir(folder) // a folder that can't be read has no matches
	for _, entry := range entries {
		name := entry.Name()
		if !strings.HasPrefix(name, start) || (start == "" && name[0] == '.') || name != withoutControls(name) {
			continue
		}

		if info, err := os.Stat(filepath.Join(folder, name)); err == nil && info.IsDir() {
			name += string(filepath.Separator)
			found = append(found, suggestion{quotePath(dir + name), name})
		} else if !onlyFolders {
			found = append(found, suggestion{quotePath(dir+name) + " ", name})
		}
	}

	return found
}

// safeName returns a name under which a received file stays in its folder, is visible, and isn't taken for an option.
func safeName(name string) string {
	name = strings.Map(func(r rune) rune {
		if isControl(r) || strings.ContainsRune(`/\:*?"<>|`, r) {
			return '_'
		}
		return r
	}, name)
	name = strings.TrimFunc(name, func(r rune) bool { return r == '.' || r == '-' || unicode.IsSpace(r) })

	if len(name) > maxSavedName {
		ext := filepath.Ext(name[len(name)-20:])
		name = strings.ToValidUTF8(name[:maxSavedName-len(ext)], "") + ext
	}

	if !filepath.IsLocal(name) { // empty, or a device on Windows
		return "file" + name
	}
	return name
}

// reserveName creates an empty file in a folder, and returns its path. A name that is taken gets a number.
func reserveName(folder, name string) (string, error) {
	ext := filepath.Ext(name)
	if strings.HasSuffix(name, ".tar"+ext) {
		ext = ".tar" + ext
	}

	path := filepath.Join(folder, name)
	for n := 1; ; n++ {
		f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err == nil {
			return path, f.Close()
		}
		if !errors.Is(err, fs.ErrExist) {
			return "", err
		}
		path = filepath.Join(folder, fmt.Sprintf("%s (%d)%s", strings.TrimSuffix(name, ext), n, ext))
	}
}

// sizeText returns a number of bytes in the largest unit that it fills, such as 1.5 MB.
func sizeText(n int64) string {
	if n < 1024 {
		return count(int(n), "byte")
	}
	size, units := float64(n)/1024, []string{"KB", "MB", "GB"}
	for size >= 1024 && len(units) > 1 {
		size, units = size/1024, units[1:]
	}
	return strings.TrimSuffix(fmt.Sprintf("%.1f", size), ".0") + " " + units[0]
}
