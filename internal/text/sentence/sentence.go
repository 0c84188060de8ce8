package sentence

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
)

// Format returns the English of a sentence. It takes an argument for each placeholder, in the order of the English.
type Format func(args ...any) string

// template is the English of a sentence, or of one of its plural forms.
type template struct {
	id      string
	key     string // in a catalog: the ID, with a suffix for a plural form
	english string
	pattern func() *regexp.Regexp // matches the formatted English; nil without placeholders
}

// templates has all declarations. It doesn't change after the package is initialized.
var templates []template

// searchField precedes the sentences about a search in an error's message. It isn't part of them.
const searchField = "query: "

var placeholder = regexp.MustCompile(`\{(\w+)\}`)

// declare declares a sentence without placeholders, and returns its English.
func declare(id, english string) string {
	templates = append(templates, template{id: id, key: id, english: english})
	return english
}

// declareWithArgs declares a sentence with placeholders.
func declareWithArgs(id, english string) Format { return declareForm(id, id, english) }

// declarePlural declares a sentence whose first placeholder is {count}, with the English for 1 and for other numbers.
func declarePlural(id, one, other string) Format {
	formatOne := declareForm(id, id+"_one", one)
	formatOther := declareForm(id, id+"_other", other)
	return func(args ...any) string {
		if len(args) > 0 && fmt.Sprint(args[0]) == "1" {
			return formatOne(args...)
		}
		return formatOther(args...)
	}
}

func declareForm(id, key, english string) Format {
	pattern := sync.OnceValue(func() *regexp.Regexp { return patternOf(english) })
	templates = append(templates, template{id: id, key: key, english: english, pattern: pattern})

	format := placeholder.ReplaceAllLiteralString(strings.ReplaceAll(english, "%", "%%"), "%v")
	return func(args ...any) string { return fmt.Sprintf(format, args...) }
}

// patternOf returns an expression that matches a formatted sentence, with a named group for each placeholder.
func patternOf(english string) *regexp.Regexp {
	literals := placeholder.Split(english, -1)
	pattern := regexp.QuoteMeta(literals[0])
	for i, match := range placeholder.FindAllStringSubmatch(english, -1) {
		pattern += "(?P<" + match[1] + ">" + valuesOf(match[1]) + ")" + regexp.QuoteMeta(literals[i+1])
	}
	return regexp.MustCompile("^" + pattern + "$")
}

// valuesOf returns an expression for the arguments of a placeholder. Most are single words, which keeps a similar
// sentence, such as one from the send hook, from passing for a declared one.
func valuesOf(placeholder string) string {
	switch placeholder {
	case "count":
		return `\d+`
	case "name", "filter", "types":
		return `(?s:.*)`
	}
	return `\S*`
}

// Identify returns the text ID and the arguments of a declared sentence, or "" for any other text. Don't call it with
// what a user has written, which clients must not translate.
func Identify(english string) (id string, args map[string]string) {
	english = strings.TrimPrefix(english, searchField)

	for _, t := range templates {
		if t.pattern == nil && t.english == english {
			return t.id, nil
		}
	}
	if !strings.HasSuffix(english, ".") { // such as the errors of an overloaded node, which must stay cheap
		return "", nil
	}

	for _, t := range templates {
		if t.pattern == nil {
			continue
		}
		if values := t.pattern().FindStringSubmatch(english); values != nil {
			args = make(map[string]string)
			for i, name := range t.pattern().SubexpNames()[1:] {
				args[name] = values[i+1]
			}
			return t.id, args
		}
	}
	return "", nil
}

// Catalog returns the English by text ID. A plural has two entries, whose keys end in _one and _other.
func Catalog() map[string]string {
	catalog := make(map[string]string)
	for _, t := range templates {
		catalog[t.key] = t.english
	}
	return catalog
}
