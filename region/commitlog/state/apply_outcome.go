package state

import (
	"encoding/binary"
	"fmt"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A node that loses the leader does not know whether its request was applied, and sends it to the next leader. The
// state stores the outcomes of recent requests: a second attempt changes nothing and returns the first outcome.

const (
	// outcomeBucketSpan is how long each bucket of outcomes stays current, in milliseconds. An outcome is kept for at
	// least that long, unless there are more than maxOutcomes. Nodes stop retrying within seconds.
	outcomeBucketSpan = 5 * 60 * 1000
	maxOutcomes       = 50_000
	// maxRequest bounds a request ID, in bytes.
	maxRequest = 16
)

// applyOnce applies a command, or returns the stored outcome if its request ID was already applied.
func (t *txn) applyOnce(cmd *logpb.Command) (Result, error) {
	requestID := cmd.GetRequestId()
	if len(requestID) == 0 || t.version < versionRepeats {
		return t.applyCommand(cmd)
	}
	if len(requestID) > maxRequest {
		return refuse(coded.BadRequest, "request: %d bytes, want up to %d", len(requestID), maxRequest), nil
	}

	outcomes := t.s.meta.GetOutcomes()
	for _, bucket := range []uint64{outcomes.GetBucket(), outcomes.GetBucket() - 1} {
		x := &logpb.Outcome{}
		if known, err := t.get(outcomeKey(bucket, requestID), x); known || err != nil {
			return fromOutcome(x), err
		}
	}

	r, err := t.applyCommand(cmd)
	if err != nil {
		return r, err
	}

	if outcomes == nil || outcomes.GetCount() >= maxOutcomes || t.now < outcomes.GetSince()-outcomeBucketSpan ||
		t.now > outcomes.GetSince()+outcomeBucketSpan {
		outcomes = &logpb.Outcomes{Bucket: outcomes.GetBucket() + 1, Since: t.now}
		previous := outcomes.GetBucket() - 1
		if err := t.deleteRange(outcomeKey(max(previous, 1)-1, nil), outcomeKey(previous, nil)); err != nil {
			return r, fmt.Errorf("remove old outcomes: %w", err)
		}
		t.s.meta.Outcomes = outcomes
	}
	outcomes.Count++
	return r, t.put(outcomeKey(outcomes.GetBucket(), requestID), t.toOutcome(r))
}

func (t *txn) toOutcome(r Result) *logpb.Outcome {
	x := &logpb.Outcome{
		Origin:   r.ID.Origin,
		Seq:      r.ID.Seq,
		Ts:       r.Stamp.Packed(),
		N:        uint32(r.Stamp.N),
		Dup:      r.Dup,
		Home:     r.Home,
		Progress: r.Progress,
	}
	if r.Refusal != nil {
		code, message := EncodeRefusal(r.Refusal)
		x.Code = string(code)
		x.Message = message
	}
	if r.Refusal != nil && t.version >= versionRefusalDetails {
		x.Detail = r.Refusal.Detail()
	}
	return x
}

func fromOutcome(x *logpb.Outcome) Result {
	r := Result{
		ID:       event.ID{Origin: x.GetOrigin(), Seq: x.GetSeq()},
		Stamp:    logpb.ToStamp(x.GetTs(), x.GetN()),
		Dup:      x.GetDup(),
		Home:     x.GetHome(),
		Progress: x.GetProgress(),
	}
	if x.GetCode() != "" {
		r.Refusal = DecodeRefusal(coded.Code(x.GetCode()), x.GetMessage(), x.GetDetail())
	}
	return r
}

func outcomeKey(bucket uint64, request []byte) []byte {
	return append(binary.BigEndian.AppendUint64([]byte{tableOutcome}, bucket), request...)
}
