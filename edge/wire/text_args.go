package wire

import (
	"encoding/json"
	"maps"
	"slices"
)

// TextArgs has the values of a sentence's placeholders. It holds them as a JSON object instead of a map, so that errors
// can be compared with ==. The zero value has none.
type TextArgs string

// NewTextArgs returns the arguments with the given values, by name.
func NewTextArgs(values map[string]string) TextArgs {
	if len(values) == 0 {
		return ""
	}
	return TextArgs(appendStrings(nil, values))
}

// Values returns the values by name, or nil if there are none.
func (a TextArgs) Values() map[string]string {
	var values map[string]string
	if err := json.Unmarshal([]byte(a), &values); err != nil {
		return nil
	}
	return values
}

func appendTextArgs(dst []byte, args TextArgs) []byte {
	return appendStrings(dst, args.Values())
}

// appendStrings appends an object whose keys are in order.
func appendStrings(dst []byte, values map[string]string) []byte {
	start := len(dst)
	for _, name := range slices.Sorted(maps.Keys(values)) {
		dst = appendString(append(dst, ','), name)
		dst = appendString(append(dst, ':'), values[name])
	}
	return endObject(dst, start)
}

// textArgs reads an optional object with a string for each placeholder.
func (r *reader) textArgs(name string) TextArgs {
	var values map[string]string
	for key, value := range elements(r.container(name, r.opt(name), '{')) {
		if values == nil {
			values = make(map[string]string)
		}
		values[unquote(key)] = r.text(name, value, anySize)
	}
	return NewTextArgs(values)
}
