package slackimport

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/parley-chat/parley/internal/text/textfile"
)

// choice is a line of the file with which an operator says who a Slack user is here.
type choice struct {
	user, home string // either may be ""
	line       string // its place, for errors
}

// mappingColumns are the columns of that file. A header may give them another order, and add others.
var mappingColumns = []string{"slack", "user", "home"}

// readMapping reads that file, as a spreadsheet or an editor has saved it. name may be "".
func readMapping(name string, r *roster, regions []string) (map[*person]choice, error) {
	choices := make(map[*person]choice)
	if name == "" {
		return choices, nil
	}
	text, err := textfile.Read(name)
	if err != nil {
		return nil, fmt.Errorf("--users: %w", err)
	}
	lines := newCSVReader(text)
	var header []string
	for isFirst := true; ; isFirst = false {
		cells, err := lines.Read()
		if errors.Is(err, io.EOF) && len(choices) == 0 {
			return nil, fmt.Errorf("--users: %s names nobody: want lines such as U024BE7LH,ada", name)
		} else if errors.Is(err, io.EOF) {
			return choices, nil
		} else if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		number, _ := lines.FieldPos(0)
		for i := range cells {
			cells[i] = strings.TrimSpace(cells[i])
		}
		if isFirst && indexOfColumn(cells, mappingColumns[0]) >= 0 {
			header = cells
			continue
		}
		if cells = inColumnOrder(cells, header); strings.Join(cells, "") == "" {
			continue
		}
		c := choice{user: cells[1], home: strings.ToLower(cells[2]), line: fmt.Sprintf("%s:%d", name, number)}
		p := r.find(cells[0])
		switch _, isRepeated := choices[p]; {
		case c.user+c.home == "" || strings.Join(cells[3:], "") != "":
			return nil, fmt.Errorf("%s: want the columns %s", c.line, strings.Join(mappingColumns, ","))
		case p == nil:
			return nil, fmt.Errorf("%s: slack: %q: want the ID, name or email address of one person in the export",
				c.line, cells[0])
		case isRepeated:
			return nil, fmt.Errorf("%s: slack: %q is in %s too: want one line for each person",
				c.line, cells[0], choices[p].line)
		case c.home != "" && !slices.Contains(regions, c.home):
			return nil, fmt.Errorf("%s: home: %q: want one of %s", c.line, c.home, strings.Join(regions, ", "))
		}
		choices[p] = c
	}
}

func indexOfColumn(header []string, name string) int {
	return slices.IndexFunc(header, func(cell string) bool { return strings.EqualFold(cell, name) })
}

// inColumnOrder returns the cells of mappingColumns. Without a header, any further cells follow.
func inColumnOrder(cells, header []string) []string {
	if header == nil {
		return append(cells, "", "")
	}
	ordered := make([]string, len(mappingColumns))
	for i, name := range mappingColumns {
		if at := indexOfColumn(header, name); at >= 0 && at < len(cells) {
			ordered[i] = cells[at]
		}
	}
	return ordered
}

// newCSVReader returns a reader for commas, or for the semicolons or tabs that spreadsheets write instead.
func newCSVReader(text []byte) *csv.Reader {
	text = bytes.ReplaceAll(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n"))
	if first, rest, _ := bytes.Cut(text, []byte("\n")); bytes.HasPrefix(first, []byte("sep=")) {
		text = append([]byte("\n"), rest...) // Excel's hint
	}
	r := csv.NewReader(bytes.NewReader(text))
	r.Comment, r.FieldsPerRecord = '#', -1
	if lines := textfile.Lines(string(text)); len(lines) > 0 {
		if i := strings.IndexAny(lines[0].Text, ",;\t"); i >= 0 {
			r.Comma = rune(lines[0].Text[i])
		}
	}
	r.TrimLeadingSpace = r.Comma != '\t'
	return r
}

// find returns the person with an ID, or else the only one with a name or an email address. It returns nil otherwise.
func (r *roster) find(text string) (found *person) {
	if p := r.byID[text]; p != nil && p.standing != bot {
		return p
	}
	for _, p := range r.all {
		isNamed := strings.EqualFold(p.handle, strings.TrimPrefix(text, "@")) || strings.EqualFold(p.email, text)
		if isNamed && text != "" && p.standing != bot {
			if found != nil {
				return nil
			}
			found = p
		}
	}
	return found
}
