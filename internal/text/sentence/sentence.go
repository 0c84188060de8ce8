package sentence

import (
	"fmt"
	"regexp"
	"strings"
)

// Text is something that the server says. Without a TextID, clients show the English.
type Text struct {
	Message  string // the English
	TextID   string
	TextArgs []Arg // in the order of the English
}

// Arg is the value of a placeholder.
type Arg struct{ Name, Value string }

// Plain returns a text that isn't declared here, such as one for developers, or one that a hook has worded.
func Plain(english string) Text { return Text{Message: english} }

// Format returns a sentence. It takes an argument for each placeholder, in the order of the English.
type Format func(args ...any) Text

// template is the English of a sentence, or of one of its plural forms.
type template struct {
	id      string
	key     string // in a catalog: the ID, with a suffix for a plural form
	english string
}

// templates has all declarations. It doesn't change after the package is initialized.
var templates []template

var placeholder = regexp.MustCompile(`\{\w+\}`)

// declare declares a sentence without placeholders.
func declare(id, english string) Text {
	templates = append(templates, template{id: id, key: id, english: english})
	return Text{Message: english, TextID: id}
}

// declareWithArgs declares a sentence with placeholders.
func declareWithArgs(id, english string) Format { return declareForm(id, id, english) }

// declarePlural declares a sentence whose first placeholder is {count}, with the English for 1 and for other numbers.
func declarePlural(id, one, other string) Format {
	formatOne := declareForm(id, id+"_one", one)
	formatOther := declareForm(id, id+"_other", other)
	return func(args ...any) Text {
		if len(args) > 0 && fmt.Sprint(args[0]) == "1" {
			return formatOne(args...)
		}
		return formatOther(args...)
	}
}

func declareForm(id, key, english string) Format {
	templates = append(templates, template{id: id, key: key, english: english})

	names := placeholder.FindAllString(english, -1)
	format := placeholder.ReplaceAllLiteralString(strings.ReplaceAll(english, "%", "%%"), "%v")
	return func(args ...any) Text {
		text := Text{Message: fmt.Sprintf(format, args...), TextID: id}
		for i, name := range names[:min(len(names), len(args))] {
			text.TextArgs = append(text.TextArgs, Arg{Name: strings.Trim(name, "{}"), Value: fmt.Sprint(args[i])})
		}
		return text
	}
}

// Catalog returns the English by text ID. A plural has two entries, whose keys end in _one and _other.
func Catalog() map[string]string {
	catalog := make(map[string]string)
	for _, t := range templates {
		catalog[t.key] = t.english
	}
	return catalog
}
