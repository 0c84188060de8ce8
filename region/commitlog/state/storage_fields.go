package state

import "google.golang.org/protobuf/encoding/protowire"

// Decoding a stored message allocates each of its strings and parts. Reads that need little of many messages pick
// single fields instead.

// Field numbers of logpb.Event.
const (
	fieldTS          = 4
	fieldN           = 5
	fieldFrom        = 6
	fieldKind        = 8
	fieldText        = 9
	fieldContentHash = 14
	fieldStored      = 16
	fieldInThread    = 17
	fieldImported    = 18
	fieldMentions    = 380
)

// Field numbers of other messages.
const (
	fieldMembershipMember = 1
	fieldMembershipLeft   = 2
	fieldMemberHome       = 2
	fieldMarkDMSettings   = 60
)

// eachField calls f with the fields of an encoded message, which omits zero values. Strings and messages come without
// their length.
func eachField(encoded []byte, f func(field protowire.Number, value []byte)) error {
	for len(encoded) > 0 {
		field, kind, n := protowire.ConsumeTag(encoded)
		if n < 0 {
			return protowire.ParseError(n)
		}
		encoded = encoded[n:]

		n = protowire.ConsumeFieldValue(field, kind, encoded)
		if n < 0 {
			return protowire.ParseError(n)
		}
		value := encoded[:n]
		encoded = encoded[n:]

		if kind == protowire.BytesType {
			value, _ = protowire.ConsumeBytes(value)
		}
		f(field, value)
	}
	return nil
}

// encodedField returns a field of an encoded message, or nil. Further numbers select a field within that field.
func encodedField(encoded []byte, path ...protowire.Number) ([]byte, error) {
	for _, wanted := range path {
		var found []byte
		err := eachField(encoded, func(field protowire.Number, value []byte) {
			if field == wanted {
				found = value
			}
		})
		if err != nil {
			return nil, err
		}
		encoded = found
	}
	return encoded, nil
}
