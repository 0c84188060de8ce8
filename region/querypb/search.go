package querypb

import (
	"slices"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// FromSearch returns a search in the form in which it is sent.
func FromSearch(s commitlog.Search) *SearchQuery {
	return &SearchQuery{
		User: s.User, Query: s.Query, Convs: fromConvs(s.Convs), Best: s.Best, After: s.After,
		Limit: uint32(max(0, s.Limit)), AskedRegions: s.AskedRegions,
	}
}

// ToSearch is the inverse of FromSearch.
func ToSearch(x *SearchQuery) (s commitlog.Search, err error) {
	s = commitlog.Search{
		User:         x.GetUser(),
		Query:        x.GetQuery(),
		Best:         x.GetBest(),
		After:        x.GetAfter(),
		Limit:        int(x.GetLimit()),
		AskedRegions: x.GetAskedRegions(),
	}
	s.Convs, err = toConvs(x.GetConvs())
	return s, err
}

// FromFound returns the result of a search in the form in which it is sent.
func FromFound(f commitlog.Found) *Found {
	out := &Found{
		More:            f.More,
		Failure:         f.Failure,
		IsIncomplete:    f.IsIncomplete,
		HasConversation: f.HasConversation,
	}
	if f.Refusal != nil {
		out.Refusal, out.RefusalDetail = f.Refusal.Message, f.Refusal.Detail()
	}

	for _, m := range f.Messages {
		x := &FoundMessage{Message: logpb.FromEvent(m.Message), Place: m.SortKey}
		if m.Edit != nil {
			x.Edit = logpb.FromEvent(m.Edit)
		}
		out.Messages = append(out.Messages, x)
	}

	for region, convs := range f.Earlier {
		out.Earlier = append(out.Earlier, &EarlierMessages{Region: region, Convs: fromConvs(convs)})
	}
	return out
}

// ToFound is the inverse of FromFound.
func ToFound(x *Found) (f commitlog.Found, err error) {
	f = commitlog.Found{
		More:            x.GetMore(),
		Failure:         x.GetFailure(),
		IsIncomplete:    x.GetIsIncomplete(),
		HasConversation: x.GetHasConversation(),
	}
	if x.GetRefusal() != "" {
		f.Refusal = coded.Decode(coded.BadRequest, x.GetRefusal(), x.GetRefusalDetail())
	}

	for _, item := range x.GetMessages() {
		m := commitlog.FoundMessage{SortKey: item.GetPlace()}
		if m.Message, err = item.GetMessage().Event(); err != nil {
			return f, err
		}
		if item.GetEdit() != nil {
			if m.Edit, err = item.GetEdit().Event(); err != nil {
				return f, err
			}
		}
		f.Messages = append(f.Messages, m)
	}

	for _, earlier := range x.GetEarlier() {
		if f.Earlier == nil {
			f.Earlier = make(map[string][]event.Conv)
		}
		if f.Earlier[earlier.GetRegion()], err = toConvs(earlier.GetConvs()); err != nil {
			return f, err
		}
	}
	return f, nil
}

func fromConvs(convs []event.Conv) [][]byte {
	out := make([][]byte, len(convs))
	for i, conv := range convs {
		out[i] = slices.Clone(conv[:])
	}
	return out
}

func toConvs(convs [][]byte) ([]event.Conv, error) {
	var out []event.Conv
	for _, b := range convs {
		conv, err := event.ConvFromBytes(b)
		if err != nil {
			return nil, err
		}
		out = append(out, conv)
	}
	return out, nil
}
