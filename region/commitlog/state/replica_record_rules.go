package state

import (
	"reflect"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// ReplicatedRecord is a message of one of the kinds in replica_record_kinds.go, such as a *logpb.Profile.
type ReplicatedRecord interface {
	proto.Message
	message
	SizeVT() int
}

// typed adapts a function on one kind's message type for use in recordKinds.
func typed[T ReplicatedRecord, R any](f func(T) R) func(ReplicatedRecord) R {
	return func(x ReplicatedRecord) R { return f(x.(T)) }
}

func userOf(x ReplicatedRecord) string { return x.(interface{ GetUser() string }).GetUser() }

// carrier puts the records of a kind into a logpb.Envelope. Binaries that don't know the kind pass it on unchanged.
type carrier struct {
	none   ReplicatedRecord // the nil pointer of the kind's message
	wrap   func(ReplicatedRecord) *logpb.Envelope
	unwrap func(*logpb.Envelope) ReplicatedRecord // returns none if the envelope carries another kind
}

// carriedIn returns the carrier that uses the given envelope field. The envelope's user and home are placeholders:
// valid names that no user or region has.
func carriedIn[T ReplicatedRecord](user string, field func(*logpb.Envelope) *T) *carrier {
	wrap := func(x ReplicatedRecord) *logpb.Envelope {
		u := &logpb.Envelope{User: user, Home: "none"}
		*field(u) = x.(T)
		return u
	}
	return &carrier{*new(T), wrap, func(u *logpb.Envelope) ReplicatedRecord { return *field(u) }}
}

// homeCarrier is the carrier of homes. A home and its envelope have the same encoding.
var homeCarrier = &carrier{
	none:   (*logpb.UserHome)(nil),
	wrap:   func(x ReplicatedRecord) *logpb.Envelope { return reencode(x.(*logpb.UserHome), &logpb.Envelope{}) },
	unwrap: func(e *logpb.Envelope) ReplicatedRecord { return reencode(e, &logpb.UserHome{}) },
}

// reencode converts between a home and an envelope. It keeps the fields that the result's type doesn't know.
func reencode[T message](from interface{ MarshalVT() ([]byte, error) }, to T) T {
	// Decoding could fail only if the two types gave one field number different types, which a test rules out.
	encoded, _ := from.MarshalVT()
	_ = to.UnmarshalVT(encoded)
	return to
}

func (c *carrier) accepts(x ReplicatedRecord) bool {
	return reflect.TypeOf(x) == reflect.TypeOf(c.none)
}

// namedAfter returns a record of the same kind as x with only its user field set, or nil if the kind has no such field.
func namedAfter(x ReplicatedRecord, user string) ReplicatedRecord {
	m := x.ProtoReflect().New()
	f := m.Descriptor().Fields().ByName("user")
	if f == nil {
		return nil
	}
	m.Set(f, protoreflect.ValueOfString(user))
	return m.Interface().(ReplicatedRecord)
}

// recordKey says where the state stores the records of a kind.
type recordKey struct {
	tables []byte
	of     func(ReplicatedRecord) [][]byte // the keys that merging a record may change
	decode recordDecoder                   // nil if each value is a whole record
}

// recordDecoder converts a key and its value to a record. It returns nil if the value is local to this shard.
type recordDecoder func(r Reader, key, value []byte) (ReplicatedRecord, error)

// byUser is the key of a kind with one record for each user.
func byUser(table byte) *recordKey {
	return keyedBy(table, func(x ReplicatedRecord) []byte { return append([]byte{table}, userOf(x)...) })
}

// keyedBy is the key of a kind whose records have one key each.
func keyedBy[T ReplicatedRecord](table byte, key func(T) []byte) *recordKey {
	return keyedByAll(func(x T) [][]byte { return [][]byte{key(x)} }, table)
}

// keyedByAll is the key of a kind whose records are stored in parts.
func keyedByAll[T ReplicatedRecord](keys func(T) [][]byte, tables ...byte) *recordKey {
	return &recordKey{tables: tables, of: typed(keys)}
}

func (k *recordKey) decodedBy(decode recordDecoder) *recordKey {
	k.decode = decode
	return k
}

// decode is the recordDecoder of the kind.
func (k *recordKind) decode(r Reader, key, value []byte) (ReplicatedRecord, error) {
	if k.key.decode != nil {
		return k.key.decode(r, key, value)
	}
	x := k.carrier.none.ProtoReflect().New().Interface().(ReplicatedRecord)
	return x, x.UnmarshalVT(value)
}

// mergeRule checks a record from another region or from the database, and plans to merge it.
type mergeRule func(*itemPlan, ReplicatedRecord) *coded.Error

// mergedBy is the usual rule. merge's last argument lists the destinations of its row: see itemPlan.destinations.
func mergedBy[T ReplicatedRecord](check func(T) error, merge func(*txn, T, ...string) error) mergeRule {
	return plannedBy(func(p *itemPlan, x T) *coded.Error {
		if err := check(x); err != nil {
			return refuse(coded.BadRequest, "%v", err).Refusal
		}
		p.add(func() error { return merge(p.t, x, p.destinations()...) })
		return nil
	})
}

// plannedBy is the rule of a kind that needs more of the plan or the state than mergedBy passes on.
func plannedBy[T ReplicatedRecord](plan func(*itemPlan, T) *coded.Error) mergeRule {
	return func(p *itemPlan, x ReplicatedRecord) *coded.Error { return plan(p, x.(T)) }
}

// Audience says which regions, or which nodes of a region, need a record. At most one field is set. With IsAll, a row
// goes to all regions automatically. Otherwise, the row's writer names the destinations.
type Audience struct {
	IsAll bool
	User  string     // regions or nodes that serve this user, or may have to
	Conv  event.Conv // regions or nodes with members of this conversation

	EventsOf event.Conv // regions that may store events of this conversation, including former replicas
}

// audienceOf returns the audience of a record.
type audienceOf func(ReplicatedRecord) Audience

func allRegions(ReplicatedRecord) Audience { return Audience{IsAll: true} }
func allNodes(ReplicatedRecord) Audience   { return Audience{IsAll: true} }
func noNodes(ReplicatedRecord) Audience    { return Audience{} }
func itsUser(x ReplicatedRecord) Audience  { return Audience{User: userOf(x)} }

// isInAudience reports whether a region belongs to an audience.
func (r Reader) isInAudience(region string, a Audience) (bool, error) {
	switch {
	case a.User != "":
		u, err := r.UserHome(a.User)
		return mayServe(region, u), err
	case !a.Conv.IsZero():
		c, err := r.conversation(a.Conv)
		return c != nil && c.membersAt(region) > 0, err
	case !a.EventsOf.IsZero():
		c, err := r.conversation(a.EventsOf)
		return c != nil && slices.Contains(c.regionsWithEvents(""), region), err
	}
	return a.IsAll, nil
}

// zoneRule says how the records of a kind belong to pinned rooms. One field is set, except in neverPinned.
type zoneRule struct {
	// zone returns the zone that a record names, or nil. Such a record can go to regions without a replica.
	zone func(ReplicatedRecord) *logpb.Zone
	// conv returns the conversation that a record is part of, if any. Deleting the room also deletes the record.
	conv func(ReplicatedRecord) []byte
	// filter implements within for a record that contains parts of several conversations.
	filter func(ReplicatedRecord, Residency) (ReplicatedRecord, error)
}

// neverPinned is the rule of a kind that contains no room data.
var neverPinned = &zoneRule{}

// Residency reports whether a region may store the data of a pinned room. It receives the room's zone if the record
// names the zone, and otherwise the room's ID.
type Residency func(room event.Conv, zone *logpb.Zone) (bool, error)

func (z *zoneRule) zoneOf(x ReplicatedRecord) *logpb.Zone {
	if z.zone == nil {
		return nil
	}
	return z.zone(x)
}

func (z *zoneRule) convOf(x ReplicatedRecord) (conv event.Conv) {
	if z.conv != nil {
		conv, _ = event.ConvFromBytes(z.conv(x)) // the merge rule refuses an invalid ID
	}
	return conv
}

// within returns x if a region may store all of it, or else the part that it may store, or nil.
func (z *zoneRule) within(x ReplicatedRecord, allows Residency) (ReplicatedRecord, error) {
	if z.filter != nil {
		return z.filter(x, allows)
	}

	room := z.convOf(x)
	zone := z.zoneOf(x)
	if room.IsPinned() || zone != nil {
		if isAllowed, err := allows(room, zone); err != nil || !isAllowed {
			return nil, err
		}
	}
	return x, nil
}

// FilterRecord returns item if a region may store all of its record, or else the part that it may store, or nil.
// item must have an Envelope.
func FilterRecord(item *logpb.ReplicationItem, allows Residency) (*logpb.ReplicationItem, error) {
	k, x := carriedBy(item.GetEnvelope(), Version)
	switch part, err := k.zone.within(x, allows); {
	case err != nil || part == nil:
		return nil, err
	case part != x:
		return RecordItem(part), nil
	}
	return item, nil
}

// rowContent says what the stored rows of a kind leave out: see storage_purge.go.
type rowContent struct {
	remove func(ReplicatedRecord) ReplicatedRecord                  // returns a copy
	add    func(Reader, ReplicatedRecord) (ReplicatedRecord, error) // fills in the current content
}

var (
	// keptInRow is for a kind with nothing that an erasure must remove.
	keptInRow = &rowContent{}
	// onlyUserInRow is for a kind with one record for each user. Readers of the row get the current record.
	onlyUserInRow = &rowContent{
		remove: func(x ReplicatedRecord) ReplicatedRecord { return namedAfter(x, userOf(x)) },
		add: func(r Reader, x ReplicatedRecord) (ReplicatedRecord, error) {
			k := kindOf(x)
			err := r.lookUp(k.key.of(x)[0], func(key, value []byte) (err error) {
				x, err = k.decode(r, key, value)
				return err
			})
			return x, err
		},
	}
)

// leftOutOfRow is for a kind whose rows keep a part of the record.
func leftOutOfRow[T ReplicatedRecord](remove func(T) T, add func(Reader, T) error) *rowContent {
	return &rowContent{
		remove: func(x ReplicatedRecord) ReplicatedRecord { return remove(x.(T)) },
		add:    func(r Reader, x ReplicatedRecord) (ReplicatedRecord, error) { return x, add(r, x.(T)) },
	}
}

// restoreRule says whether and how the database keeps copies of a kind's records: see storage_database_copies.go.
type restoreRule struct {
	step    restoreStep
	expires func(ReplicatedRecord) int64            // optional: see DatabaseCopy.Expires
	redact  func(ReplicatedRecord) ReplicatedRecord // optional: removes what readers of the database must not see
	whyNot  string                                  // why the kind isn't restored; set instead of the other fields
}

// notRestored is the rule of a kind that the database doesn't keep.
func notRestored(reason string) restoreRule { return restoreRule{whyNot: reason} }
