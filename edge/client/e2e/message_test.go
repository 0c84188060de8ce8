package e2e

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

func TestOnlyTheServersKindsMayHaveUndoInPlainText(t *testing.T) {
	for kind, want := range map[string]bool{
		event.KindJoin: false, event.KindLeave: false, event.KindRole: false, event.KindSetting: false,
		event.KindMessage: true, event.KindEdit: true, event.KindReaction: true,
	} {
		e := &event.Event{Conv: event.EncryptedRoom("ann", "key", ""), Kind: kind, Data: []byte(event.Undo)}
		require.Equal(t, want, isSealed(e), kind)
	}
}
