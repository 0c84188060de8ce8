package feature

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

func TestRoomSettingsNeedTheVersionOfTheNewestOne(t *testing.T) {
	texts := []string{event.SettingPublic, event.SettingAnnouncement}
	version := state.SettingsVersion(texts...)

	assert.True(t, RoomSettings(texts...).IsIn(version))
	assert.False(t, RoomSettings(texts...).IsIn(version-1))
}
