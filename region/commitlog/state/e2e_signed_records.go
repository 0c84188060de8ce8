package state

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"slices"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Each user and each encrypted conversation has a signed set. It contains signed records, in which clients state their
// keys and members. Sets merge by union, so they can't conflict: see e2e_replication.go.
//
// A conversation's set only grows, until its room is deleted. Each uploader has a quota of their own there, so nobody
// can crowd out a removal. A user's set can't be divided like that, because the server can't tell a stolen device from
// the others. It has a reserve instead: see e2e_signed_records_reserve.go.

// MaxKeptBytes limits the size of the signed records that survive an erasure.
const MaxKeptBytes = 128 << 10

// quota limits the signed records that one user has added to a set.
type quota struct{ records, bytes int }

var (
	userQuota         = quota{records: 4096, bytes: 2 << 20}
	conversationQuota = quota{records: 2048, bytes: 1 << 20}
)

// setKey returns the key of a signed set in a table. It is also the key prefix of the set's signed records.
func setKey(table byte, x *logpb.SignedSet) []byte {
	if len(x.GetConv()) > 0 {
		return append([]byte{table, 'c'}, x.GetConv()...)
	}
	return slices.Concat([]byte{table, 'u'}, []byte(x.GetUser()), []byte{0})
}

func signedRecordKey(table byte, x *logpb.SignedSet, hash []byte) []byte {
	return append(setKey(table, x), hash...)
}

// emptySet returns an empty signed set for the same user or conversation as x.
func emptySet(x *logpb.SignedSet) *logpb.SignedSet {
	return &logpb.SignedSet{User: x.GetUser(), Conv: x.GetConv()}
}

// signedSet returns the stored form of a signed set, which omits its signed records.
func (r Reader) signedSet(of *logpb.SignedSet) (*logpb.SignedSet, error) {
	x := emptySet(of)
	_, err := r.get(setKey(tableSignedSet, of), x)
	return x, err
}

// eachSignedRecord calls f with a set's signed records that sort after the given hash, without their texts, until f
// returns false.
func (r Reader) eachSignedRecord(x *logpb.SignedSet, after []byte, f func(*logpb.SignedRecord) (more bool)) error {
	from := append(signedRecordKey(tableSignedRecord, x, after), 0)
	return r.scan(from, keyAfter(setKey(tableSignedRecord, x)), func(_, value []byte) (bool, error) {
		record := &logpb.SignedRecord{}
		err := record.UnmarshalVT(value)
		return err == nil && f(record), err
	})
}

// signedRecords returns all signed records in a set, without their texts.
func (r Reader) signedRecords(x *logpb.SignedSet) (all []*logpb.SignedRecord, err error) {
	err = r.eachSignedRecord(x, nil, func(record *logpb.SignedRecord) bool {
		all = append(all, record)
		return true
	})
	return all, err
}

// addTexts adds the texts to the signed records of x, and drops the signed records that have been deleted.
func (r Reader) addTexts(x *logpb.SignedSet) error {
	for _, record := range x.GetRecords() {
		if _, err := r.get(signedRecordKey(tableSignedText, x, record.GetHash()), record); err != nil {
			return err
		}
	}
	x.Records = slices.DeleteFunc(x.Records, func(record *logpb.SignedRecord) bool { return record.GetText() == "" })
	return nil
}

// SignedSets returns a page of each signed set in a query. It refuses a conversation that the reader is not in. A query
// without a reader comes from the server itself, and skips that check.
func (r Reader) SignedSets(q *logpb.SignedSets) (_ *logpb.SignedSets, err error) {
	r, done := r.consistent() // so that each digest matches its signed records
	defer func() { err = errors.Join(err, done()) }()

	answer := &logpb.SignedSets{}
	room := int(q.GetBytes())
	for _, wanted := range q.GetSets() {
		if conv, err := event.ConvFromBytes(wanted.GetConv()); err == nil && q.GetReader() != "" {
			if err := r.CheckMember(conv, q.GetReader()); err != nil {
				return nil, err
			}
		}

		x, err := r.signedSet(wanted)
		if err != nil {
			return nil, err
		}
		answer.Sets = append(answer.Sets, x)
		if bytes.Equal(x.GetDigest(), wanted.GetDigest()) {
			continue
		}

		err = r.eachSignedRecord(x, wanted.GetAfter(), func(record *logpb.SignedRecord) bool {
			x.More = record.PageBytes() > room
			if !x.GetMore() {
				x.Records = append(x.Records, record)
				room = room - record.PageBytes()
			}
			return !x.GetMore()
		})
		if err = cmp.Or(err, r.addTexts(x)); err != nil {
			return nil, err
		}
	}
	return answer, nil
}

// addSignedRecords adds a user's signed records to their own set or to a conversation's, all or none.
func (t *txn) addSignedRecords(m *logpb.AddRecords) (Result, error) {
	x := &logpb.SignedSet{User: m.GetUser()}
	limit := userQuota
	by := m.GetUser()
	if len(m.GetConv()) > 0 {
		conv, err := event.ConvFromBytes(m.GetConv())
		if err != nil || !conv.IsEncrypted() {
			return refuse(coded.BadRequest, "conv: want an encrypted conversation"), nil
		}
		if _, member, err := t.memberOf(conv, m.GetUser()); err != nil || member == nil {
			return refuseNotMember(conv), err
		}
		x = &logpb.SignedSet{Conv: conv[:]}
		limit = conversationQuota
		if by, err = t.PersonBehind(by); err != nil {
			return Result{}, err
		}
	}

	set, err := t.signedSet(x)
	if err != nil {
		return Result{}, err
	}
	stored, err := t.signedRecords(x)
	if err != nil {
		return Result{}, err
	}

	x.Records = newSignedRecords(m, stored)
	if len(x.GetRecords()) == 0 {
		return Result{}, nil
	}

	switch isOwn := len(m.GetConv()) == 0; {
	case limit.allows(by, stored, x.GetRecords()):
	case isOwn && t.version >= versionReserve && (m.GetReplace() || m.GetReserve() != nil):
		if result, err := t.checkReserve(m, stored, x.GetRecords()); err != nil || result.Refusal != nil {
			return result, err
		}
	case isOwn && m.GetReplace():
		x.Replaced = t.timeAfter(set, stored)
		x.Records = newSignedRecords(m, nil)
	default:
		return refuse(coded.TooLarge, "records: the set is full: want at most %d records with %d bytes from one user",
			limit.records, limit.bytes), nil
	}

	for _, record := range x.GetRecords() {
		record.By = by
		record.Ts = max(t.now, x.GetReplaced()+1, set.GetReplaced()+1, set.GetErased()+1)
	}
	if err := checkSignedSet(x); err != nil {
		return refuse(coded.BadRequest, "records: %v", err), nil
	}

	return Result{}, cmp.Or(t.mergeSignedSet(x, ""), t.updateDigest(x))
}

// newSignedRecords returns the signed records in a command that aren't stored yet, without duplicates.
func newSignedRecords(m *logpb.AddRecords, stored []*logpb.SignedRecord) (added []*logpb.SignedRecord) {
	isKnown := make(map[string]bool, len(stored))
	for _, record := range stored {
		isKnown[string(record.GetHash())] = true
	}

	for _, record := range m.GetRecords() {
		if hash := logpb.HashRecord(record.GetText()); !isKnown[string(hash)] {
			isKnown[string(hash)] = true
			added = append(added, &logpb.SignedRecord{
				Hash:            hash,
				Text:            record.GetText(),
				Size:            uint32(len(record.GetText())),
				OutlastsErasure: record.GetOutlastsErasure(),
			})
		}
	}
	return added
}

// allows reports whether a user's stored and added signed records together fit within the quota.
func (q quota) allows(user string, stored, added []*logpb.SignedRecord) bool {
	own := slices.DeleteFunc(slices.Clone(stored), func(x *logpb.SignedRecord) bool { return x.GetBy() != user })
	for _, record := range append(own, added...) {
		q.records = q.records - 1
		q.bytes = q.bytes - int(record.GetSize())
	}
	return q.records >= 0 && q.bytes >= 0
}

// timeAfter returns the current time or, if another region's clock has stamped part of the signed set with a later
// time, that later time.
func (t *txn) timeAfter(set *logpb.SignedSet, records []*logpb.SignedRecord) int64 {
	at := max(t.now, set.GetReplaced(), set.GetErased())
	for _, record := range records {
		at = max(at, record.GetTs())
	}
	return at
}

// eraseSignedRecords removes a user's signed records in all regions, except the ones marked to survive an erasure.
func (t *txn) eraseSignedRecords(user string) (Result, error) {
	x := &logpb.SignedSet{User: user}
	if err := checkSignedSet(x); err != nil {
		return refuse(coded.BadRequest, "erase: %v", err), nil
	}

	stored, err := t.signedRecords(x)
	if err != nil {
		return Result{}, err
	}
	x.Erased = t.timeAfter(nil, stored)
	return Result{}, cmp.Or(t.mergeSignedSet(x, ""), t.updateDigest(x))
}

// keepSignedRecords removes, in all regions, the signed records that survived a user's erasure, unless they are listed
// in m.
//
// It replaces the set up to the latest unwanted signed record, and adds the wanted signed records again after that
// time. Regions of earlier versions merge that too, and no old copy brings a signed record back.
func (t *txn) keepSignedRecords(m *logpb.SignedSet) (Result, error) {
	x := &logpb.SignedSet{User: m.GetUser()}
	if err := checkSignedSet(x); err != nil {
		return refuse(coded.BadRequest, "keep: %v", err), nil
	}

	set, setErr := t.signedSet(x)
	stored, err := t.signedRecords(x)
	if err = cmp.Or(err, setErr); err != nil {
		return Result{}, err
	}

	isWanted := make(map[string]bool)
	size := 0
	for _, record := range m.GetRecords() {
		isWanted[string(record.GetHash())] = true
	}

	for _, record := range stored {
		if isWanted[string(record.GetHash())] {
			x.Records = append(x.Records, record)
			size = size + int(record.GetSize())
		} else if record.GetTs() <= set.GetErased() {
			x.Replaced = max(x.GetReplaced(), record.GetTs())
		}
	}
	if size > MaxKeptBytes {
		return refuse(coded.TooLarge, "keep: records with %d bytes: want at most %d", size, MaxKeptBytes), nil
	}

	for _, record := range x.GetRecords() {
		record.Ts = max(record.GetTs(), x.GetReplaced()+1)
	}
	return Result{}, cmp.Or(t.addTexts(x), t.mergeSignedSet(x, ""), t.updateDigest(x))
}

// deleteSignedSet removes the signed set of a deleted room.
func (t *txn) deleteSignedSet(conv event.Conv) error {
	if !conv.IsEncrypted() {
		return nil
	}
	x := &logpb.SignedSet{Conv: conv[:]}
	all := func(*logpb.SignedRecord) bool { return true }
	return cmp.Or(t.removeSignedRecords(x, all), t.delete(setKey(tableSignedSet, x)))
}

// maxRemovedInRow is how many removed signed records one row names.
const maxRemovedInRow = 4096

// removeSignedRecords removes the signed records that isRemoved selects from a set, and tells this region's readers.
func (t *txn) removeSignedRecords(set *logpb.SignedSet, isRemoved func(*logpb.SignedRecord) bool) error {
	stored, err := t.signedRecords(set)
	stored = slices.DeleteFunc(stored, func(record *logpb.SignedRecord) bool { return !isRemoved(record) })
	for some := range slices.Chunk(stored, maxRemovedInRow) {
		x := emptySet(set)
		for _, record := range some {
			x.Removed = append(x.Removed, record.GetHash())
			err = cmp.Or(err,
				t.delete(signedRecordKey(tableSignedRecord, x, record.GetHash())),
				t.delete(signedRecordKey(tableSignedText, x, record.GetHash())))
		}

		t.recordDeletion()
		err = cmp.Or(err, t.addRow(&RecordChanged{x}, t.s.region))
	}
	return err
}

// updateDigest stores the hash of the sorted hashes of a set's signed records, or nothing if the set is empty. A sum of
// the hashes would need no reads, but a member could craft signed records that cancel out a removal.
func (t *txn) updateDigest(of *logpb.SignedSet) error {
	x, err := t.signedSet(of)
	if err != nil {
		return err
	}

	digest := sha256.New()
	isEmpty := true
	err = t.eachSignedRecord(x, nil, func(record *logpb.SignedRecord) bool {
		_, _ = digest.Write(record.GetHash()) // never fails
		isEmpty = false
		return true
	})
	x.Digest = digest.Sum(nil)
	if isEmpty {
		x.Digest = nil
	}

	if err != nil || (isEmpty && len(x.GetConv()) > 0) {
		return err
	}
	return t.put(setKey(tableSignedSet, x), x)
}
