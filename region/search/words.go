package search

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// maxWord is the maximum length of a word in the index, in bytes. Longer ones are cut.
const maxWord = 64

// word is a word of a text, in lower case and without accents. In scripts without spaces, each character begins a word of
// two characters, and the last one is a word of its own. So any part of a sentence is a sequence of words.
type word struct {
	text       string
	start, end int // its place in the text, in bytes
	// isLastCharacter means that the word is the last character of a sequence without spaces. The word before it ends with the
	// same character.
	isLastCharacter bool
}

// wordsOf returns the words of a text in their order.
func wordsOf(text string) []word {
	s := splitter{text: text, words: make([]word, 0, len(text)/6+1)}
	for i := 0; i < len(text); {
		if c := text[i]; c < utf8.RuneSelf {
			s.addASCII(c, i)
			i++
			continue
		}
		r, size := firstCharacter(text[i:])
		if r == nonJoiner && s.endsInArabic() {
			s.endWord() // Persian writes it instead of a space between the parts of a word
		} else {
			s.add(r, i, i+size)
		}
		i += size
	}
	s.endWord()
	s.endCharacters()
	return s.words
}

// splitter collects the words of a text.
type splitter struct {
	text       string
	words      []word
	current    []byte // the word that is being read
	start, end int
	previous   word // the last character of a sequence without spaces; its text is empty if there is none
	isSequel   bool // previous is not the first of its sequence
}

func (s *splitter) addASCII(c byte, at int) {
	switch {
	case c >= 'A' && c <= 'Z':
		c += 'a' - 'A'
	case c >= 'a' && c <= 'z', c >= '0' && c <= '9':
	default:
		s.endWord()
		s.endCharacters()
		return
	}
	s.extend(c, at)
}

func (s *splitter) extend(c byte, at int) {
	if len(s.current) == 0 {
		s.endCharacters()
		s.start = at
	}
	s.current = append(s.current, c)
	s.end = at + 1
}

func (s *splitter) add(r rune, start, end int) {
	var buf [32]byte
	folded := fold(buf[:0], r)
	first, _ := utf8.DecodeRune(folded)
	switch {
	case len(folded) == 0 || unicode.Is(unicode.M, first): // belongs to the character before it
		switch {
		case len(s.current) > 0:
			s.current, s.end = append(s.current, folded...), end
		case len(s.previous.text) >= maxWord: // each further mark would copy all earlier ones
			s.previous.end = end
		case s.previous.text != "":
			s.previous.text, s.previous.end = s.previous.text+string(folded), end
		}
	case unicode.IsOneOf(withoutSpaces, first):
		s.endWord()
		s.addCharacter(word{text: string(folded), start: start, end: end})
	case unicode.IsLetter(first) || unicode.IsNumber(first):
		if len(s.current) == 0 {
			s.endCharacters()
			s.start = start
		}
		s.current, s.end = append(s.current, folded...), end
	default:
		s.endWord()
		s.endCharacters()
		if unicode.Is(unicode.So, first) { // such as an emoji
			s.words = append(s.words, word{text: string(folded), start: start, end: end})
		}
	}
}

// endsInArabic reports whether the word that is being read ends with a letter of the Arabic script.
func (s *splitter) endsInArabic() bool {
	last, _ := utf8.DecodeLastRune(s.current)
	return unicode.Is(unicode.Arabic, last)
}

func (s *splitter) endWord() {
	if len(s.current) == 0 {
		return
	}
	text := s.current
	if len(text) > maxWord {
		text = text[:maxWord]
		for !utf8.Valid(text) {
			text = text[:len(text)-1]
		}
	}
	s.words = append(s.words, word{text: string(text), start: s.start, end: s.end})
	s.current = s.current[:0]
}

// addCharacter adds a character of a script without spaces.
func (s *splitter) addCharacter(c word) {
	if p := s.previous; p.text != "" {
		s.words = append(s.words, word{text: p.text + c.text, start: p.start, end: c.end})
		s.isSequel = true
	}
	s.previous = c
}

func (s *splitter) endCharacters() {
	if s.previous.text == "" {
		return
	}
	s.previous.isLastCharacter = s.isSequel
	s.words = append(s.words, s.previous)
	s.previous, s.isSequel = word{}, false
}

// withoutSpaces are the scripts whose texts are divided into pairs of characters. Korean has spaces, but adds particles to
// its words.
var withoutSpaces = []*unicode.RangeTable{
	unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul, unicode.Bopomofo, unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar,
	japaneseMarks,
}

// japaneseMarks are the letters of Japanese that Unicode assigns to no script, such as the long vowel mark in エラー.
var japaneseMarks = &unicode.RangeTable{R16: []unicode.Range16{
	{Lo: 0x3006, Hi: 0x3006, Stride: 1}, {Lo: 0x3031, Hi: 0x3035, Stride: 1}, {Lo: 0x303c, Hi: 0x303c, Stride: 1},
	{Lo: 0x30fc, Hi: 0x30fc, Stride: 1},
}}

// nonJoiner is the zero-width non-joiner.
const nonJoiner = '\u200c'

// isInvisible reports whether a character has no shape, such as a soft hyphen, a zero-width space or a direction mark.
func isInvisible(r rune) bool {
	return unicode.In(r, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point)
}

// asciiDigit returns the ASCII digit for a decimal digit of any script, and any other character as it is.
func asciiDigit(r rune) rune {
	if !unicode.IsDigit(r) {
		return r
	}
	first := r // Unicode encodes digits in runs from 0 to 9, and some runs are adjacent
	for unicode.IsDigit(first - 1) {
		first--
	}
	return '0' + (r-first)%10
}

// accents are the marks that a search ignores: accents of Latin, Greek and Cyrillic letters, points of Hebrew and Arabic
// ones. In other scripts, marks are vowels.
var accents = &unicode.RangeTable{R16: []unicode.Range16{
	{Lo: 0x0300, Hi: 0x036f, Stride: 1}, {Lo: 0x0591, Hi: 0x05c7, Stride: 1}, {Lo: 0x0610, Hi: 0x061a, Stride: 1},
	{Lo: 0x0640, Hi: 0x0640, Stride: 1}, {Lo: 0x064b, Hi: 0x065f, Stride: 1}, {Lo: 0x0670, Hi: 0x0670, Stride: 1},
	{Lo: 0x06d6, Hi: 0x06dc, Stride: 1}, {Lo: 0x06df, Hi: 0x06e8, Stride: 1}, {Lo: 0x06ea, Hi: 0x06ed, Stride: 1},
}}

// replacements are what users type instead of letters that Unicode does not decompose.
var replacements = map[rune]string{
	'ß': "ss", 'æ': "ae", 'œ': "oe", 'ø': "o", 'đ': "d", 'ł': "l", 'ı': "i", 'þ': "th", 'ð': "d", 'ς': "σ",
	'ى': "ي", 'ی': "ي", 'ة': "ه", 'ک': "ك",
}

// fold appends a character in the form in which it is compared. It appends nothing for an accent or an invisible
// character.
func fold(dst []byte, r rune) []byte {
	if unicode.Is(accents, r) || isInvisible(r) {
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
	r = asciiDigit(unicode.ToLower(r))
	if other, ok := replacements[r]; ok {
		return append(dst, other...)
	}
	return utf8.AppendRune(dst, r)
}

// firstCharacter returns the first character of a text, and its length in bytes. Korean syllables and Japanese letters may be
// written in parts, as in the file names of macOS.
func firstCharacter(text string) (r rune, size int) {
	r, size = utf8.DecodeRuneInString(text)
	next, _ := utf8.DecodeRuneInString(text[size:])
	if isKoreanVowel := next >= 0x1161 && next <= 0x1175; !isKoreanVowel && next != 0x3099 && next != 0x309a {
		return r, size
	}
	end := norm.NFC.NextBoundaryInString(text, true)
	whole := norm.NFC.String(text[:end])
	if composed, n := utf8.DecodeRuneInString(whole); n == len(whole) {
		return composed, end
	}
	return r, size
}

// hasLink reports whether a text has the address of a web page.
func hasLink(text string) bool {
	return strings.Contains(text, "http://") || strings.Contains(text, "https://")
}
