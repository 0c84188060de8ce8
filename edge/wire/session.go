package wire

import (
	"maps"
	"slices"
	"strconv"

	"github.com/parley-chat/parley/region/event"
)

// Frame types, the values of t.
const (
	TypeHello   = "hello"
	TypeWelcome = "welcome"
	TypePing    = "ping"
	TypePong    = "pong"
	TypeOK      = "ok"
	TypeGoaway  = "goaway"
	TypeOutage  = "outage"
)

// Subprotocols of the WebSocket.
const (
	SubprotocolJSON  = "parley.v1.json"
	SubprotocolProto = "parley.v1.proto"
)

// Size limits of Hello.Token and Hello.Device, in bytes.
const (
	MaxToken  = 16 << 10
	MaxDevice = 128
)

// Hello opens a session, or renews its token.
type Hello struct {
	ID      uint64
	Token   string
	Device  string
	Cursors []ConvCursor // without duplicates, the latest active first
	// MergeMarks means that the client supports MarkNotice.Others.
	MergeMarks bool
	// RequestsOnly makes a session that answers requests and receives no events, marks or typing notices. It costs the
	// server less, and its user is not shown as online. Regions of earlier versions ignore the field.
	RequestsOnly bool
	// Partial means that the client supports Welcome.Incomplete and Outage. Other clients cannot sign in while a part
	// of the region is unavailable.
	Partial bool
	// Calls means that the client wants SignalNotice.
	Calls bool
	// ListeningMS is for how long the client has wanted to be connected without a break, while its device was awake
	// and online. The messages that it has missed in that time appear as late in SLO reports.
	ListeningMS int64
}

// ConvCursor is the position up to which a client has the events of a conversation.
type ConvCursor struct {
	Conv   event.Conv
	Cursor event.Cursor
}

// Type returns "hello".
func (*Hello) Type() string { return TypeHello }

// RequestID returns the id.
func (f *Hello) RequestID() uint64 { return f.ID }

func (f *Hello) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeHello)
	dst = intField(dst, "id", f.ID)
	dst = strField(dst, "token", f.Token)
	dst = optStrField(dst, "device", f.Device)
	if len(f.Cursors) > 0 {
		dst = append(appendName(dst, "cursors"), '{')
		for i := range f.Cursors {
			if i > 0 {
				dst = append(dst, ',')
			}
			dst = append(appendConv(dst, f.Cursors[i].Conv), ':')
			dst = appendCursor(dst, f.Cursors[i].Cursor)
		}
		dst = append(dst, '}')
	}
	dst = optBoolField(dst, "merge_marks", f.MergeMarks)
	dst = optBoolField(dst, "requests_only", f.RequestsOnly)
	dst = optBoolField(dst, "partial", f.Partial)
	dst = optBoolField(dst, "calls", f.Calls)
	dst = optIntField(dst, "listening_ms", f.ListeningMS)
	return append(dst, '}')
}

func (f *Hello) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Token = r.str("token", MaxToken)
	f.Device = r.optStr("device", MaxDevice)
	f.MergeMarks = r.boolean("merge_marks")
	f.RequestsOnly = r.boolean("requests_only")
	f.Partial = r.boolean("partial")
	f.Calls = r.boolean("calls")
	f.ListeningMS = r.number("listening_ms")
	if f.Token == "" {
		r.fail("token", CodeBadRequest, "empty: want a token")
	}
	f.Cursors = r.convCursors("cursors")
	return r.err
}

// convCursors reads an optional object with a cursor for each conversation.
func (r *reader) convCursors(name string) []ConvCursor {
	var cursors []ConvCursor
	seen := map[event.Conv]bool{}
	for key, value := range elements(r.container(name, r.opt(name), '{')) {
		conv, err := parseConv(unquote(key))
		if err != nil {
			r.bad(name, err)
		} else if seen[conv] {
			r.fail(name, CodeBadRequest, "duplicate conversation %s: want one cursor for each", conv)
		}
		cursor, err := event.ParseCursor(r.text(name, value, anySize))
		if err != nil {
			r.bad(name, err)
		}
		if r.err != nil {
			return nil
		}
		seen[conv] = true
		cursors = append(cursors, ConvCursor{Conv: conv, Cursor: cursor})
	}
	return cursors
}

// Welcome answers a hello.
type Welcome struct {
	Re            uint64
	User          string
	Session       string
	Region        string
	Home          string // the user's home region
	Node          string
	HeartbeatMS   int64
	Conversations []*Conversation // the 200 latest active ones
	More          bool
	Limits        Limits
	Calls         bool     // this user can make calls
	Better        *Place   // a region that is closer to the client, or nil
	PushKey       string   // the server's public key for Web Push, in base64url; "" without notifications
	Zones         []string // those to which this user can pin a new room
	Encryption    bool     // end-to-end encrypted conversations are available
	// Incomplete means that conversations may be missing, because a part of the region is unavailable. The session
	// receives nothing of them, and ends with a Goaway when they are back.
	Incomplete bool
	Now        int64 // Unix milliseconds; only with Incomplete
}

// Type returns "welcome".
func (*Welcome) Type() string { return TypeWelcome }

// Answers returns re.
func (f *Welcome) Answers() uint64 { return f.Re }

func (f *Welcome) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeWelcome)
	dst = intField(dst, "re", f.Re)
	dst = strField(dst, "user", f.User)
	dst = strField(dst, "session", f.Session)
	dst = strField(dst, "region", f.Region)
	dst = strField(dst, "home", f.Home)
	dst = strField(dst, "node", f.Node)
	dst = intField(dst, "heartbeat_ms", f.HeartbeatMS)
	dst = listField(dst, "conversations", f.Conversations, appendNested)
	dst = boolField(dst, "more", f.More)
	dst = appendLimits(appendName(dst, "limits"), f.Limits)
	dst = optStrField(dst, "push_key", f.PushKey)
	if len(f.Zones) > 0 {
		dst = listField(dst, "zones", f.Zones, appendString)
	}
	dst = optBoolField(dst, "calls", f.Calls)
	dst = optBoolField(dst, "encryption", f.Encryption)
	if f.Better != nil {
		dst = appendPlace(appendName(dst, "better"), *f.Better)
	}
	dst = optBoolField(dst, "incomplete", f.Incomplete)
	dst = optIntField(dst, "now", f.Now)
	return append(dst, '}')
}

func (f *Welcome) decode(r reader) *Error {
	f.Re = r.positive("re")
	f.User = r.str("user", anySize)
	f.Session = r.str("session", anySize)
	f.Region = r.str("region", anySize)
	f.Home = r.str("home", anySize)
	f.Node = r.str("node", anySize)
	f.HeartbeatMS = int64(r.positive("heartbeat_ms"))
	f.Conversations = objects(&r, "conversations", nested[Conversation])
	f.More = r.boolean("more")
	f.Limits = object(&r, "limits", r.opt("limits"), (*reader).limits)
	f.PushKey = r.optStr("push_key", anySize)
	f.Zones = r.strings("zones")
	f.Calls = r.boolean("calls")
	f.Encryption = r.boolean("encryption")
	f.Better = optObject(&r, "better", (*reader).place)
	f.Incomplete = r.boolean("incomplete")
	f.Now = r.number("now")
	return r.err
}

// Limits are the limits of the node.
type Limits struct {
	FrameBytes     int
	TextBytes      int
	DataBytes      int
	SendsPerSecond int
	SendBurst      int
	FileBytes      int64 // size of a file; 0 if the server takes none
}

func appendLimits(dst []byte, l Limits) []byte {
	dst = strconv.AppendInt(append(dst, `{"frame_bytes":`...), int64(l.FrameBytes), 10)
	dst = intField(dst, "text_bytes", l.TextBytes)
	dst = intField(dst, "data_bytes", l.DataBytes)
	dst = intField(dst, "sends_per_second", l.SendsPerSecond)
	dst = intField(dst, "send_burst", l.SendBurst)
	dst = optIntField(dst, "file_bytes", l.FileBytes)
	return append(dst, '}')
}

func (r *reader) limits() Limits {
	return Limits{
		FrameBytes:     int(r.number("frame_bytes")),
		TextBytes:      int(r.number("text_bytes")),
		DataBytes:      int(r.number("data_bytes")),
		SendsPerSecond: int(r.number("sends_per_second")),
		SendBurst:      int(r.number("send_burst")),
		FileBytes:      r.number("file_bytes"),
	}
}

// Place is a region and its URL.
type Place struct {
	Name string
	URL  string
}

func appendPlace(dst []byte, p Place) []byte {
	dst = appendString(append(dst, `{"name":`...), p.Name)
	dst = strField(dst, "url", p.URL)
	return append(dst, '}')
}

func (r *reader) place() Place {
	return Place{Name: r.str("name", anySize), URL: r.str("url", anySize)}
}

// Ping requests a Pong.
type Ping struct {
	ID   uint64
	RTT  map[string]float64 // round-trip times that the client has measured, in milliseconds by region
	Away bool               // the user is not looking at this client
	// Waits are those of the messages that were acknowledged late, and are not reported yet.
	Waits []Wait
}

// Type returns "ping".
func (*Ping) Type() string { return TypePing }

// RequestID returns the id.
func (f *Ping) RequestID() uint64 { return f.ID }

func (f *Ping) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypePing)
	dst = intField(dst, "id", f.ID)
	if len(f.RTT) > 0 {
		dst = append(appendName(dst, "rtt"), '{')
		for i, region := range slices.Sorted(maps.Keys(f.RTT)) {
			if i > 0 {
				dst = append(dst, ',')
			}
			dst = append(appendString(dst, region), ':')
			dst = strconv.AppendFloat(dst, f.RTT[region], 'f', -1, 64)
		}
		dst = append(dst, '}')
	}
	dst = optBoolField(dst, "away", f.Away)
	if len(f.Waits) > 0 {
		dst = listField(dst, "waits", f.Waits, appendWait)
	}
	return append(dst, '}')
}

func (f *Ping) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.RTT = r.rtt()
	f.Away = r.boolean("away")
	f.Waits = r.waits()
	return r.err
}

// rtt reads round trips in milliseconds by region.
func (r *reader) rtt() map[string]float64 {
	var rtt map[string]float64
	for name, value := range elements(r.container("rtt", r.opt("rtt"), '{')) {
		region := unquote(name)
		ms, err := strconv.ParseFloat(string(value), 64)
		if err != nil || ms < 0 {
			r.fail("rtt", CodeBadRequest, "%.80q: want a non-negative number of milliseconds", region)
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

// Pong answers a ping.
type Pong struct {
	Re  uint64
	Now int64 // Unix milliseconds; 0 if not sent
}

// Type returns "pong".
func (*Pong) Type() string { return TypePong }

// Answers returns re.
func (f *Pong) Answers() uint64 { return f.Re }

func (f *Pong) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypePong)
	dst = intField(dst, "re", f.Re)
	dst = optIntField(dst, "now", f.Now)
	return append(dst, '}')
}

func (f *Pong) decode(r reader) *Error {
	f.Re = r.positive("re")
	f.Now = r.number("now")
	return r.err
}

// OK confirms a request that has no other result.
type OK struct {
	Re  uint64
	Now int64 // Unix milliseconds; 0 if not sent
}

// Type returns "ok".
func (*OK) Type() string { return TypeOK }

// Answers returns re.
func (f *OK) Answers() uint64 { return f.Re }

func (f *OK) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeOK)
	dst = intField(dst, "re", f.Re)
	dst = optIntField(dst, "now", f.Now)
	return append(dst, '}')
}

func (f *OK) decode(r reader) *Error {
	f.Re = r.positive("re")
	f.Now = r.number("now")
	return r.err
}

// Goaway announces that the server ends the connection, for example because the node stops or the user has moved. The
// client connects again after RetryMS.
type Goaway struct {
	Reason  string
	RetryMS int64
	Regions []Place // regions to which the client can connect
}

// Type returns "goaway".
func (*Goaway) Type() string { return TypeGoaway }

// Answers returns 0.
func (*Goaway) Answers() uint64 { return 0 }

func (f *Goaway) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeGoaway)
	dst = strField(dst, "reason", f.Reason)
	dst = intField(dst, "retry_ms", f.RetryMS)
	if len(f.Regions) > 0 {
		dst = listField(dst, "regions", f.Regions, appendPlace)
	}
	return append(dst, '}')
}

func (f *Goaway) decode(r reader) *Error {
	f.Reason = r.optStr("reason", anySize)
	f.RetryMS = r.number("retry_ms")
	f.Regions = objects(&r, "regions", (*reader).place)
	return r.err
}

// MaxOutageConvs bounds Outage.Convs.
const MaxOutageConvs = 1000

// Outage names the conversations that are temporarily unavailable, and replaces the previous Outage of the session.
// Only clients that have set Hello.Partial receive it.
type Outage struct {
	Convs []event.Conv // empty when all are available again
}

// Type returns "outage".
func (*Outage) Type() string { return TypeOutage }

// Answers returns 0.
func (*Outage) Answers() uint64 { return 0 }

func (f *Outage) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeOutage)
	dst = listField(dst, "convs", f.Convs, appendConv)
	return append(dst, '}')
}

func (f *Outage) decode(r reader) *Error {
	f.Convs = r.convs("convs", anySize)
	return r.err
}
