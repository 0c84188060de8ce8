package state

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

func (s *testRegion) encryptedRoom(users ...string) event.Conv {
	id := event.EncryptedRoom(users[0], "k", "")
	s.do(&logpb.Command{CreateConversation: membership(id, users[0], users...)})
	return id
}

func encryptedMessage(conv event.Conv, from, key string) *logpb.Command {
	return &logpb.Command{PostEvent: &logpb.Event{
		Conv: conv[:], From: from, Key: key, Kind: event.KindMessage, Data: []byte(event.CiphertextPrefix),
	}}
}

func directCreation(conv event.Conv, users ...string) *logpb.Command {
	m := membership(conv, users[0], users...)
	m.Kind, m.Name = event.ConvDM, ""
	return &logpb.Command{CreateConversation: m}
}

func TestEncryptedRoomAdmitsAHundredMembers(t *testing.T) {
	aa, _, _ := newRoomRegions(t)
	var users []string
	for i := range event.MaxEncryptedMembers + 1 {
		users = append(users, fmt.Sprint("a", i))
	}
	room := event.EncryptedRoom("a0", "k", "")
	require.Equal(t, coded.TooLarge, aa.try(&logpb.Command{CreateConversation: membership(room, "a0", users...)}))
	aa.encryptedRoom(users[:event.MaxEncryptedMembers]...)
	invitation := &logpb.Invitation{Conv: room[:], Secret: "s", By: "a0", Uses: 5, Expires: aa.clock + 1000}
	aa.do(&logpb.Command{Invitation: &logpb.InvitationChange{Invitation: invitation}})
	add := membership(room, "a0", "b0")
	join := &logpb.Command{Joins: &logpb.Joins{Conv: room[:], Secret: "s", Members: add.GetMembers()}}
	require.Equal(t, coded.TooLarge, aa.try(&logpb.Command{AddMembers: add}))
	require.Equal(t, coded.TooLarge, aa.try(join))
	aa.remove(room, "a0", "a1")
	aa.do(join)

	for setting, want := range map[string]coded.Code{event.SettingPublic: coded.Forbidden, event.SettingDefault: coded.Conflict} {
		change := &logpb.ConversationChange{Conv: room[:], Settings: []string{setting}}
		require.Equal(t, want, aa.try(&logpb.Command{AdministerRoom: change}))
	}
}

func TestBlockHoldsInAConversationCreatedAcrossAPartition(t *testing.T) {
	aa, bb, _ := newRoomRegions(t)
	plain, encrypted := aa.direct().DirectPair()
	aa.changeDirect(BlockUser)
	bb.do(directCreation(encrypted, "b0", "a0"))
	bb.do(encryptedMessage(encrypted, "b0", "before"))
	aa.w.replicateAll(false)
	for _, s := range []*testRegion{aa, bb} {
		v, err := s.View(encrypted, "a0")
		require.NoError(t, err)
		require.True(t, v.HasBlocked)
	}
	require.Equal(t, coded.Forbidden, bb.try(encryptedMessage(encrypted, "b0", "blocked")))

	aa.later(&logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: encrypted[:], By: "a0", Kind: UnblockUser}})
	aa.w.replicateAll(false)
	bb.do(encryptedMessage(encrypted, "b0", "after"))
	bb.say(plain, "b0", "after")
}

func TestBlockedUserCannotStartTheOtherConversation(t *testing.T) {
	aa, bb, _ := newRoomRegions(t)
	_, encrypted := aa.direct().DirectPair()
	aa.changeDirect(BlockUser)
	aa.w.replicateAll(false)
	require.Equal(t, coded.Forbidden, bb.try(directCreation(encrypted, "b0", "a0")))
}

func TestBothUsersCreateTheEncryptedConversationDuringAPartition(t *testing.T) {
	aa, bb, _ := newRoomRegions(t)
	conv := event.EncryptedDirect("a0", "b0")
	aa.do(directCreation(conv, "a0", "b0"))
	bb.do(directCreation(conv, "b0", "a0"))
	for user, s := range map[string]*testRegion{"a0": aa, "b0": bb} {
		s.do(upload(user, conv[:], "of-"+user))
		s.do(encryptedMessage(conv, user, "hello"))
	}
	aa.w.replicateAll(false)
	requireSet(t, &logpb.SignedSet{Conv: conv[:]}, []string{"of-a0", "of-b0"}, aa, bb)
	aa.requireKept(conv, "hello", "hello")
	bb.requireKept(conv, "hello", "hello")
}

func TestReportedTextOutlastsOnlyDeletions(t *testing.T) {
	for name, end := range map[string]func(aa, bb *testRegion, room event.Conv, id event.ID){
		"deleted": func(aa, _ *testRegion, room event.Conv, id event.ID) {
			aa.apply(&logpb.Entry{Commands: []*logpb.Command{deletion(room, id)}})
		},
		"closed": func(aa, _ *testRegion, room event.Conv, id event.ID) { aa.do(dismiss(room, id)) },
		"room deleted": func(aa, _ *testRegion, room event.Conv, _ event.ID) {
			aa.do(configure(room, "a0", event.SettingDeleted))
			aa.finalizeDeletions()
		},
		"author erased": func(_, bb *testRegion, _ event.Conv, _ event.ID) {
			bb.do(&logpb.Command{EraseReportedTexts: "a0"})
		},
		"reporter erased": func(_, bb *testRegion, room event.Conv, _ event.ID) {
			bb.do(&logpb.Command{EraseEvents: &logpb.EraseEvents{Conv: room[:], User: "b0"}})
		},
		"expired": func(_, bb *testRegion, _ event.Conv, _ event.ID) {
			bb.keep(nil, 1)
			bb.wait((48 * time.Hour).Milliseconds())
		},
	} {
		t.Run(name, func(t *testing.T) {
			rs := newRetentionRegions(t, "aa", "bb")
			aa, bb := rs.at("aa"), rs.at("bb")
			room := aa.encryptedRoom("a0")
			id := aa.do(encryptedMessage(room, "a0", "k"))
			aa.add(room, "a0", "b0") // the message is below the history start in bb
			rs.replicateAll(false)
			report := reportOf(room, "b0", id)
			report.ReportMessage.Text, report.ReportMessage.Sent = "decrypted", aa.clock
			report.ReportMessage.Author = "a0"
			bb.do(report)
			rs.replicateAll(false)
			require.Equal(t, []bool{false, true}, []bool{aa.stores("decrypted"), bb.stores("decrypted")})

			end(aa, bb, room, id)
			rs.replicateAll(false)
			if strings.HasSuffix(name, "deleted") {
				require.True(t, bb.stores("decrypted"))
				bb.keep(nil, 1)
				bb.wait((48 * time.Hour).Milliseconds())
			}
			rs.requireNowhere("decrypted")
		})
	}
}

func TestErasureFindsTheTextThatAReporterDecryptedInADeletedRoom(t *testing.T) {
	for version, isKept := range map[uint32]bool{versionErasedReporters - 1: true, versionErasedReporters: false} {
		aa := newRetentionRegions(t, "aa").at("aa")
		aa.version = version
		room := aa.encryptedRoom("a0", "a1")
		report := reportOf(room, "a1", aa.do(encryptedMessage(room, "a0", "k")))
		report.ReportMessage.Text, report.ReportMessage.Sent = "decrypted", aa.clock
		aa.do(report)
		aa.do(configure(room, "a0", event.SettingDeleted))
		aa.finalizeDeletions()

		aa.do(&logpb.Command{EraseReportedTexts: "a1"})
		require.Equal(t, isKept, aa.stores("decrypted"), "version %d", version)
	}
}
