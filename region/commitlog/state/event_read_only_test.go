package state

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

func posting(conv event.Conv, from, key string, e event.Event) *logpb.Command {
	e.Conv, e.From, e.Key = conv, from, key
	return &logpb.Command{PostEvent: logpb.FromEvent(&e)}
}

// beforeAndAfterReadOnlyLimits runs a test at both versions. limited is the result of an event beyond the limits.
func beforeAndAfterReadOnlyLimits(t *testing.T, name string, test func(t *testing.T, s *testRegion, limited coded.Code)) {
	for version, limited := range map[uint32]coded.Code{versionReadOnlySenders - 1: "", versionReadOnlySenders: coded.Forbidden} {
		t.Run(fmt.Sprint(name, " at version ", version), func(t *testing.T) {
			s := &testRegion{w: newTestRegions(t), region: "aa", origin: "aa.1", version: version, fs: vfs.NewCrashableMem()}
			s.open("state")
			defer func() { require.NoError(t, s.Close()) }()
			s.apply(&logpb.Entry{Bootstrap: &logpb.Bootstrap{Origin: s.origin, Shards: 1}})
			test(t, s, limited)
		})
	}
}

func TestReadOnlyMemberDeletesOnceAndWithoutContent(t *testing.T) {
	for _, cause := range []string{event.SettingArchived, event.SettingAnnouncement, BlockUser} {
		beforeAndAfterReadOnlyLimits(t, cause, func(t *testing.T, s *testRegion, limited coded.Code) {
			conv := s.room("a0", "a1")
			restriction := configure(conv, "a0", cause)
			if cause == BlockUser {
				conv = s.directWith("a0", "a1")
				restriction = &logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: conv[:], By: "a1", Kind: cause}}
			}
			own := s.say(conv, "a1", "own")
			withText := s.refer(conv, "a1", event.KindDelete, "with text", s.say(conv, "a1", "other"))
			s.do(restriction)
			deletion := func(key string, e event.Event) *logpb.Command {
				e.Kind = event.KindDelete
				return posting(conv, "a1", key, e)
			}

			require.Equal(t, limited, s.try(deletion("text", event.Event{Ref: own, Text: "hi"})))
			require.Equal(t, limited, s.try(deletion("data", event.Event{Ref: own, Data: []byte("hi")})))
			require.Equal(t, limited, s.try(deletion("mentions", event.Event{Ref: own, Mentions: []string{"hi"}})))

			first := s.do(deletion("first", event.Event{Ref: own}))
			require.Equal(t, first, s.do(deletion("first", event.Event{Ref: own})), "a retry succeeds")
			require.Equal(t, limited, s.try(deletion("second", event.Event{Ref: own})))
			require.Equal(t, limited, s.try(deletion("chain", event.Event{Ref: first})))

			require.Empty(t, s.try(deletion("cleanup", event.Event{Ref: withText})), "all text can be deleted")
			require.Equal(t, limited, s.try(deletion("second cleanup", event.Event{Ref: withText})))
		})
	}
}

func TestReadOnlyOwnerDeletesOnceBelowTheHistoryStart(t *testing.T) {
	aa, bb, _ := newRoomRegions(t)
	room := aa.room("a0")
	deletion := event.Event{Kind: event.KindDelete, Ref: aa.say(room, "a0", "early")}
	aa.do(&logpb.Command{AddMembers: membership(room, "a0", "b0")})
	aa.do(configure(room, "a0", event.SettingArchived))
	aa.remove(room, "a0", "a0")
	bb.pull(aa, 100, true) // without a backfill
	target, err := bb.Event(room, deletion.Ref)
	require.NoError(t, err)
	require.Nil(t, target)

	require.Empty(t, bb.try(posting(room, "b0", "first", deletion)))
	require.Equal(t, coded.Forbidden, bb.try(posting(room, "b0", "second", deletion)))
}

func TestReadOnlyMemberReactsOnlyWithAShortText(t *testing.T) {
	beforeAndAfterReadOnlyLimits(t, "reactions", func(t *testing.T, s *testRegion, limited coded.Code) {
		plain, encrypted := s.room("a0", "a1", "a0:feed"), s.encryptedRoom("a0", "a1")
		news := make(map[event.Conv]event.ID)
		for _, room := range []event.Conv{plain, encrypted} {
			s.do(configure(room, "a0", event.SettingAnnouncement))
			news[room] = s.do(encryptedMessage(room, "a0", "news"))
		}

		longest := strings.Repeat("👍", 16)
		ciphertext := []byte(event.CiphertextPrefix + strings.Repeat("x", 10_000))
		for i, c := range []struct {
			room     event.Conv
			from     string
			reaction event.Event
			want     coded.Code
		}{
			{plain, "a1", event.Event{Text: longest}, ""},
			{plain, "a1", event.Event{Text: longest + "!"}, limited},
			{plain, "a1", event.Event{Text: "👍", Data: ciphertext}, limited},
			{plain, "a1", event.Event{Text: "👍", Mentions: []string{"call", "me"}}, limited},
			{plain, "a0", event.Event{Text: longest + "!"}, ""},
			{plain, "a0:feed", event.Event{Text: longest + "!"}, ""},
			{encrypted, "a1", event.Event{Data: ciphertext}, ""},
			{encrypted, "a1", event.Event{Data: ciphertext, Mentions: []string{"call", "me"}}, limited},
		} {
			c.reaction.Kind, c.reaction.Ref = event.KindReaction, news[c.room]
			require.Equal(t, c.want, s.try(posting(c.room, c.from, fmt.Sprint(i), c.reaction)), "case %d", i)
		}
	})
}

func TestReadOnlyLimitsSpareReplicatedEvents(t *testing.T) {
	aa, bb, _ := newRoomRegions(t)
	room := aa.room("a0", "b0")
	news := aa.say(room, "a0", "news")
	aa.w.replicateAll(true)

	aa.do(configure(room, "a0", event.SettingAnnouncement))
	own, text := bb.say(room, "b0", "own"), strings.Repeat("x", 100)
	ids := []event.ID{
		bb.do(posting(room, "b0", "reaction", event.Event{Kind: event.KindReaction, Ref: news, Text: text})),
		bb.do(posting(room, "b0", "first", event.Event{Kind: event.KindDelete, Ref: own, Text: text})),
		bb.do(posting(room, "b0", "second", event.Event{Kind: event.KindDelete, Ref: own, Text: text})),
	}
	aa.w.replicateAll(true)

	for _, id := range ids {
		e, err := aa.Event(room, id)
		require.NoError(t, err)
		require.Equal(t, text, e.Text)
	}
}
