package state

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Records are what the state has beside events and must not lose in a recovery: most kinds of recordKinds, thread
// marks, the tombstones of rooms, and the settings of direct conversations. The database keeps a copy of each, as the
// item in which another region would send it. A recovered log merges these items like those of a reconciliation, so an
// old copy never undoes a later change.

// Record is the present state of a record.
type Record struct {
	Key     []byte                 // as in the state
	Item    *logpb.ReplicationItem // nil if the region does not keep the record
	Expires int64                  // when the record may be removed, in Unix milliseconds; 0 for never
}

// restoreStep says when a recovered log merges a table's records: the most urgent first.
type restoreStep int

const (
	restoreTokens restoreStep = iota + 1
	restoreBlocks
	restoreCredentials
	restoreTombstones
	restorePolicies
	restoreEvents   // conversations and their events, which are no records
	restoreAccounts // a deactivation hands over the rooms that the user owns by then
	restoreSettings
	restoreRest
	restoreThreadMarks
	restoreRecordSets
)

// restoredTable is a table whose records the database keeps.
type restoredTable struct {
	table byte
	since uint32 // the first version of entries that can restore it
	step  restoreStep
}

// restoredTables returns those tables in the order of their steps.
func restoredTables() []restoredTable {
	tables := []restoredTable{
		{tableReadMark, versionDMSettings, restoreBlocks},
		{tableConv, VersionRooms, restoreTombstones},
		{tableThreadMark, VersionThreads, restoreThreadMarks},
	}
	for _, k := range recordKinds {
		for _, table := range k.key.tables {
			if k.restore.step != 0 {
				tables = append(tables, restoredTable{table, k.since, k.restore.step})
			}
		}
	}
	slices.SortStableFunc(tables, func(a, b restoredTable) int { return cmp.Compare(a.step, b.step) })
	return tables
}

// RecordPrefixes returns the beginnings of the keys of the records that entries of a version can restore, the most
// urgent first. Those in late must follow the events.
func RecordPrefixes(version uint32) (early, late [][]byte) {
	for _, t := range restoredTables() {
		if t.since <= version && t.step < restoreEvents {
			early = append(early, []byte{t.table})
		} else if t.since <= version {
			late = append(late, []byte{t.table})
		}
	}
	if version >= VersionRestore {
		early = slices.Insert(early, 0, []byte{tableAccount})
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
func UserRecordKeys(user string) (keys [][]byte) {
	for _, k := range recordKinds {
		if x := namedAfter(k.carrier.none, user); x != nil && k.restore.step != 0 {
			keys = append(keys, k.key.of(x)...)
		}
	}
	return keys
}

// RecordSources returns the keys under which Records finds what a row may have changed.
func RecordSources(row *Row) [][]byte {
	if x := row.Record(); x != nil && kindOf(x).restore.step != 0 {
		return kindOf(x).key.of(x)
	}
	if source := conversationSource(row); source != nil {
		return [][]byte{source}
	}
	return nil
}

// conversationSource is RecordSources for the rows of conversations, which have one at most.
func conversationSource(row *Row) []byte {
	switch c := row.Change.(type) {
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
	err = r.lookUp(source, func(key, value []byte) (err error) {
		records, err = r.decodeRecords(key, value)
		return err
	})
	if len(records) == 0 && (source[0] == tableThreadMark || source[0] == tableSignedRecord) {
		records = []Record{{Key: source}} // it was removed
	}
	return records, err
}

// AllRecords returns a page of all records. start is nil for the first call, and then next from the call before. next
// is nil at the end.
func (r Reader) AllRecords(start []byte) (records []Record, next []byte, err error) {
	keys, size := 0, 0
	tables := restoredTables()
	slices.SortFunc(tables, func(a, b restoredTable) int { return cmp.Compare(a.table, b.table) })
	for _, t := range tables {
		from, end := slices.MaxFunc([][]byte{start, {t.table}}, bytes.Compare), []byte{t.table + 1}
		if from[0] != t.table || t.table == tableReadMark {
			continue // an earlier call has returned it, or conversationRecords does
		}
		err := r.scan(from, end, func(key, value []byte) (bool, error) {
			keys++
			if keys > knob.ReconciledKeys.Or(maxReconcileKeys) || size >= maxReconcileBytes {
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

// decodeRecords returns the records for a key of restoredTables and its value.
func (r Reader) decodeRecords(key, value []byte) ([]Record, error) {
	switch key[0] {
	case tableConv:
		return r.conversationRecords(event.Conv(key[1:]))
	case tableThreadMark:
		item, err := threadMarkItem(key, value)
		return []Record{{Key: bytes.Clone(key), Item: item}}, err
	}
	hasTable := func(k recordKind) bool { return slices.Contains(k.key.tables, key[0]) }
	k := &recordKinds[slices.IndexFunc(recordKinds, hasTable)]
	x, err := k.decode(r, key, value)
	if err != nil || x == nil {
		return nil, err
	}
	if k.restore.redact != nil {
		x = k.restore.redact(x)
	}
	record := Record{Key: bytes.Clone(key), Item: RecordItem(x)}
	if k.restore.expires != nil {
		record.Expires = k.restore.expires(x)
	}
	return []Record{record}, nil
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
				Conv:      conv[:],
				Kind:      c.kind,
				ReadMarks: []*logpb.ReadMark{{User: m.GetUser(), DmSettings: m.GetDmSettings()}},
			}}
		}
		records = append(records, record)
	}
	return records, err
}
