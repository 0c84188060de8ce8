package feature

import "github.com/parley-chat/parley/region/commitlog/state"

// This file declares the features that came after state.MinVersion, each with its constant from package state.

// PersonalURLs lets the URL of a file end with its user's access.
var PersonalURLs = New("personal file URLs", state.VersionPersonalURLs, ThisRegion)

// ProvenNames keeps a name from opening another person's account, after a sign-in or a region's first link.
var ProvenNames = New("proven names", state.VersionPeopleList, ThisRegion)

// Erasures lets a region complete an erasure by itself.
var Erasures = New("recorded erasures", state.VersionErasures, ThisRegion)

// BareDeletions lets a region that has left a zone get the deletions for the rooms that it still has.
var BareDeletions = New("deletions outside a zone", state.VersionBareDeletions, ThisRegion)

// RoomSettings returns the feature that the room settings with these texts need.
func RoomSettings(texts ...string) Feature {
	return New("room settings", state.SettingsVersion(texts...), AllRegions)
}
