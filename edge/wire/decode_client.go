package wire

import (
	"slices"
	"strconv"
	"strings"

	"github.com/parley-chat/parley/region/event"
)

// DecodeClient decodes a frame from a client. Its errors are ErrNotUTF8 and *Error, with Re and Conv if the frame's id
// and conv are valid.
func DecodeClient(msg []byte) (ClientFrame, error) {
	fields, err := readObject(msg)
	if err != nil {
		return nil, err
	}
	r := reader{fields: fields, msg: msg}
	f := r.clientFrame()
	if r.err != nil {
		about := reader{fields: fields} // reads the request and the conversation that the error is about
		r.err.Re = about.positive("id")
		about.err = nil
		r.err.Conv = about.conv("conv")
		return nil, r.err
	}
	return f, nil
}

// frameType reads t.
func (r *reader) frameType() string {
	t := r.str("t", anySize)
	if r.err != nil {
		r.err = &Error{Code: CodeBadFrame, Message: `t: want the frame's type, such as "ping"`}
	}
	return t
}

func (r *reader) clientFrame() ClientFrame {
	switch t := r.frameType(); t {
	case TypeSend:
		return r.send()
	case TypeHello:
		return r.hello()
	case TypeHistory:
		return r.history()
	case TypeList:
		return &List{ID: r.positive("id"), After: r.optConv("after"), Limit: r.limit()}
	case TypeInfo:
		return &Info{ID: r.positive("id"), Conv: r.conv("conv")}
	case TypeCreate:
		return r.create()
	case TypeMembers:
		return &Members{ID: r.positive("id"), Conv: r.conv("conv"), After: parsed(r, "after", parseUser), Limit: r.limit()}
	case TypeAdd:
		return &Add{ID: r.positive("id"), Conv: r.conv("conv"), Users: r.users("users", 1, MaxUsers)}
	case TypeRemove:
		return &Remove{ID: r.positive("id"), Conv: r.conv("conv"), Users: r.users("users", 1, MaxUsers)}
	case TypeRename:
		return &Rename{ID: r.positive("id"), Conv: r.conv("conv"), Name: r.str("name", event.MaxName)}
	case TypeTopic:
		return &Topic{ID: r.positive("id"), Conv: r.conv("conv"), Topic: r.str("topic", event.MaxTopic)}
	case TypePin:
		return &Pin{ID: r.positive("id"), Conv: r.conv("conv"), Ref: r.message("ref")}
	case TypeUnpin:
		return &Unpin{ID: r.positive("id"), Conv: r.conv("conv"), Ref: r.message("ref")}
	case TypePins:
		return &ListPins{ID: r.positive("id"), Conv: r.conv("conv"), After: r.optID("after"), Limit: r.limit()}
	case TypeRole:
		return &Role{ID: r.positive("id"), Conv: r.conv("conv"), Users: r.users("users", 1, MaxUsers), Role: r.role()}
	case TypeBlock:
		return &Block{ID: r.positive("id"), Conv: r.conv("conv")}
	case TypeUnblock:
		return &Unblock{ID: r.positive("id"), Conv: r.conv("conv")}
	case TypeAddBot:
		return &AddBot{ID: r.positive("id"), Name: r.botName(), Convs: r.convs("convs", MaxBotConvs), Access: r.access(), Adopt: r.adopt()}
	case TypeListBots:
		return &ListBots{ID: r.positive("id")}
	case TypeRemoveBot:
		return &RemoveBot{ID: r.positive("id"), Name: r.botName()}
	case TypeFile:
		return &OpenFile{ID: r.positive("id"), Conv: r.conv("conv"), File: r.fileID("file")}
	case TypeMark:
		return &Mark{Conv: r.conv("conv"), Upto: r.cursor("upto")}
	case TypeTyping:
		return &Typing{Conv: r.conv("conv")}
	case TypeWatch:
		return &Watch{ID: r.positive("id"), Users: r.users("users", 1, MaxUsers)}
	case TypeUnwatch:
		return &Unwatch{ID: r.positive("id"), Users: r.users("users", 1, MaxUsers)}
	case TypeProfile:
		return r.setProfile()
	case TypeUsers:
		return &GetProfiles{ID: r.positive("id"), Users: r.users("users", 1, MaxUsers)}
	case TypeFind:
		return &Find{ID: r.positive("id"), Text: r.str("text", MaxFindText), Limit: int(r.integer("limit", 1, MaxFound, MaxFound))}
	case TypeInvite:
		return r.invite()
	case TypeInvitations:
		return &ListInvitations{ID: r.positive("id"), Conv: r.conv("conv")}
	case TypeUninvite:
		return &Uninvite{ID: r.positive("id"), Conv: r.conv("conv"), Token: r.str("token", MaxInvitation)}
	case TypeJoin:
		return &Join{ID: r.positive("id"), Invitation: r.str("invitation", MaxInvitation)}
	case TypeSearch:
		return r.search()
	case TypePush:
		return r.push()
	case TypeUnpush:
		return &Unpush{ID: r.positive("id"), Endpoint: r.endpoint()}
	case TypeNotify:
		return r.notify()
	case TypePing:
		return &Ping{ID: r.positive("id"), RTT: r.rtt(), Away: r.boolean("away")}
	default:
		r.fail("t", CodeUnsupported, "unknown frame type: %.80q", t)
		return nil
	}
}

func (r *reader) limit() int {
	return int(r.integer("limit", 1, MaxPage, DefaultPage))
}

func (r *reader) hello() *Hello {
	f := &Hello{
		ID: r.positive("id"), Token: r.str("token", MaxToken), Device: r.optStr("device", MaxDevice),
		MergeMarks: r.boolean("merge_marks"), RequestsOnly: r.boolean("requests_only"),
	}
	if f.Token == "" {
		r.fail("token", CodeBadRequest, "empty: want a token")
	}
	seen := map[event.Conv]bool{}
	for name, value := range elements(r.container("cursors", r.opt("cursors"), '{')) {
		conv, err := parseConv(unquote(name))
		if err != nil {
			r.bad("cursors", err)
		} else if seen[conv] {
			r.fail("cursors", CodeBadRequest, "%s given twice, want it once", conv)
		}
		cursor, err := event.ParseCursor(r.text("cursors", value, anySize))
		if err != nil {
			r.bad("cursors", err)
		}
		if r.err != nil {
			return nil
		}
		seen[conv] = true
		f.Cursors = append(f.Cursors, ConvCursor{Conv: conv, Cursor: cursor})
	}
	return f
}

func (r *reader) send() *Send {
	f := &Send{
		ID:   r.positive("id"),
		Conv: r.conv("conv"),
		Key:  r.str("key", anySize),
		Kind: r.kind(),
		Text: r.optStr("text", event.MaxText),
		Data: r.data("data"),
		Ref:  r.optID("ref"),

		Files: r.fileIDs(),
	}
	if len(f.Files) > 0 && f.Kind != event.KindMessage {
		r.fail("files", CodeBadRequest, "want none with kind %s: only a message has files", f.Kind)
	}
	f.Thread = r.optID("thread")
	if original := r.opt("forward"); original != nil {
		f.Forward = object(r, "forward", original, func(r *reader) Original { return Original{Conv: r.conv("conv"), Ref: r.message("ref")} })
		if f.Kind != event.KindMessage {
			r.fail("forward", CodeBadRequest, "want none with kind %s: only a message is forwarded", f.Kind)
		}
		if len(f.Data) > 0 {
			r.fail("data", CodeBadRequest, "want none with forward: only the text and the files of a message are forwarded")
		}
	}
	if r.opt("mentions") != nil {
		f.Mentions = r.users("mentions", 0, event.MaxMentions)
	}
	if err := event.CheckKey(f.Key); err != nil {
		r.bad("key", err)
	}
	if f.Ref.IsZero() && f.Kind != event.KindMessage {
		r.fail("ref", CodeBadRequest, "missing, want the id of the event that the %s is for", f.Kind)
	}
	return f
}

// kind reads the kind of an event. It refuses unknown kinds: they would be stored for ever, and a later version may
// give them a meaning.
func (r *reader) kind() string {
	if r.opt("kind") == nil {
		return event.KindMessage
	}
	kind := r.str("kind", anySize)
	for _, known := range [...]string{event.KindMessage, event.KindEdit, event.KindDelete, event.KindReaction} {
		if kind == known {
			return known
		}
	}
	r.fail("kind", CodeBadRequest, "%.80q cannot be sent, want message, edit, delete or reaction", kind)
	return ""
}

func (r *reader) history() *History {
	f := &History{
		ID:     r.positive("id"),
		Conv:   r.conv("conv"),
		Before: r.optID("before"),
		After:  r.optCursor("after"),
		Onward: r.opt("after") != nil,
		Limit:  r.limit(),
		Thread: r.optID("thread"),
	}
	if f.Onward && !f.Before.IsZero() {
		r.fail("before", CodeBadRequest, "given beside after, want one of them")
	}
	return f
}

func (r *reader) create() *Create {
	f := &Create{
		ID:   r.positive("id"),
		Kind: r.str("kind", anySize),
		Name: r.optStr("name", event.MaxName),
		Key:  parsed(r, "key", func(s string) (string, error) { return s, event.CheckKey(s) }),
		Zone: parsed(r, "zone", func(s string) (string, error) { return s, event.CheckZone(s) }),
	}
	switch f.Kind {
	case event.ConvDM:
		f.Members = r.users("members", 1, 2)
		if f.Zone != "" {
			r.fail("zone", CodeBadRequest, "only a room can be pinned to a zone, want none for a direct conversation")
		}
	case event.ConvRoom:
		f.Members = r.users("members", 0, MaxUsers)
	default:
		r.fail("kind", CodeBadRequest, `%.80q is no kind of conversation, want "dm" or "room"`, f.Kind)
	}
	return f
}

// message reads the required ID of a message.
func (r *reader) message(name string) event.ID {
	id := r.optID(name)
	if id.IsZero() {
		r.fail(name, CodeBadRequest, "missing, want the id of a message")
	}
	return id
}

func (r *reader) role() string {
	role := r.str("role", anySize)
	if role != event.RoleOwner && role != event.RoleMember {
		r.fail("role", CodeBadRequest, `%.80q is no role, want "owner" or "member"`, role)
	}
	return role
}

// botName reads the name of a bot, without the prefix with its creator.
func (r *reader) botName() string {
	name := r.str("name", MaxBotName)
	if err := event.CheckUser(name); err != nil {
		r.bad("name", err)
	} else if strings.Contains(name, ":") {
		r.fail("name", CodeBadRequest, "%.80q: want no colon", name)
	}
	return name
}

func (r *reader) adopt() string {
	if r.opt("adopt") == nil {
		return ""
	}
	user := r.str("adopt", anySize)
	if err := event.CheckUser(user); err != nil {
		r.bad("adopt", err)
	}
	return user
}

func (r *reader) access() string {
	if r.opt("access") == nil {
		return ""
	}
	access := r.str("access", anySize)
	if access != AccessRead && access != AccessWrite {
		r.fail("access", CodeBadRequest, `%.80q: want "read" or "write", or leave it out for both`, access)
	}
	return access
}

// convs reads an array of conversation IDs, without repetitions.
func (r *reader) convs(name string, limit int) []event.Conv {
	var all []event.Conv
	for _, value := range elements(r.container(name, r.opt(name), '[')) {
		conv, err := parseConv(r.text(name, value, anySize))
		switch {
		case err != nil:
			r.bad(name, err)
		case !slices.Contains(all, conv) && len(all) == limit:
			r.fail(name, CodeTooLarge, "want at most %d conversations", limit)
		case !slices.Contains(all, conv):
			all = append(all, conv)
		}
		if r.err != nil {
			return nil
		}
	}
	return all
}

func parseUser(s string) (string, error) { return s, event.CheckUser(s) }

// users reads a required array of users, without repetitions.
func (r *reader) users(name string, low, high int) []string {
	var users []string
	for _, value := range elements(r.container(name, r.need(name), '[')) {
		user := r.text(name, value, anySize)
		if err := event.CheckUser(user); err != nil {
			r.bad(name, err)
		}
		if r.err != nil {
			return nil
		}
		if slices.Contains(users, user) {
			continue
		}
		if len(users) == high {
			r.fail(name, CodeTooLarge, "want at most %d users", high)
			return nil
		}
		users = append(users, user)
	}
	if len(users) < low {
		r.fail(name, CodeBadRequest, "want at least %d", low)
	}
	return users
}

// rtt reads round trips in milliseconds by region.
func (r *reader) rtt() map[string]float64 {
	var rtt map[string]float64
	for name, value := range elements(r.container("rtt", r.opt("rtt"), '{')) {
		region := unquote(name)
		ms, err := strconv.ParseFloat(string(value), 64)
		if err != nil || ms < 0 {
			r.fail("rtt", CodeBadRequest, "%.80q: want milliseconds, from 0", region)
		} else if err := event.CheckRegion(region); err != nil {
			r.bad("rtt", err)
		}
		if r.err != nil {
			return nil
		}
		if rtt == nil {
			rtt = make(map[string]float64)
		}
		rtt[region] = ms
	}
	return rtt
}
