package wire

import (
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/parley-chat/parley/edge/wire/wirepb"
)

// The binary form of a frame is a protobuf message with the same fields as the JSON. It is converted from and to JSON
// by the names of the fields, so only the JSON codec has to check frames. An event is converted once for all
// recipients. docs/reference/measurements.md has the cost.

// ErrUnknown means that this version does not know the type of a frame.
var ErrUnknown = errors.New("unknown frame type")

// ServerBinary converts a server's frame from JSON to protobuf.
func ServerBinary(text []byte) ([]byte, error) { return toBinary(&wirepb.FromServer{}, text) }

// ServerText is the inverse of ServerBinary.
func ServerText(binary []byte) ([]byte, error) { return toText(&wirepb.FromServer{}, binary) }

// ClientBinary converts a client's frame from JSON to protobuf.
func ClientBinary(text []byte) ([]byte, error) { return toBinary(&wirepb.FromClient{}, text) }

// ClientText is the inverse of ClientBinary. DecodeClient has to check the resulting JSON.
func ClientText(binary []byte) ([]byte, error) { return toText(&wirepb.FromClient{}, binary) }

func toBinary(into proto.Message, text []byte) ([]byte, error) {
	object, err := readObject(text)
	if err != nil {
		return nil, err
	}

	r := reader{fields: object}
	kind := r.frameType()
	if r.err != nil {
		return nil, r.err
	}

	m := into.ProtoReflect()
	frame := m.Descriptor().Fields().ByName(protoreflect.Name(kind))
	if frame == nil {
		return nil, fmt.Errorf("%w: %.80q", ErrUnknown, kind)
	}

	if err := fill(m.Mutable(frame).Message(), object); err != nil {
		return nil, fmt.Errorf("%s: %w", kind, err)
	}
	return proto.Marshal(into)
}

// fill sets the fields of a message from a JSON object, and ignores unknown fields.
func fill(m protoreflect.Message, object []field) error {
	for _, x := range object {
		f := m.Descriptor().Fields().ByName(protoreflect.Name(x.name))
		if f == nil {
			continue
		}

		if !f.IsList() {
			v, err := valueOf(f, x.value, m.NewField)
			if err != nil {
				return fmt.Errorf("%s: %w", x.name, err)
			}
			m.Set(f, v)
			continue
		}

		if start := x.value[0]; start != '[' && (start != '{' || f.Message() == nil || !isEntry(f.Message())) {
			return fmt.Errorf("%s: %w", x.name, errWrongType)
		}

		list := m.Mutable(f).List()
		for name, value := range elements(x.value) {
			var v protoreflect.Value
			var err error
			if name != nil {
				v, err = entryOf(list.NewElement(), name, value)
			} else {
				v, err = valueOf(f, value, func(protoreflect.FieldDescriptor) protoreflect.Value {
					return list.NewElement()
				})
			}
			if err != nil {
				return fmt.Errorf("%s: %w", x.name, err)
			}
			list.Append(v)
		}
	}
	return nil
}

// entryOf converts one name of a JSON object and its value to a message: see isEntry.
func entryOf(v protoreflect.Value, name, value []byte) (protoreflect.Value, error) {
	m := v.Message()
	nameField, valueField := m.Descriptor().Fields().Get(0), m.Descriptor().Fields().Get(1)
	m.Set(nameField, protoreflect.ValueOfString(unquote(name)))
	converted, err := valueOf(valueField, value, nil)
	if err == nil {
		m.Set(valueField, converted)
	}
	return v, err
}

var errWrongType = errors.New("wrong JSON type")

// valueOf converts the JSON of a value for the field f. newValue creates the message for an object.
func valueOf(
	f protoreflect.FieldDescriptor, text []byte, newValue func(protoreflect.FieldDescriptor) protoreflect.Value,
) (v protoreflect.Value, err error) {
	switch f.Kind() {
	case protoreflect.MessageKind:
		if isArray(f.Message()) {
			v = newValue(f)
			return v, fillArray(v.Message(), text)
		}
		if text[0] != '{' {
			return v, errWrongType
		}
		v = newValue(f)
		return v, fill(v.Message(), fieldsOf(text))
	case protoreflect.StringKind, protoreflect.BytesKind:
		if text[0] != '"' {
			return v, errWrongType
		}
		if f.Kind() == protoreflect.StringKind {
			return protoreflect.ValueOfString(unquote(text)), nil
		}
		data, err := base64.StdEncoding.DecodeString(unquote(text))
		return protoreflect.ValueOfBytes(data), err
	case protoreflect.BoolKind:
		b, err := strconv.ParseBool(string(text))
		return protoreflect.ValueOfBool(b), err
	case protoreflect.DoubleKind:
		x, err := strconv.ParseFloat(string(text), 64)
		return protoreflect.ValueOfFloat64(x), err
	default:
		n, err := strconv.ParseUint(string(text), 10, 64)
		return protoreflect.ValueOfUint64(n), err
	}
}

// isArray reports whether the JSON of a message is an array with the values of its fields.
func isArray(m protoreflect.MessageDescriptor) bool { return m.Name() == "Span" }

func fillArray(m protoreflect.Message, text []byte) error {
	if text[0] != '[' {
		return errWrongType
	}

	fields := m.Descriptor().Fields()
	i := 0
	for _, value := range elements(text) {
		if i == fields.Len() {
			return errWrongType
		}
		v, err := valueOf(fields.Get(i), value, nil)
		if err != nil {
			return err
		}
		m.Set(fields.Get(i), v)
		i++
	}
	return nil
}

func appendArray(dst []byte, m protoreflect.Message) []byte {
	dst = append(dst, '[')
	for i := range m.Descriptor().Fields().Len() {
		if i > 0 {
			dst = append(dst, ',')
		}
		f := m.Descriptor().Fields().Get(i)
		dst = appendValue(dst, f, m.Get(f))
	}
	return append(dst, ']')
}

func toText(from proto.Message, binary []byte) ([]byte, error) {
	if err := proto.Unmarshal(binary, from); err != nil {
		return nil, err
	}

	m := from.ProtoReflect()
	frame := m.WhichOneof(m.Descriptor().Oneofs().Get(0))
	if frame == nil {
		return nil, ErrUnknown
	}

	text := beginFrame(make([]byte, 0, 2*len(binary)+64), string(frame.Name()))
	return append(appendFields(text, m.Get(frame).Message()), '}'), nil
}

// appendFields appends the fields of a message, each after a comma, without optional fields that are not set.
func appendFields(dst []byte, m protoreflect.Message) []byte {
	for i := range m.Descriptor().Fields().Len() {
		f := m.Descriptor().Fields().Get(i)
		if f.HasPresence() && !m.Has(f) {
			continue
		}
		dst = appendName(dst, string(f.Name()))
		if f.IsList() {
			dst = appendList(dst, f, m.Get(f).List())
		} else {
			dst = appendValue(dst, f, m.Get(f))
		}
	}
	return dst
}

// appendList appends a list as an array or, if its messages are names with values, as an object.
func appendList(dst []byte, f protoreflect.FieldDescriptor, list protoreflect.List) []byte {
	start, end := byte('['), byte(']')
	entries := f.Message() != nil && isEntry(f.Message())
	if entries {
		start, end = '{', '}'
	}

	dst = append(dst, start)
	for i := range list.Len() {
		if i > 0 {
			dst = append(dst, ',')
		}
		if !entries {
			dst = appendValue(dst, f, list.Get(i))
			continue
		}
		entry := list.Get(i).Message()
		fields := f.Message().Fields()
		dst = append(appendString(dst, entry.Get(fields.Get(0)).String()), ':')
		dst = appendValue(dst, fields.Get(1), entry.Get(fields.Get(1)))
	}
	return append(dst, end)
}

// isEntry reports whether messages of a type are the entries of a JSON object. Such a message has two fields, for the
// name and the value.
func isEntry(m protoreflect.MessageDescriptor) bool {
	return m.Name() == "ConvCursor" || m.Name() == "RegionRTT" || m.Name() == "LevelOfConv" || m.Name() == "TextArg"
}

func appendValue(dst []byte, f protoreflect.FieldDescriptor, v protoreflect.Value) []byte {
	switch f.Kind() {
	case protoreflect.MessageKind:
		if isArray(f.Message()) {
			return appendArray(dst, v.Message())
		}
		fields := appendFields(nil, v.Message())
		if len(fields) > 0 {
			fields = fields[len(","):]
		}
		return append(append(append(dst, '{'), fields...), '}')
	case protoreflect.StringKind:
		return appendString(dst, v.String())
	case protoreflect.BytesKind:
		return append(base64.StdEncoding.AppendEncode(append(dst, '"'), v.Bytes()), '"')
	case protoreflect.BoolKind:
		return strconv.AppendBool(dst, v.Bool())
	case protoreflect.DoubleKind:
		return strconv.AppendFloat(dst, v.Float(), 'f', -1, 64)
	default:
		return strconv.AppendUint(dst, v.Uint(), 10)
	}
}
