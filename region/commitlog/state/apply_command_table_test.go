package state

import (
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// everyCommand returns a command for each field of logpb.Command, by the field's name.
func everyCommand(t *testing.T) map[string]*logpb.Command {
	t.Helper()
	all := make(map[string]*logpb.Command)
	fields := (&logpb.Command{}).ProtoReflect().Descriptor().Fields()
	for i := range fields.Len() {
		f, cmd := fields.Get(i), &logpb.Command{}
		switch m := cmd.ProtoReflect(); {
		case f.Name() == "request_id" || f.Name() == "accepted_by":
			continue
		case f.IsList():
			elements := m.Mutable(f).List()
			elements.Append(elements.NewElement())
		case f.Message() != nil:
			m.Mutable(f)
		default:
			value, known := map[protoreflect.Kind]any{
				protoreflect.BoolKind: true, protoreflect.StringKind: "x", protoreflect.BytesKind: []byte("x"),
				protoreflect.Int64Kind: int64(1), protoreflect.Uint64Kind: uint64(1), protoreflect.Uint32Kind: uint32(1),
			}[f.Kind()]
			require.True(t, known, "%s: add a value of kind %s to this test", f.Name(), f.Kind())
			m.Set(f, protoreflect.ValueOf(value))
		}
		all[string(f.Name())] = cmd
	}
	return all
}

func TestEveryCommandHasOneRecord(t *testing.T) {
	all := everyCommand(t)
	for name, cmd := range all {
		records := 0
		for _, c := range commands {
			if c.isSet(cmd) {
				records++
			}
		}
		require.Equal(t, 1, records, "Command.%s: want one record in the table in apply_commands.go", name)
	}
	require.Len(t, commands, len(all))
}
