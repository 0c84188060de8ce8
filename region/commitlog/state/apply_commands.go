package state

import (
	"cmp"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// commands has one declaration for each command in logpb.Command: the first entry version that can hold it, its field,
// and the function that applies it. The version of a released command never changes. The table is searched in order, so
// PostEvent comes first.
var commands = []command{
	field(versionFirst, (*logpb.Command).GetPostEvent, (*txn).postEvent),
	field(versionFirst, (*logpb.Command).GetCreateConversation, (*txn).createUnpinned),
	field(VersionZones, (*logpb.Command).GetCreatePinnedRoom, (*txn).createPinnedRoom),
	field(VersionImport, (*logpb.Command).GetImportHistory, (*txn).importHistory),
	field(versionFirst, (*logpb.Command).GetAddMembers, (*txn).addMembers),
	field(versionFirst, (*logpb.Command).GetRemoveMembers, (*txn).removeMembers),
	field(versionFirst, (*logpb.Command).GetRegisterUser, (*txn).registerUser),
	field(versionFirst, (*logpb.Command).GetReadMark, (*txn).markRead),
	field(versionFirst, (*logpb.Command).GetTrimContent, (*txn).trimContent),
	field(versionFirst, (*logpb.Command).GetMoveUser, (*txn).moveUser),
	field(versionFirst, (*logpb.Command).GetBackfill, (*txn).backfill),
	field(versionFirst, (*logpb.Command).GetDropReplica, (*txn).dropReplica),
	field(VersionGrace, (*logpb.Command).GetUpdateGrace, (*txn).updateGrace),
	field(versionFirst, (*logpb.Command).GetEraseEvents, (*txn).eraseEvents),
	field(versionModeration, (*logpb.Command).GetReportMessage, (*txn).reportMessage),
	field(versionModeration, (*logpb.Command).GetResolveReports, (*txn).resolveReports),
	field(versionModeration, (*logpb.Command).GetDeleteMessage, (*txn).deleteMessage),
	field(versionKeptTexts, (*logpb.Command).GetEraseReportedTexts, (*txn).eraseReportedTexts),
	field(VersionRetention, (*logpb.Command).GetSetRetention, (*txn).setRetention),
	field(VersionRetention, (*logpb.Command).GetAdvanceRetention, (*txn).advanceRetention),
	list(VersionRetention, (*logpb.Command).GetExpireEvents, (*txn).expireEvents),
	signal(versionFirst, (*logpb.Command).GetUpgrade, (*txn).acceptUpgrade),
	signal(versionFirst, (*logpb.Command).GetBacklogFull, (*txn).refuseForBacklog),
	field(VersionMeasurements, (*logpb.Command).GetMeasurements, (*txn).addMeasurements),
	field(versionAdministration, (*logpb.Command).GetAudit, (*txn).putAudit),
	field(versionAdministration, (*logpb.Command).GetSeen, (*txn).setSeen),
	field(VersionRoaming, (*logpb.Command).GetExpireRoaming, (*txn).expireRoaming),
	field(VersionRoaming, (*logpb.Command).GetSetHomeExemption, (*txn).setExemption),
	field(versionRoomChanges, (*logpb.Command).GetChangeRoom, (*txn).changeRoom),
	field(VersionRooms, (*logpb.Command).GetConfigureRoom, (*txn).configureRoom),
	field(VersionRooms, (*logpb.Command).GetAdministerRoom, (*txn).administerRoom),
	list(VersionRooms, (*logpb.Command).GetEmptyRoom, (*txn).emptyRoom),
	field(versionHiddenRooms, (*logpb.Command).GetFinalizeDeletion, (*txn).finalizeDeletion),
	field(VersionRooms, (*logpb.Command).GetJoinDefaultRoom, (*txn).joinDefaultRoom),
	field(VersionRooms, (*logpb.Command).GetWelcomed, (*txn).recordWelcome),
	list(versionReadMarks, (*logpb.Command).GetReadMarks, (*txn).markReadAll),
	field(VersionThreads, (*logpb.Command).GetMarkThread, (*txn).markThread),
	field(versionCompaction, (*logpb.Command).GetCompact, (*txn).compact),
	field(versionStandby, (*logpb.Command).GetPrepareMove, (*txn).prepareMove),
	field(versionStandby, (*logpb.Command).GetMoving, (*txn).recordMove),
	field(versionStandby, (*logpb.Command).GetFailover, (*txn).setFailover),
	field(versionCompaction, (*logpb.Command).GetReaderPosition, (*txn).setReaderPosition),
	field(VersionTenures, (*logpb.Command).GetCheckPosition, (*txn).checkPosition),
	field(versionCompaction, (*logpb.Command).GetExportPosition, (*txn).setExportPosition),
	field(VersionRevocations, (*logpb.Command).GetRevokeTokens, (*txn).revoke),
	field(versionBots, (*logpb.Command).GetPutBot, (*txn).putBot),
	field(VersionGenerations, (*logpb.Command).GetRenewBot, (*txn).renewBot),
	field(VersionAccounts, (*logpb.Command).GetPutAccount, (*txn).putAccount),
	list(versionFiles, (*logpb.Command).GetRemovedFiles, (*txn).forgetFiles),
	signal(versionUpgrades, (*logpb.Command).GetIndexThreads, (*txn).indexEarlier),
	field(versionProfiles, (*logpb.Command).GetPutProfile, (*txn).putProfile),
	field(versionFields, (*logpb.Command).GetChangeProfile, (*txn).changeProfile),
	field(VersionEncryption, (*logpb.Command).GetAddRecords, (*txn).addSignedRecords),
	field(VersionEncryption, (*logpb.Command).GetEraseRecords, (*txn).eraseSignedRecords),
	field(versionKeptSignedRecords, (*logpb.Command).GetKeepRecords, (*txn).keepSignedRecords),
	field(versionInvitations, (*logpb.Command).GetInvitation, (*txn).changeInvitation),
	field(VersionNotifications, (*logpb.Command).GetChangeNotifications, (*txn).changeNotifications),
	field(VersionNotifications, (*logpb.Command).GetNotices, (*txn).changeNotices),
	field(versionStandby, (*logpb.Command).GetNewUsersHome, (*txn).setNewUsersHome),
	field(versionStandby, (*logpb.Command).GetTakeOverUser, (*txn).takeOverUser),
	field(VersionNotifications, (*logpb.Command).GetMailQuota, (*txn).countMail),
	list(versionMailRefunds, (*logpb.Command).GetRefundMail, (*txn).refundMail),
	field(versionJoins, (*logpb.Command).GetJoins, (*txn).joinTogether),
	field(VersionRemoval, (*logpb.Command).GetRemoveRegion, (*txn).removeRegion),
	field(VersionRoster, (*logpb.Command).GetRecordRegion, (*txn).recordRegion),
	field(VersionDrains, (*logpb.Command).GetSetDrain, (*txn).setDrain),
	field(VersionNodeLists, (*logpb.Command).GetListNode, (*txn).listNode),
	field(VersionRemoval, (*logpb.Command).GetMoveInvitation, (*txn).moveInvitation),
	field(VersionBindings, (*logpb.Command).GetClaimAccount, (*txn).claimAccount),
	field(VersionBindings, (*logpb.Command).GetSetBinding, (*txn).setBinding),
	field(VersionLogins, (*logpb.Command).GetReserveName, (*txn).reserveName),
	field(VersionLogins, (*logpb.Command).GetReleaseName, (*txn).releaseName),
	field(VersionLogins, (*logpb.Command).GetChangeLogin, (*txn).changeLogin),
	field(VersionLogins, (*logpb.Command).GetMergeLogin, (*txn).mergeLoginCopy),
	field(VersionSignUp, (*logpb.Command).GetSetSignUpRule, (*txn).setSignUpRule),
	field(VersionEncryption, (*logpb.Command).GetSetKeysInUse, (*txn).setKeysInUse),
	field(VersionPlacement, (*logpb.Command).GetSetPlacement, (*txn).setPlacement),
	field(VersionPartition, (*logpb.Command).GetUsePartition, (*txn).usePartition),
}

// command is a declaration in the commands table.
type command struct {
	since uint32 // the first entry version that can hold the command
	isSet func(*logpb.Command) bool
	apply func(*txn, *logpb.Command) (Result, error)
}

// field declares a command whose field is a message, a string or a number.
func field[T comparable](since uint32, get func(*logpb.Command) T, apply func(*txn, T) (Result, error)) command {
	var unset T
	return command{
		since: since,
		isSet: func(cmd *logpb.Command) bool { return get(cmd) != unset },
		apply: func(t *txn, cmd *logpb.Command) (Result, error) { return apply(t, get(cmd)) },
	}
}

// list declares a command whose field is repeated, or bytes.
func list[T any](since uint32, get func(*logpb.Command) []T, apply func(*txn, []T) (Result, error)) command {
	return command{
		since: since,
		isSet: func(cmd *logpb.Command) bool { return len(get(cmd)) > 0 },
		apply: func(t *txn, cmd *logpb.Command) (Result, error) { return apply(t, get(cmd)) },
	}
}

// signal declares a command without arguments, whose field is a bool.
func signal(since uint32, get func(*logpb.Command) bool, apply func(*txn) (Result, error)) command {
	return command{since: since, isSet: get, apply: func(t *txn, _ *logpb.Command) (Result, error) { return apply(t) }}
}

// findCommand returns the declaration of a command, or nil if entries of that version cannot hold it.
func findCommand(cmd *logpb.Command, version uint32) *command {
	for i := range commands {
		if c := &commands[i]; c.since <= max(version, 1) && c.isSet(cmd) {
			return c
		}
	}
	return nil
}

// Supports reports whether entries of the given version can hold a command, its restriction to a member's rights, and
// the room settings that it names. Entries before VersionRooms create a room without its settings.
func Supports(version uint32, cmd *logpb.Command) bool {
	if cmd.GetPostEvent().GetAsMember() && version < VersionParticipants {
		return false
	}
	change := cmp.Or(
		cmd.GetCreateConversation(), cmd.GetCreatePinnedRoom(), cmd.GetConfigureRoom(), cmd.GetAdministerRoom())
	return findCommand(cmd, version) != nil && SettingsVersion(change.GetSettings()...) <= max(version, VersionRooms)
}

// applyCommand applies a command. It refuses a command that is newer than its entry's version, just as a voter running
// an older binary would.
func (t *txn) applyCommand(cmd *logpb.Command) (Result, error) {
	c := findCommand(cmd, t.version)
	if c == nil {
		return Result{Refusal: unsupportedCommand()}, nil
	}
	return c.apply(t, cmd)
}

// acceptUpgrade has nothing to do: the version of the command's entry is the upgrade.
func (*txn) acceptUpgrade() (Result, error) { return Result{}, nil }

// refuseForBacklog returns the refusal for an event that the log has no space for.
func (*txn) refuseForBacklog() (Result, error) {
	return refuse(BacklogFull, "the log has no room for messages: its disk is nearly full, "+
		"or the database is unavailable and its backlog is full"), nil
}
