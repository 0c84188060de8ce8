package event

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"
)

// The kinds with a meaning for the server. Clients can send the first four; the server creates the others.
const (
	KindMessage  = "message"
	KindEdit     = "edit"
	KindDelete   = "delete"
	KindReaction = "reaction"
	KindJoin     = "join"
	KindLeave    = "leave"
	KindRename   = "rename"  // of a room: the text is its new name
	KindRole     = "role"    // of members of a room: the text is the role and their names
	KindTopic    = "topic"   // of a room: the text is its new topic
	KindPin      = "pin"     // the text is the ID of the message that was pinned
	KindUnpin    = "unpin"   // likewise
	KindSetting  = "setting" // of a room: the text is one of the Setting constants
	KindDup      = "dup"
	// KindLost replaces an event, or an event's content, that no region has any more. It is never stored in a log.
	// Pages contain such a placeholder for each lost event, so that sequence numbers have no gaps.
	KindLost = "lost"
)

// ID identifies an event in its conversation. Origin names the log that accepted the event. Seq numbers the events of
// the conversation that this log accepted, from 1.
type ID struct {
	Origin string
	Seq    uint64
}

// ParseID parses "origin/seq".
func ParseID(s string) (ID, error) {
	origin, digits, ok := strings.Cut(s, "/")
	if !ok {
		return ID{}, invalid("event ID %q: want origin/seq, such as us-east.k3f9ab/17", clip(s))
	}
	if err := CheckOrigin(origin); err != nil {
		return ID{}, err
	}

	seq, err := parseSeq(digits)
	if err != nil || seq == 0 {
		return ID{}, invalid("event ID %q: want a positive integer after the slash", clip(s))
	}
	return ID{Origin: origin, Seq: seq}, nil
}

// String returns "origin/seq", or "" for the zero value.
func (id ID) String() string {
	if id.IsZero() {
		return ""
	}
	return id.Origin + "/" + strconv.FormatUint(id.Seq, 10)
}

// IsZero reports whether id is the zero value, which identifies no event.
func (id ID) IsZero() bool { return id.Seq == 0 }

// MaxSeq is the highest sequence number: the largest integer that JSON clients represent exactly.
const MaxSeq = 1<<53 - 1

func parseSeq(s string) (uint64, error) {
	if s == "" || (len(s) > 1 && s[0] == '0') || s[0] == '+' {
		return 0, ErrInvalid
	}
	n, err := strconv.ParseUint(s, 10, 64)
	if err != nil || n > MaxSeq {
		return 0, ErrInvalid
	}
	return n, nil
}

// Event is one entry of a conversation, such as a message. It must not be modified once it is shared.
// content.go declares which fields are its content.
type Event struct {
	Conv   Conv
	Origin string
	Seq    uint64
	Stamp  Stamp
	From   string // the sender
	Key    string // the sender's idempotency key
	Kind   string
	Text   string
	Data   []byte
	Files  []File // only of a message; if Stored is true, only their IDs are set
	Ref    ID
	// Thread is the first event of the event's thread. It is zero if Ref is the first event. See Root.
	Thread ID
	// Mentions are the users to whom the text refers, or MentionRoom. They stay in the log when the text is trimmed.
	Mentions []string
	// Forwarded is the author of the original message if this one was forwarded. It stays in the log like Mentions.
	Forwarded string
	// Members are the users who joined (with their home regions and roles) or left, in a join or leave. Clients
	// receive their names, which are in Text.
	Members []Member
	// Before covers the events before a join or a change of the room. For users who join, these events count
	// as read.
	Before Cursor
	// Basis is the authority on which a join, leave, role or setting rests, in a form that only servers read. Clients
	// don't receive it.
	Basis []byte
	// Said is the hash of the original content. It is 0 while the event has its content.
	Said uint64
	// Stored is true if Text and Data are only in the region's database. Said then contains their hash.
	Stored bool
	// InThread marks a reply that stays in its thread: the room doesn't show it. It outlasts a deletion.
	InThread bool
	// Imported marks history from another service. Its stamp has the original time, and everybody has read it.
	Imported bool
}

// Check returns an error if e is not valid. A log must accept only valid events: other regions would refuse an invalid
// one.
func (e *Event) Check() error {
	if err := CheckOrigin(e.Origin); err != nil {
		return err
	}
	if e.Ref.Origin != "" {
		if err := CheckOrigin(e.Ref.Origin); err != nil {
			return fmt.Errorf("ref: %w", err)
		}
	}
	if e.Thread.Origin != "" {
		if err := CheckOrigin(e.Thread.Origin); err != nil {
			return fmt.Errorf("thread: %w", err)
		}
	}

	switch {
	case e.Seq == 0 || e.Seq > MaxSeq:
		return invalid("seq %d: want 1 to %d", e.Seq, uint64(MaxSeq))
	case e.Stamp.Epoch > MaxEpoch:
		return invalid("epoch %d: want at most %d", e.Stamp.Epoch, MaxEpoch)
	case e.Stamp.TS < 0 || e.Stamp.TS > MaxTS:
		return invalid("timestamp %d: want 0 to %d milliseconds", e.Stamp.TS, int64(MaxTS))
	case e.Ref.Seq > MaxSeq || (e.Ref.Origin == "") != (e.Ref.Seq == 0):
		return invalid("ref %q/%d: want both an origin and a seq, or neither", clip(e.Ref.Origin), e.Ref.Seq)
	case e.Thread.Seq > MaxSeq || (e.Thread.Origin == "") != (e.Thread.Seq == 0) ||
		(e.Thread.Seq > 0 && e.Ref.Seq == 0):
		return invalid("thread %q/%d: want an origin, a seq and a ref, or no thread",
			clip(e.Thread.Origin), e.Thread.Seq)
	case e.InThread && (e.Kind != KindMessage || e.Ref.Seq == 0):
		return invalid("in_thread with kind %q and ref %q: want a message with a ref", clip(e.Kind), e.Ref)
	case len(e.Text) > MaxText || !utf8.ValidString(e.Text):
		return invalid("text of %d bytes: want at most %d bytes of UTF-8", len(e.Text), MaxText)
	case len(e.Data) > MaxData:
		return invalid("data of %d bytes: want at most %d bytes", len(e.Data), MaxData)
	case e.Kind == "" || len(e.Kind) > maxKind || !utf8.ValidString(e.Kind):
		return invalid("kind of %d bytes: want 1 to %d bytes of UTF-8", len(e.Kind), maxKind)
	}

	if err := CheckUser(e.From); err != nil {
		return fmt.Errorf("from: %w", err)
	}
	if err := e.checkFiles(); err != nil {
		return fmt.Errorf("files: %w", err)
	}
	if err := e.Before.Check(); err != nil {
		return fmt.Errorf("before: %w", err)
	}

	if len(e.Mentions) > MaxMentions {
		return invalid("mention count %d: want at most %d", len(e.Mentions), MaxMentions)
	}
	for _, user := range e.Mentions {
		if err := CheckUser(user); err != nil {
			return fmt.Errorf("mentions: %w", err)
		}
	}
	if e.Forwarded != "" {
		if err := CheckUser(e.Forwarded); err != nil {
			return fmt.Errorf("forwarded: %w", err)
		}
	}
	for i := range e.Members {
		if err := e.Members[i].Check(); err != nil {
			return fmt.Errorf("members: %w", err)
		}
	}
	return CheckKey(e.Key)
}

// ID returns the event's ID.
func (e *Event) ID() ID { return ID{Origin: e.Origin, Seq: e.Seq} }

// ServerMade reports whether a server created the event (join, leave). Such events are not deduplicated by key.
func (e *Event) ServerMade() bool { return e.Kind == KindJoin || e.Kind == KindLeave }

// ChangesRoom reports whether the event has a kind by which a server changes a room: its name, its topic, its
// settings, the roles of its members or its pinned messages. Direct conversations have pinned messages too.
func (e *Event) ChangesRoom() bool {
	switch e.Kind {
	case KindRename, KindRole, KindTopic, KindPin, KindUnpin, KindSetting:
		return true
	}
	return false
}

// IsRoomChange reports whether a server created the event to change a room. Earlier versions of the server accepted
// events of these kinds from clients too. Such an event has no effect, and is recognized by its empty Before, which
// clients cannot set.
func (e *Event) IsRoomChange() bool { return e.ChangesRoom() && len(e.Before) > 0 }

// AsDup returns the event that replaces e if it is a duplicate of ref, the first event with the same sender,
// conversation and key. It has the ID and the stamp of e and no content.
func (e *Event) AsDup(ref ID) *Event {
	d := e.Emptied()
	d.Kind = KindDup
	d.Ref = ref
	d.Thread = ID{}
	d.InThread = false
	return d
}

// IsDeleted reports whether the event has lost its content by a deletion. It is also true for a dup.
func (e *Event) IsDeleted() bool { return e.Said != 0 && !e.Stored }

// Root returns the first event of the thread to which the event belongs, or the zero value if the event refers to no
// other event.
func (e *Event) Root() ID {
	if e.Kind == KindDup {
		return ID{}
	}
	return cmp.Or(e.Thread, e.Ref)
}

// Size returns the approximate size of the event in memory and on the network, in bytes.
func (e *Event) Size() int {
	size := 160 + len(e.Text) + len(e.Data) + len(e.Key) + len(e.From)
	for _, user := range e.Mentions {
		size += 16 + len(user)
	}
	for i := range e.Files {
		size += e.Files[i].size()
	}
	return size
}

// KeyHash is a hash of conversation, sender and key, which is stored instead of them.
type KeyHash [16]byte

// HashKey returns the first 16 bytes of SHA-256 over conversation, sender and key.
func HashKey(conv Conv, from, key string) KeyHash {
	buf := make([]byte, 0, 16+2+MaxUser+MaxKey)
	buf = append(buf, conv[:]...)
	buf = binary.BigEndian.AppendUint16(buf, uint16(len(from)))
	buf = append(buf, from...)
	buf = append(buf, key...)
	sum := sha256.Sum256(buf)
	return KeyHash(sum[:16])
}

// HashContent returns a hash of the content, which distinguishes a repeated send from a different message with the
// same key. It is never 0. Mentions do not count: earlier versions do not know them.
func HashContent(kind, text string, data []byte, ref ID) uint64 {
	var small [1024]byte // large enough for most messages, to avoid an allocation
	buf := small[:0]
	if need := 5*8 + len(kind) + len(text) + len(data) + len(ref.Origin); need > len(small) {
		buf = make([]byte, 0, need)
	}

	buf = append(binary.BigEndian.AppendUint64(buf, uint64(len(kind))), kind...)
	buf = append(binary.BigEndian.AppendUint64(buf, uint64(len(text))), text...)
	buf = append(binary.BigEndian.AppendUint64(buf, uint64(len(data))), data...)
	buf = append(binary.BigEndian.AppendUint64(buf, uint64(len(ref.Origin))), ref.Origin...)
	buf = binary.BigEndian.AppendUint64(buf, ref.Seq)

	sum := sha256.Sum256(buf)
	return max(binary.BigEndian.Uint64(sum[:8]), 1)
}

// ContentHash returns HashContent of the event's original content, even if the content was removed.
func (e *Event) ContentHash() uint64 {
	if e.Said != 0 {
		return e.Said
	}
	hash := HashContent(e.Kind, e.Text, e.Data, e.Ref)
	if len(e.Files) > 0 {
		hash = hashWithFiles(hash, e.Files)
	}
	return hash
}
