package archive

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/region/event"
)

const (
	// version rises when a field of the JSON is removed or changes its meaning.
	version      = 1
	manifestPath = "manifest.json"
	// maxMissing is how many sentences Omissions.Missing has, apart from the one that says that there are more.
	maxMissing = 1000
)

// Manifest describes an archive. It has either User or Room.
type Manifest struct {
	Version       int            `json:"version"`
	Created       time.Time      `json:"created"`
	Region        string         `json:"region"`
	User          string         `json:"user,omitempty"`
	Room          string         `json:"room,omitempty"`
	Complete      bool           `json:"complete"` // Missing is empty
	Conversations []Conversation `json:"conversations"`
	Files         int            `json:"files"`
	Omissions
}

// Omissions says in whole sentences what an archive lacks.
type Omissions struct {
	// LeftOut is what the recipient may not have, or what is gone for good.
	LeftOut []string `json:"left_out,omitempty"`
	// Missing is what could not be read. Another attempt may have it.
	Missing []string `json:"missing,omitempty"`
}

// LeaveOutf adds a sentence to LeftOut, unless it is there.
func (o *Omissions) LeaveOutf(format string, args ...any) {
	o.LeftOut = appendOnce(o.LeftOut, fmt.Sprintf(format, args...))
}

// Missf adds a sentence to Missing, unless it is there.
func (o *Omissions) Missf(format string, args ...any) {
	sentence := fmt.Sprintf(format, args...)
	if len(o.Missing) >= maxMissing {
		sentence = "More is missing than is listed here."
	}
	o.Missing = appendOnce(o.Missing, sentence)
}

func appendOnce(list []string, item string) []string {
	if slices.Contains(list, item) {
		return list
	}
	return append(list, item)
}

// ReadManifest returns the manifest of an archive.
func ReadManifest(archive fs.FS) (m Manifest, err error) {
	text, err := fs.ReadFile(archive, manifestPath)
	if err == nil {
		err = json.Unmarshal(text, &m)
	}
	return m, err
}

// Conversation describes a room or a direct conversation. The Writer sets Messages and Pages.
type Conversation struct {
	ID      string   `json:"id"`
	Kind    string   `json:"kind"`
	Name    string   `json:"name,omitempty"`
	Topic   string   `json:"topic,omitempty"`
	Zone    string   `json:"zone,omitempty"`
	Members []Member `json:"members,omitempty"`
	// Notifications, Favorite, Saved and Blocked are the settings of the archive's user.
	Notifications string   `json:"notifications,omitempty"`
	Favorite      bool     `json:"favorite,omitempty"`
	Saved         []string `json:"saved,omitempty"` // IDs of messages
	Blocked       bool     `json:"blocked,omitempty"`
	// FollowedThreads has the ID of the first message of each thread that the archive's user follows.
	FollowedThreads []string `json:"followed_threads,omitempty"`

	Messages int      `json:"messages"`
	Pages    []string `json:"pages,omitempty"` // the paths of the JSON files with its events, in order
}

// Title returns what to call the conversation.
func (c Conversation) Title() string {
	switch {
	case c.Name != "":
		return c.Name
	case c.Kind != event.ConvDM:
		return "Room " + c.ID
	}
	users := make([]string, len(c.Members))
	for i, m := range c.Members {
		users[i] = m.User
	}
	if last := len(users) - 1; last > 1 { // a group
		users = []string{strings.Join(users[:last], ", "), users[last]}
	}
	return cmp.Or(strings.Join(users, " and "), "Direct message "+c.ID)
}

// isEncrypted reports whether the conversation's messages and files are ciphertext.
func (c Conversation) isEncrypted() bool {
	id, err := event.ParseConv(c.ID)
	return err == nil && id.IsEncrypted()
}

// Member is a member of a conversation.
type Member struct {
	User string `json:"user"`
	Role string `json:"role"`
}

// Event is a message, an edit, a reaction or a change of a room.
type Event struct {
	ID        string    `json:"id"`
	Time      time.Time `json:"time"`
	From      string    `json:"from"`
	Kind      string    `json:"kind"`
	Text      string    `json:"text,omitempty"`
	Data      []byte    `json:"data,omitempty"`
	Ref       string    `json:"ref,omitempty"`
	Thread    string    `json:"thread,omitempty"`
	InThread  bool      `json:"in_thread,omitempty"`
	Mentions  []string  `json:"mentions,omitempty"`
	Forwarded string    `json:"forwarded,omitempty"`
	Imported  bool      `json:"imported,omitempty"`
	Files     []File    `json:"files,omitempty"`
	// LatestText is the text of a message after all of its edits, unless that is Text.
	LatestText *string `json:"latest_text,omitempty"`
}

// File is a file of a message.
type File struct {
	ID   string `json:"id"`
	Name string `json:"name"`
	Type string `json:"type"`
	Size int64  `json:"size"`
	Path string `json:"path,omitempty"` // set by the Writer, unless the content is missing
}

// NewEvent converts an event that has its content.
func NewEvent(e *event.Event) Event {
	x := Event{
		ID:        e.ID().String(),
		Time:      time.UnixMilli(min(e.Stamp.TS, lastTime)).UTC(),
		From:      e.From,
		Kind:      e.Kind,
		Text:      e.Text,
		Data:      e.Data,
		Ref:       e.Ref.String(),
		InThread:  e.InThread,
		Mentions:  e.Mentions,
		Forwarded: e.Forwarded,
		Imported:  e.Imported,
	}

	if e.Kind == event.KindMessage {
		x.Thread = e.Root().String()
	}
	for _, f := range e.Files {
		x.Files = append(x.Files, File{ID: f.ID, Name: f.Name, Type: f.Type, Size: f.Size})
	}
	return x
}

// lastTime is the end of the year 9999 in Unix milliseconds. RFC 3339 has no later times, but a wrong clock may.
const lastTime = 253402300799999

// Account is what is stored about a user, without secrets.
type Account struct {
	User          string    `json:"user"`
	Name          string    `json:"name,omitempty"`
	Home          string    `json:"home"`
	Created       time.Time `json:"created,omitzero"` // of a built-in account
	Email         string    `json:"email,omitempty"`
	PendingEmail  string    `json:"pending_email,omitempty"`
	Administrator bool      `json:"administrator,omitempty"`
	Deactivated   bool      `json:"deactivated,omitempty"`
	HasPassword   bool      `json:"has_password,omitempty"`
	Issuer        string    `json:"issuer,omitempty"` // of single sign-on
	Passkeys      []Item    `json:"passkeys,omitempty"`
	Devices       []Item    `json:"devices,omitempty"`
	Bots          []Item    `json:"bots,omitempty"`

	Status      string    `json:"status,omitempty"` // also one that has expired
	StatusUntil time.Time `json:"status_until,omitzero"`
	TimeZone    string    `json:"time_zone,omitempty"`
	HidesTime   bool      `json:"hide_time,omitempty"`

	// LastSeen has an entry for each region that has served the user, the latest first.
	LastSeen []LastSeen `json:"last_seen,omitempty"`
	// Visits are the recent days on which a user who roams was connected, and through which regions.
	Visits     []Visit   `json:"visits,omitempty"`
	HomeSince  time.Time `json:"home_since,omitzero"`   // of a recent move
	HomeExempt bool      `json:"home_exempt,omitempty"` // the home doesn't follow the user
	// FormerHomes are the regions that automatic moves have taken the user from.
	FormerHomes []string `json:"former_homes,omitempty"`

	// SignedRecords are the user's devices and wrapped keys for end-to-end encryption.
	SignedRecords []string `json:"signed_records,omitempty"`

	Notifications Notifications `json:"notifications,omitzero"`
	Picture       string        `json:"picture,omitempty"` // a path, set by the Writer
}

// LastSeen says when a region last served a user.
type LastSeen struct {
	Time   time.Time `json:"time"`
	Region string    `json:"region"`
}

// Visit says that a user was connected through a region on a day.
type Visit struct {
	Day    time.Time `json:"day"` // its start
	Region string    `json:"region"`
}

// Item is a passkey, a device or a bot.
type Item struct {
	Name     string    `json:"name"`
	Created  time.Time `json:"created"`
	LastUsed time.Time `json:"last_used,omitzero"` // of a passkey
	Address  string    `json:"address,omitempty"`  // of a device
}

// Notifications are a user's settings for all conversations.
type Notifications struct {
	Level             string `json:"level,omitempty"`
	Email             string `json:"email,omitempty"`
	QuietHours        string `json:"quiet_hours,omitempty"` // such as "22:00-07:00 Europe/Berlin"
	PushSubscriptions int    `json:"push_subscriptions,omitempty"`
}
