package fold

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// Text folds a text.
func Text(text string) string {
	if utf8.RuneCountInString(text) == len(text) {
		return strings.ToLower(text)
	}
	folded := make([]byte, 0, len(text))
	for _, r := range text {
		folded = AppendRune(folded, r)
	}
	return string(norm.NFC.Bytes(folded)) // Korean syllables may be written in parts
}

// Name folds the name of a room or a person. Names that look the same have the same result: the spaces between words,
// and a leading #, don't count.
func Name(name string) string {
	return strings.Join(strings.Fields(strings.TrimLeft(Text(name), "# ")), " ")
}

// IsInvisible reports whether a character has no shape, such as a soft hyphen, a zero-width space or a direction mark.
func IsInvisible(r rune) bool {
	return unicode.In(r, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point)
}

// Digit returns the ASCII digit for a decimal digit of any script, and any other character as it is.
func Digit(r rune) rune {
	if !unicode.IsDigit(r) {
		return r
	}
	first := r // Unicode encodes digits in runs from 0 to 9, and some runs are adjacent
	for unicode.IsDigit(first - 1) {
		first--
	}
	return '0' + (r-first)%10
}

// accents are the marks that don't count: accents of Latin, Greek and Cyrillic letters, points of Hebrew and Arabic
// ones. In other scripts, marks are vowels.
var accents = &unicode.RangeTable{R16: []unicode.Range16{
	{Lo: 0x0300, Hi: 0x036f, Stride: 1}, {Lo: 0x0591, Hi: 0x05c7, Stride: 1}, {Lo: 0x0610, Hi: 0x061a, Stride: 1},
	{Lo: 0x0640, Hi: 0x0640, Stride: 1}, {Lo: 0x064b, Hi: 0x065f, Stride: 1}, {Lo: 0x0670, Hi: 0x0670, Stride: 1},
	{Lo: 0x06d6, Hi: 0x06dc, Stride: 1}, {Lo: 0x06df, Hi: 0x06e8, Stride: 1}, {Lo: 0x06ea, Hi: 0x06ed, Stride: 1},
}}

// replacements are what users type instead of letters that Unicode does not decompose.
var replacements = map[rune]string{
	'ß': "ss", 'æ': "ae", 'œ': "oe", 'ø': "o", 'đ': "d", 'ł': "l", 'ı': "i", 'þ': "th", 'ð': "d", 'ħ': "h",
	'ς': "σ", 'ى': "ي", 'ی': "ي", 'ة': "ه", 'ک': "ك",
}

// AppendRune appends a character in the form in which it is compared. It appends nothing for an accent or an invisible
// character.
func AppendRune(dst []byte, r rune) []byte {
	if unicode.Is(accents, r) || IsInvisible(r) {
		return dst
	}

	var buf [utf8.UTFMax]byte
	parts := norm.NFKD.Properties(buf[:utf8.EncodeRune(buf[:], r)]).Decomposition()
	if parts == nil {
		return appendLower(dst, r)
	}

	for len(parts) > 0 {
		part, size := utf8.DecodeRune(parts)
		parts = parts[size:]
		if !unicode.Is(accents, part) {
			dst = appendLower(dst, part)
		}
	}
	return dst
}

func appendLower(dst []byte, r rune) []byte {
	r = Digit(unicode.ToLower(r))
	if other, ok := replacements[r]; ok {
		return append(dst, other...)
	}
	return utf8.AppendRune(dst, r)
}
