package state

import (
	"bytes"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Records are what the state has beside events and must not lose in a recovery: revocations, bindings, logins, bots,
// accounts, profiles, thread marks, the tombstones of rooms, and the settings for notifications and direct
// conversations. The database keeps a copy of each, as the item in which another region would send it. A recovered log
// merges these items like those of a reconciliation, so an old copy never undoes a later change.

// VersionRecords is the first version of entries whose records the database keeps. A program that does not know
// records, and would leave erased ones in the database, cannot lead such a log.
const VersionRecords = 4

// Record is the present state of a record.
type Record struct {
	Key     []byte                 // as in the state
	Item    *logpb.ReplicationItem // nil if the region does not keep the record
	Expires int64                  // when the record may be removed, in Unix milliseconds; 0 for never
}

// RecordPrefixes returns the beginnings of the keys of the records that entries of a version can restore, the most
// urgent first. Those in late must follow the events: a deactivation hands over the rooms that the user owns by then.
func RecordPrefixes(version uint32) (early, late [][]byte) {
	if version >= 3 {
		early = [][]byte{{tableRevocation}, {tableBot}, {tableReadMark}}
		late = [][]byte{{tableNotifications}, {tableProfile}}
	}
	if version >= 4 {
		early = append(early, []byte{tableBinding}, []byte{tableLogin})
		late = slices.Insert(late, 0, []byte{tableAccount})
		late = append(late, []byte{tableAudit}, []byte{tableReport})
	}
	if version >= VersionThreads {
		late = append(late, []byte{tableThreadMark})
	}
	if version >= VersionEncryption {
		late = append(late, []byte{tableRecordSet}, []byte{tableSignedRecord})
	}
	if version >= VersionRooms {
		early = append(early, []byte{tableConv})
	}
	if version >= VersionRetention {
		early = append(early, []byte{tableRetention})
	}
	return early, late
}

// DirectRecordsPrefix returns the beginning of the keys of a direct conversation's records. They can only be restored
// to a log that has the conversation.
func DirectRecordsPrefix(conv event.Conv) []byte { return readMarkKey(conv, "") }

// ThreadRecordsRange returns the keys between which the thread marks of a conversation lie, without the upper one.
// They end with a ReplicaDropped row, and have no rows of their own then.
func ThreadRecordsRange(conv event.Conv) (from, to []byte) {
	from = append([]byte{tableThreadMark}, conv[:]...)
	return from, keyAfter(from)
}

// UserRecordKeys returns the keys of the records that are named after a user.
func UserRecordKeys(user string) [][]byte {
	return [][]byte{
		profileKey(user), notificationsKey(user), bindingKey(user), loginKey(user), accountKey(user), botKey(user),
		revocationKey(&logpb.Revocation{User: user}), setKey(tableRecordSet, &logpb.RecordSet{User: user}),
	}
}

// RecordSources returns the keys under which Records finds what a row may have changed.
func RecordSources(row *Row) [][]byte {
	if c, ok := row.Change.(*RecordSetChanged); ok {
		return recordSetSources(c.Set)
	}
	if source := recordSource(row); source != nil {
		return [][]byte{source}
	}
	return nil
}

// recordSource is RecordSources for the rows that have one at most.
func recordSource(row *Row) []byte {
	switch c := row.Change.(type) {
	case *TokensRevoked:
		return revocationKey(c.Revocation)
	case *BindingChanged:
		return bindingKey(c.Binding.GetUser())
	case *LoginChanged:
		return loginKey(c.Login.GetUser())
	case *RetentionChanged:
		return retentionKey(c.Retention.GetConv())
	case *ReportChanged:
		return reportKey(c.Report.GetId())
	case *BotChanged:
		return botKey(c.Bot.GetUser())
	case *AuditChanged:
		return auditKey(c.Entry)
	case *AccountChanged:
		return accountKey(c.Account.GetUser())
	case *ProfileChanged:
		return profileKey(c.Profile.GetUser())
	case *NotificationsChanged:
		return notificationsKey(c.Settings.GetUser())
	case *ReadMarksRaised:
		if m := c.Marks[0]; m.GetThread() != nil {
			return threadMarkKey(event.Conv(m.GetConv()), m.GetUser(), logpb.ToID(m.GetThread().GetRoot()))
		}
		if slices.ContainsFunc(c.Marks, func(m *logpb.ReadMark) bool { return m.GetDmSettings() != nil }) {
			return convKey(event.Conv(c.Marks[0].GetConv()))
		}
	case *EventAdded:
		if c.Info != nil && c.Info.Kind == event.ConvDM {
			return convKey(c.Event.Conv)
		}
	case *MembersChanged:
		if c.Info.Kind == event.ConvDM || c.Info.Settings.IsDeleted() {
			return convKey(c.Conv())
		}
	case *ReplicaDropped:
		return convKey(c.Conv)
	}
	return nil
}

// Records returns the records for a result of RecordSources.
func (r Reader) Records(source []byte) (records []Record, err error) {
	err = r.scan(source, append(bytes.Clone(source), 0), func(key, value []byte) (bool, error) {
		records, err = r.decodeRecords(key, value)
		return false, err
	})
	if len(records) == 0 && (source[0] == tableThreadMark || source[0] == tableSignedRecord) {
		records = []Record{{Key: source}} // it was removed
	}
	return records, err
}

// recordTables are the tables in which AllRecords finds records, in ascending order.
var recordTables = []byte{
	tableRetention, tableReport, tableRecordSet, tableSignedRecord, tableAudit, tableLogin, tableBot, tableAccount,
	tableBinding, tableProfile, tableNotifications, tableThreadMark, tableConv, tableRevocation,
}

// AllRecords returns a page of all records. start is nil for the first call, and then next from the call before. next is
// nil at the end.
func (r Reader) AllRecords(start []byte) (records []Record, next []byte, err error) {
	keys, size := 0, 0
	for _, table := range recordTables {
		from, end := slices.MaxFunc([][]byte{start, {table}}, bytes.Compare), []byte{table + 1}
		if from[0] != table {
			continue // an earlier call has returned it
		}
		err := r.scan(from, end, func(key, value []byte) (bool, error) {
			if keys++; keys > maxReconcileKeys || size >= maxReconcileBytes {
				next = bytes.Clone(key)
				return false, nil
			}
			found, err := r.decodeRecords(key, value)
			for _, record := range found {
				records, size = append(records, record), size+record.Item.SizeVT()
			}
			return true, err
		})
		if err != nil || next != nil {
			return records, next, err
		}
	}
	return records, nil, nil
}

// decodeRecords returns the records for a key of recordTables and its value.
func (r Reader) decodeRecords(key, value []byte) (records []Record, err error) {
	add := func(item *logpb.ReplicationItem) {
		x := item.GetUserHome()
		expires := max(x.GetRevocation().GetExpires(), auditExpiry(x.GetAudit()), reportExpiry(x.GetReport()))
		records = append(records, Record{Key: bytes.Clone(key), Item: item, Expires: expires})
	}
	switch key[0] {
	case tableConv:
		return r.conversationRecords(event.Conv(key[1:]))
	case tableThreadMark:
		item, err := threadMarkItem(key, value)
		add(item)
		return records, err
	case tableNotifications:
		x := &logpb.NotificationSettings{}
		if err = x.UnmarshalVT(value); x.GetEmailCode() != nil {
			x.EmailCode = &logpb.EmailCode{} // one that has ended: a reader of the database must not confirm addresses
		}
		add(NotificationsItem(x))
		return records, err
	}
	for _, part := range r.reconciledTables(r.region, add) {
		if part.table == key[0] {
			err = part.add(key, value)
		}
	}
	return records, err
}

// conversationRecords returns the tombstone of a deleted room, or the settings of both users of a direct conversation.
func (r Reader) conversationRecords(conv event.Conv) (records []Record, err error) {
	c, err := r.conversation(conv)
	if c != nil && c.settings.IsDeleted() {
		return []Record{{Key: convKey(conv), Item: &logpb.ReplicationItem{Snapshot: c.tombstone()}}}, nil
	}
	if err != nil || c == nil || c.kind != event.ConvDM {
		return nil, err
	}
	isDropped := c.membersAt(r.region) == 0 && c.historyStart.Covers(c.heads)
	marks, err := r.readMarks(conv)
	for _, m := range marks {
		if m.GetDmSettings() == nil {
			continue
		}
		record := Record{Key: readMarkKey(conv, m.GetUser())}
		if !isDropped {
			record.Item = &logpb.ReplicationItem{Snapshot: &logpb.ConversationSnapshot{
				Conv: conv[:], Kind: c.kind, ReadMarks: []*logpb.ReadMark{{User: m.GetUser(), DmSettings: m.GetDmSettings()}},
			}}
		}
		records = append(records, record)
	}
	return records, err
}
