package wire

import (
	"strconv"

	"github.com/parley-chat/parley/region/event"
)

// Frame types, the values of t.
const (
	TypeSearch = "search"
	TypeFound  = "found"
)

// The values of Search.Order.
const (
	OrderNewest = "newest"
	OrderBest   = "best"
)

// maxSearchAfter is the maximum size of Search.After, in bytes.
const maxSearchAfter = 128

// maxTimeZone is the maximum size of Search.TimeZone, in bytes.
const maxTimeZone = 64

// Search requests messages that match a query.
type Search struct {
	ID    uint64
	Query string     // words, "phrases", and operators such as from:bob
	Conv  event.Conv // only this conversation; zero for all
	Order string     // OrderNewest or OrderBest; "" for OrderNewest
	After string     // Found.After of the previous page; "" for the first page
	Limit int
	// TimeZone is where the days in Query begin: an IANA name such as Europe/Berlin, or an offset such as +01:00. ""
	// means UTC.
	TimeZone string
}

// Type returns "search".
func (*Search) Type() string { return TypeSearch }

// RequestID returns the id.
func (f *Search) RequestID() uint64 { return f.ID }

func (f *Search) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeSearch)
	dst = intField(dst, "id", f.ID)
	dst = strField(dst, "query", f.Query)
	if !f.Conv.IsZero() {
		dst = convField(dst, "conv", f.Conv)
	}
	dst = optStrField(dst, "order", f.Order)
	dst = optStrField(dst, "after", f.After)
	dst = optIntField(dst, "limit", f.Limit)
	dst = optStrField(dst, "time_zone", f.TimeZone)
	return append(dst, '}')
}

func (f *Search) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Query = r.str("query", event.MaxQuery)
	f.Conv = r.optConv("conv")
	f.After = r.optStr("after", maxSearchAfter)
	f.Limit = r.limit()
	f.TimeZone = r.optStr("time_zone", maxTimeZone)
	f.Order = OrderNewest
	if r.opt("order") != nil {
		if f.Order = r.str("order", anySize); f.Order != OrderNewest && f.Order != OrderBest {
			r.fail("order", CodeBadRequest, `%.80q: want "newest" or "best"`, f.Order)
		}
	}
	return r.err
}

// Found answers a Search.
type Found struct {
	Re      uint64
	Results []FoundMessage
	After   string // where the next page begins; "" if there is none
	More    bool
	// Incomplete means that some messages may be missing: the index is being built or is behind the log, or a region
	// with earlier messages does not answer.
	Incomplete bool
}

// Type returns "found".
func (*Found) Type() string { return TypeFound }

// Answers returns re.
func (f *Found) Answers() uint64 { return f.Re }

func (f *Found) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeFound)
	dst = intField(dst, "re", f.Re)
	dst = listField(dst, "results", f.Results, appendFoundMessage)
	dst = optStrField(dst, "after", f.After)
	dst = boolField(dst, "more", f.More)
	dst = optBoolField(dst, "incomplete", f.Incomplete)
	return append(dst, '}')
}

func (f *Found) decode(r reader) *Error {
	f.Re = r.positive("re")
	f.Results = objects(&r, "results", (*reader).foundMessage)
	f.After = r.optStr("after", anySize)
	f.More = r.boolean("more")
	f.Incomplete = r.boolean("incomplete")
	return r.err
}

// FoundMessage is a message that matches a query, with its latest text.
type FoundMessage struct {
	Event *event.Event
	Spans []Span // the parts of the text that match, in their order
}

// Span is a part of a text, in UTF-16 code units.
type Span struct{ Start, End int }

func appendFoundMessage(dst []byte, m FoundMessage) []byte {
	dst = AppendEvent(append(dst, `{"event":`...), m.Event)
	dst = listField(dst, "spans", m.Spans, appendSpan)
	return append(dst, '}')
}

func appendSpan(dst []byte, s Span) []byte {
	dst = strconv.AppendInt(append(dst, '['), int64(s.Start), 10)
	return append(strconv.AppendInt(append(dst, ','), int64(s.End), 10), ']')
}

func (r *reader) foundMessage() FoundMessage {
	m := FoundMessage{Event: object(r, "event", r.need("event"), (*reader).event)}
	for _, value := range elements(r.container("spans", r.opt("spans"), '[')) {
		var ends []int
		for _, end := range elements(r.container("spans", value, '[')) {
			n, err := strconv.Atoi(string(end))
			if err != nil || n < 0 {
				r.fail("spans", CodeBadRequest, "want pairs of non-negative integers")
			}
			ends = append(ends, n)
		}
		if len(ends) != 2 {
			r.fail("spans", CodeBadRequest, "want pairs of non-negative integers")
			return m
		}
		m.Spans = append(m.Spans, Span{ends[0], ends[1]})
	}
	return m
}

// FitFound returns as many of the first results as fit into PageBytes, but at least one of a non-empty list.
func FitFound(results []FoundMessage) []FoundMessage {
	size := pageFrame
	var one []byte
	for i, m := range results {
		one = appendFoundMessage(one[:0], m)
		if size += len(one) + 1; size > PageBytes && i > 0 {
			return results[:i]
		}
	}
	return results
}
