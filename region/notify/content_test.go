package notify

import (
	"testing"

	"github.com/stretchr/testify/assert"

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
