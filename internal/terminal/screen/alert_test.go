package screen

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

func TestAlertHasABarAndNoMarkup(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.join(room)
		alert := bob(room.ID, 1, "**[DiskFull](https://x.example)**\n**Path:** /var/\\*")
		alert.From = "bob:alerts"
		alert.Data = []byte(`{"layout":[{"color":"#d93025","parts":[{"role":"title","lines":1},{"lines":1}]}]}`)
		p.deliver(alert, by(bob(room.ID, 2, `**typed** \*`), "carol", event.KindMessage, event.ID{}))
		require.Regexp(t, `\d▌bob:alerts: DiskFull \(https://x\.example\)\n.* ▌Path: /var/\*`, p.screen())
		require.Contains(t, p.screen(), ` carol: **typed** \*`)
	})
}
