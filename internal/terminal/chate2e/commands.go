package chate2e

import (
	"context"
	"slices"
	"strings"

	"github.com/parley-chat/parley/edge/client/e2e"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/escape"
	"github.com/parley-chat/parley/region/event"
)

// Command is a command that manages encryption.
type Command struct {
	Name, Args, Help string

	minWords  int
	needsConv bool // it applies to an encrypted conversation
	run       func(*call, context.Context) (Result, error)
}

// Commands returns all commands, in the order for a help text.
func Commands() []Command {
	return []Command{
		{"status", "", "Show this device's state and what to do next", 0, false, (*call).status},
		{"setup", "", "Create your keys and a recovery code", 0, false, (*call).setUp},
		{"request", "", "Ask another device to approve this one", 0, false, (*call).request},
		{"approve", "CODE", "Approve the device that shows this code", 1, false, (*call).approve},
		{"recover", "CODE", "Approve this device with your recovery code", 1, false, (*call).restore},
		{"devices", "", "List your devices", 0, false, (*call).devices},
		{"revoke", "DEVICE", "Remove a device", 1, false, (*call).revoke},
		{"reset", "", "Replace your keys and recovery code", 0, false, (*call).reset},
		{"verify", "USER", "Show a safety number, or accept a new key", 1, false, (*call).verify},
		{"dm", "USER", "Open an encrypted direct conversation", 1, false, (*call).direct},
		{"room", "NAME [USER...]", "Create an encrypted room", 1, false, (*call).room},
		{"members", "", "Show who can read new messages", 0, true, (*call).members},
		{"add", "USER...", "Add people to the room, and admit them", 1, true, (*call).add},
		{"admit", "[USER...]", "Let waiting members read new messages", 0, true, (*call).admit},
		{"skip", "USER...", "Send without members who are waiting", 1, true, (*call).skip},
		{"remove", "USER...", "Remove people from the room", 1, true, (*call).remove},
		{"leave", "", "Leave the conversation", 0, true, (*call).leave},
	}
}

// Result is what a command tells the user.
type Result struct {
	Title string   // if there are no Lines, it is a sentence that says what was done
	Lines []string // paragraphs
	// Warnings tell a script what a person would have been asked about.
	Warnings []string
	// Confirm is the command that does what the lines describe, once the user agrees.
	Confirm []string
	// IsUnfinished means that a command that usually acts at once has changed nothing, and needs Confirm.
	IsUnfinished bool
	// HasSecret means that the lines have a recovery code, which can't be shown again.
	HasSecret bool
	// Conversation is the one that the command has created or found.
	Conversation *wire.Conversation
}

// call is one run of a command.
type call struct {
	*Session
	d    *e2e.Device
	conv event.Conv
	args []string
}

// Run runs the command that words begin with, by default status. conv is the conversation to which it applies, if any.
func (s *Session) Run(ctx context.Context, conv event.Conv, words ...string) (Result, error) {
	if len(words) == 0 {
		words = []string{"status"}
	}

	all := Commands()
	i := slices.IndexFunc(all, func(c Command) bool { return c.Name == words[0] })
	switch {
	case i < 0: // the word isn't repeated, because it may be a recovery code
		var names []string
		for _, c := range all {
			names = append(names, c.Name)
		}
		return Result{}, userError("Follow " + s.cfg.Prefix + " with one of these: " + strings.Join(names, ", ") + ".")
	case len(words)-1 < all[i].minWords:
		usage := strings.Join([]string{s.cfg.Prefix, all[i].Name, all[i].Args}, " ")
		return Result{}, userError("This command is incomplete. Use " + usage + ".")
	case all[i].needsConv && !conv.IsEncrypted():
		return Result{}, userError("This command only works in an encrypted conversation.")
	}

	d, err := s.device(ctx)
	if err != nil {
		return Result{}, err
	}
	r, err := all[i].run(&call{s, d, conv, words[1:]}, ctx)
	if err != nil {
		return Result{}, s.explain(err)
	}

	r.Title = escape.Line(r.Title)
	for i, line := range r.Lines {
		r.Lines[i] = escape.Line(line)
	}
	for i, line := range r.Warnings {
		r.Warnings[i] = escape.Line(line)
	}
	return r, nil
}
