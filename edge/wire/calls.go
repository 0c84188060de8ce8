package wire

import "github.com/parley-chat/parley/region/event"

// Frame types, the values of t.
const (
	TypeSignal = "signal"
	TypeCall   = "call"
	TypeICE    = "ice"
)

// Limits of calls.
const (
	// MaxSignalPayload is the size limit of Signal.Payload, in bytes.
	MaxSignalPayload = 32 << 10
	// MaxCallSeconds is the longest duration that a client can report: a week.
	MaxCallSeconds = 7 * 24 * 60 * 60

	maxSession = 64
)

// Signal passes a payload to other clients in a direct conversation, to set up a call. It is not stored, and may be
// lost or overtaken.
type Signal struct {
	ID   uint64
	Conv event.Conv
	// To is the one session that receives the signal. Without it, all other sessions of both users do.
	To      string
	Payload string // opaque to the server
}

// Type returns "signal".
func (*Signal) Type() string { return TypeSignal }

// RequestID returns the id.
func (f *Signal) RequestID() uint64 { return f.ID }

func (f *Signal) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeSignal)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = optStrField(dst, "to", f.To)
	dst = strField(dst, "payload", f.Payload)
	return append(dst, '}')
}

func (f *Signal) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	f.To = r.optStr("to", maxSession)
	if f.Payload = r.str("payload", MaxSignalPayload); f.Payload == "" {
		r.fail("payload", CodeBadRequest, "empty: want 1 to %d bytes", MaxSignalPayload)
	}
	return r.err
}

// SignalNotice is a Signal from another client. Only clients that have set Hello.Calls receive it.
type SignalNotice struct {
	Conv    event.Conv
	From    string
	Session string // the sender's Welcome.Session
	To      string // this session, or "" if the signal is for all
	Payload string
}

// Type returns "signal".
func (*SignalNotice) Type() string { return TypeSignal }

// Answers returns 0.
func (*SignalNotice) Answers() uint64 { return 0 }

func (f *SignalNotice) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeSignal)
	dst = convField(dst, "conv", f.Conv)
	dst = strField(dst, "from", f.From)
	dst = strField(dst, "session", f.Session)
	dst = optStrField(dst, "to", f.To)
	dst = strField(dst, "payload", f.Payload)
	return append(dst, '}')
}

func (f *SignalNotice) decode(r reader) *Error {
	f.Conv = r.conv("conv")
	f.From = r.str("from", anySize)
	f.Session = r.str("session", anySize)
	f.To = r.optStr("to", anySize)
	f.Payload = r.str("payload", anySize)
	return r.err
}

// Values of ReportCall.State.
const (
	CallStarted  = "started"
	CallAnswered = "answered"
	CallMissed   = "missed"
	CallDeclined = "declined"
	CallEnded    = "ended"
)

// callKindPrefix turns a state into the kind of its event.
const callKindPrefix = "call_"

// ReportCall records the start or the end of a call in its conversation. The first report of each counts.
type ReportCall struct {
	ID      uint64
	Conv    event.Conv
	Call    string // the call's ID, which the caller chooses
	State   string
	Video   bool
	Seconds int64 // the duration, with CallEnded
	// ReportsAnswer, with CallStarted, promises CallAnswered. Without that or an end, the server records a missed call.
	ReportsAnswer bool
}

// Type returns "call".
func (*ReportCall) Type() string { return TypeCall }

// RequestID returns the id.
func (f *ReportCall) RequestID() uint64 { return f.ID }

// Record returns what the event for the report records.
func (f *ReportCall) Record() event.Call {
	if f.State == CallAnswered {
		return event.Call{Kind: event.KindAnswered, Video: f.Video}
	}
	return event.Call{Kind: callKindPrefix + f.State, Video: f.Video, Seconds: f.Seconds}
}

func (f *ReportCall) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeCall)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = strField(dst, "call", f.Call)
	dst = strField(dst, "state", f.State)
	dst = optBoolField(dst, "video", f.Video)
	dst = optIntField(dst, "seconds", f.Seconds)
	dst = optBoolField(dst, "reports_answer", f.ReportsAnswer)
	return append(dst, '}')
}

func (f *ReportCall) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	f.Call = r.str("call", anySize)
	if err := event.CheckCallID(f.Call); err != nil {
		r.bad("call", err)
	}
	switch f.State = r.str("state", anySize); f.State {
	case CallStarted, CallAnswered, CallMissed, CallDeclined, CallEnded:
	default:
		r.fail("state", CodeBadRequest, "%.80q: want started, answered, missed, declined or ended", f.State)
	}
	f.Video, f.ReportsAnswer = r.boolean("video"), r.boolean("reports_answer")
	if f.Seconds = r.integer("seconds", 0, MaxCallSeconds, 0); f.Seconds > 0 && f.State != CallEnded {
		r.fail("seconds", CodeBadRequest, "not allowed with state %s: only an ended call has a duration", f.State)
	}
	return r.err
}

// GetICE requests the servers that a client needs to connect to another one.
type GetICE struct {
	ID uint64
}

// Type returns "ice".
func (*GetICE) Type() string { return TypeICE }

// RequestID returns the id.
func (f *GetICE) RequestID() uint64 { return f.ID }

func (f *GetICE) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeICE)
	dst = intField(dst, "id", f.ID)
	return append(dst, '}')
}

func (f *GetICE) decode(r reader) *Error {
	f.ID = r.positive("id")
	return r.err
}

// ICE answers GetICE.
type ICE struct {
	Re        uint64
	Servers   []ICEServer // empty if the region has no relay
	RelayOnly bool        // the operator wants all connections to use the relay
	Expires   int64       // when the credentials expire, in Unix milliseconds; 0 without servers
}

// ICEServer has the fields of WebRTC's RTCIceServer.
type ICEServer struct {
	URLs       []string
	Username   string
	Credential string
}

// Type returns "ice".
func (*ICE) Type() string { return TypeICE }

// Answers returns re.
func (f *ICE) Answers() uint64 { return f.Re }

func (f *ICE) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeICE)
	dst = intField(dst, "re", f.Re)
	dst = listField(dst, "servers", f.Servers, appendICEServer)
	dst = optBoolField(dst, "relay_only", f.RelayOnly)
	dst = optIntField(dst, "expires", f.Expires)
	return append(dst, '}')
}

func (f *ICE) decode(r reader) *Error {
	f.Re = r.positive("re")
	f.Servers = objects(&r, "servers", (*reader).iceServer)
	f.RelayOnly = r.boolean("relay_only")
	f.Expires = r.number("expires")
	return r.err
}

func appendICEServer(dst []byte, s ICEServer) []byte {
	dst = appendString(append(dst, `{"username":`...), s.Username)
	dst = strField(dst, "credential", s.Credential)
	dst = listField(dst, "urls", s.URLs, appendString)
	return append(dst, '}')
}

func (r *reader) iceServer() ICEServer {
	return ICEServer{
		URLs:       r.strings("urls"),
		Username:   r.str("username", anySize),
		Credential: r.str("credential", anySize),
	}
}
