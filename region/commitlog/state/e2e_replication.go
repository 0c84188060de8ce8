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

// Every region stores the signed sets of all users, as it does their profiles. A conversation's set is in the regions
// with a replica. A new replica gets it after the snapshot, and each region passes on the signed records that are new
// to it, because the sender may not know all replicas.
//
// A replacement or an erasure is stored as a cutoff time. The user's signed records up to that time are dropped, in
// whatever order they arrive.

// signedRowBytes is the approximate size of a row that carries a signed set to a new replica.
const signedRowBytes = 128 << 10

func checkSignedSet(x *logpb.SignedSet) error {
	if len(x.GetConv()) == 0 {
		if err := event.CheckUser(x.GetUser()); err != nil {
			return err
		}
	} else if conv, err := event.ConvFromBytes(x.GetConv()); err != nil || !conv.IsEncrypted() || x.GetUser() != "" {
		return errors.New("want either a user or an encrypted conversation")
	}

	for _, record := range x.GetRecords() {
		if err := event.CheckRecord(record.GetText()); err != nil {
			return err
		}
		if !bytes.Equal(record.GetHash(), logpb.HashRecord(record.GetText())) {
			return errors.New("want each record with its hash")
		}
	}
	return nil
}

// planSignedSet plans to merge part of a signed set from another region, or from the database. No quota applies: each
// region has enforced its own.
func (p *itemPlan) planSignedSet(x *logpb.SignedSet) *coded.Error {
	if err := checkSignedSet(x); err != nil {
		return refuse(coded.BadRequest, "record set: %v", err).Refusal
	}

	key := string(setKey(tableSignedSet, x))
	isFirst := !slices.Contains(p.signedSets, key)
	if isFirst {
		p.signedSets = append(p.signedSets, key)
	}

	p.add(func() error {
		if isFirst { // a reconciliation has an item for each signed record
			p.t.comparisons = append(p.t.comparisons, func() error { return p.t.updateDigest(x) })
		}
		return p.t.mergeSignedSet(x, p.from, p.destinations()...)
	})
	return nil
}

// mergeSignedSet merges part of a signed set into the stored set, and writes a row if that changes it. The row of a
// user's set is for the destinations, or for all regions if there are none. The row of a conversation's set is for all
// replicas except the sender. The caller updates the digest.
func (t *txn) mergeSignedSet(x *logpb.SignedSet, from string, destinations ...string) error {
	if conv, err := event.ConvFromBytes(x.GetConv()); err == nil {
		c, err := t.loadConversation(conv)
		if err != nil || c == nil || c.settings.IsDeleted() { // the set follows the snapshot that starts a replica
			return err
		}
		others := slices.Clone(c.replicaRegions(t.s.region))
		destinations = append(slices.DeleteFunc(others, func(region string) bool { return region == from }), t.s.region)
	}

	set, err := t.signedSet(x)
	if err != nil {
		return err
	}

	isGone := func(record *logpb.SignedRecord) bool {
		return record.GetTs() <= set.GetReplaced() ||
			(record.GetTs() <= set.GetErased() && !record.GetOutlastsErasure())
	}
	isCleared := x.GetReplaced() > set.GetReplaced() || x.GetErased() > set.GetErased()
	if isCleared {
		set.Replaced = max(set.GetReplaced(), x.GetReplaced())
		set.Erased = max(set.GetErased(), x.GetErased())
		if err := cmp.Or(t.put(setKey(tableSignedSet, set), set), t.removeSignedRecords(set, isGone)); err != nil {
			return err
		}
	}

	changed := emptySet(set)
	changed.Replaced = set.GetReplaced()
	changed.Erased = set.GetErased()
	for _, record := range x.GetRecords() {
		if isGone(record) {
			t.recordDeletion() // the Raft entry contains the signed record's text
		} else if isNew, err := t.putSignedRecord(set, record); err != nil {
			return err
		} else if isNew {
			changed.Records = append(changed.Records, record)
		}
	}

	if !isCleared && len(changed.GetRecords()) == 0 {
		return nil
	}
	return t.addRow(&RecordChanged{changed}, destinations...)
}

// putSignedRecord stores a signed record, unless the set already contains it with the same or a later timestamp.
func (t *txn) putSignedRecord(set *logpb.SignedSet, record *logpb.SignedRecord) (isNew bool, err error) {
	key := signedRecordKey(tableSignedRecord, set, record.GetHash())
	old := &logpb.SignedRecord{}
	if _, err := t.get(key, old); err != nil || old.GetTs() >= record.GetTs() {
		return false, err
	}
	text := &logpb.SignedRecord{Text: record.GetText()}
	return true, cmp.Or(
		t.put(key, withoutText(record)), t.put(signedRecordKey(tableSignedText, set, record.GetHash()), text))
}

func withoutText(x *logpb.SignedRecord) *logpb.SignedRecord {
	return &logpb.SignedRecord{
		Hash: x.GetHash(), Size: x.GetSize(), By: x.GetBy(), Ts: x.GetTs(), OutlastsErasure: x.GetOutlastsErasure(),
	}
}

// withoutTexts returns part of a signed set in the form that a row stores. Reader.addTexts is the inverse.
func withoutTexts(x *logpb.SignedSet) *logpb.SignedSet {
	stored := emptySet(x)
	stored.Replaced = x.GetReplaced()
	stored.Erased = x.GetErased()
	stored.Removed = x.GetRemoved()
	for _, record := range x.GetRecords() {
		stored.Records = append(stored.Records, withoutText(record))
	}
	return stored
}

// sendSignedSet sends the whole signed set of a conversation to regions that have just been sent its snapshot.
func (t *txn) sendSignedSet(c *conversation, to ...string) error {
	if !t.isEncrypted(c) {
		return nil
	}

	remaining, err := t.signedRecords(&logpb.SignedSet{Conv: c.id[:]})
	for len(remaining) > 0 && err == nil {
		x := &logpb.SignedSet{Conv: c.id[:]}
		for size := 0; len(remaining) > 0 && size < signedRowBytes; remaining = remaining[1:] {
			x.Records = append(x.Records, remaining[0])
			size = size + remaining[0].PageBytes()
		}
		err = cmp.Or(t.addTexts(x), t.addRow(&RecordChanged{x}, to...))
	}
	return err
}

// decodeSignedSet is the recordDecoder of signed sets. It returns the replacement and erasure times of a user's set, or
// one signed record.
func (r Reader) decodeSignedSet(key, value []byte) (ReplicatedRecord, error) {
	x := &logpb.SignedSet{}
	if key[0] == tableSignedSet {
		if err := x.UnmarshalVT(value); err != nil || x.GetUser() == "" {
			return nil, err
		}
		x.Digest = nil
		return x, nil
	}

	x.Records = []*logpb.SignedRecord{{}}
	if err := x.Records[0].UnmarshalVT(value); err != nil {
		return nil, err
	}
	if owner := key[2 : len(key)-sha256.Size]; key[1] == 'u' {
		x.User = string(owner[:len(owner)-1])
	} else {
		x.Conv = bytes.Clone(owner)
	}
	return x, r.addTexts(x)
}

// audienceOfSignedSet returns everyone for a user's signed set, and the members for a conversation's.
func audienceOfSignedSet(x *logpb.SignedSet) Audience {
	if conv, err := event.ConvFromBytes(x.GetConv()); err == nil {
		return Audience{Conv: conv}
	}
	return Audience{IsAll: true}
}

// signedSetKeys returns the keys of a signed set, and of the signed records that x adds or removes.
func signedSetKeys(x *logpb.SignedSet) [][]byte {
	keys := [][]byte{setKey(tableSignedSet, x)}
	for _, record := range x.GetRecords() {
		keys = append(keys, signedRecordKey(tableSignedRecord, x, record.GetHash()))
	}
	for _, hash := range x.GetRemoved() {
		keys = append(keys, signedRecordKey(tableSignedRecord, x, hash))
	}
	return keys
}
