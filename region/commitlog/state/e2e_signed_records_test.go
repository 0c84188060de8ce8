package state

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// upload returns the command that adds records to a conversation's set or, if conv is nil, to the user's. Those that
// begin with "root" outlast an erasure.
func upload(user string, conv []byte, texts ...string) *logpb.Command {
	m := &logpb.AddRecords{User: user, Conv: conv}
	for _, text := range texts {
		m.Records = append(m.Records, &logpb.SignedRecord{Text: text, OutlastsErasure: strings.HasPrefix(text, "root")})
	}
	return &logpb.Command{AddRecords: m}
}

// largest returns n records of the largest size.
func largest(n int) (texts []string) {
	for i := range n {
		texts = append(texts, fmt.Sprintf("%0*d", event.MaxRecord, i))
	}
	return texts
}

// requireSet checks that regions have the same digest of a set, and these records.
func requireSet(t *testing.T, of *logpb.SignedSet, want []string, in ...*testRegion) {
	t.Helper()
	var digests []string
	for _, s := range in {
		x, err := s.signedSet(of)
		require.NoError(t, err)
		x.Records, err = s.signedRecords(of)
		require.NoError(t, err)
		require.NoError(t, s.addTexts(x))
		var texts []string
		for _, record := range x.GetRecords() {
			texts = append(texts, record.GetText())
		}
		require.ElementsMatch(t, want, texts, "in %s", s.region)
		require.Equal(t, len(want) == 0, len(x.GetDigest()) == 0, "in %s", s.region)
		digests = append(digests, string(x.GetDigest()))
	}
	require.Len(t, slices.Compact(digests), 1)
}

func TestRecordsOfARoomReachExactlyItsReplicas(t *testing.T) {
	aa, bb, cc := newRoomRegions(t)
	room := aa.encryptedRoom("a0", "b0")
	set := &logpb.SignedSet{Conv: room[:]}
	aa.do(upload("a0", room[:], "signed-1"))
	aa.w.replicateAll(false)
	requireSet(t, set, nil, cc)
	require.Equal(t, coded.NotFound, aa.try(upload("a1", room[:], "stranger")))

	bb.do(upload("b0", room[:], "signed-2")) // bb doesn't know of the replica in cc, and cc can't reach bb
	aa.add(room, "a0", "c0")
	aa.pull(bb, 100, false)
	cc.pull(aa, 100, false)
	requireSet(t, set, []string{"signed-1", "signed-2"}, aa, bb, cc)

	aa.remove(room, "a0", "c0")
	aa.w.replicateAll(false)
	aa.do(upload("a0", room[:], "signed-3"))
	aa.w.replicateAll(false)
	require.False(t, cc.stores("signed-3"))
	aa.w.move("b0", "bb", "cc")
	requireSet(t, set, []string{"signed-1", "signed-2", "signed-3"}, aa, cc)

	cc.lose(0)
	aa.w.replicateAll(false)
	requireSet(t, set, []string{"signed-1", "signed-2", "signed-3"}, aa, cc)

	cc.do(upload("b0", room[:], "signed-4"))
	aa.do(configure(room, "a0", event.SettingDeleted))
	aa.finalizeDeletions()
	aa.w.replicateAll(false)
	requireSet(t, set, nil, aa, bb, cc)
	aa.w.requireNowhere("signed-")
}

func TestRecordsOfAPinnedRoomStayInItsZone(t *testing.T) {
	aa, bb, cc := newRoomRegions(t)
	room := event.EncryptedRoom("a0", "k", "ab")
	create := membership(room, "a0", "a0", "b0")
	create.Zone = &logpb.Zone{Name: "ab", Regions: []string{"aa", "bb"}}
	aa.do(&logpb.Command{CreatePinnedRoom: create})
	aa.do(upload("a0", room[:], "signed"))
	aa.w.move("b0", "bb", "cc")
	cc.lose(0)
	aa.w.replicateAll(false)
	requireSet(t, &logpb.SignedSet{Conv: room[:]}, []string{"signed"}, aa, bb)
	require.False(t, cc.stores("signed"))
}

func TestMemberCannotCrowdOutTheRecordsOfOthers(t *testing.T) {
	aa, _, _ := newRoomRegions(t)
	room := aa.encryptedRoom("a0", "a1", "a1:bot")
	full := largest(conversationQuota.bytes / event.MaxRecord)
	aa.do(upload("a1", room[:], full...))
	require.Equal(t, coded.TooLarge, aa.try(upload("a1", room[:], "more")))
	require.Equal(t, coded.TooLarge, aa.try(upload("a1:bot", room[:], "more")))
	aa.do(upload("a1", room[:], full[0]))
	aa.do(upload("a0", room[:], "removal"))
}

func TestFullSetIsReplacedAtVersion4InAllRegions(t *testing.T) {
	aa, bb, cc := newRoomRegions(t)
	aa.version, aa.meta.Version = 4, 4
	set := &logpb.SignedSet{User: "a0"}
	replace := func(texts ...string) {
		command := upload("a0", nil, texts...)
		command.AddRecords.Replace = true
		aa.do(command)
	}
	aa.do(upload("a0", nil, "root", "junk"))
	replace("fits")
	aa.w.replicateAll(false)
	requireSet(t, set, []string{"root", "junk", "fits"}, aa, bb, cc)
	stale, _, err := cc.Reconcile("bb", nil)
	require.NoError(t, err)

	large := largest(userQuota.bytes / event.MaxRecord)
	aa.do(upload("a0", nil, large[1:]...))
	require.Equal(t, coded.TooLarge, aa.try(upload("a0", nil, large[0])))
	replace("root", large[0])
	aa.w.replicateAll(false)
	bb.apply(&logpb.Entry{Replicated: &logpb.ReplicationBatch{Database: true, Items: stale}})
	requireSet(t, set, []string{"root", large[0]}, aa, bb, cc)
}

func TestErasureKeepsOnlyWhatOthersNeedToVerifyRooms(t *testing.T) {
	aa, bb, cc := newRoomRegions(t)
	room, set := aa.encryptedRoom("a0", "b0"), &logpb.SignedSet{User: "a0"}
	aa.do(upload("a0", room[:], "creation"))
	aa.do(upload("a0", nil, "root", "device-name"))
	bb.do(upload("a0", nil, "device-on-standby"))
	aa.w.replicateAll(false)
	requireSet(t, set, []string{"root", "device-name", "device-on-standby"}, aa, bb, cc)
	cc.save()

	require.True(t, bb.recordsDeletion(func() { bb.do(&logpb.Command{EraseRecords: "a0"}) }))
	aa.w.replicateAll(false)
	cc.lose(0) // its backup has the erased records
	aa.w.replicateAll(false)
	requireSet(t, set, []string{"root"}, aa, bb, cc)
	requireSet(t, &logpb.SignedSet{Conv: room[:]}, []string{"creation"}, aa, bb)
	aa.w.requireNowhere("device-")

	aa.do(upload("a0", nil, "after-reactivation"))
	aa.w.replicateAll(false)
	requireSet(t, set, []string{"root", "after-reactivation"}, aa, bb, cc)
}

func TestRecordsThatAnErasureDoesNotKeepNeverReturn(t *testing.T) {
	aa, bb, cc := newRoomRegions(t)
	bb.version, bb.meta.Version = 4, 4
	aa.do(upload("a0", nil, "root-early"))
	aa.w.tick()
	aa.do(upload("a0", nil, "root-junk"))
	aa.w.tick()
	aa.do(upload("a0", nil, "root-late"))
	aa.do(&logpb.Command{EraseRecords: "a0"})
	aa.do(upload("a0", nil, "after-reactivation"))
	aa.w.replicateAll(false)
	cc.save()

	keep := &logpb.Command{KeepRecords: &logpb.SignedSet{User: "a0", Records: []*logpb.SignedRecord{
		{Hash: logpb.HashRecord("root-early")}, {Hash: logpb.HashRecord("root-late")},
	}}}
	require.True(t, aa.recordsDeletion(func() { aa.do(keep) }))
	cc.do(keep)
	aa.w.replicateAll(false)
	cc.lose(0) // its backup has the junk
	aa.w.replicateAll(false)
	requireSet(t, &logpb.SignedSet{User: "a0"}, []string{"root-early", "root-late", "after-reactivation"}, aa, bb, cc)
	aa.w.requireNowhere("root-junk")
}
