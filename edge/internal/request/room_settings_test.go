package request

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
)

func TestEachFieldOfConfigureChangesADeclaredSetting(t *testing.T) {
	seen := []string{""} // the text of an undeclared setting
	for _, field := range reflect.VisibleFields(reflect.TypeFor[wire.Configure]()) {
		if field.Type != reflect.TypeFor[*bool]() {
			continue
		}
		for _, isOn := range []bool{true, false} {
			f := &wire.Configure{}
			reflect.ValueOf(f).Elem().FieldByIndex(field.Index).Set(reflect.ValueOf(&isOn))
			texts := changedSettings(f)
			require.Len(t, texts, 1, "%s: want a line in changedSettings", field.Name)
			require.NotContains(t, seen, texts[0], "%s: want its own declaration in the state", field.Name)
			seen = append(seen, texts[0])
		}
	}
}
