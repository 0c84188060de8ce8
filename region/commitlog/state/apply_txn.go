package state

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// txn collects the changes of some entries and writes them at once. Its reads see its own writes. After a disk error
// the state cannot continue, and Apply returns the error.
type txn struct {
	Reader
	s          *State
	b          *pebble.Batch
	now        int64 // the entry's clock reading
	receivedAt int64 // when the entry's commands reached the leader, in Unix microseconds; 0 if that is not measured
	// acceptedBy is the node that received the command being applied; "" if that is unknown.
	acceptedBy string
	// version is the version of the entry. All voters must reach the same state, including voters that run an earlier
	// binary.
	version uint32
	index   uint64 // the entry's index in Raft's log
	rows    []*Row
	// marks are the rows of read marks that are written at the end of the entry, by conversation. markRows are the
	// same rows in order.
	marks    map[event.Conv][]*readMarkRow
	markRows []*readMarkRow
	scratch

	basis       *logpb.Basis      // the current command's basis; nil if nobody can withdraw its authority
	importedAt  int64             // the original time of the events being imported; otherwise 0
	erasedUser  string            // whose erasure has written the deletion being applied; otherwise ""
	unsettled   []*unsettled      // see decision_conflicts.go
	restoreStep logpb.RestoreStep // the current batch's step; unspecified unless the batch is from the database

	comparisons []func() error // run at the end of a replication batch, such as checks of replicated joins
	evictions   []eviction     // written after the comparisons
	isEvicting  bool           // the leaves being written are undos

	invitation       *logpb.Invitation   // the joins of the current command rest on it; may be nil
	keepsInvitations bool                // the current command's restrictions keep their users' invitations
	reviews          []*invitationReview // see room_invitation_exclusions.go

	committedKeys, flushedKeys keyIterator
}

// scratch holds the buffers that consecutive txns reuse.
type scratch struct {
	dirty []*conversation
	buf   []byte
	keys  map[string]*logpb.IdempotencyKey // read or written by this txn, by database key
}

// maxScratchKeys and maxScratchBytes bound the scratch that is kept, so that a large txn doesn't hold on to its memory.
const (
	maxScratchKeys  = 256
	maxScratchBytes = 64 << 10
)

func newTxn(s *State) *txn {
	b := engine.Pebble(s.DB).NewIndexedBatch()
	t := &txn{Reader: Reader{r: b, region: s.region, cleaner: s.cleaner}, s: s, b: b, scratch: s.scratch}
	t.flushedKeys.skipsMemtables = true
	s.scratch = (scratch{})
	if t.keys == nil {
		t.keys = make(map[string]*logpb.IdempotencyKey)
	}
	return t
}

func (t *txn) close() error {
	if max(len(t.keys), len(t.dirty)) <= maxScratchKeys && cap(t.buf) <= maxScratchBytes {
		clear(t.keys)
		clear(t.dirty)
		t.s.scratch = scratch{dirty: t.dirty[:0], buf: t.buf, keys: t.keys}
	}
	return errors.Join(t.committedKeys.close(), t.flushedKeys.close(), t.b.Close())
}

// key returns the stored value for an idempotency key, or nil. dbKey is its database key, see idempotencyKeyOf.
func (t *txn) key(dbKey []byte) (*logpb.IdempotencyKey, error) {
	if k, ok := t.keys[string(dbKey)]; ok {
		return k, nil
	}
	if isNew, err := t.isCertainlyNew(dbKey); err != nil || isNew {
		return nil, err
	}
	if isFound, err := t.seekKey(&t.committedKeys, dbKey); err != nil || !isFound {
		return nil, err
	}

	value, err := t.committedKeys.ValueAndErr()
	if err != nil {
		return nil, fmt.Errorf("read key %x: %w", dbKey, err)
	}
	k := &logpb.IdempotencyKey{}
	if err := k.UnmarshalVT(value); err != nil {
		return nil, fmt.Errorf("read key %x: %w", dbKey, err)
	}

	t.keys[string(dbKey)] = k
	return k, nil
}

func (t *txn) putKey(dbKey []byte, k *logpb.IdempotencyKey) error {
	t.keys[string(dbKey)] = k
	return t.put(dbKey, k)
}

// encoded is a generated protobuf message.
type encoded interface {
	SizeVT() int
	MarshalToSizedBufferVT([]byte) (int, error)
}

// put encodes and writes a value. The errors of put and set contain a copy of the key, so that the key can stay on the
// stack.
func (t *txn) put(key []byte, m encoded) error {
	n := m.SizeVT()
	t.buf = slices.Grow(t.buf[:0], n)[:n]
	if _, err := m.MarshalToSizedBufferVT(t.buf); err != nil {
		return fmt.Errorf("write key %x: %w", string(key), err)
	}
	return t.set(key, t.buf)
}

func (t *txn) set(key, value []byte) error {
	if key[0] == tableKey {
		t.s.recentKeys.add(key)
	}
	if err := t.b.Set(key, value, nil); err != nil {
		return fmt.Errorf("write key %x: %w", string(key), err)
	}
	return nil
}

func (t *txn) delete(key []byte) error {
	if err := t.b.Delete(key, nil); err != nil {
		return fmt.Errorf("remove key %x: %w", key, err)
	}
	return nil
}

// maxPointDeletions is how many keys deleteRange deletes one by one.
const maxPointDeletions = 256

// deleteRange deletes the keys from low up to, but excluding, high. Use it instead of Pebble's DeleteRange:
// engine/tombstones.go says why.
func (t *txn) deleteRange(low, high []byte) error {
	var keys [][]byte
	err := t.scan(low, high, func(key, _ []byte) (more bool, err error) {
		keys = append(keys, bytes.Clone(key))
		return len(keys) <= maxPointDeletions, nil
	})

	if err != nil || len(keys) > maxPointDeletions { // a range tombstone also deletes keys that can't be read
		if len(keys) > 0 {
			low = keys[0]
		}
		if err := t.b.DeleteRange(low, high, nil); err != nil {
			return fmt.Errorf("remove keys from %x: %w", low, err)
		}
		return nil
	}

	for _, key := range keys {
		if err := t.delete(key); err != nil {
			return err
		}
	}
	return nil
}

// loadConversation returns a conversation that the caller may modify, or nil. The caller marks a changed conversation
// with markDirty, and commit writes it.
func (t *txn) loadConversation(id event.Conv) (*conversation, error) {
	if c, ok := t.s.convs[id]; ok {
		return c, nil
	}

	c, err := t.conversation(id)
	if err != nil || c == nil {
		return nil, err
	}
	t.s.convs[id] = c
	return c, nil
}

// membership returns the latest membership of a user, or nil.
func (t *txn) membership(c *conversation, user string) (*logpb.Membership, error) {
	if membership, known := c.memberships[user]; known {
		return membership, nil
	}
	membership, err := t.Reader.membership(c.id, user)
	if membership != nil {
		t.cacheMembership(c, membership)
	}
	return membership, err
}

// cacheMembership adds the current membership of a user to the cached conversation.
func (t *txn) cacheMembership(c *conversation, membership *logpb.Membership) {
	if c.memberships == nil {
		c.memberships = make(map[string]*logpb.Membership, 2)
	}
	c.memberships[membership.GetMember().GetUser()] = membership
	t.s.membershipCount++
}

// loadMemberships prepares t.membership for the users of many received memberships: it reads and caches all their
// stored memberships at once.
func (t *txn) loadMemberships(c *conversation, received []*logpb.Membership) error {
	if len(received) <= maxSingleReads {
		return nil
	}

	if c.memberships == nil {
		c.memberships = make(map[string]*logpb.Membership, len(received))
	}
	var users []string
	for _, membership := range received {
		if user := membership.GetMember().GetUser(); c.memberships[user] == nil {
			c.memberships[user] = nil
			users = append(users, user)
		}
	}
	t.s.membershipCount += len(users)

	return t.getForUsers(membershipKey(c.id, ""), users, func(user string, value []byte) error {
		c.memberships[user] = &logpb.Membership{}
		return c.memberships[user].UnmarshalVT(value)
	})
}

func (t *txn) markDirty(c *conversation) {
	if !c.dirty {
		c.dirty = true
		t.s.convs[c.id] = c
		t.dirty = append(t.dirty, c)
	}
}

// addRow appends a row for this region's readers and the destinations. Pending read marks are written first if the
// row carries members or read marks itself, so that readers see them in order.
func (t *txn) addRow(change Change, destinations ...string) error {
	hasMembers := false
	switch c := change.(type) {
	case *EventAdded:
		hasMembers = c.Info != nil
	case *SnapshotSent, *MembersChanged, *ReplicaDropped:
		hasMembers = true
	}
	if hasMembers && len(t.markRows) > 0 {
		if err := t.writeReadMarkRows(); err != nil {
			return err
		}
	}

	t.s.meta.Rows++
	r := newRow(t.s.meta.GetRows(), change, destinations)
	t.rows = append(t.rows, r)
	t.s.meta.Bytes += uint64(r.size)

	x := r.Encode()
	x.Bytes = t.s.meta.GetBytes()
	x.IsBackfilled = x.GetIsBackfilled() && t.version >= versionBackfilledRows
	if t.version >= versionPurge {
		removeContent(x, r.Record())
	}
	return t.put(rowKey(r.N), x)
}

// commit writes all changes, with the index of the last entry.
func (t *txn) commit(applied uint64) error {
	for _, c := range t.dirty {
		if err := t.put(convKey(c.id), c.encode()); err != nil {
			return err
		}
		if err := t.recordZone(c.zone); err != nil {
			return err
		}
		c.dirty = false
	}

	t.s.meta.Applied = applied
	if err := t.put([]byte{tableMeta}, t.s.meta); err != nil {
		return err
	}
	if err := t.b.Commit(pebble.NoSync); err != nil {
		return fmt.Errorf("write state: %w", err)
	}

	t.s.publishVersions()
	t.s.Partial.note(t.dirty, t.s.region)
	if len(t.s.convs) > t.s.memory.Scale(maxConvs) || t.s.membershipCount > t.s.memory.Scale(maxMemberships) {
		t.s.clearCache()
	}
	return t.s.rotateRecentKeys()
}
