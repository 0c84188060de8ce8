package api

import (
	"crypto/rand"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"
	"unicode/utf8"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/edge/wire/wirepb"
	"github.com/parley-chat/parley/region/event"
)

// frameFields are the fields of a client's frame, as JSON.
type frameFields map[string]json.RawMessage

func (f frameFields) set(name string, value any) {
	f[name], _ = json.Marshal(value) // only strings, booleans, bytes and lists of strings
}

// frame returns a frame. An id of 0 is left out.
func frame(kind string, id uint64, fields frameFields) []byte {
	dst := append([]byte(`{"t":"`), kind...)
	dst = append(dst, '"')
	if id != 0 {
		dst = strconv.AppendUint(append(dst, `,"id":`...), id, 10)
	}

	for name, value := range fields {
		if name == "t" || name == "id" {
			continue
		}
		quoted, _ := json.Marshal(name) // cannot fail
		dst = append(append(append(append(dst, ','), quoted...), ':'), value...)
	}

	return append(dst, '}')
}

// requestFields returns the fields of the frame for a request. user is the sender.
func requestFields(r *http.Request, t *FrameRoute, user string) (frameFields, *wire.Error) {
	fields, failure := bodyFields(r)
	if failure != nil {
		return nil, failure
	}

	// The other methods put numbers and booleans in the body.
	isBodiless := r.Method == http.MethodGet || r.Method == http.MethodHead || r.Method == http.MethodDelete
	for name, values := range r.URL.Query() {
		switch value := values[0]; {
		case isBodiless && isLiteral(t.Frame, name, value):
			fields[name] = json.RawMessage(value)
		case name == "user":
			fields.set("users", values)
		default:
			fields.set(name, value)
		}
	}

	if failure := pathFields(r, fields, user); failure != nil {
		return nil, failure
	}
	if t.Constants != "" {
		_ = json.Unmarshal([]byte(t.Constants), &fields) // replaces fields of the same name, and keeps the others
	}
	if t.IsKeyed {
		addKey(r, fields)
	}
	if t.Frame == wire.TypeSend && r.Method == http.MethodPatch {
		keepOmitted(fields)
	}

	return fields, nil
}

// keepOmitted makes an edit keep the content that it doesn't mention. As in a JSON merge patch, null clears a field.
func keepOmitted(fields frameFields) {
	keep := []string{}
	for _, name := range []string{"text", "data", "mentions"} {
		if fields[name] == nil {
			keep = append(keep, name)
		} else if string(fields[name]) == "null" {
			delete(fields, name)
		}
	}
	fields.set("keep", keep)
}

// clientFrames has a field for each frame that a client can send.
var clientFrames = (&wirepb.FromClient{}).ProtoReflect().Descriptor().Fields()

// isLiteral reports whether a query parameter is a valid number or boolean for a field of that type.
func isLiteral(frame, name, value string) bool {
	f := clientFrames.ByName(protoreflect.Name(frame)).Message().Fields().ByName(protoreflect.Name(name))
	if f == nil {
		return false
	}
	if f.Kind() == protoreflect.BoolKind {
		return value == "true" || value == "false"
	}
	return f.Kind() == protoreflect.Uint64Kind && isNumber(value)
}

// addKey adds the Idempotency-Key of a request, or else a random key, because withSession may repeat the request.
func addKey(r *http.Request, fields frameFields) {
	if key := r.Header.Get("Idempotency-Key"); key != "" {
		fields.set("key", unquoteKey(key))
	} else if fields["key"] == nil {
		fields.set("key", rand.Text())
	}
}

// unquoteKey removes the quotes from a key that was sent as a structured header. It returns other keys unchanged.
func unquoteKey(key string) string {
	if text, err := strconv.Unquote(key); err == nil && strings.HasPrefix(key, `"`) {
		return text
	}
	return key
}

func isNumber(s string) bool {
	_, err := strconv.ParseUint(s, 10, 32)
	return err == nil && (s == "0" || s[0] != '0')
}

// bodyFields parses the body, a JSON object or nothing.
func bodyFields(r *http.Request) (frameFields, *wire.Error) {
	body := callOf(r).body
	if !utf8.Valid(body) {
		return nil, &wire.Error{Code: wire.CodeBadFrame, Message: "body: want UTF-8"}
	}

	fields := make(frameFields)
	if len(body) == 0 {
		return fields, nil
	}
	if err := json.Unmarshal(body, &fields); err != nil || fields == nil {
		return nil, &wire.Error{Code: wire.CodeBadFrame, Message: `body: want a JSON object, such as {"text":"hello"}`}
	}
	return fields, nil
}

// pathFields adds the fields from the wildcards of the path: conv, which may be @ and the other user of a direct
// conversation; origin and seq for ref and root; user for users; name; token; invitation.
func pathFields(r *http.Request, fields frameFields, user string) *wire.Error {
	if conv := r.PathValue("conv"); conv != "" {
		other, isDirect := strings.CutPrefix(conv, "@")
		if isDirect {
			if err := event.CheckUser(other); err != nil {
				return &wire.Error{Code: wire.CodeBadRequest, Message: "conv: after @: " + err.Error()}
			}
			conv = event.Direct(user, other).String()
		}
		fields.set("conv", conv)
	}

	if origin := r.PathValue("origin"); origin != "" {
		fields.set("ref", origin+"/"+r.PathValue("seq"))
		fields["root"] = fields["ref"]
	}

	for _, name := range []string{"name", "token", "invitation"} {
		if value := r.PathValue(name); value != "" {
			fields.set(name, value)
		}
	}
	if member := r.PathValue("user"); member != "" {
		fields.set("user", member) // a frame has one of these, and ignores the other
		fields.set("users", []string{member})
	}

	return nil
}
