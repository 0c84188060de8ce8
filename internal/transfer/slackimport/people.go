package slackimport

import (
	"cmp"
	"errors"
	"net/mail"
	"regexp"
	"strings"
	"unicode"

	"github.com/parley-chat/parley/internal/text/fold"
	"github.com/parley-chat/parley/internal/text/lookalike"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// standing is what someone is in the workspace. Only a member gets an active account.
type standing string

const (
	member   standing = "member"
	former   standing = "deactivated in Slack"
	guest    standing = "guest in Slack"
	outsider standing = "not in the workspace" // an author in a shared channel, or a user whom Slack has removed
	bot      standing = "bot"
)

// slackbot is the ID of Slack's own bot, which users.json usually lacks.
const slackbot = "USLACKBOT"

// person is a user or a bot of the workspace.
type person struct {
	id, handle, displayName, email string
	standing                       standing

	// Who they are here: see usernames.go.
	user, home string
	origin     origin
	hasLink    bool
	isErased   bool
}

func (p *person) source() string { return "slack:" + p.id }

// roster has everybody who appears in an export.
type roster struct {
	all  []*person // those in users.json first
	byID map[string]*person
	bots map[string]*person // by username
}

// readRoster reads the users of an export. It keeps only addresses that identify one of them.
func readRoster(a *archive, report *Report) (*roster, error) {
	r := &roster{byID: make(map[string]*person), bots: make(map[string]*person)}
	owners := make(map[string]int)
	for _, e := range entriesNamed(a.sorted(), "users.json", "org_users.json") {
		err := eachIn(e, func(u *slackUser) error {
			if !slackID.MatchString(u.ID) {
				report.skip(invalidEntry, e.path)
			} else if r.byID[u.ID] == nil {
				owners[r.add(u).email]++
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}

	if len(r.all) == 0 {
		return nil, errors.New("the export lists no users, so nobody could claim their messages: " +
			"want users.json or org_users.json in it, as in Slack's original ZIP file")
	}

	for _, p := range r.all {
		if p.email != "" && owners[p.email] > 1 {
			report.skip(sharedEmail, p.handle)
			p.email = ""
		}
	}
	return r, nil
}

func (r *roster) add(u *slackUser) *person {
	name := cleanName(cmp.Or(u.Profile.RealName, u.RealName, u.Profile.DisplayName), event.MaxDisplayName)
	if u.IsBot || u.ID == slackbot {
		r.byID[u.ID] = r.bot(cmp.Or(name, u.Name, u.ID))
		return r.byID[u.ID]
	}

	p := &person{id: u.ID, handle: u.Name, displayName: name, standing: member}
	if address, err := mail.ParseAddress(u.Profile.Email); err == nil && len(address.Address) <= 254 {
		p.email = strings.ToLower(address.Address)
	}
	switch {
	case u.IsDeleted:
		p.standing = former
	case u.IsStranger:
		p.standing = outsider
	case u.IsRestricted:
		p.standing = guest
	}

	r.all, r.byID[u.ID] = append(r.all, p), p
	return p
}

// bot returns the bot with a name. It belongs to event.Administrator, so nobody can ever get its token.
func (r *roster) bot(name string) *person {
	user := state.BotUser(event.Administrator, cmp.Or(usernameFrom(name), "bot"))
	if r.bots[user] == nil {
		p := &person{handle: name, displayName: cleanName(name, event.MaxDisplayName), standing: bot, user: user}
		r.all, r.bots[user] = append(r.all, p), p
	}
	return r.bots[user]
}

// user returns the user with an ID, and adds one whom users.json lacks. It returns nil for an invalid ID.
func (r *roster) user(id string, seen profile) *person {
	if id == slackbot {
		seen.RealName = "Slackbot"
	}
	if r.byID[id] == nil && slackID.MatchString(id) {
		r.add(&slackUser{ID: id, Name: seen.Name, IsStranger: true, Profile: seen})
	}
	return r.byID[id]
}

// authorOf returns the author of a message.
func (r *roster) authorOf(m *envelope) *person {
	id := cmp.Or(m.Comment.User, m.User)
	if known := r.byID[id]; known != nil && (known.standing != bot || m.Username == "") {
		if known.standing == outsider && known.displayName == "" { // so far, they have only reacted
			known.displayName = cleanName(m.UserProfile.RealName, event.MaxDisplayName)
		}
		return known
	}
	if (m.BotID == "" && m.Subtype != "bot_message" && m.Username == "") || m.UserProfile != (profile{}) {
		if p := r.user(id, m.UserProfile); p != nil {
			return p
		}
	}
	return r.bot(cmp.Or(m.Username, m.BotProfile.Name, m.BotID, "bot"))
}

// cleanName returns a name in one line and within a number of bytes, without what could hide or reorder a part of it.
func cleanName(name string, limit int) string {
	name = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || (unicode.Is(unicode.Cf, r) && r != '\u200c' && r != '\u200d') {
			return -1
		}
		return r
	}, strings.Join(strings.Fields(name), " "))
	name = strings.ToValidUTF8(name[:min(len(name), limit)], "")
	if lookalike.IsInvisible(name) {
		return ""
	}
	return strings.TrimSpace(name)
}

// maxDerivedName leaves room in a username for a prefix or a suffix.
const maxDerivedName = 32

var notInUsername = regexp.MustCompile(`[^a-z0-9._@-]+`)

// usernameFrom returns the closest thing to a name that can be a username, or "".
func usernameFrom(name string) string {
	name = notInUsername.ReplaceAllString(fold.Text(name), "-")
	return strings.Trim(name[:min(len(name), maxDerivedName)], "._@-")
}
