package config

import (
	"bytes"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/parser"

	"github.com/parley-chat/parley/internal/text/textfile"
)

// decodeDocument sets v, the value of a key, from a YAML document.
//
// The library's own decoder stops at the first error, does not name the key, and reads 010 as 8.
func (r *reader) decodeDocument(data []byte, v reflect.Value, key string) {
	for i, doc := range r.parseDocuments(data) {
		if i > 0 {
			r.errors = append(r.errors, fmt.Errorf("%s: multiple YAML documents: want only one",
				r.position(doc.GetToken().Position.Line)))
			return
		}
		r.setValue(v, doc, key)
	}
}

// parseDocuments returns the content of each YAML document, without empty ones.
func (r *reader) parseDocuments(data []byte) []ast.Node {
	// Text that was copied from a web page may have non-breaking spaces.
	text := bytes.ReplaceAll(textfile.Decode(data), []byte("\u00a0"), []byte(" "))
	lines := bytes.Split(text, []byte("\n"))
	for i, line := range lines {
		if !utf8.Valid(line) || bytes.IndexByte(line, 0) >= 0 {
			r.errors = append(r.errors, fmt.Errorf("%s: invalid UTF-8", r.position(i+1)))
			return nil
		}
	}

	file, err := parser.ParseBytes(text, 0)
	if err != nil {
		r.addSyntaxError(err, lines)
		return nil
	}

	var docs []ast.Node
	for _, doc := range file.Docs {
		if doc.Body != nil && doc.Body.Type() != ast.DirectiveType {
			docs = append(docs, doc.Body)
		}
	}
	return docs
}

// addSyntaxError records a syntax error of the YAML library, without its excerpt of the file.
func (r *reader) addSyntaxError(err error, lines [][]byte) {
	var at yaml.Error
	line, message := 0, err.Error()
	if errors.As(err, &at) && at.GetToken() != nil {
		line, message = at.GetToken().Position.Line, at.GetMessage()
	}
	if line > 0 && line <= len(lines) {
		if before, _, tab := bytes.Cut(lines[line-1], []byte("\t")); tab && len(bytes.TrimSpace(before)) == 0 {
			message = "want spaces for indentation, not tabs"
		}
	}
	r.errors = append(r.errors, fmt.Errorf("%s: invalid YAML: %s", r.position(line), message))
}

// setValue sets v, the value of a key, from a node. A key without a value has no effect.
func (r *reader) setValue(v reflect.Value, n ast.Node, key string) {
	if n == nil || n.Type() == ast.NullType {
		if key == "auth.accounts.inviters" { // reads like "nobody", but the default is everyone
			v.SetZero() // its check then lists the valid values
		}
		return
	}

	mapping, isMap := n.(ast.MapNode)
	list, isList := n.(*ast.SequenceNode)
	switch {
	case v.Kind() == reflect.Struct && isMap:
		for i := mapping.MapRange(); i.Next(); {
			name := i.Key().GetToken().Value
			sub := strings.TrimPrefix(key+"."+name, ".")
			r.keyPositions[sub] = r.position(i.Key().GetToken().Position.Line)
			if field := fieldOf(v, name); field.IsValid() {
				r.setValue(field, i.Value(), sub)
			} else {
				r.fail(sub, "unknown key: want one of %s", strings.Join(fieldNames(v.Type()), ", "))
			}
		}
	case v.Kind() == reflect.Map && isMap:
		v.Set(reflect.MakeMap(v.Type()))
		for i := mapping.MapRange(); i.Next(); {
			name := i.Key().GetToken().Value
			r.keyPositions[key+"."+name] = r.position(i.Key().GetToken().Position.Line)
			item := reflect.New(v.Type().Elem()).Elem()
			r.setValue(item, i.Value(), key+"."+name)
			v.SetMapIndex(reflect.ValueOf(name), item)
		}
	case v.Kind() == reflect.Slice && isList:
		v.Set(reflect.MakeSlice(v.Type(), len(list.Values), len(list.Values)))
		for i, item := range list.Values {
			sub := fmt.Sprintf("%s[%d]", key, i)
			r.keyPositions[sub] = r.position(item.GetToken().Position.Line)
			r.setValue(v.Index(i), item, sub)
		}
	default:
		text, ok := textOf(n)
		if !ok || !setText(v, text) {
			r.fail(key, "want %s", formatOf(v.Type()))
		}
	}
}

// textOf returns the text of a scalar value.
func textOf(n ast.Node) (string, bool) {
	switch n := n.(type) {
	case *ast.StringNode:
		return n.Value, true
	case *ast.LiteralNode:
		return n.Value.Value, true
	case *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode, *ast.InfinityNode, *ast.NanNode:
		return n.GetToken().Value, true
	case *ast.MappingValueNode:
		// The parser takes 10.1.0.1:7946 for a key with a value if it is in a list within braces. In YAML that needs a
		// space after the colon.
		rest, ok := textOf(n.Value)
		return n.Key.GetToken().Value + ":" +
			rest, ok && n.Value.GetToken().Position.Offset == n.Start.Position.Offset+1
	case *ast.MappingNode:
		if len(n.Values) == 1 {
			return textOf(n.Values[0])
		}
	}
	return "", false
}

// setText sets v from the text of a scalar value, and reports whether the text is valid for its type.
func setText(v reflect.Value, text string) bool {
	switch v.Interface().(type) {
	case string:
		v.SetString(text)
		return true
	case bool:
		v.SetBool(strings.EqualFold(text, "true"))
		return v.Bool() || strings.EqualFold(text, "false")
	case int:
		n, err := strconv.Atoi(text)
		v.SetInt(int64(n))
		return err == nil && strconv.Itoa(n) == text // 010 may be meant as 8
	case float64:
		n, err := strconv.ParseFloat(text, 64)
		v.SetFloat(n)
		return err == nil
	case time.Duration:
		d, err := ParseDuration(text)
		v.SetInt(int64(d))
		return err == nil
	}
	return false
}

// leadingDays matches the days or weeks at the start of a duration.
var leadingDays = regexp.MustCompile(`^(\d{1,4}(?:\.\d+)?)([dw])(\d.*)?$`)

// ParseDuration is time.ParseDuration, but a duration may begin with days or weeks, as in 30d or 1d12h.
func ParseDuration(text string) (time.Duration, error) {
	parts := leadingDays.FindStringSubmatch(text)
	if parts == nil {
		return time.ParseDuration(text)
	}
	hours, _ := strconv.ParseFloat(parts[1], 64) // it has matched
	hours *= 24
	if parts[2] == "w" {
		hours *= 7
	}
	return time.ParseDuration(strconv.FormatFloat(hours, 'f', -1, 64) + "h" + parts[3])
}

// formatOf describes the valid values of a type.
func formatOf(t reflect.Type) string {
	switch reflect.Zero(t).Interface().(type) {
	case string:
		return "text"
	case bool:
		return "true or false"
	case int:
		return "an integer, such as 200"
	case float64:
		return "a number, such as 0.99"
	case time.Duration:
		return "a duration with a unit, such as 30s"
	case []string:
		return "a list, such as [one, two]"
	case map[string][]string:
		return `a map of regions to addresses, such as { eu-west: ["203.0.113.7:7946"] }`
	case []Key:
		return "a list of keys, such as [ { id: k1, alg: HS256, secret_file: FILE } ]"
	}

	switch {
	case t.Kind() == reflect.Slice:
		return "a list in which each item is " + formatOf(t.Elem())
	case t.Kind() == reflect.Map:
		return "a map in which each value is " + formatOf(t.Elem())
	}
	return "a map with the keys " + strings.Join(fieldNames(t), ", ")
}

// fieldOf returns the field that a key names, or the zero Value.
func fieldOf(v reflect.Value, name string) reflect.Value {
	for i, key := range fieldNames(v.Type()) {
		if key == name {
			return v.Field(i)
		}
	}
	return reflect.Value{}
}

// fieldNames returns the keys of a struct, in the order of its fields.
func fieldNames(t reflect.Type) []string {
	names := make([]string, t.NumField())
	for i := range names {
		names[i] = t.Field(i).Tag.Get("yaml")
	}
	return names
}
