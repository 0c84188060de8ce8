package wire

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/parley-chat/parley/region/event"
)

// anySize is for fields that only the size of the frame limits.
const anySize = MaxInt

// reader reads the fields of one JSON object. err is the first error. After it, all fields are read as zero values.
type reader struct {
	fields []field // null fields are left out
	msg    []byte  // the frame of a client; nil for an object in it
	err    *Error
}

// fail records an error about a field. The message says which values are valid.
func (r *reader) fail(name, code, format string, args ...any) {
	if r.err == nil {
		r.err = &Error{Code: code, Message: name + ": " + fmt.Sprintf(format, args...)}
	}
}

// bad records an error of a Parse or Check function of package event.
func (r *reader) bad(name string, err error) {
	r.fail(name, CodeBadRequest, "%s", err)
}

// opt returns the JSON of a field's value, or nil if the field is missing.
func (r *reader) opt(name string) []byte {
	var value []byte
	for i := range r.fields {
		if string(r.fields[i].name) == name {
			if value != nil {
				r.fail(name, CodeBadFrame, "duplicate field: want it only once")
			}
			value = r.fields[i].value
		}
	}

	if r.err != nil {
		return nil
	}
	return value
}

// isNull reports whether a field of a client's frame is null. Nearly everywhere that means the same as a missing field.
func (r *reader) isNull(name string) bool {
	for quoted, value := range elements(bytes.TrimSpace(r.msg)) {
		if value[0] == 'n' && unquote(quoted) == name {
			return true
		}
	}
	return false
}

// need is opt for a required field.
func (r *reader) need(name string) []byte {
	value := r.opt(name)
	if value == nil {
		r.fail(name, CodeBadRequest, "missing")
	}
	return value
}

// frameType reads t.
func (r *reader) frameType() string {
	t := r.str("t", anySize)
	if r.err != nil {
		r.err = &Error{Code: CodeBadFrame, Message: `t: want the frame type, such as "ping"`}
	}
	return t
}

// text decodes a JSON string. It returns "" if value is nil.
func (r *reader) text(name string, value []byte, limit int) string {
	if value == nil {
		return ""
	}
	if value[0] != '"' {
		r.fail(name, CodeBadRequest, "want a string")
		return ""
	}

	s := unquote(value)
	if len(s) > limit {
		r.fail(name, CodeTooLarge, "%d bytes: want at most %d", len(s), limit)
		return ""
	}
	return s
}

// str reads a required string, and optStr an optional one.
func (r *reader) str(name string, limit int) string { return r.text(name, r.need(name), limit) }

func (r *reader) optStr(name string, limit int) string { return r.text(name, r.opt(name), limit) }

// integer reads a whole number between low and high. It returns def if the field is missing.
func (r *reader) integer(name string, low, high, def int64) int64 {
	value := r.opt(name)
	if value == nil {
		return def
	}

	n, err := strconv.ParseInt(string(value), 10, 64)
	if err != nil || n < low || n > high {
		r.fail(name, CodeBadRequest, "want an integer from %d to %d", low, high)
		return 0
	}
	return n
}

// positive reads a required whole number of at least 1.
func (r *reader) positive(name string) uint64 {
	r.need(name)
	return uint64(r.integer(name, 1, MaxInt, 0))
}

// number reads a count or a time. It returns 0 if the field is missing.
func (r *reader) number(name string) int64 { return r.integer(name, 0, MaxInt, 0) }

// boolean reads a boolean, which may be quoted: a node of an earlier release doesn't know the type of a newer query
// parameter, and relays it to the user's home as a string.
func (r *reader) boolean(name string) bool {
	switch string(r.opt(name)) {
	case "true", `"true"`:
		return true
	case "false", `"false"`, "": // or absent
		return false
	}
	r.fail(name, CodeBadRequest, "want true or false")
	return false
}

// parsed reads a string and parses it. It returns the zero value if the field is missing.
func parsed[T any](r *reader, name string, parse func(string) (T, error)) T {
	value := r.opt(name)
	if value == nil {
		var none T
		return none
	}

	v, err := parse(r.text(name, value, anySize))
	if err != nil {
		r.bad(name, err)
	}
	return v
}

// checked reads a string and validates it. It returns "" if the field is missing.
func (r *reader) checked(name string, check func(string) error) string {
	return parsed(r, name, func(s string) (string, error) { return s, check(s) })
}

// oneOf reads a string that must be one of values, which the error message describes with want. It returns def if the
// field is missing.
func (r *reader) oneOf(name string, values []string, def, want string) string {
	value := r.opt(name)
	if value == nil {
		return def
	}

	s := r.text(name, value, anySize)
	if !slices.Contains(values, s) {
		r.fail(name, CodeBadRequest, "%.80q: want %s", s, want)
	}
	return s
}

// conv reads a required conversation ID, and optConv an optional one.
func (r *reader) conv(name string) event.Conv {
	r.need(name)
	return r.optConv(name)
}

func (r *reader) optConv(name string) event.Conv { return parsed(r, name, parseConv) }

func parseConv(s string) (event.Conv, error) {
	c, err := event.ParseConv(s)
	if err == nil && c.IsZero() {
		err = errors.New("want a conversation ID, not the nil UUID")
	}
	return c, err
}

// convs reads an array of conversation IDs, without repetitions.
func (r *reader) convs(name string, limit int) []event.Conv {
	var all []event.Conv
	for _, value := range elements(r.container(name, r.opt(name), '[')) {
		conv, err := parseConv(r.text(name, value, anySize))
		switch {
		case err != nil:
			r.bad(name, err)
		case !slices.Contains(all, conv) && len(all) == limit:
			r.fail(name, CodeTooLarge, "want at most %d conversations", limit)
		case !slices.Contains(all, conv):
			all = append(all, conv)
		}
		if r.err != nil {
			return nil
		}
	}
	return all
}

// users reads an array of users, without repetitions.
func (r *reader) users(name string, low, high int) []string { return r.names(name, low, high, false) }

// names is users for an array that may have display names too.
func (r *reader) names(name string, low, high int, hasDisplayNames bool) []string {
	var users []string
	seen := make(map[string]struct{})
	for _, value := range elements(r.container(name, r.opt(name), '[')) {
		user := r.text(name, value, anySize)
		if hasDisplayNames {
			if user == "" || len(user) > event.MaxDisplayName {
				r.fail(name, CodeBadRequest, "%.80q: want a name of 1 to %d bytes", user, event.MaxDisplayName)
			}
		} else if err := event.CheckUser(user); err != nil {
			r.bad(name, err)
		}
		if r.err != nil {
			return nil
		}

		if _, isDuplicate := seen[user]; isDuplicate {
			continue
		}
		if len(users) == high {
			r.fail(name, CodeTooLarge, "want at most %d users", high)
			return nil
		}
		users = append(users, user)
		seen[user] = struct{}{}
	}

	if len(users) < low {
		r.fail(name, CodeBadRequest, "want at least %d user", low)
	}
	return users
}

// cursor reads a required cursor, and optCursor an optional one.
func (r *reader) cursor(name string) event.Cursor {
	r.need(name)
	return r.optCursor(name)
}

func (r *reader) optCursor(name string) event.Cursor { return parsed(r, name, event.ParseCursor) }

// optID reads an optional event ID.
func (r *reader) optID(name string) event.ID { return parsed(r, name, event.ParseID) }

// messageID reads a required field with the ID of a message.
func (r *reader) messageID(name string) event.ID {
	id := r.optID(name)
	if id.IsZero() {
		r.fail(name, CodeBadRequest, "missing: want a message ID, such as us-east.k3f9ab/17")
	}
	return id
}

// checkEncoded refuses a field with bytes that are not in a string, such as an object or an array of numbers.
func (r *reader) checkEncoded(name, encoding string) {
	if value := r.opt(name); value != nil && value[0] != '"' {
		r.fail(name, CodeBadRequest, "want a string with the bytes in %s", encoding)
	}
}

// data reads base64. It returns nil if the field is missing or empty.
func (r *reader) data(name string) []byte {
	r.checkEncoded(name, `base64, such as "e30=" for {}`)
	text := r.optStr(name, anySize)
	if text == "" {
		return nil
	}

	data, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		r.fail(name, CodeBadRequest, "want standard base64 with padding")
	} else if len(data) > event.MaxData {
		r.fail(name, CodeTooLarge, "%d bytes: want at most %d before base64 encoding", len(data), event.MaxData)
	}
	return data
}

// strings reads an optional array of strings.
func (r *reader) strings(name string) []string {
	var all []string
	for _, value := range elements(r.container(name, r.opt(name), '[')) {
		all = append(all, r.text(name, value, anySize))
	}
	return all
}

// container checks that value is an object, if start is '{', or an array, if start is '['. It returns value, or nil
// after an error.
func (r *reader) container(name string, value []byte, start byte) []byte {
	switch {
	case value == nil:
		return nil
	case value[0] == start:
		return value
	case start == '{':
		r.fail(name, CodeBadRequest, "want an object")
	default:
		r.fail(name, CodeBadRequest, "want an array")
	}
	return nil
}

// object reads value, the JSON object in a field, with the function read. It returns the zero value if value is nil.
func object[T any](r *reader, name string, value []byte, read func(*reader) T) T {
	var none T
	value = r.container(name, value, '{')
	if value == nil {
		return none
	}

	in := reader{fields: fieldsOf(value)}
	v := read(&in)
	if in.err != nil {
		r.fail(name, in.err.Code, "%s", in.err.Message)
		return none
	}
	return v
}

// optObject reads an optional object. It returns nil if the field is missing.
func optObject[T any](r *reader, name string, read func(*reader) T) *T {
	value := r.opt(name)
	if value == nil {
		return nil
	}
	return new(object(r, name, value, read))
}

// objects reads an optional array of objects.
func objects[T any](r *reader, name string, read func(*reader) T) []T {
	var list []T
	for _, value := range elements(r.container(name, r.opt(name), '[')) {
		v := object(r, name, value, read)
		if r.err != nil {
			return nil
		}
		list = append(list, v)
	}
	return list
}

// nested reads a frame that is an item of a list in another frame, such as a Bot in Bots.
func nested[T any, Frame interface {
	*T
	codec
}](r *reader) *T {
	f := new(T)
	r.err = Frame(f).decode(*r)
	return f
}
