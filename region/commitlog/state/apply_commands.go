package state

import (
	"cmp"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// commands has one declaration for each command in logpb.Command: the first entry version that can hold it, its field,
// and the function that applies it. The version of a released command never changes. The table is searched in order, so
// PostEvent comes first.
var commands = []command{
	field(versionFirst, (*logpb.Command).GetPostEvent, (*txn).postEvent),
	field(versionFirst, (*logpb.Command).GetCreateConversation, (*txn).createUnpinned),
	field(versionZones, (*logpb.Command).GetCreatePinnedRoom, (*txn).createPinnedRoom),
	field(versionImport, (*logpb.Command).GetImportHistory, (*txn).importHistory),
	field(versionFirst, (*logpb.Command).GetAddMembers, (*txn).addMembers),
	field(versionFirst, (*logpb.Command).GetRemoveMembers, (*txn).removeMembers),
	field(versionFirst, (*logpb.Command).GetRegisterUser, (*txn).registerUser),
	field(versionFirst, (*logpb.Command).GetReadMark, (*txn).markRead),
	field(versionFirst, (*logpb.Command).GetTrimContent, (*txn).trimContent),
	field(versionFirst, (*logpb.Command).GetMoveUser, (*txn).moveUser),
	field(versionFirst, (*logpb.Command).GetBackfill, (*txn).backfill),
	field(versionFirst, (*logpb.Command).GetDropReplica, (*txn).dropReplica),
	field(versionGrace, (*logpb.Command).GetUpdateGrace, (*txn).updateGrace),
	field(versionFirst, (*logpb.Command).GetEraseEvents, (*txn).eraseEvents),
	field(versionModeration, (*logpb.Command).GetReportMessage, (*txn).reportMessage),
	field(versionModeration, (*logpb.Command).GetResolveReports, (*txn).resolveReports),
	field(versionModeration, (*logpb.Command).GetDeleteMessage, (*txn).deleteMessage),
	field(versionKeptTexts, (*logpb.Command).GetEraseReportedTexts, (*txn).eraseReportedTexts),
	field(versionRetention, (*logpb.Command).GetSetRetention, (*txn).setRetention),
	field(versionRetention, (*logpb.Command).GetAdvanceRetention, (*txn).advanceRetention),
	list(versionRetention, (*logpb.Command).GetExpireEvents, (*txn).expireEvents),
	signal(versionFirst, (*logpb.Command).GetUpgrade, (*txn).acceptUpgrade),
	signal(versionFirst, (*logpb.Command).GetBacklogFull, (*txn).refuseForBacklog),
	field(versionMeasurements, (*logpb.Command).GetMeasurements, (*txn).addMeasurements),
	field(versionAdministration, (*logpb.Command).GetAudit, (*txn).putAudit),
	field(versionAdministration, (*logpb.Command).GetSeen, (*txn).setSeen),
	field(versionRoaming, (*logpb.Command).GetExpireRoaming, (*txn).expireRoaming),
	field(versionRoaming, (*logpb.Command).GetSetHomeExemption, (*txn).setExemption),
	field(versionRoomChanges, (*logpb.Command).GetChangeRoom, (*txn).changeRoom),
	field(versionRooms, (*logpb.Command).GetConfigureRoom, (*txn).configureRoom),
	field(versionRooms, (*logpb.Command).GetAdministerRoom, (*txn).administerRoom),
	list(versionRooms, (*logpb.Command).GetEmptyRoom, (*txn).emptyRoom),
	field(versionHiddenRooms, (*logpb.Command).GetFinalizeDeletion, (*txn).finalizeDeletion),
	field(versionRooms, (*logpb.Command).GetJoinDefaultRoom, (*txn).joinDefaultRoom),
	field(versionRooms, (*logpb.Command).GetWelcomed, (*txn).recordWelcome),
	list(versionReadMarks, (*logpb.Command).GetReadMarks, (*txn).markReadAll),
	field(versionThreads, (*logpb.Command).GetMarkThread, (*txn).markThread),
	field(versionCompaction, (*logpb.Command).GetCompact, (*txn).compact),
	field(versionStandby, (*logpb.Command).GetPrepareMove, (*txn).prepareMove),
	field(versionStandby, (*logpb.Command).GetMoving, (*txn).recordMove),
	field(versionStandby, (*logpb.Command).GetFailover, (*txn).setFailover),
	field(versionCompaction, (*logpb.Command).GetReaderPosition, (*txn).setReaderPosition),
	field(versionTenures, (*logpb.Command).GetCheckPosition, (*txn).checkPosition),
	field(versionCompaction, (*logpb.Command).GetExportPosition, (*txn).setExportPosition),
	field(versionRevocations, (*logpb.Command).GetRevokeTokens, (*txn).revoke),
	field(versionBots, (*logpb.Command).GetPutBot, (*txn).putBot),
	field(versionGenerations, (*logpb.Command).GetRenewBot, (*txn).renewBot),
	field(versionAccounts, (*logpb.Command).GetPutAccount, (*txn).putAccount),
	field(VersionErasures, (*logpb.Command).GetPutErasure, (*txn).putErasure),
	field(versionErrands, (*logpb.Command).GetPutErrand, (*txn).putErrand),
	field(versionErrands, (*logpb.Command).GetEndErrand, (*txn).endErrand),
	list(versionFiles, (*logpb.Command).GetRemovedFiles, (*txn).forgetFiles),
	signal(versionUpgrades, (*logpb.Command).GetIndexThreads, (*txn).indexEarlier),
	field(versionProfiles, (*logpb.Command).GetPutProfile, (*txn).putProfile),
	field(versionFields, (*logpb.Command).GetChangeProfile, (*txn).changeProfile),
	field(versionEncryption, (*logpb.Command).GetAddRecords, (*txn).addSignedRecords),
	field(versionEncryption, (*logpb.Command).GetEraseRecords, (*txn).eraseSignedRecords),
	field(versionKeptSignedRecords, (*logpb.Command).GetKeepRecords, (*txn).keepSignedRecords),
	field(versionInvitations, (*logpb.Command).GetInvitation, (*txn).changeInvitation),
	field(versionNotifications, (*logpb.Command).GetChangeNotifications, (*txn).changeNotifications),
	field(versionNotifications, (*logpb.Command).GetNotices, (*txn).changeNotices),
	field(versionStandby, (*logpb.Command).GetNewUsersHome, (*txn).setNewUsersHome),
	field(versionStandby, (*logpb.Command).GetTakeOverUser, (*txn).takeOverUser),
	field(versionNotifications, (*logpb.Command).GetMailQuota, (*txn).countMail),
	list(versionMailRefunds, (*logpb.Command).GetRefundMail, (*txn).refundMail),
	field(versionJoins, (*logpb.Command).GetJoins, (*txn).joinTogether),
	field(versionRemoval, (*logpb.Command).GetRemoveRegion, (*txn).removeRegion),
	field(versionRoster, (*logpb.Command).GetRecordRegion, (*txn).recordRegion),
	field(versionDrains, (*logpb.Command).GetSetDrain, (*txn).setDrain),
	field(versionNodeLists, (*logpb.Command).GetListNode, (*txn).listNode),
	field(versionRemoval, (*logpb.Command).GetMoveInvitation, (*txn).moveInvitation),
	field(versionBindings, (*logpb.Command).GetClaimAccount, (*txn).claimAccount),
	field(versionBindings, (*logpb.Command).GetSetBinding, (*txn).setBinding),
	field(versionLogins, (*logpb.Command).GetReserveName, (*txn).reserveName),
	field(versionLogins, (*logpb.Command).GetReleaseName, (*txn).releaseName),
	field(versionLogins, (*logpb.Command).GetChangeLogin, (*txn).changeLogin),
	field(versionLogins, (*logpb.Command).GetMergeLogin, (*txn).mergeLoginCopy),
	field(versionSignUp, (*logpb.Command).GetSetSignUpRule, (*txn).setSignUpRule),
	field(versionEncryption, (*logpb.Command).GetSetKeysInUse, (*txn).setKeysInUse),
	field(versionPlacement, (*logpb.Command).GetSetPlacement, (*txn).setPlacement),
	field(versionPartition, (*logpb.Command).GetUsePartition, (*txn).usePartition),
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

// Supports reports whether entries of the given version can hold a command, its options, and the room settings that it
// names. Entries before versionRooms create a room without its settings.
func Supports(version uint32, cmd *logpb.Command) bool {
	if cmd.GetPostEvent().GetAsMember() && version < versionParticipants {
		return false
	}
	change := cmp.Or(
		cmd.GetCreateConversation(), cmd.GetCreatePinnedRoom(), cmd.GetConfigureRoom(), cmd.GetAdministerRoom())
	if cmp.Or(change, cmd.GetRemoveMembers()).GetKeepsInvitations() && version < versionExclusions {
		return false
	}
	return findCommand(cmd, version) != nil && SettingsVersion(change.GetSettings()...) <= max(version, versionRooms)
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
	return refuse(coded.BacklogFull, "the log has no room for messages: its disk is nearly full, "+
		"or the database is unavailable and its backlog is full"), nil
}
