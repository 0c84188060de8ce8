package state

import (
	"bytes"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// In the regions of newRecordRegions, both rooms have replicas in aa and bb, and only the second is pinned to them.
var sharedRoom, sharedPinnedRoom = event.EncryptedRoom("a0", "k", ""), event.EncryptedRoom("a0", "k", "ab")

// newRecordRegions also registers ann, whose home is aa and whose standby is cc.
func newRecordRegions(t tester, regions ...string) *testRegions {
	rs := newTestRegions(t, regions...)
	pinned := membership(sharedPinnedRoom, "a0", "a0", "b0")
	pinned.Zone = zones[pinnedRooms[0]]
	rs.at("aa").encryptedRoom("a0", "b0")
	rs.at("aa").do(&logpb.Command{CreatePinnedRoom: pinned})
	rs.at("aa").do(&logpb.Command{RegisterUser: &logpb.UserHome{User: "ann", Home: "aa", NextHome: "cc", Moves: 1}})
	rs.replicateAll(true)
	return rs
}

// recordExamples returns copies of records, each under the regions that must get it. Copies for different a and b,
// which are 1 to 3, conflict with each other.
func recordExamples(a, b int64) map[string][]ReplicatedRecord {
	name, hash, zone := fmt.Sprint("n", b), bytes.Repeat([]byte{byte(b)}, 32), zones[pinnedRooms[0]]
	signed := []*logpb.SignedRecord{{Text: name, Hash: logpb.HashRecord(name), Ts: 4 - a}}
	notices := func(conv event.Conv) *logpb.Notices { // only their cursors merge: the rest is the latest region's plan
		upto := []*logpb.Pos{{Origin: name + ".1", Seq: uint64(a)}}
		return &logpb.Notices{Put: []*logpb.Notice{{User: "ann", Conv: conv[:], Notified: upto}}}
	}
	report := func(conv event.Conv, zone *logpb.Zone) *logpb.Report {
		return &logpb.Report{
			Id: slices.Concat(conv[:], conv[:]), Conv: conv[:], Zone: zone,
			Message: event.ID{Origin: "aa.1", Seq: 1}.String(), Outcome: name, ResolvedAt: a,
		}
	}
	earlier, later := &logpb.Pos{Origin: "aa.1", Seq: uint64(10 + a)}, &logpb.Pos{Origin: "bb.1", Seq: uint64(10 + b)}
	return map[string][]ReplicatedRecord{
		"aa bb cc": {
			&logpb.UserHome{User: "mover", Home: name, Moves: uint32(a)},
			&logpb.Revocation{User: "revoked", Upto: a, Expires: (b - 1) * 5_000},
			&logpb.Binding{User: "bound", Issuer: testIssuer, Subject: hash, Claimed: a},
			&logpb.Login{User: "member", Fields: []*logpb.LoginField{{Name: FieldPassword, Data: hash, Stamp: a}}},
			&logpb.Profile{User: "shown", Name: name, Words: []string{name}, Picture: hash, Ts: a},
			&logpb.SignedSet{User: "signer", Records: signed, Erased: b - 1},
			&logpb.Retention{Days: uint32(b), Ts: a},
			&logpb.Bot{User: "maker:bot", Hash: hash, Removed: b == 2, Ts: a},
			&logpb.Account{User: "inactive", Deactivated: a, Reactivated: b},
			&logpb.AuditEntry{Time: 1, Id: "id", IsFinished: a == 1},
			report(sharedRoom, nil),
			&logpb.HomeExemption{User: "settled", IsExempt: b == 2, Ts: a},
			&logpb.Erasure{User: "erased", Ts: 1 + a/2, Regions: []string{"aa", "bb", "cc"}, Done: []string{"bb", "cc"}[b%2:]},
			&logpb.RegionRecord{Region: "dd", Generation: uint32(a), IsRemoved: b == 2},
			&logpb.RegionRecord{
				Region: "ee", Generation: uint32(a / 3), LostLogs: []string{"ee." + name},
				Drain: &logpb.Drain{IsDrained: b != 2, Ts: a, Since: b % 2, Reason: name},
			},
			&logpb.NodeList{Region: "dd", Ts: a, Nodes: []*logpb.ListedNode{{Name: "dd-1", Address: name}}},
		},
		"aa bb": {
			&logpb.SignedSet{Conv: sharedRoom[:], Records: signed},
			&logpb.SignedSet{Conv: sharedPinnedRoom[:], Records: signed},
			&logpb.Retention{Conv: sharedPinnedRoom[:], Zone: zone, Inherits: b == 1, Ts: a},
			report(sharedPinnedRoom, zone),
			&logpb.Duplicate{Conv: sharedRoom[:], Earlier: earlier, Later: later},
			&logpb.Duplicate{Conv: sharedPinnedRoom[:], Earlier: earlier, Later: later},
		},
		"aa cc": {&logpb.NotificationSettings{User: "ann", Favourites: hash[:16], Ts: a}, notices(sharedRoom)},
		"aa":    {notices(sharedPinnedRoom)},
	}
}

// mergeRecords merges records as if they were from the database, so that their rows are for all who need them.
func (s *testRegion) mergeRecords(records ...ReplicatedRecord) {
	for _, x := range records {
		batch := &logpb.ReplicationBatch{Database: true, Items: []*logpb.ReplicationItem{RecordItem(x)}}
		require.Nil(s.w.t, s.apply(&logpb.Entry{Replicated: batch})[0].Refusal, "%v", x)
	}
}

// copyOf returns what the region stores under the keys of a record.
func (s *testRegion) copyOf(x ReplicatedRecord) (parts []string) {
	for _, key := range kindOf(x).key.of(x) {
		require.NoError(s.w.t, s.lookUp(key, func(key, value []byte) error {
			part, err := kindOf(x).decode(s.Reader, key, value)
			if p, ok := part.(*logpb.Profile); ok { // version 3 stores no stamps
				part = profileOf(p.GetUser(), profileFields(p))
			}
			if part != nil {
				parts = append(parts, fmt.Sprint(part))
			}
			return err
		}))
	}
	return parts
}

// writeConcurrently lets the regions write conflicting copies of the examples, and returns them by audience.
func (rs *testRegions) writeConcurrently(t *rapid.T) map[string][]ReplicatedRecord {
	written, small := make(map[string][]ReplicatedRecord), rapid.Int64Range(1, 3)
	for _, s := range rs.sites {
		if s.version < Version || s.region != "aa" && rapid.Bool().Draw(t, "only reads") {
			continue
		}
		examples := recordExamples(small.Draw(t, "a"), small.Draw(t, "b"))
		for _, audience := range slices.Sorted(maps.Keys(examples)) {
			if !strings.Contains(audience, s.region) {
				continue
			}
			written[audience] = append(written[audience], examples[audience]...)
			for _, x := range examples[audience] {
				if notices, ok := x.(*logpb.Notices); ok { // merged ones aren't passed on
					s.do(&logpb.Command{Notices: notices})
				} else {
					s.mergeRecords(x)
				}
			}
		}
	}
	return written
}

// exchange brings all regions up to date, by a path that it draws.
func (rs *testRegions) exchange(t *rapid.T) {
	path := rapid.SampledFrom([]string{"live rows", "stored rows", "reconciliation"}).Draw(t, "path")
	for _, s := range rs.sites {
		if path == "reconciliation" { // which skips all rows from before the bootstrap
			s.origin = s.region + ".2"
			s.apply(&logpb.Entry{Bootstrap: &logpb.Bootstrap{Origin: s.origin, Shards: 1}})
		}
	}
	rs.replicateAll(path == "live rows")
}

// restoreFrom merges the records that the database has after it has read another log's rows, or copied its state.
func (s *testRegion) restoreFrom(from *testRegion, isCopy bool) {
	records, _, err := from.AllDatabaseCopies(nil)
	require.NoError(s.w.t, err)
	if !isCopy {
		records = nil
		for _, row := range from.live {
			for _, source := range CopySources(row) {
				found, err := from.DatabaseCopies(source)
				require.NoError(s.w.t, err)
				records = append(records, found...)
			}
		}
	}
	for _, prefix := range slices.Concat(CopyPrefixes(Version)) {
		for _, r := range records {
			if r.Item != nil && bytes.HasPrefix(r.Key, prefix) {
				_, x := carriedBy(r.Item.GetEnvelope(), Version)
				s.mergeRecords(x)
			}
		}
	}
}

// Regions merge each other's results, in whatever grouping the links cause. They end up like a region that merges all
// copies itself, in any order and twice.
func TestRecordsConvergeInTheirAudienceAndNowhereElse(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rs, alone, recovered := newRecordRegions(t, regions...), newRecordRegions(t, "aa"), newRecordRegions(t, "aa")
		defer func() { rs.close(); alone.close(); recovered.close() }()
		aa, cc, model := rs.at("aa"), rs.at("cc"), alone.at("aa")
		cc.version = rapid.SampledFrom([]uint32{Version, 3, 2}).Draw(t, "version of cc")
		cc.meta.Version = cc.version
		written := rs.writeConcurrently(t)
		rs.exchange(t)
		for _, x := range written["aa bb cc"] {
			require.Equal(t, kindOf(x).since > cc.version, cc.copyOf(x) == nil, "%T before the upgrade", x)
		}
		if cc.version < Version {
			cc.version = Version
			cc.do(&logpb.Command{Upgrade: true})
			rs.replicateAll(true)
		}
		recovered.at("aa").restoreFrom(aa, rapid.Bool().Draw(t, "database is a copy"))
		for _, audience := range slices.Sorted(maps.Keys(written)) {
			copies := written[audience]
			model.mergeRecords(rapid.Permutation(slices.Concat(copies, copies)).Draw(t, "order")...)
			for _, x := range copies {
				want := map[bool][]string{true: model.copyOf(x)}
				require.NotEmpty(t, want[true], "%T", x)
				for _, s := range rs.sites {
					require.Equal(t, want[strings.Contains(audience, s.region)], s.copyOf(x), "%T in %s", x, s.region)
				}
				require.Equal(t, want[kindOf(x).restore.step != 0], recovered.at("aa").copyOf(x), "restored %T", x)
			}
		}
		require.False(t, bytes.Contains(slices.Concat(cc.log...), sharedPinnedRoom[:]), "cc got data of a pinned room")
	})
}

func TestEveryKindSetsAllFields(t *testing.T) {
	for i, k := range recordKinds {
		v := reflect.ValueOf(k)
		for f := range v.NumField() {
			require.False(t, v.Field(f).IsZero(), "recordKinds[%d] lacks %s", i, v.Type().Field(f).Name)
		}
	}
}

func TestEveryCarriedFieldHasAKindAndAnExample(t *testing.T) {
	examples := slices.Concat(slices.Collect(maps.Values(recordExamples(1, 1)))...)
	fields, kinds := (&logpb.Envelope{}).ProtoReflect().Descriptor().Fields(), 1 // with homes
	for i := range fields.Len() {
		f, u := fields.Get(i), &logpb.Envelope{}
		if f.Message() == nil {
			continue
		}
		kinds++
		u.ProtoReflect().Mutable(f)
		k, _ := carriedBy(u, Version)
		require.NotSame(t, homeCarrier, k.carrier, "Envelope.%s: want an entry in recordKinds", f.Name())
		require.True(t, slices.ContainsFunc(examples, k.carrier.accepts), "%s: want one in recordExamples", f.Name())
		require.NotEqual(t, k.restore.step == 0, k.restore.whyNot == "", "%s: want a restore step or a reason", f.Name())
		hasRoom := f.Message().Fields().ByName("conv") != nil || f.Message().Fields().ByName("zone") != nil
		require.False(t, hasRoom && k.zone == neverPinned, "%s names a room: want a zone rule", f.Name())
	}
	require.Len(t, recordKinds, kinds)
}

func TestHomesAndEnvelopesShareOnlyTheirFirstTwoFields(t *testing.T) {
	ofHome := (&logpb.UserHome{}).ProtoReflect().Descriptor().Fields()
	ofEnvelope := (&logpb.Envelope{}).ProtoReflect().Descriptor().Fields()
	var shared []string
	for i := range ofHome.Len() {
		if f := ofEnvelope.ByNumber(ofHome.Get(i).Number()); f != nil {
			shared = append(shared, string(f.Name()))
		}
	}
	require.Equal(t, []string{"user", "home"}, shared)
}

// Released binaries read each envelope as a UserHome, and so do entries that are older than its kind.
func TestEnvelopeKeepsItsBytesWhenReadAsAHome(t *testing.T) {
	home := &logpb.UserHome{User: "ann", Home: "aa", NextHome: "bb", Moves: 3}
	for encoded, record := range map[string]ReplicatedRecord{
		"\x0a\x03ann\x12\x02aa\x1a\x02bb\x20\x03":              home,
		"\x0a\x09_profiles\x12\x04none\xe2\x17\x05\x0a\x03ann": &logpb.Profile{User: "ann"},
	} {
		_, asHome := carriedBy(RecordItem(record).GetEnvelope(), versionFirst)
		require.IsType(t, home, asHome)
		forwarded := RecordItem(asHome).GetEnvelope()
		data, err := forwarded.MarshalVT()
		require.NoError(t, err)
		require.Equal(t, encoded, string(data))
		_, got := carriedBy(forwarded, Version)
		require.EqualExportedValues(t, record, got)
	}
}
