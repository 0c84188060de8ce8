package wire

import "github.com/parley-chat/parley/region/event"

// Frame types, the values of t.
const (
	TypeThread     = "thread"
	TypeThreads    = "threads"
	TypeThreadMark = "thread_mark"
)

// UpdateThread follows a thread, unfollows it, or reports how far the user has read it. Without Follow and Upto, it
// only requests the description.
type UpdateThread struct {
	ID     uint64
	Conv   event.Conv
	Root   event.ID // or any other event of the thread
	Follow *bool    // nil to keep it
	Upto   event.Cursor
}

// Type returns "thread".
func (*UpdateThread) Type() string { return TypeThread }

// RequestID returns the id.
func (f *UpdateThread) RequestID() uint64 { return f.ID }

func (f *UpdateThread) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeThread)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = idField(dst, "root", f.Root)
	if f.Follow != nil {
		dst = boolField(dst, "follow", *f.Follow)
	}
	return append(optCursorField(dst, "upto", f.Upto), '}')
}

func (f *UpdateThread) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	f.Root = r.messageID("root")
	if r.opt("follow") != nil {
		f.Follow = new(r.boolean("follow"))
	}
	f.Upto = r.optCursor("upto")
	return r.err
}

// Thread describes a thread to a member. It answers an UpdateThread, or is an item of a Page or of Threads.
type Thread struct {
	Re           uint64 // 0 for an item
	Conv         event.Conv
	Root         event.ID
	Replies      int      // without the deleted ones
	Participants []string // up to five of those who replied, the latest first
	First        *Preview // the root; nil in a Page, and if the region doesn't have it
	LastReply    *Preview // nil if there is none
	Following    bool
	Read         event.Cursor // how far this user has read the thread
	Unread       int          // the unread replies of others, if the user follows the thread
	Mentions     int          // those among them that name the user
	More         bool         // further replies may be unread
}

// Type returns "thread".
func (*Thread) Type() string { return TypeThread }

// Answers returns re, 0 for an item.
func (f *Thread) Answers() uint64 { return f.Re }

func (f *Thread) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeThread)
	dst = optIntField(dst, "re", f.Re)
	dst = convField(dst, "conv", f.Conv)
	dst = idField(dst, "root", f.Root)
	dst = optIntField(dst, "replies", f.Replies)
	if len(f.Participants) > 0 {
		dst = listField(dst, "participants", f.Participants, appendString)
	}
	dst = optPreviewField(dst, "first", f.First)
	dst = optPreviewField(dst, "last_reply", f.LastReply)
	dst = optBoolField(dst, "following", f.Following)
	dst = optCursorField(dst, "read", f.Read)
	dst = optIntField(dst, "unread", f.Unread)
	dst = optIntField(dst, "mentions", f.Mentions)
	dst = optBoolField(dst, "more", f.More)
	return append(dst, '}')
}

func (f *Thread) decode(r reader) *Error {
	f.Re = r.optRe()
	f.Conv = r.conv("conv")
	f.Root = r.messageID("root")
	f.Replies = int(r.number("replies"))
	f.Participants = r.strings("participants")
	f.First = optObject(&r, "first", (*reader).preview)
	f.LastReply = optObject(&r, "last_reply", (*reader).preview)
	f.Following = r.boolean("following")
	f.Read = r.optCursor("read")
	f.Unread = int(r.number("unread"))
	f.Mentions = int(r.number("mentions"))
	f.More = r.boolean("more")
	return r.err
}

// Preview is the beginning of a message.
type Preview struct {
	ID   event.ID
	From string
	TS   int64  // Unix milliseconds
	Text string // up to 200 bytes of its latest text; "" if it has none, or if only the database has it
}

func optPreviewField(dst []byte, field string, p *Preview) []byte {
	if p == nil {
		return dst
	}
	dst = appendString(append(appendName(dst, field), `{"id":`...), p.ID.String())
	dst = strField(dst, "from", p.From)
	dst = intField(dst, "ts", p.TS)
	return append(optStrField(dst, "text", p.Text), '}')
}

func (r *reader) preview() Preview {
	return Preview{
		ID:   r.messageID("id"),
		From: r.str("from", anySize),
		TS:   r.number("ts"),
		Text: r.optStr("text", anySize),
	}
}

// maxThreadsAfter bounds ListThreads.After, in bytes.
const maxThreadsAfter = 256

// ListThreads requests the threads that the user follows in all conversations, the one with the latest reply first.
type ListThreads struct {
	ID     uint64
	Unread bool   // only those with unread replies
	After  string // Threads.Next of the previous page; "" for the first page
	Limit  int
}

// Type returns "threads".
func (*ListThreads) Type() string { return TypeThreads }

// RequestID returns the id.
func (f *ListThreads) RequestID() uint64 { return f.ID }

func (f *ListThreads) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeThreads)
	dst = intField(dst, "id", f.ID)
	dst = optBoolField(dst, "unread", f.Unread)
	dst = optStrField(dst, "after", f.After)
	dst = optIntField(dst, "limit", f.Limit)
	return append(dst, '}')
}

func (f *ListThreads) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Unread = r.boolean("unread")
	f.After = r.optStr("after", maxThreadsAfter)
	f.Limit = r.limit()
	return r.err
}

// Threads answers a ListThreads.
type Threads struct {
	Re         uint64
	Threads    []*Thread
	Next       string // "" on the last page
	Incomplete bool   // threads may be missing, because a part of the region is unavailable
}

// Type returns "threads".
func (*Threads) Type() string { return TypeThreads }

// Answers returns re.
func (f *Threads) Answers() uint64 { return f.Re }

func (f *Threads) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeThreads)
	dst = intField(dst, "re", f.Re)
	dst = listField(dst, "threads", f.Threads, appendNested)
	dst = optStrField(dst, "next", f.Next)
	dst = optBoolField(dst, "incomplete", f.Incomplete)
	return append(dst, '}')
}

func (f *Threads) decode(r reader) *Error {
	f.Re = r.positive("re")
	f.Threads = objects(&r, "threads", nested[Thread])
	f.Next = r.optStr("next", anySize)
	f.Incomplete = r.boolean("incomplete")
	return r.err
}

// ThreadMark tells a user's devices that the user has followed, unfollowed or read a thread.
type ThreadMark struct {
	Conv      event.Conv
	Root      event.ID
	Following bool
	Read      event.Cursor
}

// Type returns "thread_mark".
func (*ThreadMark) Type() string { return TypeThreadMark }

// Answers returns 0.
func (*ThreadMark) Answers() uint64 { return 0 }

func (f *ThreadMark) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeThreadMark)
	dst = convField(dst, "conv", f.Conv)
	dst = idField(dst, "root", f.Root)
	dst = optBoolField(dst, "following", f.Following)
	return append(optCursorField(dst, "read", f.Read), '}')
}

func (f *ThreadMark) decode(r reader) *Error {
	f.Conv = r.conv("conv")
	f.Root = r.messageID("root")
	f.Following = r.boolean("following")
	f.Read = r.optCursor("read")
	return r.err
}
