package rpc

import (
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// reflected hides the methods that vtprotobuf has generated for a message.
type reflected struct{ proto.Message }

// Released binaries encode all messages with vtprotobuf, so each side must read what the other writes.
func TestReflectionAndVTProtobufExchangeAnyString(t *testing.T) {
	for _, text := range []string{"café", "caf\xc3", "\xff"} {
		sent := &logpb.Measurements{
			By:        text,
			Upto:      7,
			Heartbeat: &logpb.Heartbeat{At: 1, Origin: text},
			Minutes: []*logpb.Minute{
				{},
				{Cells: []*logpb.Aggregate{{What: "valid", From: text, Times: []byte{0xff}}}},
				{Exemplars: []*logpb.Exemplar{{WaitingNodes: []string{"a", text, "", "b"}, Unfinished: true}}},
			},
		}
		laterField := protowire.AppendString(protowire.AppendTag(nil, 9999, protowire.BytesType), text)
		sent.ProtoReflect().SetUnknown(laterField)
		want := proto.Clone(sent)

		fast, slow := &logpb.Measurements{}, &logpb.Measurements{}
		for from, to := range map[any]any{reflected{sent}: fast, sent: reflected{slow}} {
			data, err := codec{}.Marshal(from)
			require.NoError(t, err, "%T with %q", from, text)
			require.NoError(t, codec{}.Unmarshal(data, to), "%T with %q", to, text)
		}
		for _, got := range []proto.Message{sent, fast, slow} {
			require.True(t, proto.Equal(want, got), "want %v, got %v", want, got)
		}
	}
}

func TestMalformedMessageIsRejected(t *testing.T) {
	for name, data := range map[string]string{
		"truncated string":        "\x0a\x05\xff",
		"truncated inner message": "\x0a\x01\xff\x42\x02\x22\x05",
		"field number 0":          "\x0a\x01\xff\x00\x00",
	} {
		err := codec{}.Unmarshal(mem.BufferSlice{mem.SliceBuffer(data)}, reflected{&logpb.Measurements{}})
		require.Error(t, err, name)
	}
}

func TestBufferIsLessThanTwiceItsMessage(t *testing.T) {
	for _, size := range []int{2000, 40_000, 300_000} {
		data, err := codec{}.Marshal(&logpb.Event{Data: make([]byte, size)})
		require.NoError(t, err)
		require.Less(t, cap(data[0].ReadOnlyData()), 2*size)
		data.Free()
	}
}
