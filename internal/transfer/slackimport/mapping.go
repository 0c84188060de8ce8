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
	header, rows, err := readTable(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}

	for _, row := range rows {
		cells := row.cells
		if row.line < header.line && len(cells) > 1 && r.find(inColumnOrder(cells, header.cells)[0]) != nil {
			return nil, fmt.Errorf("%s:%d: want people below the header in line %d", name, row.line, header.line)
		}
		if row.line <= header.line || slices.Equal(cells, header.cells) {
			continue
		}

		cells = inColumnOrder(cells, header.cells)
		if strings.Join(cells, "") == "" {
			continue
		}

		c := choice{user: cells[1], home: strings.ToLower(cells[2]), line: fmt.Sprintf("%s:%d", name, row.line)}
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

	if len(choices) == 0 {
		return nil, fmt.Errorf("--users: %s names nobody: want lines such as U024BE7LH,ada", name)
	}
	return choices, nil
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

// row is a record of a CSV file.
type row struct {
	line  int
	cells []string
}

// isHeader reports whether a row names the first of mappingColumns, and another one.
func (r row) isHeader() bool {
	has := func(name string) bool { return indexOfColumn(r.cells, name) >= 0 }
	return has(mappingColumns[0]) && slices.ContainsFunc(mappingColumns[1:], has)
}

// readTable returns the header of a file, or the zero value, and all of its rows. Spreadsheets separate cells with
// commas, semicolons or tabs, and save the titles and empty columns around a table too.
func readTable(text []byte) (header row, rows []row, err error) {
	const separators = ",;\t|"
	text = bytes.ReplaceAll(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n"))
	if first, rest, _ := bytes.Cut(text, []byte("\n")); bytes.HasPrefix(first, []byte("sep=")) {
		text = append([]byte("\n"), rest...) // Excel's hint
	}

	for _, separator := range separators {
		rows, err = readRows(text, separator)
		if i := slices.IndexFunc(rows, row.isHeader); i >= 0 {
			return rows[i], rows, err
		}
	}

	separator := ','
	if lines := textfile.Lines(string(text)); len(lines) > 0 {
		if i := strings.IndexAny(lines[0].Text, separators); i >= 0 {
			separator = rune(lines[0].Text[i])
		}
	}

	rows, err = readRows(text, separator)
	for len(rows) > 0 && !slices.ContainsFunc(rows, func(r row) bool { return r.cells[0] != "" }) {
		for i := range rows {
			rows[i].cells = rows[i].cells[1:]
		}
	}

	if len(rows) > 0 && indexOfColumn(rows[0].cells, mappingColumns[0]) >= 0 { // its other columns are misnamed
		header = rows[0]
	}
	return header, rows, err
}

// readRows returns the rows that aren't empty, up to the first error.
func readRows(text []byte, separator rune) (rows []row, _ error) {
	r := csv.NewReader(bytes.NewReader(text))
	r.Comma, r.Comment, r.FieldsPerRecord, r.TrimLeadingSpace = separator, '#', -1, separator != '\t'

	for {
		cells, err := r.Read()
		if errors.Is(err, io.EOF) {
			return rows, nil
		} else if err != nil {
			return rows, err
		}

		for i := range cells {
			cells[i] = strings.TrimSpace(cells[i])
		}
		if line, _ := r.FieldPos(0); strings.Join(cells, "") != "" {
			rows = append(rows, row{line, cells})
		}
	}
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
