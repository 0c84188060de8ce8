package rpc

import (
	"fmt"

	"google.golang.org/grpc/encoding"
	grpcproto "google.golang.org/grpc/encoding/proto"
	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/proto"
)

// codec encodes protobuf with the code that vtprotobuf generates for hot paths, and other messages by reflection. The
// format is the same, and neither requires strings to be UTF-8.
type codec struct{}

var _ encoding.CodecV2 = codec{}

// buffers has a size for each power of two from 256 bytes to 1 MiB. A pool clears all of a buffer before it hands it
// out, and gRPC's own has no size between 32 KiB and 1 MiB.
var buffers = func() mem.BufferPool {
	var sizes []int
	for size := 1 << 8; size <= 1<<20; size *= 2 {
		sizes = append(sizes, size)
	}
	return mem.NewTieredBufferPool(sizes...)
}()

// fastMessage is a message with code from vtprotobuf.
type fastMessage interface {
	SizeVT() int
	MarshalToSizedBufferVT(buf []byte) (int, error)
	UnmarshalVT(buf []byte) error
}

// Marshal implements encoding.CodecV2.
func (codec) Marshal(v any) (mem.BufferSlice, error) {
	switch m := v.(type) {
	case fastMessage:
		buf := buffers.Get(m.SizeVT())
		if _, err := m.MarshalToSizedBufferVT(*buf); err != nil {
			buffers.Put(buf)
			return nil, fmt.Errorf("encode %T: %w", v, err)
		}
		return mem.BufferSlice{mem.NewBuffer(buf, buffers)}, nil
	case proto.Message:
		data, err := marshal(m)
		if err != nil {
			return nil, fmt.Errorf("encode %T: %w", v, err)
		}
		return mem.BufferSlice{mem.SliceBuffer(data)}, nil
	}
	return nil, fmt.Errorf("encode %T: want a generated message", v)
}

// Unmarshal implements encoding.CodecV2. The message does not refer to data afterwards.
func (codec) Unmarshal(data mem.BufferSlice, v any) (err error) {
	buf := data.MaterializeToBuffer(buffers)
	defer buf.Free()
	switch m := v.(type) {
	case fastMessage:
		err = m.UnmarshalVT(buf.ReadOnlyData())
	case proto.Message:
		err = unmarshal(buf.ReadOnlyData(), m)
	default:
		return fmt.Errorf("decode %T: want a generated message", v)
	}
	if err != nil {
		return fmt.Errorf("decode %T: %w", v, err)
	}
	return nil
}

// Name implements encoding.CodecV2.
func (codec) Name() string { return grpcproto.Name }
