package linechat

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

func TestSettingsAndPublicJoinsArePrinted(t *testing.T) {
	var out strings.Builder
	c := &Chat{cfg: Config{Out: &out}}
	c.printEvent(&event.Event{From: "ann", Kind: event.KindJoin, Text: "ann ben", Data: []byte(event.SelfJoin)})
	c.printEvent(&event.Event{From: "ann", Kind: event.KindSetting, Text: "a later one"})
	c.printEvent(&event.Event{From: "ann", Kind: event.KindSetting, Text: event.SettingArchived})
	require.Regexp(t, `^[\d:]+  ann, ben joined\n[\d:]+  ann archived this room\n$`, out.String())
}

func TestRemovalByAnAdministratorIsPrinted(t *testing.T) {
	var out strings.Builder
	c := &Chat{cfg: Config{Out: &out}}
	c.printEvent(&event.Event{From: event.Administrator, Kind: event.KindLeave, Text: "ben"})
	require.Regexp(t, `^[\d:]+  An administrator removed ben\n$`, out.String())
}

func TestUndoIsPrintedWithoutItsSender(t *testing.T) {
	var out strings.Builder
	c := &Chat{cfg: Config{Out: &out}}
	c.printEvent(&event.Event{From: "ann", Kind: event.KindLeave, Text: "cid", Data: []byte(event.Undo)})
	require.Regexp(t, `^[\d:]+  cid was removed because of a conflicting change in another region\n$`, out.String())
}
