package slackimport

import (
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
	"golang.org/x/text/unicode/norm"
)

// Windows writes the names in a ZIP file in the system's code page, and reads Slack's UTF-8 names as if they were in
// it. The file doesn't say which code page that was, but the lists of conversations have the true names.

var codePages = []encoding.Encoding{
	charmap.CodePage437, charmap.CodePage850, charmap.CodePage852, charmap.CodePage855, charmap.CodePage860,
	charmap.CodePage862, charmap.CodePage863, charmap.CodePage865, charmap.CodePage866,
	charmap.Windows874, charmap.Windows1250, charmap.Windows1251, charmap.Windows1252, charmap.Windows1253,
	charmap.Windows1254, charmap.Windows1255, charmap.Windows1256, charmap.Windows1257, charmap.Windows1258,
	japanese.ShiftJIS, korean.EUCKR, simplifiedchinese.GBK, traditionalchinese.Big5,
}

// commentFolder matches the folders with the comments on a canvas, which no list has.
var commentFolder = regexp.MustCompile(`^FC[^A-Za-z0-9]+F[A-Z0-9]+`)

// takeMisspelledFolders moves the remaining days to the conversations whose folders are named in a code page. It
// returns an error rather than leave a conversation empty whose folder may be among them.
func takeMisspelledFolders(all []*conversation, days map[string][]entry) error {
	lacking := slices.DeleteFunc(slices.Clone(all), func(c *conversation) bool {
		return len(c.days) > 0 || !strings.ContainsFunc(c.Name, func(r rune) bool { return r > unicode.MaxASCII })
	})
	for folder, c := range bestSpelling(lacking, days) {
		c.days = days[folder]
		delete(days, folder)
	}

	lacking = slices.DeleteFunc(lacking, func(c *conversation) bool { return len(c.days) > 0 })
	for _, folder := range slices.Sorted(maps.Keys(days)) {
		name := path.Base(folder)
		if commentFolder.MatchString(name) || (len(lacking) == 0 && utf8.ValidString(name)) {
			continue
		}

		example := ""
		if len(lacking) > 0 {
			example = fmt.Sprintf(", such as %s for %q", lacking[0].ID, lacking[0].Name)
		}
		return fmt.Errorf("the folder %q matches no conversation, probably because repacking changed the encoding of "+
			"its name: use Slack's original ZIP file, or rename the folder to its conversation's ID%s", folder, example)
	}

	return nil
}

// bestSpelling returns some conversations by their folders, in the code page that explains the most. It returns none if
// two code pages disagree, because a wrong guess would show messages to the wrong people.
func bestSpelling(lacking []*conversation, days map[string][]entry) map[string]*conversation {
	var best map[string]*conversation
	isAmbiguous := false
	for _, page := range codePages {
		for _, spell := range []func(string) (string, error){page.NewEncoder().String, page.NewDecoder().String} {
			found := make(map[string]*conversation)
			for _, c := range lacking {
				name, err := spell(norm.NFC.String(c.Name))
				folder := normalPath(c.parent + "/" + name)
				if isLossless := err == nil && !strings.Contains(name, "\ufffd"); isLossless && days[folder] != nil {
					found[folder] = c
				}
			}

			if len(found) > len(best) {
				best, isAmbiguous = found, false
			} else if len(found) == len(best) && !maps.Equal(found, best) {
				isAmbiguous = true
			}
		}
	}

	if isAmbiguous {
		return nil
	}
	return best
}
