package archive

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

func TestCallsAreDescribedInWords(t *testing.T) {
	t.Parallel()
	l := linesOf([]Event{{From: "ann", Kind: event.KindCallEnded, Text: "video 125"}})[0]
	require.Equal(t, "ended a video call after 2:05", l.Action)
	require.Empty(t, l.Text)
}

func TestPagesLeaveOutConfirmations(t *testing.T) {
	t.Parallel()
	lines := linesOf([]Event{
		{ID: "a/1", From: "ann", Kind: event.KindSetting, Text: "confirmed member bob"},
		{ID: "a/2", From: "ann", Kind: event.KindSetting, Text: event.SettingPublic},
		{ID: "a/3", From: "ann", Kind: event.KindMessage, Text: "confirmed member bob"},
	})
	require.Len(t, lines, 2)
	require.Equal(t, "a/2", lines[0].ID)
}

func TestAPageReadsLikeItsConversation(t *testing.T) {
	t.Parallel()
	latest := "Tuesday"
	lines := linesOf([]Event{
		{ID: "a/1", From: "ann", Kind: event.KindMessage, Text: "Monday", LatestText: &latest},
		{ID: "a/2", From: "ann", Kind: event.KindEdit, Text: "Sunday", Ref: "a/1"},
		{ID: "a/3", From: "ann:ci", Kind: event.KindMessage, Text: `deploy\_job \*failed\*`},
		{ID: "a/4", From: "bob", Kind: event.KindMessage, Text: `C:\*`, Ref: "a/1", Thread: "a/1", InThread: true},
		{ID: "a/5", From: "bob", Kind: event.KindMessage, Text: "late", Ref: "b/1", Thread: "b/1", InThread: true},
	})
	var texts []string
	for _, l := range lines {
		texts = append(texts, l.Text)
	}
	require.Equal(t, []string{"Tuesday", `C:\*`, "deploy_job *failed*", "late"}, texts)

	var html strings.Builder
	require.NoError(t, templates.ExecuteTemplate(&html, "page", page{Lines: lines}))
	for _, want := range []string{"· edited", `class="nested"`, "In this thread", "In the thread of an earlier"} {
		require.Equal(t, 1, strings.Count(html.String(), want), want)
	}
	require.NotContains(t, html.String(), "Reply to")
}

func TestARunOfImportedMessagesIsLabeledOnce(t *testing.T) {
	t.Parallel()
	lines := linesOf([]Event{
		{ID: "a/1", From: "ann", Kind: event.KindMessage, Text: "one", Imported: true},
		{ID: "a/2", From: "bob", Kind: event.KindMessage, Text: "two", Imported: true},
	})
	var html strings.Builder
	require.NoError(t, templates.ExecuteTemplate(&html, "page", page{Lines: lines}))
	require.Equal(t, 1, strings.Count(html.String(), "· imported"))
}
