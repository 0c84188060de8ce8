package state

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/parley-chat/parley/internal/text/fold"
	"github.com/parley-chat/parley/internal/text/lookalike"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// The directory sorts a shard's rooms by name, once for each scope of a query that may select them. A page without
// search words reads only its own rooms. A search reads the keys and values of its scope, and no other table, until the
// page is full or it has read maxSearchedRooms.

const (
	// scopeOfPosition replaces the scope in the keys of tableDirectory that map a room to its position.
	scopeOfPosition = 'c'
	// maxSearchedRooms is how many keys a search reads, not counting the rooms whose names begin with the search text.
	maxSearchedRooms = 50_000
)

var scopes = []logpb.RoomsQuery_Scope{logpb.RoomsQuery_PUBLIC, logpb.RoomsQuery_DEFAULT, logpb.RoomsQuery_ALL}

func directoryKey(scope logpb.RoomsQuery_Scope, position []byte) []byte {
	return append([]byte{tableDirectory, byte(scope)}, position...)
}

func positionKey(id event.Conv) []byte {
	return append([]byte{tableDirectory, scopeOfPosition}, id[:]...)
}

// position returns a room's sort key in the directory.
func (c *conversation) position() []byte { return append(append(indexed(c.name), 0), c.id[:]...) }

// indexed returns a text as the directory stores it. That form is part of the state, so it must not change when package
// fold does. A search applies fold to the stored form.
func indexed(text string) []byte {
	return bytes.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFKD.Bytes([]byte(strings.TrimSpace(text))))
}

// matchesScope reports whether the settings of a room put it in a scope.
func (c *conversation) matchesScope(scope logpb.RoomsQuery_Scope) bool {
	if c.settings.IsHidden() {
		return false
	}
	if scope == logpb.RoomsQuery_ALL {
		return c.kind == event.ConvRoom && !c.settings.IsDeleted()
	}
	isDefault := c.settings.IsDefault() && !c.settings.IsArchived()
	return c.settings.IsPublic() &&
		(scope == logpb.RoomsQuery_PUBLIC || (scope == logpb.RoomsQuery_DEFAULT && isDefault))
}

// excludesArchived reports whether the entry's version keeps a room out of a scope because it is archived.
func (t *txn) excludesArchived(c *conversation, scope logpb.RoomsQuery_Scope) bool {
	return t.version < versionArchivedVisits && scope == logpb.RoomsQuery_PUBLIC && c.settings.IsArchived()
}

// isInScope reports whether this region lists a room. Without a member here, its copy may be out of date, unless it is
// the room's keeper. Administrators find an empty room in any region that had it, because its keeper may be gone.
func (r Reader) isInScope(c *conversation, scope logpb.RoomsQuery_Scope) (bool, error) {
	switch {
	case c == nil || !c.matchesScope(scope):
		return false, nil
	case c.membersAt(r.region) > 0 || (scope == logpb.RoomsQuery_ALL && c.memberCount() == 0):
		return true, nil
	}
	return r.keepsRoom(c)
}

// indexRoom updates the directory after a room's name, topic or settings may have changed.
func (t *txn) indexRoom(c *conversation) error {
	if t.version < versionRooms || c.kind != event.ConvRoom {
		return nil
	}

	var former rawValue
	if _, err := t.get(positionKey(c.id), &former); err != nil {
		return err
	}

	var errs []error
	position := c.position()
	for _, scope := range scopes {
		if former != nil {
			errs = append(errs, t.delete(directoryKey(scope, former)))
		}
		var topic []byte
		if scope == logpb.RoomsQuery_PUBLIC {
			topic = indexed(c.topic.GetText())
		}
		if c.matchesScope(scope) && !t.excludesArchived(c, scope) {
			errs = append(errs, t.set(directoryKey(scope, position), topic))
		}
	}

	if c.settings.IsDeleted() {
		return errors.Join(append(errs, t.delete(positionKey(c.id)))...)
	}
	return errors.Join(append(errs, t.set(positionKey(c.id), position))...)
}

// rawValue reads a value that is not a protobuf message.
type rawValue []byte

// UnmarshalVT implements message.
func (v *rawValue) UnmarshalVT(value []byte) error {
	*v = bytes.Clone(value)
	return nil
}

// sweepRoom adds the room that is stored under the given tableConv key to the directory. The room may predate
// versionRooms.
func (t *txn) sweepRoom(key []byte) error {
	c, err := t.loadConversation(event.Conv(key[1:]))
	if err != nil || c == nil {
		return err
	}
	return t.indexRoom(c)
}

// sweepDirectory indexes all rooms again, because entries before versionArchivedVisits left out archived rooms. from is
// the key of the first room, with tableDirectory in place of its table. The result has the same meaning as in
// indexEarlier.
func (t *txn) sweepDirectory(from []byte) (Result, error) {
	r, err := t.sweep(append([]byte{tableConv}, from[1:]...), t.sweepRoom)
	if rest := t.s.meta.GetUnindexed(); len(rest) > 0 {
		rest[0] = tableDirectory
	}
	return r, err
}

// Rooms returns a page of the directory. The page includes a pinned room only if the requesting region holds the room's
// zone.
func (r Reader) Rooms(q *logpb.RoomsQuery) (page *logpb.ListedRooms, err error) {
	r, done := r.consistent()
	defer func() { err = errors.Join(err, done()) }()

	page = &logpb.ListedRooms{}
	if id, err := event.ConvFromBytes(q.GetConv()); err == nil {
		return r.pageOfRoom(id, q)
	}

	page.IsCutShort, err = r.searchDirectory(q, maxSearchedRooms, func(position []byte) (bool, error) {
		id := event.Conv(position[len(position)-len(event.Conv{}):])
		room, err := r.listedRoom(id, q)
		if room == nil && err == nil && q.GetScope() == logpb.RoomsQuery_DEFAULT && !page.GetIncomplete() {
			page.Incomplete, err = r.isHandingOver(id)
		}
		if room == nil {
			return true, err
		}

		page.More = len(page.GetRooms()) >= int(q.GetLimit())
		if !page.GetMore() {
			room.Position = bytes.Clone(position)
			page.Rooms = append(page.Rooms, room)
		}
		return !page.GetMore(), err
	})
	return page, err
}

// pageOfRoom answers a query about one room.
func (r Reader) pageOfRoom(id event.Conv, q *logpb.RoomsQuery) (*logpb.ListedRooms, error) {
	page := &logpb.ListedRooms{}
	c, err := r.conversation(id)
	if err != nil || c == nil {
		return page, err
	}

	if c.kind == event.ConvRoom && c.isInZoneOf(q) {
		page.Heads = logpb.FromCursor(c.heads)
	}

	room, err := r.listedRoom(id, q)
	if room != nil {
		page.Rooms = append(page.Rooms, room)
	} else if err == nil {
		page.Incomplete, err = r.isHandingOver(id)
	}
	return page, err
}

// isInZoneOf reports whether the region that has sent a query may learn about a room.
func (c *conversation) isInZoneOf(q *logpb.RoomsQuery) bool {
	return c.zone == nil || (c.zone.Allows(q.GetRegion()) && slices.Contains(q.GetZones(), c.zone.GetName()))
}

// searchDirectory calls f with the position of each room that matches the words of a query, or whose name looks like
// the search text, until f returns more = false. After maxKeys keys, a search skips to the names that begin with the
// search text, and reports that it was cut short.
func (r Reader) searchDirectory(
	q *logpb.RoomsQuery, maxKeys int, f func(position []byte) (more bool, err error),
) (isCutShort bool, err error) {
	words := bytes.Fields([]byte(fold.Name(string(indexed(q.GetText()))))) // people type a # before the name of a room
	prefix := directoryKey(q.GetScope(), nil)
	from := append(directoryKey(q.GetScope(), q.GetAfter()), 0)
	mayLookAlike := lookalike.Filter(string(indexed(q.GetText())))

	visit := func(key, topic []byte) (bool, error) {
		position := key[len(prefix):]
		end := len(position) - len(event.Conv{})
		if hasAllWords(position[:end], topic, words) {
			return f(position)
		}

		if !mayLookAlike(string(position[:end-1])) {
			return true, nil
		}
		c, err := r.conversation(event.Conv(position[end:]))
		if err != nil || c == nil || !lookalike.Same(c.name, q.GetText()) {
			return true, err
		}
		return f(position)
	}

	err = r.scan(from, keyAfter(prefix), func(key, topic []byte) (bool, error) {
		maxKeys--
		if maxKeys < 0 && len(words) > 0 {
			isCutShort = true
			from = bytes.Clone(key)
			return false, nil
		}
		return visit(key, topic)
	})

	named := directoryKey(q.GetScope(), bytes.TrimLeft(indexed(q.GetText()), "# "))
	if err != nil || !isCutShort || bytes.Compare(from, keyAfter(named)) >= 0 {
		return isCutShort, err
	}
	return true, r.scan(slices.MaxFunc([][]byte{from, named}, bytes.Compare), keyAfter(named), visit)
}

// hasAllWords reports whether each folded word occurs in a room's indexed name or topic.
func hasAllWords(name, topic []byte, words [][]byte) bool {
	// Indexed ASCII text is already folded.
	if len(words) > 0 && (utf8.RuneCount(name) < len(name) || utf8.RuneCount(topic) < len(topic)) {
		name = []byte(fold.Text(string(name)))
		topic = []byte(fold.Text(string(topic)))
	}

	for _, word := range words {
		if !bytes.Contains(name, word) && !bytes.Contains(topic, word) {
			return false
		}
	}
	return true
}

// isHandingOver reports whether a user of another region has just joined a public room whose keeper was this region.
// Until that region has read the join, neither region lists the room, and a query should be repeated. It reads the
// clock, so no command may call it.
func (r Reader) isHandingOver(id event.Conv) (bool, error) {
	const handOverTime = 10 * time.Second
	c, err := r.conversation(id)
	if err != nil || c == nil || c.membersAt(r.region) > 0 || c.memberCount() == 0 ||
		!c.matchesScope(logpb.RoomsQuery_PUBLIC) || event.RegionOf(c.lastListed.Origin) != r.region ||
		time.Since(time.UnixMilli(c.lastListedAt.Stamp.TS)).Abs() > handOverTime {
		return false, err
	}

	last, err := r.Event(id, c.lastListed)
	return last != nil && last.Kind == event.KindJoin, err
}

// listedRoom describes a room, without its position. It returns nil if the query isn't allowed to see the room.
func (r Reader) listedRoom(id event.Conv, q *logpb.RoomsQuery) (room *logpb.ListedRoom, err error) {
	c, err := r.conversation(id)
	if err != nil {
		return nil, err
	}
	if isListed, err := r.isInScope(c, q.GetScope()); err != nil || !isListed {
		return nil, err
	}
	if !c.isInZoneOf(q) {
		return nil, nil
	}

	room = &logpb.ListedRoom{
		Conv:     id[:],
		Name:     c.name,
		Zone:     c.zone.GetName(),
		Members:  uint32(c.memberCount()),
		Settings: c.settings,
		Region:   r.region,
	}
	if room.IsKept, err = r.keepsRoom(c); err != nil {
		return nil, err
	}
	if room.GetIsKept() {
		room.Heads = logpb.FromCursor(c.heads)
		room.OtherRegions = c.regionsWithEvents(r.region)
	}

	if q.GetScope() != logpb.RoomsQuery_ALL {
		room.Topic = c.topic.GetText()
		room.Joined, err = r.has(joinedKey(q.GetUser(), id))
		return room, err
	}
	room.Owners, err = r.listedOwners(c)
	return room, err
}
