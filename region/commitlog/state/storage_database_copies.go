package state

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Besides events, a recovery must not lose most kinds of records, thread marks, the tombstones of rooms, or the
// settings of direct conversations. The database stores each of these as a database copy, in the form in which another
// region would send it. A recovered log merges these copies as it would in a reconciliation, so an old copy never
// undoes a later change.

// DatabaseCopy is what the database should store under a key.
type DatabaseCopy struct {
	Key     []byte                 // the same key as in the state
	Item    *logpb.ReplicationItem // nil if the copy should be deleted
	Expires int64                  // when the copy may be removed, in Unix milliseconds; 0 for never
}

// restoreStep says when a recovered log merges a table's database copies: the most urgent first.
type restoreStep int

const (
	restoreTokens restoreStep = iota + 1
	restoreBlocks
	restoreCredentials
	restoreTombstones
	restorePolicies
	restoreEvents   // conversations and their events, which have their own tables
	restoreAccounts // a deactivation hands over the rooms that the user owns by then
	restoreSettings
	restoreRest
	restoreThreadMarks
	restoreSignedSets
)

// restoredTable is a table that the database has copies of.
type restoredTable struct {
	table byte
	since uint32 // the first entry version that can restore it
	step  restoreStep
}

// restoredTables returns the tables that have database copies, in the order of their restore steps.
func restoredTables() []restoredTable {
	tables := []restoredTable{
		{tableReadMark, versionDMSettings, restoreBlocks},
		{tableConv, versionRooms, restoreTombstones},
		{tableThreadMark, versionThreads, restoreThreadMarks},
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

// CopyPrefixes returns the key prefixes of the database copies that entries of the given version can restore, the most
// urgent first. The copies under the late prefixes must be restored after the events.
func CopyPrefixes(version uint32) (early, late [][]byte) {
	for _, t := range restoredTables() {
		if t.since <= version && t.step < restoreEvents {
			early = append(early, []byte{t.table})
		} else if t.since <= version {
			late = append(late, []byte{t.table})
		}
	}
	return slices.Insert(early, 0, []byte{tableAccount}), late
}

// DirectCopiesPrefix returns the key prefix of a direct conversation's database copies. They can only be restored to a
// log that has the conversation.
func DirectCopiesPrefix(conv event.Conv) []byte { return readMarkKey(conv, "") }

// ThreadCopiesRange returns the half-open key range [from, to) of a conversation's thread marks. A ReplicaDropped row
// removes all of these marks, without a separate row for each.
func ThreadCopiesRange(conv event.Conv) (from, to []byte) {
	from = append([]byte{tableThreadMark}, conv[:]...)
	return from, keyAfter(from)
}

// UserCopyKeys returns the keys of the database copies that are keyed by a user's name.
func UserCopyKeys(user string) (keys [][]byte) {
	for _, k := range recordKinds {
		if x := namedAfter(k.carrier.none, user); x != nil && k.restore.step != 0 {
			keys = append(keys, k.key.of(x)...)
		}
	}
	return keys
}

// CopySources returns the keys to pass to DatabaseCopies to get the copies that a row may have changed.
func CopySources(row *Row) [][]byte {
	if x := row.Record(); x != nil && kindOf(x).restore.step != 0 {
		return kindOf(x).key.of(x)
	}
	if source := conversationSource(row); source != nil {
		return [][]byte{source}
	}
	return nil
}

// conversationSource is CopySources for the rows of conversations, which have at most one source.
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

// DatabaseCopies returns the database copies for a result of CopySources.
func (r Reader) DatabaseCopies(source []byte) (copies []DatabaseCopy, err error) {
	err = r.lookUp(source, func(key, value []byte) (err error) {
		copies, err = r.decodeCopies(key, value)
		return err
	})
	if len(copies) == 0 && (source[0] == tableThreadMark || source[0] == tableSignedRecord) {
		copies = []DatabaseCopy{{Key: source}} // it was removed
	}
	return copies, err
}

// AllDatabaseCopies returns a page of all database copies. start is nil for the first call, and then the value of next
// from the previous call. next is nil at the end.
func (r Reader) AllDatabaseCopies(start []byte) (copies []DatabaseCopy, next []byte, err error) {
	keys := 0
	size := 0
	tables := restoredTables()
	slices.SortFunc(tables, func(a, b restoredTable) int { return cmp.Compare(a.table, b.table) })

	for _, t := range tables {
		from := slices.MaxFunc([][]byte{start, {t.table}}, bytes.Compare)
		end := []byte{t.table + 1}
		if from[0] != t.table || t.table == tableReadMark {
			continue // an earlier call has returned this table, or conversationCopies covers it
		}

		err := r.scan(from, end, func(key, value []byte) (bool, error) {
			keys++
			if keys > knob.ReconciledKeys.Or(maxReconcileKeys) || size >= maxReconcileBytes {
				next = bytes.Clone(key)
				return false, nil
			}

			found, err := r.decodeCopies(key, value)
			for _, copied := range found {
				copies = append(copies, copied)
				size = size + copied.Item.SizeVT()
			}
			return true, err
		})
		if err != nil || next != nil {
			return copies, next, err
		}
	}
	return copies, nil, nil
}

// decodeCopies returns the database copies for a key of restoredTables and its value.
func (r Reader) decodeCopies(key, value []byte) ([]DatabaseCopy, error) {
	switch key[0] {
	case tableConv:
		return r.conversationCopies(event.Conv(key[1:]))
	case tableThreadMark:
		item, err := threadMarkItem(key, value)
		return []DatabaseCopy{{Key: bytes.Clone(key), Item: item}}, err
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
	copied := DatabaseCopy{Key: bytes.Clone(key), Item: RecordItem(x)}
	if k.restore.expires != nil {
		copied.Expires = k.restore.expires(x)
	}
	return []DatabaseCopy{copied}, nil
}

// conversationCopies returns the tombstone of a deleted room, or the settings of both users of a direct conversation.
func (r Reader) conversationCopies(conv event.Conv) (copies []DatabaseCopy, err error) {
	c, err := r.conversation(conv)
	if c != nil && c.settings.IsDeleted() {
		return []DatabaseCopy{{Key: convKey(conv), Item: &logpb.ReplicationItem{Snapshot: c.tombstone()}}}, nil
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

		copied := DatabaseCopy{Key: readMarkKey(conv, m.GetUser())}
		if !isDropped {
			copied.Item = &logpb.ReplicationItem{Snapshot: &logpb.ConversationSnapshot{
				Conv:      conv[:],
				Kind:      c.kind,
				ReadMarks: []*logpb.ReadMark{{User: m.GetUser(), DmSettings: m.GetDmSettings()}},
			}}
		}
		copies = append(copies, copied)
	}
	return copies, err
}
