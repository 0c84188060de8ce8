package linechat

import (
	"context"
	"fmt"
	"time"

	"github.com/parley-chat/parley/internal/text/escape"
	"github.com/parley-chat/parley/region/event"
)

// recipientTimeout is how long the first message waits for the warning about its recipient.
const recipientTimeout = 3 * time.Second

// warnIfDeactivated warns if --with names the direct conversation with a deactivated user. It ignores errors, because
// the messages are sent in any case. With --json it does nothing, because its responses would be printed.
func (c *Chat) warnIfDeactivated(ctx context.Context) {
	if c.cfg.Notes == nil || c.cfg.Frames {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, recipientTimeout)
	defer cancel()
	conv, err := c.client.Info(ctx, c.to)
	if err != nil || conv.Kind != event.ConvDM {
		return
	}

	var users []string
	for _, m := range conv.Members {
		users = append(users, m.User)
	}
	profiles, _ := c.client.Profiles(ctx, users...) // none after an error

	for _, p := range profiles {
		if p.IsDeactivated {
			_, _ = fmt.Fprintf(c.cfg.Notes, "Warning: %s is deactivated, and can't read your messages.\n",
				escape.Line(p.User))
		}
	}
}
