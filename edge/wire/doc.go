// Package wire defines the frames of the client protocol as Go types, and encodes and decodes them.
// docs/asyncapi.yaml describes the same frames. Comments refer to frames and fields by their names in JSON, such as
// `retry_ms` for RetryMS.
//
// # Guarantees
//
//   - Decoding a client frame checks all formats and limits of the protocol. It returns ErrNotUTF8, or an *Error with
//     the protocol's code and a message that names the field and the expected value.
//   - A decoded frame shares no memory with the message.
//   - Encoding is deterministic, and an event has the same bytes in a page and alone. The JSON is always valid UTF-8.
//
// # Formats
//
// In JSON, names are case-sensitive. Unknown names are ignored, a duplicate name is an error, and null means absent.
// A message that is not an object with a string t is a bad_frame. An invalid field is a bad_request, or too_large if
// only its size is wrong. The binary format is protobuf, which is converted from and to JSON.
//
// # Layout
//
// Each frame is declared once, in its feature's file in the directory frames, whose README describes the format. From
// there, `make proto` generates frames.gen.go with the structs, their codecs and the tables of frame types, as well as
// wirepb/wire.proto and the schemas of both API descriptions.
//
// The other Go files are handwritten. A feature's file, such as push.go, has its constants and the validation that a
// declaration can't express. encode.go and decode.go have the helpers that the generated code calls.
//
// # Left to others
//
// Package edge checks everything that depends on the session or the user. It also limits the size of messages.
//
// # Ownership
//
// The package has no state. The *event.Event in a frame is shared and immutable.
package wire
