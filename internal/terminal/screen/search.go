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

// showPins shows the pinned messages, the latest pinned first.
func (m *model) showPins([]string) (tea.Cmd, error) {
	c := m.currentConversation()
	if c == nil {
		return nil, errNoConversation
	}
	return m.request(func(ctx context.Context) answerMsg {
		page, err := m.client.Pins(ctx, wire.ListPins{Conv: c.conv, Limit: wire.MaxPage})
		if err != nil {
			return errorAnswer(err)
		}
		if c.conv.IsEncrypted() {
			page.Events = m.openSummaries(ctx, c.conv, page.Events)
		}
		profiles := m.fetchNamed(ctx, namedIn(page.Events...))
		return func(m *model) tea.Cmd {
			m.learn(profiles...)
			m.panel = &panel{kind: panelText, title: "Pinned messages in " + m.title(c.conv)}
			for _, e := range page.Events {
				m.panel.lines = append(m.panel.lines, m.listLine(e, ""))
			}
			if len(page.Events) == 0 {
				m.panel.lines = []string{"No pinned messages"}
			}
			return nil
		}
	}), nil
}

// search shows messages that match a query, the latest first.
func (m *model) search(words []string) (tea.Cmd, error) {
	if c := m.currentConversation(); c != nil && c.conv.IsEncrypted() {
		return m.searchSealed(c, words), nil
	}
	query := strings.Join(words, " ")
	return m.request(func(ctx context.Context) answerMsg {
		zone := timeZoneOf(m.cfg.Location)
		found, err := m.client.Search(ctx, wire.Search{Query: query, Limit: wire.DefaultPage, TimeZone: zone})
		if err != nil {
			return errorAnswer(m.offerToJoin(ctx, query, err))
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
		return func(m *model) tea.Cmd {
			m.learn(profiles...)
			p := &panel{kind: panelText, title: "Search results for " + oneLine(query)}
			for _, r := range found.Results {
				p.lines = append(p.lines, m.listLine(r.Event, m.title(r.Event.Conv)+" "))
			}
			switch {
			case len(found.Results) == 0:
				p.lines = append(p.lines, "No results")
			case found.More:
				p.lines = append(p.lines, "Add before:DATE to your search to see older results.")
			}
			if found.Incomplete {
				p.lines = append(p.lines, "Some messages can't be searched right now, so results may be incomplete.")
			}
			if slices.ContainsFunc(m.order, event.Conv.IsEncrypted) {
				p.lines = append(p.lines, "Encrypted conversations aren't included. To search one, open it first.")
			}
			m.panel = p
			return nil
		}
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
