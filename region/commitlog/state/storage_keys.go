package state

import (
	"encoding/binary"
	"fmt"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/state/internal/audit"
	"github.com/parley-chat/parley/region/commitlog/state/internal/measurements"
	"github.com/parley-chat/parley/region/commitlog/state/internal/roster"
	"github.com/parley-chat/parley/region/event"
)

// The tables. A table is the first byte of its keys. Numbers in keys are big-endian, so that keys sort by them. Times
// in keys are Unix milliseconds. The key of a table that belongs to one feature is built in that feature's file.
//
// Each declaration says what an erasure and an export do with the table: see storage_user_data.go.

// The log itself, and its readers.
var (
	tableMeta = withoutUserData(engine.MetaTable) // -> Meta

	tableLink   = withoutUserData('l') // region -> LinkPosition
	tableTenure = withoutUserData('&') // tenure -> last row before it and, from version 7 on, time of the last event
	tableAge    = withoutUserData('A') // time -> number of the last row at that time
	tableStored = withoutUserData('9') // number of a row that isn't trimmed yet -> a time at which the database had it
	tableReader = withoutUserData('R') // region -> ReaderPosition: how far that region has replicated this log
	tableExport = withoutUserData('X') // target -> ExportPosition: how far a target has received this log's events

	// number -> Row
	tableRow = withUserData('r',
		keptForNow(Username|RoomNames, "until compaction, because readers may still need the rows"),
		notExported("rows repeat the changes of other tables"))
	// bucket, request -> Outcome
	tableOutcome = withUserData('Q',
		keptForNow(Username, "a refusal may name the user, and is kept while its request may be retried"),
		notExported(isTransient))
)

// Conversations and their members.
var (
	// conversation -> Conversation
	tableConv = withUserData('c',
		kept(RoomNames, belongsToRoom),
		exportedAs("conversations.name", "conversations.topic"))
	// scope, folded name, 0, conversation -> folded topic; 'c', conversation -> the same position
	tableDirectory = withUserData('*', kept(RoomNames, belongsToRoom), notExported(isIndex))
	// conversation, user -> Membership
	tableMembership = withUserData('m', kept(Username, membershipsStay), exportedAs("conversations.id"))
	// like tableMembership, without the users who have left
	tableMember = withUserData(';', kept(Username, membershipsStay), notExported(isIndex))
	// user, 0, conversation -> nothing: the conversations of which a user is a member
	tableJoined = withUserData('u', kept(Username, membershipsStay), notExported(isIndex))
	// conversation, user -> Role
	tableRole = withUserData('a', kept(Username, membershipsStay), notExported("roles are in the export of the room"))
	// conversation, user -> ReadMark
	tableReadMark = withUserData('h',
		kept(Username, "blocks stay in force, and read marks merge by their maximum, so they would return"),
		exportedAs("conversations.blocked"))
	// conversation, secret -> Invitation
	tableInvitation = withUserData('i', cleared(), notExported(isSecret))
	// time, user -> Newcomer
	tableNewcomer = withUserData('+',
		keptForNow(Username, "until the attempts to add the user to the default rooms have ended"),
		notExported(isTransient))
	// conversation, or nothing for the installation -> Retention
	tableRetention = withUserData('$',
		kept(Username, "a policy stands or falls with the role of the administrator who set it"),
		notExported(isAdministration))

	tableDeletedRoom = withoutUserData('-') // conversation -> nothing: a deleted room that still has events
	tableHiddenRoom  = withoutUserData('~') // conversation -> HiddenRoom: a room whose deletion is not final
	tableBackfill    = withoutUserData('o') // conversation -> nothing: its older events are to be copied here
	tableStoredZone  = withoutUserData('Z') // name and regions of a zone -> Zone: the zones of the pinned rooms
)

// Events, and their indexes.
var (
	// conversation, origin, 0, seq -> Event
	tableEvent = withUserData('e',
		kept(Username|RoomNames, "a deleted event keeps its sender and place, and others' messages mention the user"),
		exportedAs("events.text", "events.files"))
	// hash of conversation, sender and idempotency key -> IdempotencyKey
	tableKey = withUserData('k',
		kept(Hashes, "a retry must not bring a deleted message back"),
		notExported(isIndex))
	// tableDeletion lists the deletions. It sorts after tableConv, in the order in which Reconcile reads them.
	// conversation, origin, 0, seq -> nothing, or the Event of keepStrayDeletion
	tableDeletion = withUserData('f',
		kept(Username, "a former replica gives a lost deletion back, with its sender"),
		notExported("exports have no deletions"))
	// tableActivity indexes the mentions of a user ('m'), and the reactions to their messages ('r').
	// conversation, user, 0, 'm' or 'r', stamp, conversation, origin, 0, seq -> nothing
	tableActivity = withUserData('J', kept(Username, "it lists other people's events"), notExported(isIndex))

	// conversation, target's origin, 0, target's seq, origin, 0, seq -> nothing
	tableEdit = withoutUserData('x')
	// conversation, origin, 0, seq -> nothing: a deletion arrived before the event that it deletes
	tablePendingDeletion = withoutUserData('d')
	// tableDuplicate lists each pair of copies twice. The key that starts with the later copy has no value.
	// conversation, origin, 0, seq, the other copy's origin, 0, seq -> Duplicate, or nothing
	tableDuplicate = withoutUserData('6')
	// conversation, origin, 0, number of a word, its level -> a word for each Selection
	tableExcluded = withoutUserData('1')
	// conversation, origin, 0, seq, 'm' (reply) or 'r' (reaction), stamp, origin, 0, seq -> nothing
	tableStanding = withoutUserData(':')

	tablePin        = withoutUserData('z') // conversation, origin, 0, seq -> Pin
	tableRemovedPin = withoutUserData('s') // like tablePin, for messages that are no longer pinned

	// file, 0, conversation, origin, 0, seq -> nothing, or deletedFile: the messages that use a file
	tableFile = withoutUserData('y')
	// conversation, origin, 0, seq, file -> nothing: like tableFile, for an event that was removed with its replica
	tableRemovedFile = withoutUserData('j')
	// file -> nothing: its message was deleted, but it may still be in file storage
	tableDeletedFile = withoutUserData('g')
)

// Threads.
var (
	// tableThread stores the Thread of an event with replies, followed by the thread's events, sorted by place.
	// conversation, origin, 0, seq -> Thread; and then stamp, origin, 0, seq -> nothing
	tableThread = withoutUserData('t')

	// conversation, user, 0, root's origin, 0, seq -> ThreadMark
	tableThreadMark = withUserData('T', cleared(), exportedAs("conversations.followed_threads"))
	// conversation, root's origin, 0, seq, user -> the threadPosition of their ThreadMark
	tableThreadReader = withUserData('U', cleared(), notExported(isIndex))
	// like tableThreadMark -> whether the threadPosition is provisional, and that position
	tableUnreadThread = withUserData('?', cleared(), notExported(isIndex))
)

// Decisions about access, and moderation.
var (
	// conversation, class, origin, 0, seq -> Decision
	tableDecision = withUserData('<', kept(Username, decidesAccess), notExported(isIndex))
	// user, 0, the key of a decision or a record -> nothing: what rests on the user's account. See also invitedKey
	tableAuthored = withUserData('>', kept(Username, decidesAccess), notExported(isIndex))
	// tableConfirmed keeps an author from confirming a right twice unless something may have voided the first
	// confirmation.
	// conversation, rank, author, 0, grant, 0, user -> what the region knew
	tableConfirmed = withUserData('=', kept(Username, decidesAccess), notExported(isIndex))
	// conversation, user, 0, stamp, origin, 0, seq -> nothing: the joins that rest on a user
	tableAdmission = withUserData('E', kept(Username, decidesAccess), notExported(isIndex))
	// conversation, user, 0, origin, 0, seq, stamp, origin -> Lapse
	tableLapse = withUserData('L', kept(Username, decidesAccess), notExported(isIndex))

	// conversation, user -> Ban
	tableBan = withUserData('(', kept(Username, "a reactivation must not lift a ban"), notExported(isModeration))
	// ID -> Report
	tableReport = withUserData(')', kept(Username, reportsStay), notExported(isModeration))
	// 'o' (open) or 'c' (closed), time, ID -> nothing; 'u', reporter, 0, open report's ID
	tableReportIndex = withUserData('[', kept(Username, reportsStay), notExported(isModeration))
	// ID of a report -> Report, with only its text
	tableReportedText = withUserData('5', cleared(), notExported(isModeration))
)

// The tables of the packages in internal, which describe them.
var (
	tableRegion = withoutUserData(roster.Table)
	_           = withoutUserData(measurements.HeartbeatTable)
	_           = withoutUserData(measurements.IncidentTable)
	_           = withoutUserData(measurements.MinuteTable)

	tableAudit = withUserData(audit.Table,
		kept(Username, "an administrator must not be able to hide an action; an entry also has their IP address"),
		notExported(isAdministration))
)

// Accounts and credentials.
var (
	// user -> Account: users who were ever deactivated, promoted or demoted
	tableAccount = withUserData('C', kept(Username, keepsOut), exportedAs("account.deactivated"))
	// user -> Erasure
	tableErasure = withUserData('|',
		kept(Username, "a region that returns or is recovered must erase the user too"), notExported(isAdministration))
	// user -> whether this shard's part is due: the erasures that some region has yet to complete
	tableOpenErasure = withUserData('}', keptForNow(Username, "until all regions have finished"), notExported(isIndex))
	// hash of the errand -> Errand
	tableErrand = withUserData(']', keptForNow(Username, "until the other shard has it"), notExported(isTransient))
	// 'u' and user, or 't' and token id -> Revocation
	tableRevocation = withUserData('v', kept(Username, keepsOut), notExported(isAboutSignIn))
	// expiry, 'u' or 't', user or token ID -> nothing
	tableExpiry = withUserData('w', kept(Username, keepsOut), notExported(isAboutSignIn))
	// hash of a token's ID, user -> nothing: the token set up a push subscription or a grant
	tableTokenUse = withUserData('K', kept(Username, decidesAccess), notExported(isAboutSignIn))
	// bot -> Bot
	tableBot = withUserData('B',
		kept(Username, "an ended bot's record keeps its token invalid, and its name from becoming a person's"),
		exportedAs("account.bots"))

	// user -> Binding
	tableBinding = withUserData('O', kept(Username, keepsOut), exportedAs("account.issuer"))
	// hash of a subject, user -> nothing: the accounts that are bound to a person
	tableSubject = withUserData('W', kept(Username, keepsOut), notExported(isIndex))

	// user -> Login
	tableLogin = withUserData('@',
		kept(Username|ImportedID, nameStaysTaken),
		exportedAs("account.email", "account.passkeys", "account.devices", "account.administrator"))
	// hash of a term, user -> nothing: the logins with a handle, an e-mail address or a role
	tableLoginTerm = withUserData('#', kept(Username, nameStaysTaken), notExported(isIndex))
	// user -> Reservation
	tableReservation = withUserData('%',
		keptForNow(Username, "until the registration has succeeded or failed"),
		notExported(isTransient))
)

// Signed records for end-to-end encryption. The key of a set is either 'u', user, 0 or 'c', conversation.
var (
	// set -> SignedSet, without its signed records
	tableSignedSet = withUserData('2', kept(Username, verifiesRooms), notExported(isIndex))
	// set, hash -> SignedRecord, without its text
	tableSignedRecord = withUserData('3', kept(Username, verifiesRooms), notExported(isIndex))
	// set, hash -> SignedRecord, with only its text
	tableSignedText = withUserData('4',
		kept(Username|SigningRecords, verifiesRooms),
		exportedAs("account.signed_records"))
)

// Profiles and notifications.
var (
	// user -> Profile, without the picture
	tableProfile = withUserData('P',
		kept(Username, isTombstone),
		exportedAs("account.name", "account.status", "account.time_zone"))
	// user -> the picture of the profile
	tablePicture = withUserData('G', cleared(), exportedAs("account.picture"))
	// word, 0, user -> nothing: the users with a word in their profile
	tableProfileWord = withUserData('N', cleared(), notExported(isIndex))

	// user -> NotificationSettings
	tableNotifications = withUserData('S',
		kept(Username, isTombstone),
		exportedAs("account.notifications", "conversations.favorite", "conversations.saved"))
	// user, 0, conversation or nothing -> Notice
	tableNotice = withUserData('n', cleared(), notExported("it only tracks the delivery of notifications"))
	// home, 0, whether it is held, time, user, 0, conversation or nothing -> nothing: when a notice is due
	tableNoticeDue = withUserData('D', cleared(), notExported(isIndex))
	// day since 1970, hash of a user or an address -> how many e-mails the user, or the address, has caused
	tableMailCount = withUserData('q',
		keptForNow(Hashes, "until the shard counts an e-mail on a later day, because it limits abuse"),
		notExported(isTransient))
)

// Where users live and connect.
var (
	// user -> UserHome
	tableUserHome = withUserData('p', kept(Username, membershipsStay), exportedAs("account.home"))
	// user -> Moving: moves that have not ended
	tableMoving = withUserData('b', keptForNow(Username, "until the move has ended"), notExported(isTransient))
	// user -> when they were last connected to this region
	tableSeen = withUserData('8', cleared(), exportedAs("account.last_seen"))
	// user -> Roaming
	tableRoaming = withUserData('^', cleared(), exportedAs("account.visits"))
	// user -> HomeExemption
	tableExemption = withUserData('_',
		kept(Username, "it is an operator's decision"),
		exportedAs("account.home_exempt"))
)

// The region, and its measurements.
var (
	tablePlacement = withoutUserData('V') // -> Placement
	tableKeysInUse = withoutUserData('0') // -> KeysInUse
	tableFailover  = withoutUserData('F') // region -> Failover: the regions for which this region is the standby
	tableNodeList  = withoutUserData('{') // region -> NodeList

)

func convKey(c event.Conv) []byte {
	return append(append(make([]byte, 0, 1+len(c)), tableConv), c[:]...)
}

func membershipKey(c event.Conv, user string) []byte { return convUserKey(tableMembership, c, user) }

func convUserKey(table byte, c event.Conv, user string) []byte {
	k := make([]byte, 0, 1+len(c)+len(user))
	return append(append(append(k, table), c[:]...), user...)
}

func eventKey(c event.Conv, id event.ID) []byte { return idKey(tableEvent, c, id) }

func idKey(table byte, c event.Conv, id event.ID) []byte {
	k := make([]byte, 0, 1+len(c)+len(id.Origin)+1+8)
	k = append(append(k, table), c[:]...)
	return appendID(k, id)
}

func appendID(k []byte, id event.ID) []byte {
	k = append(append(k, id.Origin...), 0)
	return binary.BigEndian.AppendUint64(k, id.Seq)
}

func editKey(c event.Conv, target, edit event.ID) []byte {
	return appendID(idKey(tableEdit, c, target), edit)
}

// decodeID decodes the event ID at the end of a key, after the first prefixLen bytes.
func decodeID(key []byte, prefixLen int) (event.ID, error) {
	rest := key[min(prefixLen, len(key)):]
	if len(rest) < 10 || rest[len(rest)-9] != 0 {
		return event.ID{}, fmt.Errorf("key %q: want an event ID after %d bytes", key, prefixLen)
	}
	return event.ID{Origin: string(rest[:len(rest)-9]), Seq: binary.BigEndian.Uint64(rest[len(rest)-8:])}, nil
}

// idempotencyKeyOf returns the database key for an event's idempotency key.
func idempotencyKeyOf(e *event.Event) []byte {
	h := event.HashKey(e.Conv, e.From, e.Key)
	return append(append(make([]byte, 0, 1+len(h)), tableKey), h[:]...)
}

func linkKey(region string) []byte { return append([]byte{tableLink}, region...) }

func joinedPrefix(user string) []byte { return append(append([]byte{tableJoined}, user...), 0) }

func joinedKey(user string, c event.Conv) []byte { return append(joinedPrefix(user), c[:]...) }

func rowKey(n uint64) []byte {
	return binary.BigEndian.AppendUint64(append(make([]byte, 0, 1+8), tableRow), n)
}

// keyAfter returns the smallest key above all keys with this prefix.
func keyAfter(prefix []byte) []byte {
	end := append([]byte(nil), prefix...)
	for i := len(end) - 1; i >= 0; i-- {
		end[i]++
		if end[i] != 0 {
			return end[:i+1]
		}
	}
	return nil
}
