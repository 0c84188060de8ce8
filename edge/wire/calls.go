package wire

import "github.com/parley-chat/parley/region/event"

// Limits of calls.
const (
	// MaxSignalPayload is the size limit of Signal.Payload, in bytes.
	MaxSignalPayload = 32 << 10
	// MaxCallSeconds is the longest duration that a client can report: a week.
	MaxCallSeconds = 7 * 24 * 60 * 60
)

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

// Record returns what the event for the report records.
func (f *ReportCall) Record() event.Call {
	if f.State == CallAnswered {
		return event.Call{Kind: event.KindAnswered, Video: f.Video}
	}
	return event.Call{Kind: callKindPrefix + f.State, Video: f.Video, Seconds: f.Seconds}
}

func (r *reader) checkPayload(payload string) {
	if payload == "" {
		r.fail("payload", CodeBadRequest, "empty: want 1 to %d bytes", MaxSignalPayload)
	}
}

func (r *reader) checkCallDuration(f *ReportCall) {
	if f.Seconds > 0 && f.State != CallEnded {
		r.fail("seconds", CodeBadRequest, "not allowed with state %s: only an ended call has a duration", f.State)
	}
}
