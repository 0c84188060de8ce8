package search

import (
	"strings"
	"time"
	"unicode"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/event"
)

// maxWords is the maximum number of words in a query. Two Chinese characters count as one word.
const maxWords = 50

// query is a parsed query. A message must match all of it.
type query struct {
	phrases       []phrase
	whole         phrase   // all phrases, one after the other
	from          []string // one of these users has sent it
	in            []string // it is in a conversation with one of these names
	since, before int64    // Unix milliseconds; 0 for no limit
	hasFile       bool
	hasLink       bool
}

// phrase is a sequence of words.
type phrase []phraseWord

type phraseWord struct {
	text     string
	at       int  // the distance from the first word
	isPrefix bool // longer words match too
}

// operators are the names before a colon that have a meaning. Each returns the sentence for an invalid value, or nil.
var operators = map[string]func(q *query, value string) sentence.Format{
	"from": func(q *query, value string) sentence.Format {
		value = strings.TrimPrefix(value, "@")
		q.from = append(q.from, value)
		if event.CheckUser(value) != nil {
			return sentence.SearchInvalidFrom
		}
		return nil
	},
	"in": func(q *query, value string) sentence.Format {
		q.in = append(q.in, value)
		if value == "" {
			return sentence.SearchInvalidIn
		}
		return nil
	},
	"before": func(q *query, value string) sentence.Format {
		start, _, invalid := parseTime(value)
		if q.before == 0 || start < q.before {
			q.before = start
		}
		return invalid
	},
	"after": func(q *query, value string) sentence.Format {
		_, end, invalid := parseTime(value)
		q.since = max(q.since, end)
		return invalid
	},
	"on": func(q *query, value string) sentence.Format {
		start, end, invalid := parseTime(value)
		q.since = max(q.since, start)
		if q.before == 0 || end < q.before {
			q.before = end
		}
		return invalid
	},
	"has": func(q *query, value string) sentence.Format {
		switch strings.ToLower(value) {
		case "file":
			q.hasFile = true
		case "link":
			q.hasLink = true
		default:
			return sentence.SearchInvalidHas
		}
		return nil
	},
}

// parseTime returns the start and the end of a day in UTC, or the same time twice. The results are at least 1, because
// 0 means no limit.
func parseTime(value string) (start, end int64, invalid sentence.Format) {
	if day, err := time.Parse(time.DateOnly, value); err == nil {
		return max(1, day.UnixMilli()), max(1, day.AddDate(0, 0, 1).UnixMilli()), nil
	}
	at, err := time.Parse(time.RFC3339, value)
	if err != nil {
		return 0, 0, sentence.SearchInvalidDate
	}
	return max(1, at.UnixMilli()), max(1, at.UnixMilli()), nil
}

// Check returns an error if a query is not valid. It says which part is wrong, and what would be right.
func Check(text string) error {
	_, err := parse(text)
	return err
}

// parse parses a query: words, "phrases", and operators with a value, such as from:bob. Other words with a colon are
// text.
func parse(text string) (*query, error) {
	q := &query{}
	if len(text) > event.MaxQuery {
		return nil, coded.New(coded.BadRequest, sentence.SearchCharacterLimit(event.MaxQuery))
	}

	words := 0
	endsInWord := false
	for _, part := range partsOf(text) {
		if part.operator != "" {
			if invalid := operators[part.operator](q, part.text); invalid != nil {
				return nil, coded.New(coded.BadRequest, invalid(part.operator+":"+part.text))
			}
			continue
		}

		p := phraseOf(part.text)
		if len(p) == 0 {
			continue
		}
		words += len(p)
		if words > maxWords {
			return nil, coded.New(coded.BadRequest, sentence.SearchWordLimit(maxWords))
		}
		q.phrases = append(q.phrases, p)
		endsInWord = !part.isQuoted
	}

	if endsInWord { // the user may not have typed all of it yet
		p := q.phrases[len(q.phrases)-1]
		if w := &p[len(p)-1]; !isPair(w.text) {
			w.isPrefix = true
		}
	}

	for _, p := range q.phrases {
		distance := 0
		if n := len(q.whole); n > 0 {
			distance = q.whole[n-1].at + 1
		}
		for _, w := range p {
			w.at += distance
			q.whole = append(q.whole, w)
		}
	}

	if len(q.phrases) == 0 && len(q.from) == 0 && len(q.in) == 0 && q.since == 0 && q.before == 0 && !q.hasFile &&
		!q.hasLink {
		return nil, coded.New(coded.BadRequest, sentence.SearchEmpty)
	}
	return q, nil
}

// phraseOf returns the words of a text in their order. The last character of a sequence without spaces is in the word
// before it already.
func phraseOf(text string) (p phrase) {
	for i, w := range wordsOf(text) {
		if !w.isLastCharacter {
			p = append(p, phraseWord{text: shortestForm(w.text), at: i, isPrefix: isCharacter(w.text)})
		}
	}

	for i := range p {
		p[i].at -= p[0].at
	}
	return p
}

// isCharacter reports whether a word is a single character of a script without spaces, and isPair whether it has
// several.
func isCharacter(text string) bool { return charactersIn(text) == 1 }

func isPair(text string) bool { return charactersIn(text) > 1 }

func charactersIn(text string) (n int) {
	for _, r := range text {
		if unicode.IsOneOf(withoutSpaces, r) {
			n++
		}
	}
	return n
}

// Conversations returns the names of conversations to which a query is limited.
func Conversations(text string) (names []string) {
	for _, p := range partsOf(text) {
		if p.operator == "in" {
			names = append(names, p.text)
		}
	}
	return names
}
