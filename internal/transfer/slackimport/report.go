package slackimport

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/parley-chat/parley/internal/text/escape"
	"github.com/parley-chat/parley/internal/transfer/importer"
)

// reason says what is skipped and why. It follows a number in the report.
type reason string

// Error implements error.
func (r reason) Error() string { return string(r) }

const (
	invalidEntry   reason = "users or conversations without a valid ID"
	sharedEmail    reason = "email addresses that several people have"
	unlistedFolder reason = "folders of conversations that the export doesn't list"

	emptyConversation   reason = "direct or group conversations without messages"
	conversationWithBot reason = "direct conversations with Slackbot or an app"
	noMembers           reason = "conversations whose members are unknown"
	deletedHere         reason = "conversations whose room was deleted here"
	blocked             reason = "direct conversations of people who block each other here"

	notice         reason = "notices, such as joins and topic changes"
	editOrDeletion reason = "deleted messages and earlier versions of edited ones"
	noTime         reason = "messages without a valid time"
	noAuthor       reason = "messages without an author"
	erasedAuthor   reason = "messages of people who were erased here"
	noContent      reason = "messages without text or files, such as huddles"
	repeated       reason = "messages that the export has twice"

	linkOnly      reason = "files that the export only links to: use --download, --token-file or --files"
	signInPage    reason = "files for which Slack sent a sign-in page"
	withheldFile  reason = "files that Slack has deleted or withheld"
	externalFile  reason = "files in other services, which become links"
	otherHost     reason = "files that aren't on " + fileHost
	canvas        reason = "canvases and lists, which become links to Slack"
	emptyFile     reason = "empty files"
	largeFile     reason = "files larger than files.file_bytes"
	noFileStorage reason = "files, because file storage is off"
)

// Report says what an import has done, or what it would do.
type Report struct {
	IsDryRun      bool               `json:"dry_run"`
	People        []PersonLine       `json:"people"`
	Conversations []ConversationLine `json:"conversations"`
	Imported      Counts             `json:"imported"`
	Skipped       []Skipped          `json:"skipped"`
	Warnings      []string           `json:"warnings"`
	MailedLinks   int                `json:"mailed_links,omitempty"`
	Links         []ClaimLink        `json:"-"` // they are secret
}

// PersonLine says who a Slack user is here.
type PersonLine struct {
	SlackID   string `json:"slack_id"`
	SlackName string `json:"slack_name"`
	User      string `json:"user"`
	Home      string `json:"home"`
	Account   string `json:"account"`
}

// ConversationLine describes a conversation.
type ConversationLine struct {
	Name     string `json:"name"`
	Kind     string `json:"kind"`
	Room     string `json:"room,omitempty"` // its name here, if that differs
	Members  int    `json:"members"`
	Messages int    `json:"messages"`
	Before   int    `json:"imported_before"` // further messages
}

// Counts count what is imported.
type Counts struct {
	Messages  int   `json:"messages"`
	Reactions int   `json:"reactions"`
	Pins      int   `json:"pins"`
	Files     int   `json:"files"`
	FileBytes int64 `json:"file_bytes"`
}

func (c *Counts) add(more Counts) {
	c.Messages, c.Reactions, c.Pins = c.Messages+more.Messages, c.Reactions+more.Reactions, c.Pins+more.Pins
	c.Files, c.FileBytes = c.Files+more.Files, c.FileBytes+more.FileBytes
}

// Skipped counts what is left out for one reason.
type Skipped struct {
	Reason   string   `json:"reason"`
	Count    int      `json:"count"`
	Examples []string `json:"examples"` // the first few
}

// ClaimLink lets a person choose the password or passkey of their new account.
type ClaimLink struct {
	User, Name, Email string
	Link              importer.Link
}

func (r *Report) skip(why reason, example string) {
	const maxExamples = 3
	i := slices.IndexFunc(r.Skipped, func(s Skipped) bool { return s.Reason == string(why) })
	if i < 0 {
		i, r.Skipped = len(r.Skipped), append(r.Skipped, Skipped{Reason: string(why)})
	}
	s := &r.Skipped[i]
	s.Count++
	if len(s.Examples) < maxExamples && !slices.Contains(s.Examples, example) {
		s.Examples = append(s.Examples, example)
	}
}

func (r *Report) warnf(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(r.Warnings, text) {
		r.Warnings = append(r.Warnings, text)
	}
}

func (r *Report) addPeople(people []*person, signIn string) {
	newMembers, newGuests := 0, 0
	for _, p := range people {
		line := PersonLine{SlackID: p.id, SlackName: p.handle, User: p.user, Home: p.home, Account: string(p.origin)}
		switch {
		case p.origin != created:
		case p.standing == member:
			newMembers++
		case p.standing == guest:
			newGuests++
			fallthrough
		default:
			line.Account = fmt.Sprintf("new and deactivated: %s", p.standing)
		}
		r.People = append(r.People, line)
	}

	if newGuests > 0 {
		r.warnf("guests are deactivated, because every user here can join all public rooms: " +
			"to let one in, run parley admin reactivate")
	}
	if newMembers > 0 && signIn != ByLink {
		r.warnf("whoever signs in with a new username gets that account and its private messages: " +
			"check that the usernames are those at your identity provider")
	}
}

// Print writes the report as tables.
func (r *Report) Print(out io.Writer) error {
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	row := func(cells ...any) {
		texts := make([]string, len(cells))
		for i, cell := range cells {
			texts[i] = escape.Line(fmt.Sprint(cell))
		}
		fmt.Fprintln(table, strings.Join(texts, "\t"))
	}

	row("SLACK ID", "SLACK NAME", "USER", "HOME", "ACCOUNT")
	for _, p := range r.People {
		row(p.SlackID, cmp.Or(p.SlackName, "-"), p.User, p.Home, p.Account)
	}
	row()

	row("CONVERSATION", "KIND", "MEMBERS", "MESSAGES", "IMPORTED BEFORE")
	for _, c := range r.Conversations {
		if c.Room != "" {
			c.Name += " → " + c.Room
		}
		row(c.Name, c.Kind, c.Members, c.Messages, c.Before)
	}
	row()

	if len(r.Skipped) > 0 {
		row("SKIPPED", "WHAT")
		for _, s := range r.Skipped {
			row(s.Count, fmt.Sprintf("%s (%s)", s.Reason, strings.Join(s.Examples, "; ")))
		}
		row()
	}

	verb, n := "Imported", r.Imported
	if r.IsDryRun {
		verb = "Would import"
	}
	row(fmt.Sprintf("%s %s, %s, %s and %s (%s).", verb, count(n.Messages, "message"), count(n.Reactions, "reaction"),
		count(n.Pins, "pin"), count(n.Files, "file"), humanize.Bytes(uint64(n.FileBytes))))
	return table.Flush()
}

func count(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return humanize.Comma(int64(n)) + " " + noun
}

// WriteLinks writes the claim links as CSV, for a mail merge. No cell is one that a spreadsheet runs as a formula.
func (r *Report) WriteLinks(out io.Writer, hasHeader bool) error {
	var rows [][]string
	if hasHeader {
		rows = append(rows, []string{"user", "name", "email", "link", "expires"})
	}
	for _, l := range r.Links {
		row := []string{l.User, l.Name, l.Email, l.Link.URL, l.Link.Expires.UTC().Format(time.RFC3339)}
		for i, cell := range row {
			if strings.IndexAny(cell, "=+-@") == 0 {
				row[i] = "'" + cell
			}
		}
		rows = append(rows, row)
	}
	return csv.NewWriter(out).WriteAll(rows)
}
