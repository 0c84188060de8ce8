package slack

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
)

// maxDepth is how deeply the objects and arrays of a payload may be nested. A styled word in a list in an attachment is
// at depth 12.
const maxDepth = 32

const wantPayload = `want a message in Slack's format, such as {"text":"hello"}`

// value is a part of a payload. Its methods accept the types that senders use in place of the documented ones, and
// record the first value that they can't accept.
type value struct {
	raw    any // nil if missing
	parent *value
	key    string // in the parent object, or "" in a list
	index  int    // in the parent list
	err    *error // shared by all values of a payload
}

// decode parses a payload.
func decode(body []byte) (*value, error) {
	body, depth := repair(bytes.TrimPrefix(body, []byte("\ufeff")))
	if depth > maxDepth {
		return nil, fmt.Errorf("body: nested too deeply: want at most %d levels of objects and arrays", maxDepth)
	}
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	root := &value{err: new(error)}
	if err := decoder.Decode(&root.raw); err != nil {
		return nil, fmt.Errorf("body: invalid JSON (%w): %s", err, wantPayload)
	}
	if _, err := decoder.Token(); !errors.Is(err, io.EOF) || !root.isObject() {
		return nil, errors.New("body: " + wantPayload)
	}
	return root, nil
}

// repair escapes what scripts leave unescaped when they paste text into JSON strings: control characters, and
// backslashes that begin no escape. It also returns how deeply objects and arrays are nested.
func repair(body []byte) (repaired []byte, deepest int) {
	repaired = make([]byte, 0, len(body))
	depth, isInString := 0, false
	for i := 0; i < len(body); i++ {
		switch c := body[i]; {
		case c == '"':
			isInString = !isInString
		case isInString && c < ' ':
			repaired = fmt.Appendf(repaired, `\u%04x`, c)
			continue
		case isInString && c == '\\':
			repaired = append(repaired, c)
			if isEscape(body[i+1:]) {
				i++
			}
		case isInString:
		case c == '{' || c == '[':
			depth++
			deepest = max(deepest, depth)
		case c == '}' || c == ']':
			depth--
		}
		repaired = append(repaired, body[i])
	}

	return repaired, deepest
}

// isEscape reports whether the bytes after a backslash complete an escape of JSON.
func isEscape(rest []byte) bool {
	if len(rest) >= 5 && rest[0] == 'u' {
		_, err := strconv.ParseUint(string(rest[1:5]), 16, 16)
		return err == nil
	}
	return len(rest) > 0 && strings.IndexByte(`"\/bfnrt`, rest[0]) >= 0
}

func (v *value) isObject() bool {
	_, is := v.raw.(map[string]any)
	return is
}

// get returns a field of an object. Like encoding/json, it ignores the case of the key.
func (v *value) get(key string) *value {
	fields, _ := v.raw.(map[string]any)
	raw, isExact := fields[key]
	if !isExact {
		found := ""
		for other := range fields {
			if other > found && strings.EqualFold(other, key) { // the same one each time, if there are several
				found, raw = other, fields[other]
			}
		}
	}
	return &value{raw: raw, parent: v, key: key, err: v.err}
}

// optional returns a string, number or boolean as text, and "" for anything else.
func (v *value) optional() string {
	switch v.raw.(type) {
	case string, json.Number, bool:
		return fmt.Sprint(v.raw)
	}
	return ""
}

// text is like optional, but refuses objects and lists.
func (v *value) text() string {
	if _, isList := v.raw.([]any); isList || v.isObject() {
		v.refuse("a string or a number")
	}
	return v.optional()
}

// isOn reports whether a flag is true or 1.
func (v *value) isOn() bool { return v.optional() == "true" || v.optional() == "1" }

// isOff reports whether a flag is false or 0, rather than missing.
func (v *value) isOff() bool { return v.optional() == "false" || v.optional() == "0" }

// items returns the items of a list. Any other value stands for a list of itself.
func (v *value) items() []*value {
	list, isList := v.raw.([]any)
	if !isList {
		return []*value{v}
	}
	items := make([]*value, len(list))
	for i, raw := range list {
		items[i] = &value{raw: raw, parent: v, index: i, err: v.err}
	}
	return items
}

// objects returns the items that are objects. It skips empty ones, and refuses the others.
func (v *value) objects() []*value {
	return slices.DeleteFunc(v.items(), func(item *value) bool {
		switch {
		case item.isObject() || item.raw == nil || item.raw == "":
		case item == v:
			item.refuse("a list of objects")
		default:
			item.refuse("an object")
		}
		return !item.isObject()
	})
}

func (v *value) refuse(want string) {
	if *v.err == nil {
		*v.err = fmt.Errorf("%s: want %s", strings.TrimPrefix(v.path(), "."), want)
	}
}

func (v *value) path() string {
	switch {
	case v.parent == nil:
		return ""
	case v.key == "":
		return fmt.Sprintf("%s[%d]", v.parent.path(), v.index)
	}
	return v.parent.path() + "." + v.key
}
