package wire

import (
	"strings"

	"github.com/parley-chat/parley/region/event"
)

// Limits of AddBot.
const (
	MaxBotName  = 32 // bytes in Name
	MaxBotConvs = 50 // conversations in Convs
)

// The values of AddBot.Access.
const (
	AccessRead  = "read"
	AccessWrite = "write"
)

// botName reads the name of a bot, without the prefix with its creator.
func (r *reader) botName() string {
	name := r.str("name", MaxBotName)
	if err := event.CheckUser(name); err != nil {
		r.bad("name", err)
	} else if strings.Contains(name, ":") {
		r.fail("name", CodeBadRequest, "%.80q: want a name without a colon", name)
	}
	return name
}
