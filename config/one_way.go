package config

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml/ast"

	"github.com/parley-chat/parley/internal/text/textfile"
)

// UpdateOneWay returns the content of an objectives file with new one-way delays, which apply to both directions.
// Other pairs of regions, all comments, and the lines outside one_way stay. The result is in UTF-8.
func UpdateOneWay(file string, data []byte, delays map[string]map[string]time.Duration) ([]byte, error) {
	o, err := ParseObjectives(file, data)
	if err != nil {
		return nil, err
	}

	merged := make(map[string]map[string]time.Duration)
	for from, row := range o.OneWay {
		merged[from] = make(map[string]time.Duration)
		maps.Copy(merged[from], row)
	}
	for from, row := range delays {
		for to, delay := range row {
			setDelay(merged, from, to, delay)
		}
	}
	return replaceOneWay(o, data, merged)
}

// SLOWith returns the content of slo.yaml, with other one-way delays in place of its own.
func SLOWith(delays map[string]map[string]time.Duration) ([]byte, error) {
	o, err := LoadObjectives("")
	if err != nil {
		return nil, err
	}
	return replaceOneWay(o, SLO(), delays)
}

// setDelay sets a pair's delay in each direction that is listed, or else adds the pair.
func setDelay(delays map[string]map[string]time.Duration, from, to string, delay time.Duration) {
	_, hasForward := delays[from][to]
	_, hasReverse := delays[to][from]
	if hasReverse {
		delays[to][from] = delay
	}
	if hasReverse && !hasForward {
		return
	}

	if delays[from] == nil {
		delays[from] = make(map[string]time.Duration)
	}
	delays[from][to] = delay
}

// replaceOneWay rewrites the lines of one_way in data, from which o was parsed. It edits the text, because the YAML
// library would reformat the whole file, and then checks that nothing else has changed its meaning.
func replaceOneWay(o *Objectives, data []byte, delays map[string]map[string]time.Duration) ([]byte, error) {
	original := string(textfile.Decode(data))
	text := strings.ReplaceAll(original, "\r\n", "\n")
	errLayout := fmt.Errorf("%s: cannot update one_way: want a DataSource in which spec.connectionDetails.one_way "+
		"begins a line, as in the output of parley slo objectives", o.File)

	lines, ok := rewriteOneWay(text, delays)
	if !ok {
		return nil, errLayout
	}
	lineEnd := "\n"
	if text != original {
		lineEnd = "\r\n"
	}
	updated := []byte(strings.Join(lines, lineEnd))

	got, err := ParseObjectives(o.File, updated)
	if err != nil {
		return nil, fmt.Errorf("%w\nThe updated file would be invalid: %w", errLayout, err)
	}
	want := *o
	want.OneWay = delays
	if !reflect.DeepEqual(got, &want) {
		return nil, errLayout
	}
	return updated, nil
}

// rewriteOneWay returns the lines of a file with other delays. It returns false if the layout has no place for them.
func rewriteOneWay(text string, delays map[string]map[string]time.Duration) ([]string, bool) {
	var details ast.Node
	for _, doc := range new(reader).parseDocuments([]byte(text)) {
		_, spec := entryOf(doc, "spec")
		if _, found := entryOf(spec, "connectionDetails"); found != nil {
			details = found
		}
	}
	entries, ok := details.(*ast.MappingNode)
	if !ok || entries.IsFlowStyle {
		return nil, false
	}

	lines := strings.Split(text, "\n")
	first := lineOf(entries.Values[0].Key)
	indent := indentOf(lines[first])
	key, rows := entryOf(details, "one_way")
	if key == nil {
		return slices.Insert(lines, first, oneWayLines(indent, []string{""}, nil, delays)...), true
	}

	start := lineOf(key)
	rowsAt := make(map[int][]string)
	if mapping, ok := rows.(ast.MapNode); ok {
		for i := mapping.MapRange(); i.Next(); {
			at := lineOf(i.Key()) - start
			rowsAt[at] = append(rowsAt[at], i.Key().GetToken().Value)
		}
	}
	end := endOfValue(lines, start)
	return slices.Replace(lines, start, end, oneWayLines(indent, lines[start:end], rowsAt, delays)...), true
}

// oneWayLines returns one_way with a line for each region, and with the comments of its old lines. rowsAt has the
// regions that each old line began. Their order stays, and new regions follow them.
func oneWayLines(
	indent string, old []string, rowsAt map[int][]string, delays map[string]map[string]time.Duration,
) []string {
	lines := []string{indent + "one_way:"}
	left := maps.Clone(delays)
	addRow := func(from string) {
		row, ok := left[from]
		if !ok {
			return
		}
		delete(left, from)

		var pairs []string
		for _, to := range slices.Sorted(maps.Keys(row)) {
			pairs = append(pairs, fmt.Sprintf("%s: %v", to, row[to]))
		}
		lines = append(lines, fmt.Sprintf("%s  %s: { %s }", indent, from, strings.Join(pairs, ", ")))
	}

	for i, line := range old {
		for _, from := range rowsAt[i] {
			addRow(from)
		}

		content, comment, hasComment := strings.Cut(line, "#") // names and durations have none
		switch {
		case i > 0 && strings.TrimSpace(content) == "":
			lines = append(lines, line)
		case !hasComment:
		case i == 0 || len(rowsAt[i]) > 0:
			lines[len(lines)-1] += content[len(strings.TrimRight(content, " \t")):] + "#" + comment
		default: // a pair's own line, which has moved into its region's
			pair, _, _ := strings.Cut(strings.TrimSpace(content), ":")
			lines = append(lines, fmt.Sprintf("%s    # %s:%s", indent, pair, comment))
		}
	}

	for _, from := range slices.Sorted(maps.Keys(left)) {
		addRow(from)
	}
	return lines
}

// endOfValue returns the index after the last line of the value whose key is on the line start.
func endOfValue(lines []string, start int) int {
	end := start + 1
	for i := end; i < len(lines); i++ {
		content := strings.TrimSpace(lines[i])
		if content == "" || content[0] == '#' {
			continue
		}
		if len([]rune(indentOf(lines[i]))) <= len([]rune(indentOf(lines[start]))) && content[0] != '}' {
			break
		}
		end = i + 1
	}
	return end
}

// entryOf returns the key and the value of a mapping's entry, or nil if there is none.
func entryOf(n ast.Node, name string) (key, value ast.Node) {
	if mapping, ok := n.(ast.MapNode); ok {
		for i := mapping.MapRange(); i.Next(); {
			if i.Key().GetToken().Value == name {
				return i.Key(), i.Value()
			}
		}
	}
	return nil, nil
}

// lineOf returns the index of a node's line.
func lineOf(n ast.Node) int { return n.GetToken().Position.Line - 1 }

// indentOf returns the spaces at the start of a line.
func indentOf(line string) string { return strings.TrimSuffix(line, strings.TrimLeft(line, " \u00a0")) }
