package feature

import (
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// Chat.
var (
	Files            = declare("file attachments", state.VersionFilesAndForwards, AllRegions)
	Forwarding       = declare("forwarding", state.VersionFilesAndForwards, AllRegions)
	Groups           = declare("group messages", state.VersionGroups, AllRegions)
	Participants     = declare("participant tokens to send messages", state.VersionParticipants, ThisRegion)
	FollowedThreads  = declare("followed threads", state.VersionThreads, ThisRegion)
	SavedMessages    = declare("saved messages", state.VersionBookmarks, ThisRegion)
	MessagePages     = declare("paging by messages", state.VersionCurrentState, ThisRegion)
	RemotePages      = declare("paging by messages in other regions", state.VersionCurrentState, AllRegions)
	CallAnswers      = declare("answer detection for calls", state.VersionCallAnswers, AllRegions)
	PublicRooms      = declare("public rooms", state.VersionRooms, AllRegions)
	RoomSettings     = declare("room settings", state.VersionRooms, AllRegions)
	RoomManagement   = declare("room administration", state.VersionRooms, AllRegions)
	Reports          = declare("message reports", state.VersionRooms, AllRegions)
	Notifications    = declare("notifications", state.VersionNotifications, ThisRegion)
	Corrections      = declare("corrections of notifications", state.VersionCorrections, ThisRegion)
	UnsubscribeLinks = declare("unsubscribe links", state.VersionUnsubscribe, ThisRegion)
	ProfileStatus    = declare("profile status", versionProfileStatus, ThisRegion)

	// Nodes of an earlier version would forward a signal without its payload.
	Calls = declare("calls", state.VersionCalls, AllRegions)
	// An earlier region would accept plain text, and lose signed records.
	EndToEndEncryption = declare("end-to-end encryption", state.VersionEncryption, AllRegions)
	// An earlier log would store a room without its zone. Regions outside the zone don't matter.
	PinnedRooms = declare("pinned rooms", state.VersionZones, ThisRegion)
)

// Accounts.
var (
	BuiltInAccounts = declare("built-in accounts", state.VersionLogins, AllRegions)
	Bindings        = declare("account binding", state.VersionBindings, AllRegions)
	SignUpRule      = declare("auth.accounts.registration_only", state.VersionSignUp, AllRegionsConfirmed)
	Revocations     = declare("revocations", state.VersionRevocations, ThisRegion)
	Deactivation    = declare("deactivation", state.VersionAccounts, ThisRegion)
	Generations     = declare("revocation of invite links", state.VersionGenerations, ThisRegion)
	RoleDecisions   = declare("decisions about administrators", state.VersionDecisions, ThisRegion)
	SpareGrants     = declare("repeated grants", state.VersionSpareGrants, ThisRegion)
	LastSeen        = declare("last-seen times", versionLastSeen, ThisRegion)

	// If a region ignored who is a person, regions would undo each other's changes to the person's rooms.
	People = declare("people with a colon in their username", state.VersionPeople, AllRegions)
	// Once someone is a person, every shard must learn that. An earlier one would drop the account's personhood.
	PersonCopies = declare("records of people", state.VersionPeople, ThisRegion)
)

// Stored data.
var (
	Import           = declare("imports", state.VersionImport, AllRegionsConfirmed)
	EncryptionAtRest = declare("encryption at rest", state.VersionEncryption, AllRegionsConfirmed)
	Retention        = declare("retention", state.VersionRetention, AllRegions)
	TopicErasure     = declare("erasure of topics", state.VersionEraseTopics, AllRegions)
	KeyErasure       = declare("safe erasure of encryption keys", state.VersionRoomSigners, ThisRegion)
	ReportedTexts    = declare("copies of reported texts", versionReportedTexts, ThisRegion)
	FileHandover     = declare("handover of files between regions", state.VersionFileHandover, AllRegions)
	DatabaseCopies   = declare("database copies of records", state.VersionDatabaseCopies, ThisRegion)
	OwnPartition     = declare("binding a database to its commit log", state.VersionPartition, ThisRegion)
	RestoreSteps     = declare("complete restores", state.VersionRestore, ThisRegion)
	RestoredLeaves   = declare("restores of former members", state.VersionRestoredLeaves, ThisRegion)
	MissingContent   = declare("events with missing content", state.VersionMissingContent, ThisRegion)
	DatabaseBackfill = declare("backfills with a database", state.VersionDatabaseBackfill, ThisRegion)
	GracePeriods     = declare("dropping unneeded replicas", state.VersionGrace, AllRegionsConfirmed)
	Backfill         = declare("backfills in every region", state.VersionBackfillEverywhere, ThisRegion)
)

// Nodes and regions.
var (
	Placement         = declare("log.replicas", state.VersionPlacement, ThisRegion)
	Heartbeats        = declare("availability tracking", state.VersionHeartbeats, ThisRegion)
	Sides             = declare("separation of two commit logs", state.VersionSides, ThisRegion)
	RollbackDetection = declare("detection of rolled-back disks", state.VersionTenures, ThisRegion)
	Roster            = declare("the roster of regions", state.VersionRoster, ThisRegion)
	Drains            = declare("draining a region", state.VersionDrains, AllRegions)
	LostLogs          = declare("stopping a log that was removed as lost", state.VersionLostLogs, ThisRegion)
	UnusedRegions     = declare("records of regions without users", state.VersionUnusedRegions, ThisRegion)
	NodeLists         = declare("service discovery", state.VersionNodeLists, AllRegions)
	RegionRemoval     = declare("region removal", state.VersionRemoval, AllRegionsConfirmed)
	GapFilling        = declare("recovery of a lost region's events", state.VersionRemoval, ThisRegion)
	InvitationMoves   = declare("moves of invitations", state.VersionRemoval, ThisRegion)
	ReadAhead         = declare("reading ahead on links", state.VersionReadAhead, ThisRegion)
	Roaming           = declare("homes that follow users", state.VersionRoaming, AllRegions)
	Trails            = declare("returns to a former home", state.VersionTrails, AllRegions)
)

// The versions that package state declares only with their commands.
var (
	versionProfileStatus = versionOf(&logpb.Command{ChangeProfile: &logpb.ProfileChange{}})
	versionLastSeen      = versionOf(&logpb.Command{Seen: &logpb.Seen{}})
	versionReportedTexts = versionOf(&logpb.Command{EraseReportedTexts: "user"})
)

// all has the declared features.
var all []Feature

func declare(name string, since uint32, scope Scope) Feature {
	f := Feature{name: name, since: since, scope: scope}
	all = append(all, f)
	return f
}

// versionOf returns the first entry version that can hold a command.
func versionOf(cmd *logpb.Command) uint32 {
	version := uint32(1)
	for version <= state.Version && !state.Supports(version, cmd) {
		version++
	}
	return version
}
