package notify

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

func TestNotificationsShowPlainText(t *testing.T) {
	for want, e := range map[string]event.Event{
		"*Disk* is full":      {From: "ann:alerts", Text: `\*Disk\* is full`},
		"DiskFull\nFree: 4%":  {From: "ann:alerts", Text: "**[DiskFull](https://x.example)**\n**Free:** 4%"},
		"forwarded *Disk*":    {From: "ann", Forwarded: "ann:alerts", Text: `forwarded \*Disk\*`},
		`see C:\a\.ssh 2*3*4`: {From: "ann", Text: `**see** C:\a\.ssh 2*3*4`},
	} {
		assert.Equal(t, want, textOf(&e))
	}
}

func TestMessageThatReadsLikeTheServersSentenceHasNoTextID(t *testing.T) {
	message := &event.Event{Kind: event.KindMessage, From: "ann", Text: sentence.PushMessageDeleted.Message}
	n := &notification{chat: &state.View{ID: event.NewRoom(), Name: "news"}, unread: []*event.Event{message}}

	c := (&worker{Notifier: &Notifier{}}).contentOf(n, nil)
	assert.Equal(t, message.Text, c.Text)
	assert.Empty(t, c.TextID)
}
