package wire

import (
	"encoding/base64"
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

func objectOf(t *testing.T, msg []byte) (object map[string]any) {
	t.Helper()
	require.NoError(t, json.Unmarshal(msg, &object))
	return object
}

// docs/asyncapi.yaml has every error code, and no others.
func TestDocumentNamesAllCodes(t *testing.T) {
	file, err := parser.ParseFile(token.NewFileSet(), "error.go", nil, parser.SkipObjectResolution)
	require.NoError(t, err)
	var codes []string
	for n := range ast.Preorder(file) {
		if v, ok := n.(*ast.ValueSpec); ok && strings.HasPrefix(v.Names[0].Name, "Code") {
			codes = append(codes, strings.Trim(v.Values[0].(*ast.BasicLit).Value, `"`))
		}
	}
	s, _ := readSchemas(t)
	require.ElementsMatch(t, codes, s.all["code"].Enum)
}

// What the codec writes is as the document says: every field is in it, what is always there is required, and what the document
// has besides is written, too.
func TestDocumentHasWhatIsWritten(t *testing.T) {
	s, frames := readSchemas(t)
	written := make(map[reflect.Type]map[string]bool) // the fields of each struct that some frame has
	take := func(name string, msg []byte, frame any) {
		fields(written, reflect.ValueOf(frame))
		require.NoError(t, s.check(&schema{Ref: name}, objectOf(t, msg)), "%s: %s", name, msg)
	}
	for _, f := range clientFrames() {
		take("client."+f.Type(), AppendClient(nil, f), f)
	}
	for _, f := range serverFrames() {
		if _, unknown := f.(*Unknown); unknown {
			continue
		}
		take("server."+f.Type(), AppendServer(nil, f), f)
		empty, _ := reflect.New(reflect.TypeOf(f).Elem()).Interface().(ServerFrame)
		if e, ok := empty.(*Event); ok {
			e.Event = &event.Event{}
		}
		s.seen["server."+f.Type()] = append(s.seen["server."+f.Type()], objectOf(t, AppendServer(nil, empty)))
	}
	for of, all := range written {
		for i := range of.NumField() {
			require.True(t, all[of.Field(i).Name], "no frame of these tests has %s.%s", of.Name(), of.Field(i).Name)
		}
	}
	for name, x := range s.all {
		if x.Type != "object" {
			continue
		}
		always := slices.Collect(maps.Keys(x.Properties))
		once := make(map[string]bool)
		for _, object := range s.seen[name] {
			always = slices.DeleteFunc(always, func(field string) bool { _, ok := object[field]; return !ok })
			for field := range object {
				once[field] = true
			}
		}
		for field := range x.Properties {
			require.True(t, once[field], "%s.%s is in the document, and never written", name, field)
		}
		if !strings.HasPrefix(name, "client.") { // which is for the decoder to say
			require.ElementsMatch(t, always, x.Required, "what is always in %s", name)
		}
	}
	require.Subset(t, slices.Collect(maps.Keys(s.seen)), frames)
}

// fields notes which fields of this package's structs have a value.
func fields(written map[reflect.Type]map[string]bool, v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			fields(written, v.Elem())
		}
	case reflect.Slice:
		for i := range v.Len() {
			fields(written, v.Index(i))
		}
	case reflect.Struct:
		if v.Type().PkgPath() != reflect.TypeFor[Ping]().PkgPath() {
			return
		}
		if written[v.Type()] == nil {
			written[v.Type()] = make(map[string]bool)
		}
		for i := range v.NumField() {
			if !v.Field(i).IsZero() {
				written[v.Type()][v.Type().Field(i).Name] = true
			}
			fields(written, v.Field(i))
		}
	default:
	}
}

// What the server accepts of each field is what the document allows: its type, its limits, and whether it may be left out.
func TestDocumentAllowsWhatIsAccepted(t *testing.T) {
	s, frames := readSchemas(t)
	samples := make(map[string][]map[string]any)
	for _, f := range clientFrames() {
		samples["client."+f.Type()] = append(samples["client."+f.Type()], objectOf(t, AppendClient(nil, f)))
	}
	for _, frame := range frames {
		if !strings.HasPrefix(frame, "client.") {
			continue
		}
		accepted := func(change func(map[string]any)) bool {
			return slices.ContainsFunc(samples[frame], func(sample map[string]any) bool {
				changed := maps.Clone(sample)
				change(changed)
				msg, err := json.Marshal(changed)
				require.NoError(t, err)
				_, err = DecodeClient(msg)
				return err == nil
			})
		}
		x := s.all[frame]
		for field, of := range x.Properties {
			if field == "t" {
				continue
			}
			without := accepted(func(object map[string]any) { delete(object, field) })
			require.Equal(t, slices.Contains(x.Required, field), !without, "%s.%s is required", frame, field)
			for _, value := range values() {
				with := accepted(func(object map[string]any) { object[field] = value })
				err := s.check(of, value)
				require.Equal(t, err == nil, with, "%s.%s = %.80v: the document says %v", frame, field, value, err)
			}
		}
	}
}

// values are some that fields may have or not, at their limits above all.
func values() []any {
	all := []any{true, []any{}, map[string]any{}, "\x01", "ü", "message", "join", "dm", "room", "us-east.k3f9ab", "us-east.k3f9ab/0", "us-east.k3f9ab/17", "a:0", "a.1:0", "a.1:01"}
	for _, n := range []float64{-1, 0, 0.5, 1, MaxPage, MaxPage + 1, MaxInt, MaxInt + 1} {
		all = append(all, n)
	}
	for _, n := range []int{0, 1, 32, 33, event.MaxUser, event.MaxUser + 1, MaxDevice, MaxDevice + 1, event.MaxName, event.MaxName + 1, event.MaxText, event.MaxText + 1} {
		all = append(all, strings.Repeat("a", n))
	}
	for _, n := range []int{event.MaxData, event.MaxData + 3} {
		all = append(all, base64.StdEncoding.EncodeToString(make([]byte, n)))
	}
	for _, n := range []int{1, 2, MaxUsers, MaxUsers + 1} {
		users := make([]any, n)
		for i := range users {
			users[i] = "user-" + strconv.Itoa(i)
		}
		all = append(all, users)
	}
	return append(all,
		convText, strings.ToUpper(convText), "AAAA", "AAA=", "AA",
		[]any{1.0}, []any{""}, map[string]any{convText: "a.1:1"}, map[string]any{convText: "a"}, map[string]any{"us-east": 1.5}, map[string]any{"us-east": -1.0},
		map[string]any{"US": 1.0},
	)
}
