package kv

import (
	"encoding/binary"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Message is a protobuf message with the code of vtprotobuf.
type Message interface {
	UnmarshalVT([]byte) error
	SizeVT() int
	MarshalToSizedBufferVT([]byte) (int, error)
}

// Visitor gets a key and its value, which are valid until it returns.
type Visitor = func(key, value []byte) (more bool, err error)

// Reader reads a state.
type Reader interface {
	// Get decodes the value at a key into m, and reports whether there is a value.
	Get(key []byte, m Message) (bool, error)
	// Scan visits the keys from low up to, but excluding, high.
	Scan(low, high []byte, visit Visitor) error
	// ScanBackward is Scan, but begins with the last key.
	ScanBackward(low, high []byte, visit Visitor) error
}

// Txn changes a state. Its reads see its own writes. After an error, the state can't continue.
type Txn interface {
	Reader
	Put(key []byte, m Message) error
	Delete(key []byte) error
	// DeleteRange deletes the keys from low up to, but excluding, high.
	DeleteRange(low, high []byte) error

	// Now returns the entry's clock reading, in Unix milliseconds.
	Now() int64
	// Meta returns the state's metadata, which the caller may change.
	Meta() *logpb.Meta
	// Replicate writes a row with a changed record for some regions, or for all if there are none.
	Replicate(record proto.Message, destinations ...string) error
}

// TimeKey returns a key that sorts by a time since 1970.
func TimeKey(table byte, at int64, rest string) []byte {
	return append(binary.BigEndian.AppendUint64([]byte{table}, uint64(max(0, at))), rest...)
}
