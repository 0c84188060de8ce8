package node

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
)

// Without vtprotobuf, package rpc accepts invalid UTF-8 everywhere but inside a map.
func TestMessagesWithoutVTProtobufHaveOnlyNumbersInMaps(t *testing.T) {
	mayHaveText := []protoreflect.Kind{protoreflect.StringKind, protoreflect.MessageKind}
	protoregistry.GlobalTypes.RangeMessages(func(m protoreflect.MessageType) bool {
		name, fields := string(m.Descriptor().FullName()), m.Descriptor().Fields()
		_, isFast := m.Zero().Interface().(interface{ SizeVT() int })
		if isFast || !strings.HasPrefix(name, "parley.") || strings.HasPrefix(name, "parley.client.") {
			return true
		}
		for i := range fields.Len() {
			if f := fields.Get(i); f.IsMap() {
				assert.NotContains(t, mayHaveText, f.MapKey().Kind(), "%s: want a repeated field", f.FullName())
				assert.NotContains(t, mayHaveText, f.MapValue().Kind(), "%s: want a repeated field", f.FullName())
			}
		}
		return true
	})
}
