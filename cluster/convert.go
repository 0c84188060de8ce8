package cluster

import (
	"errors"

	"github.com/parley-chat/parley/cluster/internal/clusterpb"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
)

func fromResult(r state.Result) *clusterpb.Result {
	x := &clusterpb.Result{
		Origin:   r.ID.Origin,
		Seq:      r.ID.Seq,
		Ts:       r.Stamp.Packed(),
		N:        uint32(r.Stamp.N),
		Dup:      r.Dup,
		Home:     r.Home,
		Progress: r.Progress,
	}

	if f := r.Refusal; f != nil {
		code, message := state.EncodeRefusal(f)
		missing := &state.Missing{}
		errors.As(f, &missing)
		x.Refusal = &clusterpb.Refusal{
			Code:                string(code),
			Message:             message,
			Detail:              f.Detail(),
			Conv:                missing.Conv[:],
			Have:                logpb.FromCursor(missing.Have),
			Want:                logpb.FromCursor(missing.Want),
			UnknownConversation: missing.UnknownConversation,
		}
	}
	return x
}

func toResult(x *clusterpb.Result) (state.Result, error) {
	r := state.Result{
		ID:       event.ID{Origin: x.GetOrigin(), Seq: x.GetSeq()},
		Stamp:    logpb.ToStamp(x.GetTs(), x.GetN()),
		Dup:      x.GetDup(),
		Home:     x.GetHome(),
		Progress: x.GetProgress(),
	}

	if f := x.GetRefusal(); f != nil {
		conv, err := event.ConvFromBytes(f.GetConv())
		if err != nil {
			return r, err
		}
		r.Refusal = state.DecodeRefusal(coded.Code(f.GetCode()), f.GetMessage(), f.GetDetail())
		if r.Refusal.Code == coded.MissingEvents {
			r.Refusal.Cause = &state.Missing{
				Conv:                conv,
				Have:                logpb.ToCursor(f.GetHave()),
				Want:                logpb.ToCursor(f.GetWant()),
				UnknownConversation: f.GetUnknownConversation(),
			}
		}
	}
	return r, nil
}

func fromBatch(b commitlog.Batch) *clusterpb.Batch {
	x := &clusterpb.Batch{Upto: b.Upto, Tenure: b.Tenure, Rows: make([]*clusterpb.Row, 0, len(b.Rows))}
	for _, r := range b.Rows {
		row := &clusterpb.Row{N: r.N, Row: r.Encode()}
		if e := r.Event(); e != nil {
			row.Event = logpb.FromEvent(e)
		}
		x.Rows = append(x.Rows, row)
	}

	for _, a := range b.Conversations {
		x.Attached = append(x.Attached, &clusterpb.Attached{
			User:          a.User,
			Conversations: querypb.FromViews(a.Conversations),
		})
	}
	return x
}

func toBatch(x *clusterpb.Batch) (commitlog.Batch, error) {
	b := commitlog.Batch{Upto: x.GetUpto(), Tenure: x.GetTenure(), Rows: make([]*state.Row, len(x.GetRows()))}
	for i, r := range x.GetRows() {
		var e *event.Event
		if r.GetEvent() != nil {
			var err error
			if e, err = r.GetEvent().Event(); err != nil {
				return b, err
			}
		}
		b.Rows[i] = state.DecodeRow(r.GetN(), r.GetRow(), e)
	}

	for _, a := range x.GetAttached() {
		views, err := querypb.ToViews(a.GetConversations())
		if err != nil {
			return b, err
		}
		b.Conversations = append(b.Conversations, commitlog.UserConversations{User: a.GetUser(), Conversations: views})
	}
	return b, nil
}
