package setup

import (
	_ "embed"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"text/template"

	"github.com/goccy/go-yaml/token"
)

//go:embed parley.yaml.tmpl
var templateText string

// configTemplate renders a config.Config as a node's configuration file. Its template "gossip" renders that section.
var configTemplate = template.Must(template.New("config").Funcs(template.FuncMap{
	"scalar":    scalar,
	"names":     func(names []string) string { return list(names, scalar) },
	"addresses": func(addresses []string) string { return list(addresses, strconv.Quote) },
	"link":      link,
}).Parse(templateText))

func render(name string, data any) string {
	var text strings.Builder
	if err := configTemplate.ExecuteTemplate(&text, name, data); err != nil {
		panic(err) // the template matches config.Config
	}
	return text.String()
}

// scalar quotes a name that YAML would read as something else, such as null.
func scalar(name string) string {
	if token.IsNeedQuoted(name) {
		return strconv.Quote(name)
	}
	return name
}

func list(items []string, format func(string) string) string {
	formatted := make([]string, len(items))
	for i, item := range items {
		formatted[i] = format(item)
	}
	return "[" + strings.Join(formatted, ", ") + "]"
}

// link returns a line of the section links.
func link(region string, peers []string) string {
	return fmt.Sprintf("  %s: %s", scalar(region), list(peers, strconv.Quote))
}

// section is a top-level key of a configuration file, with its value and the comment above it.
type section struct{ key, text string }

var topLevelKey = regexp.MustCompile(`^([a-z_]+) *:`)

// splitSections splits a configuration file into its sections. A file that is indented as a whole, or in JSON, has
// none.
func splitSections(text string) []section {
	sections, comment := []section{{}}, ""
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, "\r\n") + "\n"
		if strings.HasPrefix(line, "#") {
			comment += line
			continue
		}

		if key := topLevelKey.FindStringSubmatch(line); key != nil {
			sections = append(sections, section{key: key[1]})
		}
		if !strings.HasPrefix(line, "...") { // the end of the document
			sections[len(sections)-1].text += comment + line
		}
		comment = ""
	}

	return sections[1:]
}

// inherit returns a configuration file with the sections of another one that are shared, comments included.
func inherit(text, from string, isShared func(key string) bool) string {
	sections := splitSections(text)
	for _, theirs := range splitSections(from) {
		if !isShared(theirs.key) {
			continue
		}
		theirs.text = strings.TrimRight(theirs.text, "\n") + "\n\n"
		if i := slices.IndexFunc(sections, func(s section) bool { return s.key == theirs.key }); i >= 0 {
			sections[i] = theirs
		} else {
			sections = slices.Insert(sections, len(sections)-1, theirs) // links stays last
		}
	}

	var merged strings.Builder
	for _, s := range sections {
		merged.WriteString(s.text)
	}
	return merged.String()
}
