package screen

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/fold"
	"github.com/parley-chat/parley/region/event"
)

// listLine returns a message as a line of a list. where is text before its sender.
func (m *model) listLine(e *event.Event, where string) string {
	text := m.withNames(readableText(e.Text, e), e.Mentions)
	for _, f := range e.Files {
		text = strings.TrimSpace(text + " [" + f.Name + "]")
	}
	at := m.localTime(e.Stamp.TS).Format("2006-01-02 15:04")
	return oneLine(fmt.Sprintf("%s %s%s: %s", at, where, m.name(e.From), text))
}

// search shows messages that match a query, the latest first.
func (m *model) search(words []string) (tea.Cmd, error) {
	if c := m.currentConversation(); c != nil && c.conv.IsEncrypted() {
		return m.searchSealed(c, words), nil
	}

	query := strings.Join(words, " ")
	return m.showResults("Search results for "+oneLine(query), func(ctx context.Context, _ bool) (results, error) {
		zone := timeZoneOf(m.cfg.Location)
		found, err := m.client.Search(ctx, wire.Search{Query: query, Limit: wire.DefaultPage, TimeZone: zone})
		if err != nil {
			return results{}, m.offerToJoin(ctx, query, err)
		}

		// Nobody has signed what the server claims to have found in an encrypted conversation.
		found.Results = slices.DeleteFunc(found.Results, func(r wire.FoundMessage) bool {
			return r.Event.Conv.IsEncrypted()
		})

		var users []string
		for _, r := range found.Results {
			users = append(users, namedIn(r.Event)...)
		}
		profiles := m.fetchNamed(ctx, users)

		return results{isPartial: found.Incomplete, lines: func() (lines []string) {
			m.learn(profiles...)
			for _, r := range found.Results {
				lines = append(lines, m.listLine(r.Event, m.title(r.Event.Conv)+" "))
			}

			switch {
			case len(found.Results) == 0:
				lines = append(lines, "No results")
			case found.More:
				lines = append(lines, "Add before:DATE to your search to see older results.")
			}
			if found.Incomplete {
				lines = append(lines, "Some messages can't be searched right now, so results may be incomplete.")
			}
			if slices.ContainsFunc(m.order, event.Conv.IsEncrypted) {
				lines = append(lines, "Encrypted conversations aren't included. To search one, open it first.")
			}
			return lines
		}}, nil
	}), nil
}

// inFilter matches the in: filter of a search, with its value.
var inFilter = regexp.MustCompile(`(?i)(?:^|\s)in:(?:["“”„«»]([^"“”„«»]+)|(\S+))`)

// offerToJoin explains why a search has failed, if it names a public room that the user isn't in. Otherwise it returns
// err.
func (m *model) offerToJoin(ctx context.Context, query string, err error) error {
	var refusal *wire.Error
	match := inFilter.FindStringSubmatch(query)
	if match == nil || !errors.As(err, &refusal) || refusal.Code != wire.CodeBadRequest {
		return err
	}
	name := match[1] + match[2]
	named := slices.DeleteFunc(m.findRooms(ctx, name).rooms, func(r wire.Room) bool {
		return fold.Name(r.Name) != fold.Name(name)
	})
	if len(named) == 0 || slices.ContainsFunc(named, func(r wire.Room) bool { return r.Joined }) {
		return err
	}
	return userError(oneLine("To search this room, first use /join " + named[0].Name))
}

// timeZoneOf returns the IANA name of a time zone or, if that is unknown, its present offset.
func timeZoneOf(location *time.Location) string {
	name := location.String()
	if name == "Local" {
		name, _ = os.Readlink("/etc/localtime") // not all systems have this link
	}
	if _, after, isPath := strings.Cut(name, "zoneinfo/"); isPath {
		name = strings.TrimPrefix(after, "posix/")
	}
	if _, err := time.LoadLocation(name); err != nil || name == "" {
		return time.Now().In(location).Format("-07:00")
	}
	return name
}
