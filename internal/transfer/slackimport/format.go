package slackimport

import (
	"cmp"
	"encoding/json"
	"strconv"
	"strings"
)

// These types have the fields of an export that matter here. Slack's help article 220556107, "How to read Slack data
// exports", describes them.

// slackUser is an element of users.json.
type slackUser struct {
	ID           string  `json:"id"`
	Name         string  `json:"name"`
	RealName     string  `json:"real_name"`
	IsDeleted    bool    `json:"deleted"`
	IsBot        bool    `json:"is_bot"`
	IsRestricted bool    `json:"is_restricted"`
	IsStranger   bool    `json:"is_stranger"`
	Profile      profile `json:"profile"`
}

// profile describes a user, in users.json or in a message.
type profile struct {
	Name        string `json:"name"`
	RealName    string `json:"real_name"`
	DisplayName string `json:"display_name"`
	Email       string `json:"email"`
}

// slackChannel is an element of channels.json, groups.json, mpims.json or dms.json.
type slackChannel struct {
	ID         string    `json:"id"`
	Name       string    `json:"name"`
	Created    timestamp `json:"created"`
	Creator    string    `json:"creator"`
	IsArchived bool      `json:"is_archived"`
	IsGeneral  bool      `json:"is_general"`
	IsPrivate  bool      `json:"is_private"`
	Members    []string  `json:"members"`
	Topic      caption   `json:"topic"`
	Purpose    caption   `json:"purpose"`
	Pins       []struct {
		Message timestamp `json:"id"`
		User    string    `json:"user"`
	} `json:"pins"`
}

// caption is the topic or the purpose of a channel.
type caption struct {
	Value string `json:"value"`
}

// envelope is the part of a message that the first pass reads.
type envelope struct {
	Subtype     string    `json:"subtype"`
	TS          timestamp `json:"ts"`
	ThreadTS    timestamp `json:"thread_ts"`
	User        string    `json:"user"`
	UserProfile profile   `json:"user_profile"`
	BotID       string    `json:"bot_id"`
	BotProfile  profile   `json:"bot_profile"`
	Username    string    `json:"username"`
	Comment     comment   `json:"comment"`
	Reactions   []struct {
		Name  string   `json:"name"`
		Users []string `json:"users"`
	} `json:"reactions"`
	File  *slackFile  `json:"file"`
	Files []slackFile `json:"files"`
}

// slackMessage is an element of a day's file.
type slackMessage struct {
	envelope

	Text        string          `json:"text"`
	Blocks      json.RawMessage `json:"blocks"`
	Attachments json.RawMessage `json:"attachments"`
	Edited      *struct{}       `json:"edited"`
	PinnedTo    []string        `json:"pinned_to"`
	PinnedInfo  struct {
		By string `json:"pinned_by"`
	} `json:"pinned_info"`
}

// comment is what somebody has written about a file, before Slack had threads.
type comment struct {
	User string `json:"user"`
	Text string `json:"comment"`
}

// slackFile describes a file. The export has only its address.
type slackFile struct {
	ID             string  `json:"id"`
	Name           string  `json:"name"`
	Title          string  `json:"title"`
	Type           string  `json:"mimetype"`
	Size           int64   `json:"size"`
	Mode           string  `json:"mode"`
	IsExternal     bool    `json:"is_external"`
	URL            string  `json:"url_private"`
	DownloadURL    string  `json:"url_private_download"`
	Permalink      string  `json:"permalink"`
	InitialComment comment `json:"initial_comment"`
}

// timestamp is a time in Unix microseconds, which also identifies a message in its conversation. It is 0 if it is
// missing or invalid.
type timestamp int64

// UnmarshalJSON reads seconds in a string or a number, without rounding their fraction.
func (t *timestamp) UnmarshalJSON(text []byte) error {
	seconds, fraction, _ := strings.Cut(strings.Trim(string(text), `"`), ".")
	micros, _ := strconv.ParseUint(seconds+(fraction + "000000")[:6], 10, 53)
	*t = 0
	if micros >= 1e6 && len(seconds) <= 10 {
		*t = timestamp(micros)
	}
	return nil
}

func (t timestamp) millis() int64 { return int64(t) / 1000 }

// noticeSubtypes are the messages that Slack writes about a conversation. The conversation's own description has what
// still holds of them.
var noticeSubtypes = map[string]bool{
	"bot_add": true, "bot_remove": true, "bot_enable": true, "bot_disable": true, "app_conversation_join": true,
	"pinned_item": true, "unpinned_item": true, "sh_room_created": true, "sh_room_shared": true,
}

// whySkipped returns the reason why a message isn't imported, as far as its envelope tells, or "".
func (m *envelope) whySkipped(now timestamp) reason {
	switch {
	case m.TS == 0 || m.TS > now:
		return noTime
	case noticeSubtypes[m.Subtype], strings.HasPrefix(m.Subtype, "channel_"), strings.HasPrefix(m.Subtype, "group_"):
		return notice
	case m.Subtype == "message_changed", m.Subtype == "message_deleted", m.Subtype == "message_replied",
		m.Subtype == "tombstone":
		return editOrDeletion
	case cmp.Or(m.User, m.Comment.User, m.BotID, m.Username) == "":
		return noAuthor
	}
	return ""
}

// files returns the files that a message shares. A comment or a mention only refers to its file.
func (m *envelope) files() []slackFile {
	switch {
	case m.Subtype == "file_comment" || m.Subtype == "file_mention":
		return nil
	case len(m.Files) == 0 && m.File != nil:
		return []slackFile{*m.File}
	}
	return m.Files
}

// isReply reports whether a message is in the thread of an earlier one.
func (m *envelope) isReply() bool { return m.ThreadTS != 0 && m.ThreadTS != m.TS }
