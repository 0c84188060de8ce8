package client

import (
	"regexp"
	"slices"
	"strings"

	"github.com/parley-chat/parley/internal/text/markdown"
	"github.com/parley-chat/parley/region/event"
)

// mention is an @, also in full width, and a name, but not within a word or an e-mail address.
var mention = regexp.MustCompile(`(?:^|[^A-Za-z0-9._:@-])[@＠]([A-Za-z0-9._:@-]{1,64})`)

// Mentions returns the value of wire.Send.Mentions for the text of a message or an edit: @name
// mentions a user and @room all members, except in code and links. Punctuation after a name isn't part of it. Only the
// first event.MaxMentions count.
//
// @here and @channel mean @room. The names need not belong to members: the server corrects their case, and ignores
// others.
func Mentions(text string) (users []string) { return mentions(text, event.MentionRoom) }

// TypedMentions is Mentions for text that a person has typed: @here means event.MentionActive, as in the web client.
func TypedMentions(text string) (users []string) { return mentions(text, event.MentionActive) }

// mentions returns whom a text mentions. here is the meaning of @here.
func mentions(text, here string) (users []string) {
	if !strings.ContainsAny(text, "@＠") {
		return nil
	}

	for _, piece := range markdown.Prose(text) {
		for _, found := range mention.FindAllStringSubmatch(piece, -1) {
			user := strings.TrimRight(found[1], ".:@-")
			switch strings.ToLower(user) {
			case "room", "channel":
				user = event.MentionRoom
			case "here":
				user = here
			}
			if user != "" && len(users) < event.MaxMentions && !slices.Contains(users, user) {
				users = append(users, user)
			}
		}
	}

	return users
}
