package state

import (
	"encoding/binary"
	"fmt"

	"github.com/parley-chat/parley/region/event"
)

// The tables. A table is the first byte of its keys. Numbers in keys are big-endian, so that keys sort by them. Times
// in keys are Unix milliseconds. A test checks that no two tables use the same byte. The key of a table that belongs to
// one feature is built in that feature's file.
const (
	tableMeta       = '!' // -> Meta
	tableConv       = 'c' // conversation -> Conversation
	tableEvent      = 'e' // conversation, origin, 0, seq -> Event
	tableKey        = 'k' // hash of conversation, sender and idempotency key -> IdempotencyKey
	tableLink       = 'l' // region -> LinkPosition
	tableMembership = 'm' // conversation, user -> Membership
	tableUserHome   = 'p' // user -> UserHome
	tableReadMark   = 'h' // conversation, user -> ReadMark
	tableRow        = 'r' // number -> Row
	tableJoined     = 'u' // user, 0, conversation -> nothing: the conversations of which a user is a member
	tableEdit       = 'x' // conversation, target's origin, 0, target's seq, origin, 0, seq -> nothing
	// conversation, origin, 0, seq -> nothing: a deletion arrived before the event that it deletes
	tablePendingDeletion = 'd'
	// tableDeletion lists the deletions. It sorts after tableConv, in the order in which Reconcile reads them.
	tableDeletion = 'f' // conversation, origin, 0, seq -> nothing, or the Event of keepStrayDeletion
	tableBackfill = 'o' // conversation -> nothing: events below its history start are to be copied here

	// tableDuplicate lists each pair of copies twice. The key that starts with the later copy has no value.
	tableDuplicate = '6' // conversation, origin, 0, seq, the other copy's origin, 0, seq -> Duplicate, or nothing

	tableRole       = 'a' // conversation, user -> Role
	tablePin        = 'z' // conversation, origin, 0, seq -> Pin
	tableRemovedPin = 's' // like tablePin, for messages that are no longer pinned
	tableRevocation = 'v' // 'u' and user, or 't' and token id -> Revocation
	tableExpiry     = 'w' // expiry, 'u' or 't', user or token ID -> nothing
	tableOutcome    = 'Q' // bucket, request -> Outcome

	tableRetention = '$' // conversation, or nothing for the installation -> Retention

	tableBan         = '(' // conversation, user -> Ban
	tableReport      = ')' // ID -> Report
	tableReportIndex = '[' // 'o' (open) or 'c' (closed), time, ID -> nothing; 'u', reporter, 0, open report's ID

	// The key of a signed set is either 'u', user, 0 or 'c', conversation.
	tableSignedSet    = '2' // set -> SignedSet, without its signed records
	tableSignedRecord = '3' // set, hash -> SignedRecord, without its text
	tableSignedText   = '4' // set, hash -> SignedRecord, with only its text
	tableReportedText = '5' // ID of a report -> Report, with only its text

	tablePlacement = 'V' // -> Placement
	tableKeysInUse = '0' // -> KeysInUse

	// scope, folded name, 0, conversation -> folded topic; 'c', conversation -> the same position
	tableDirectory   = '*'
	tableDeletedRoom = '-' // conversation -> nothing: a deleted room that still has events
	tableHiddenRoom  = '~' // conversation -> HiddenRoom: a room whose deletion is not final
	tableNewcomer    = '+' // time, user -> Newcomer

	tableBot = 'B' // bot -> Bot

	tableStoredZone = 'Z' // name and regions of a zone -> Zone: the zones of the pinned rooms

	tableAccount   = 'C' // user -> Account: users who were ever deactivated, promoted or demoted
	tableAdmission = 'E' // conversation, user, 0, stamp, origin, 0, seq -> nothing: the joins that rest on a user
	tableLapse     = 'L' // conversation, user, 0, origin, 0, seq, stamp, origin -> Lapse
	tableTokenUse  = 'K' // hash of a token's ID, user -> nothing: the token set up a push subscription or a grant

	tableDecision = '<' // conversation, class, origin, 0, seq -> Decision
	tableAuthored = '>' // user, 0, the key of a decision or a record -> nothing: what rests on the user's account
	// tableConfirmed keeps an author from confirming a right twice unless something may have voided the first
	// confirmation.
	tableConfirmed = '=' // conversation, rank, author, 0, grant, 0, user -> what the region knew

	tableMember   = ';' // like tableMembership, without the users who have left
	tableExcluded = '1' // conversation, origin, 0, number of a word, its level -> a word for each Selection
	tableStanding = ':' // conversation, origin, 0, seq, 'm' (reply) or 'r' (reaction), stamp, origin, 0, seq -> nothing

	// tableThread stores the Thread of an event with replies, followed by the thread's events, sorted by place.
	tableThread = 't' // conversation, origin, 0, seq -> Thread; and then stamp, origin, 0, seq -> nothing

	tableThreadMark   = 'T' // conversation, user, 0, root's origin, 0, seq -> ThreadMark
	tableThreadReader = 'U' // conversation, root's origin, 0, seq, user -> the threadPosition of their ThreadMark
	tableUnreadThread = '?' // like tableThreadMark -> whether the threadPosition is provisional, and that position

	// tableActivity indexes the mentions of a user ('m'), and the reactions to their messages ('r').
	tableActivity = 'J' // conversation, user, 0, 'm' or 'r', stamp, conversation, origin, 0, seq -> nothing

	tableProfile     = 'P' // user -> Profile, without the picture
	tablePicture     = 'G' // user -> the picture of the profile
	tableProfileWord = 'N' // word, 0, user -> nothing: the users with a word in their profile
	tableInvitation  = 'i' // conversation, secret -> Invitation

	tableBinding = 'O' // user -> Binding
	tableSubject = 'W' // hash of a subject, user -> nothing: the accounts that are bound to a person

	tableLogin       = '@' // user -> Login
	tableLoginTerm   = '#' // hash of a term, user -> nothing: the logins with a handle, an e-mail address or a role
	tableReservation = '%' // user -> Reservation

	tableNotifications = 'S' // user -> NotificationSettings
	tableNotice        = 'n' // user, 0, conversation or nothing -> Notice
	// home, 0, whether it is held, time, user, 0, conversation or nothing -> nothing: when a notice is due
	tableNoticeDue = 'D'

	tableAudit = '7' // inverted time in Unix microseconds (see auditKey), ID -> AuditEntry
	tableSeen  = '8' // user -> when they were last connected to this region

	tableRoaming   = '^' // user -> Roaming
	tableExemption = '_' // user -> HomeExemption

	// day since 1970, hash of a user or an address -> how many e-mails the user, or the address, has caused
	tableMailCount = 'q'

	// file, 0, conversation, origin, 0, seq -> nothing, or deletedFile: the messages that use a file
	tableFile = 'y'
	// conversation, origin, 0, seq, file -> nothing: like tableFile, for an event that was removed with its replica
	tableRemovedFile = 'j'
	tableDeletedFile = 'g' // file -> nothing: its message was deleted, but it may still be in file storage

	tableMoving   = 'b' // user -> Moving: moves that have not ended
	tableFailover = 'F' // region -> Failover: the regions for which this region is the standby
	tableRegion   = 'Y' // region -> RegionRecord

	tableTenure = '&' // tenure -> number of the last row before it and, from version 7 on, time of the last event
	tableAge    = 'A' // time -> number of the last row at that time
	tableStored = '9' // number of a row that isn't trimmed yet -> a time at which the database had it
	tableReader = 'R' // region -> ReaderPosition: how far that region has replicated this log
	tableExport = 'X' // target -> ExportPosition: how far an export target has received this log's events

	tableHeartbeat = 'H' // -> Heartbeat
	tableIncident  = 'I' // start, kind, text and reporter -> Incident
	tableMinute    = 'M' // minute since 1970, reporter -> Minute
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
