package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// unread returns a1's counts within a limit.
func (r *agedRoom) unread(limit *countLimit) *Unread {
	v, err := r.viewFor(r.conv, "a1", limit)
	require.NoError(r.t, err)
	return v.Unread
}

func TestUnreadAheadFollowTheLatestEditAsActivityDoes(t *testing.T) {
	for name, x := range map[string]struct {
		isInThread bool
		later      int
	}{
		"in the room":          {},
		"behind many messages": {later: maxCounted + 1},
		"in a thread":          {isInThread: true},
		"behind many replies":  {isInThread: true, later: maxCounted + 1},
	} {
		t.Run(name, func(t *testing.T) {
			r := newAgedRoom(t, Version)
			defer r.w.close()
			r.mark(r.conv, "a1", event.Cursor{event.Pos(r.mention)})

			plain := event.Event{Kind: event.KindMessage, Text: "text", InThread: x.isInThread}
			if x.isInThread {
				plain.Ref = r.mention
			}
			named := plain
			named.Mentions = []string{"a1"}
			ids := r.write(1, named, plain)
			r.write(x.later, plain)

			edit := func(id event.ID, users ...string) []event.ID {
				return r.write(1, event.Event{Kind: event.KindEdit, Ref: id, Text: "edited", Mentions: users})
			}
			expect := func(n int) {
				t.Helper()
				require.Len(t, r.activity(&logpb.ActivityQuery{User: "a1", Kind: activityMention, Unread: true}), n)

				want := &EditedMentions{Mentions: n}
				if x.isInThread {
					want.MentionsInThreads = n
					c, err := r.Reader.conversation(r.conv)
					require.NoError(t, err)
					th, err := r.findThread(r.conv, r.mention)
					require.NoError(t, err)
					v, err := r.threadFor(c, th, "a1")
					require.NoError(t, err)
					require.EqualValues(t, n, v.GetMentions())
				}
				if n == 1 {
					want = nil
				}

				unread := r.unread(newCountLimit())
				require.Equal(t, 1, unread.Mentions)
				require.Equal(t, want, unread.Edited)
			}

			edit(r.mention, "a1") // it stays read
			expect(1)
			edit(ids[0], "a2")
			expect(0)
			edit(ids[0], "a1")
			edit(ids[1], "a1")
			edit(ids[1], "a1", event.MentionRoom)
			expect(2)
			last := edit(ids[1])
			expect(1)
			r.deleteAll(last)
			expect(2)
			r.deleteAll(ids[1:])
			expect(1)
		})
	}
}

func TestLongThreadLeavesTheCountOfTheRoomComplete(t *testing.T) {
	r := newAgedRoom(t, Version)
	defer r.w.close()
	roomPasts["replies"](r, maxCounted+1)

	want := &Unread{Messages: maxCounted + 1, Mentions: 1, InThreads: maxCounted, More: true, MoreOnlyInThreads: true}
	require.Equal(t, want, r.unread(newCountLimit()))
	require.Equal(t, &Unread{Messages: 1, Mentions: 1, More: true}, r.unread(&countLimit{events: 9, bytes: 1}))
	require.Equal(t, &Unread{More: true}, r.unread(&countLimit{}))

	r.mark(r.conv, "a1", event.Cursor{event.Pos(r.mention)})
	require.True(t, r.unread(newCountLimit()).MoreOnlyInThreads)
	require.True(t, r.unread(&countLimit{}).MoreOnlyInThreads, "other rooms have spent the limit")

	r.write(maxCounted+1, event.Event{Kind: event.KindMessage, Text: "text"})
	require.False(t, r.unread(newCountLimit()).MoreOnlyInThreads)
}

func TestMentionThatIsReadInActivityLeavesTheBadge(t *testing.T) {
	for name, x := range map[string]struct {
		isReply, isAddedByEdit bool
		later                  int
	}{
		"a message":            {},
		"a reply in the room":  {isReply: true},
		"added by an edit":     {isAddedByEdit: true},
		"behind many messages": {later: maxCounted + 1},
	} {
		t.Run(name, func(t *testing.T) {
			r := newAgedRoom(t, Version)
			defer r.w.close()

			plain := event.Event{Kind: event.KindMessage, Text: "text"}
			named := event.Event{Kind: event.KindMessage, Text: "text", Mentions: []string{"a1"}}
			if x.isReply {
				named.Ref = r.write(1, plain)[0]
			}
			if x.isAddedByEdit {
				named.Kind = event.KindEdit
				named.Ref = r.write(1, plain)[0]
			}
			id := r.write(1, named)[0]
			if x.isAddedByEdit {
				id = named.Ref
			}
			r.write(1+x.later, plain)
			before := r.unread(newCountLimit())

			r.append(markThread(r.conv, "a1", id, nil, id))
			require.Len(t, r.activity(&logpb.ActivityQuery{User: "a1", Kind: activityMention, Unread: true}), 1)

			unread := r.unread(newCountLimit())
			require.Equal(t, 1, unread.Mentions, "the room's first mention stays unread")
			require.Nil(t, unread.Edited)
			require.Equal(t, []event.ID{id}, unread.ReadAhead)
			require.Equal(t, before.Messages, unread.Messages)
		})
	}
}

func TestMentionOfActiveMembersIsListedOnceItIsReadAhead(t *testing.T) {
	r := newAgedRoom(t, Version)
	defer r.w.close()

	ids := r.write(2, event.Event{Kind: event.KindMessage, Text: "@here", Mentions: []string{event.MentionActive}})
	r.append(markThread(r.conv, "a1", ids[1], nil, ids[1]))
	require.Equal(t, &Unread{Messages: 3, Mentions: 1, ReadAhead: ids[1:]}, r.unread(newCountLimit()))
}

func TestDirectMessageThatIsReadAheadLeavesTheCount(t *testing.T) {
	r := newAgedRoom(t, Version)
	defer r.w.close()

	r.conv = event.Direct("a0", "a1")
	create := membership(r.conv, "a0", "a0", "a1")
	create.Kind = event.ConvDM
	r.do(&logpb.Command{CreateConversation: create})

	ids := r.write(3, event.Event{Kind: event.KindMessage, Text: "text", Mentions: []string{"a1"}})
	r.append(markThread(r.conv, "a1", ids[1], nil, ids[1]))
	require.Equal(t, &Unread{Messages: 2, Mentions: 2, ReadAhead: ids[1:2]}, r.unread(newCountLimit()))
}
