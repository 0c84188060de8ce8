package rpc

import (
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// Package proto rejects a message if any string in it is invalid UTF-8. But strings carry error texts, paths and input
// from URLs, and released binaries send them unchecked. So if package proto fails, marshal and unmarshal handle the
// strings themselves, and keep their bytes. They do that at any depth, but not inside maps.

// marshal is proto.Marshal for a message whose strings may be invalid UTF-8.
func marshal(m proto.Message) ([]byte, error) {
	if data, err := proto.Marshal(m); err == nil {
		return data, nil
	}
	m = proto.Clone(m)
	encodeStrings(m.ProtoReflect())
	return proto.Marshal(m)
}

// encodeStrings moves the strings of a message to its unknown fields, which package proto writes as they are.
func encodeStrings(m protoreflect.Message) {
	m.Range(func(field protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case field.Kind() == protoreflect.StringKind:
			for _, s := range elements(field, v) {
				tagged := protowire.AppendTag(m.GetUnknown(), field.Number(), protowire.BytesType)
				m.SetUnknown(protowire.AppendString(tagged, s.String()))
			}
			m.Clear(field)
		case field.Kind() == protoreflect.MessageKind && !field.IsMap():
			for _, inner := range elements(field, v) {
				encodeStrings(inner.Message())
			}
		}
		return true
	})
}

// elements returns the values of a repeated field, or the only value of another.
func elements(field protoreflect.FieldDescriptor, v protoreflect.Value) []protoreflect.Value {
	if !field.IsList() {
		return []protoreflect.Value{v}
	}
	all := make([]protoreflect.Value, v.List().Len())
	for i := range all {
		all[i] = v.List().Get(i)
	}
	return all
}

// unmarshal is proto.Unmarshal for a message whose strings may be invalid UTF-8.
func unmarshal(data []byte, m proto.Message) error {
	if proto.Unmarshal(data, m) == nil {
		return nil
	}
	proto.Reset(m)
	return decodeFields(data, m.ProtoReflect())
}

// decodeFields decodes a message field by field, and leaves all but strings and messages to package proto.
func decodeFields(data []byte, m protoreflect.Message) error {
	for len(data) > 0 {
		number, wireType, size := protowire.ConsumeField(data)
		if size < 0 {
			return protowire.ParseError(size)
		}

		_, _, tagSize := protowire.ConsumeTag(data)
		content, _ := protowire.ConsumeBytes(data[tagSize:size])
		field := m.Descriptor().Fields().ByNumber(number)
		var kind protoreflect.Kind
		if field != nil && !field.IsMap() && wireType == protowire.BytesType {
			kind = field.Kind()
		}

		var err error
		switch {
		case kind == protoreflect.StringKind && field.IsList():
			m.Mutable(field).List().Append(protoreflect.ValueOfString(string(content)))
		case kind == protoreflect.StringKind:
			m.Set(field, protoreflect.ValueOfString(string(content)))
		case kind == protoreflect.MessageKind && field.IsList():
			err = decodeFields(content, m.Mutable(field).List().AppendMutable().Message())
		case kind == protoreflect.MessageKind:
			err = decodeFields(content, m.Mutable(field).Message())
		default:
			err = proto.UnmarshalOptions{Merge: true}.Unmarshal(data[:size], m.Interface())
		}
		if err != nil {
			return err
		}

		data = data[size:]
	}
	return nil
}
