package wire

import (
	"encoding/base64"

	"github.com/parley-chat/parley/region/event"
)

// Frame types, the values of t.
const (
	TypeAddRecords     = "add_records"
	TypeRecords        = "records"
	TypeRecordsChanged = "records_changed"
)

// Limits of the frames with signed records.
const (
	MaxRecords      = 100       // in an AddRecords
	MaxRecordsBytes = 192 << 10 // of the records in an AddRecords or Records
	MaxRecordSets   = 200       // in a GetRecords
)

// AddRecords adds signed records to the user's own set, or to that of an encrypted conversation.
type AddRecords struct {
	ID      uint64
	Conv    event.Conv // zero for the user's set
	Records []string   // see event.CheckRecord
	// Replace lets the records use the reserve of the user's set, if they don't fit otherwise. It removes nothing.
	Replace bool
}

// Type returns "add_records".
func (*AddRecords) Type() string { return TypeAddRecords }

// RequestID returns the id.
func (f *AddRecords) RequestID() uint64 { return f.ID }

func (f *AddRecords) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeAddRecords)
	dst = intField(dst, "id", f.ID)
	if !f.Conv.IsZero() {
		dst = convField(dst, "conv", f.Conv)
	}
	dst = listField(dst, "records", f.Records, appendString)
	dst = optBoolField(dst, "replace", f.Replace)
	return append(dst, '}')
}

func (f *AddRecords) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.optConv("conv")
	f.Records = r.strings("records")
	f.Replace = r.boolean("replace")
	size := 0
	for _, record := range f.Records {
		if size += len(record); len(record) > event.MaxRecord {
			r.fail("records", CodeTooLarge, "one has %d bytes: want at most %d", len(record), event.MaxRecord)
		} else if err := event.CheckRecord(record); err != nil {
			r.bad("records", err)
		}
	}
	switch {
	case len(f.Records) == 0:
		r.fail("records", CodeBadRequest, "want at least 1 record")
	case len(f.Records) > MaxRecords || size > MaxRecordsBytes:
		r.fail("records", CodeTooLarge, "%d with %d bytes: want at most %d with %d bytes",
			len(f.Records), size, MaxRecords, MaxRecordsBytes)
	case f.Replace && !f.Conv.IsZero():
		r.fail("replace", CodeBadRequest, "not allowed with conv: only your own set has a reserve")
	}
	return r.err
}

// GetRecords requests sets of signed records.
type GetRecords struct {
	ID   uint64
	Sets []RecordQuery
	// Watch makes the session receive a RecordsChanged for the next change of each of these sets.
	Watch bool
}

// RecordQuery requests the set of either a user or a conversation.
type RecordQuery struct {
	User   string
	Conv   event.Conv
	Digest string // of the copy that the client has; "" for none
	After  string // that of the previous page; "" for the first page
}

// Type returns "records".
func (*GetRecords) Type() string { return TypeRecords }

// RequestID returns the id.
func (f *GetRecords) RequestID() uint64 { return f.ID }

func (f *GetRecords) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeRecords)
	dst = intField(dst, "id", f.ID)
	dst = listField(dst, "sets", f.Sets, appendRecordQuery)
	dst = optBoolField(dst, "watch", f.Watch)
	return append(dst, '}')
}

func (f *GetRecords) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Sets = objects(&r, "sets", (*reader).recordQuery)
	f.Watch = r.boolean("watch")
	if len(f.Sets) == 0 {
		r.fail("sets", CodeBadRequest, "want at least 1 set")
	} else if len(f.Sets) > MaxRecordSets {
		r.fail("sets", CodeTooLarge, "want at most %d sets", MaxRecordSets)
	}
	return r.err
}

func appendRecordQuery(dst []byte, q RecordQuery) []byte {
	dst = appendSetOwner(append(dst, '{'), q.User, q.Conv)
	dst = optStrField(dst, "digest", q.Digest)
	dst = optStrField(dst, "after", q.After)
	return append(dst, '}')
}

func (r *reader) recordQuery() RecordQuery {
	q := RecordQuery{Digest: r.hash("digest"), After: r.hash("after")}
	q.User, q.Conv = r.setOwner()
	return q
}

// hash reads an optional SHA-256 hash in base64url.
func (r *reader) hash(name string) string {
	s := r.optStr(name, anySize)
	if hash, err := base64.RawURLEncoding.DecodeString(s); err != nil || s != "" && len(hash) != 32 {
		r.fail(name, CodeBadRequest, "%.80q: want the value from an earlier response", s)
	}
	return s
}

// appendSetOwner appends the field that says whose set it is, without a comma before it.
func appendSetOwner(dst []byte, user string, conv event.Conv) []byte {
	if conv.IsZero() {
		return appendString(append(dst, `"user":`...), user)
	}
	return appendConv(append(dst, `"conv":`...), conv)
}

func (r *reader) setOwner() (user string, conv event.Conv) {
	user, conv = r.checked("user", event.CheckUser), r.optConv("conv")
	if (user == "") == conv.IsZero() {
		r.fail("user", CodeBadRequest, "want either user or conv")
	}
	return user, conv
}

// Records answers a GetRecords.
type Records struct {
	Re   uint64
	Sets []RecordSet // one for each requested set, in the same order
}

// RecordSet is a page of the set of either a user or a conversation.
type RecordSet struct {
	User    string
	Conv    event.Conv
	Digest  string   // of the whole set; "" if it is empty
	Records []string // none if Digest is that of the query
	More    bool     // request the set again with After, which may be ""
	After   string
	Watched bool // the session receives a RecordsChanged for the next change
}

// Type returns "records".
func (*Records) Type() string { return TypeRecords }

// Answers returns re.
func (f *Records) Answers() uint64 { return f.Re }

func (f *Records) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeRecords)
	dst = intField(dst, "re", f.Re)
	dst = listField(dst, "sets", f.Sets, appendRecordSet)
	return append(dst, '}')
}

func (f *Records) decode(r reader) *Error {
	f.Re = r.positive("re")
	f.Sets = objects(&r, "sets", (*reader).recordSet)
	return r.err
}

func appendRecordSet(dst []byte, s RecordSet) []byte {
	dst = appendSetOwner(append(dst, '{'), s.User, s.Conv)
	dst = optStrField(dst, "digest", s.Digest)
	if len(s.Records) > 0 {
		dst = listField(dst, "records", s.Records, appendString)
	}
	dst = optBoolField(dst, "more", s.More)
	dst = optStrField(dst, "after", s.After)
	dst = optBoolField(dst, "watched", s.Watched)
	return append(dst, '}')
}

func (r *reader) recordSet() RecordSet {
	s := RecordSet{
		Digest:  r.optStr("digest", anySize),
		Records: r.strings("records"),
		More:    r.boolean("more"),
		After:   r.optStr("after", anySize),
		Watched: r.boolean("watched"),
	}
	s.User, s.Conv = r.setOwner()
	return s
}

// RecordsChanged announces a change of a watched set, which is either a user's or a conversation's.
type RecordsChanged struct {
	User string
	Conv event.Conv
}

// Type returns "records_changed".
func (*RecordsChanged) Type() string { return TypeRecordsChanged }

// Answers returns 0.
func (*RecordsChanged) Answers() uint64 { return 0 }

func (f *RecordsChanged) appendTo(dst []byte) []byte {
	dst = append(beginFrame(dst, TypeRecordsChanged), ',')
	return append(appendSetOwner(dst, f.User, f.Conv), '}')
}

func (f *RecordsChanged) decode(r reader) *Error {
	f.User, f.Conv = r.setOwner()
	return r.err
}
