package store

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// changes collects the effect of some rows of the log on the tables. It has only the last state of each table row,
// because a statement may change a row only once.
type changes struct {
	region string

	events  map[eventID]*event.Event
	convs   map[event.Conv]conversationName
	members map[memberID]*event.Member // nil for a user who has left
	marks   map[memberID]event.Cursor  // read marks
	// Conversations with all their members in members: any others in the database have left.
	withAllMembers []event.Conv
	dropped        []event.Conv // conversations to delete, before the other changes are written
	// Conversations with deletions of events that were copied from other regions, for which the log has no rows.
	withDeletions []event.Conv
	homes         map[string]*logpb.UserHome
	records       recordColumns

	// toCopyAgain has the conversations whose events are to be compared with the partition, from the first one on.
	toCopyAgain map[event.Conv]struct{}

	// dropsLeftovers keeps the dropped conversations in the table "older" until their rows are gone.
	dropsLeftovers bool

	keepsEvents bool // events that the database has already stay as they are

	sealed sealedChanges // set by Store.encrypt
}

type eventID struct {
	conv event.Conv
	id   event.ID
}

type memberID struct {
	conv event.Conv
	user string
}

type conversationName struct {
	kind, name string
	zone       *logpb.Zone // nil unless the room is pinned
}

func newChanges(region string) *changes {
	return &changes{
		region:  region,
		events:  make(map[eventID]*event.Event),
		convs:   make(map[event.Conv]conversationName),
		members: make(map[memberID]*event.Member),
		marks:   make(map[memberID]event.Cursor),
		homes:   make(map[string]*logpb.UserHome),

		toCopyAgain: make(map[event.Conv]struct{}),
	}
}

// add adds a row. It reads details that the row lacks from the shard. These may be newer than the row; later rows
// then repeat them.
func (c *changes) add(ctx context.Context, shard shard.Shard, r *state.Row) error {
	switch x := r.Change.(type) {
	case *state.EventAdded:
		if err := c.addEvent(ctx, shard, x.Event); err != nil || x.Info == nil {
			return err
		}
		return c.changeMembers(ctx, shard, x.Event.Conv, x.Info, x.Event)
	case *state.EventReplaced:
		return c.addEvent(ctx, shard, x.Event)
	case *state.MembersChanged:
		c.addReadMarks(x.Conv(), x.Snapshot.GetReadMarks()...)
		return c.changeMembers(ctx, shard, x.Conv(), x.Info, nil)
	case *state.ReadMarksRaised:
		if x.Marks[0].GetThread() == nil { // thread marks are records
			c.addReadMarks(event.Conv(x.Marks[0].GetConv()), x.Marks...)
		}
	case *state.RecordChanged:
		if u, isHome := x.Record.(*logpb.UserHome); isHome { // for the other kinds, see changedRecords
			c.homes[u.GetUser()] = u
		}
	case *state.ReplicaDropped:
		if isOutdated, err := isOutdatedDrop(ctx, shard, x.Conv, r.N); isOutdated || err != nil {
			return err
		}
		c.dropReplica(x.Conv)
	}
	return nil
}

func (c *changes) addEvent(ctx context.Context, shard shard.Shard, e *event.Event) error {
	if e.Stored { // it has arrived without its content, unless the database already has that
		c.toCopyAgain[e.Conv] = struct{}{}
	} else {
		c.events[eventID{e.Conv, e.ID()}] = e
		if err := c.recordDeletion(ctx, shard, e); err != nil {
			return err
		}
	}

	if e.IsRoomChange() {
		return c.changeRoom(ctx, shard, e)
	}
	return nil
}

// changeMembers adds the members of a conversation who have joined or left by an event. If the event is nil, it adds
// all members.
func (c *changes) changeMembers(
	ctx context.Context, shard shard.Shard, conv event.Conv, info *state.ConversationInfo, e *event.Event,
) error {
	c.addReadMarks(conv, info.ReadMarks...)
	c.convs[conv] = conversationName{kind: info.Kind, name: info.Name, zone: info.Zone}

	view, err := shard.Conversation(ctx, conv)
	if err != nil {
		return err
	}
	hasOlderEvents := view != nil && len(view.HistoryStart) > 0 // another region had a replica before this one
	isNewReplica := e == nil || (hasOlderEvents && view.HistoryStart.Covers(info.Head))
	if isNewReplica || e.Kind == event.KindSetting { // changeRoom finds no roles while a room is hidden
		return c.addAllMembers(ctx, shard, conv)
	}

	roles, err := currentRoles(ctx, shard, e)
	if err != nil {
		return err
	}

	for _, m := range e.Members {
		switch {
		case slices.Contains(info.Joined, m.User):
			u, err := shard.UserHome(ctx, m.User)
			if err != nil {
				return err
			}
			if u.GetMoves() > 0 { // the inviting region may not have known of the move
				m.Home = u.GetHome()
			}

			m.Role = cmp.Or(roles[m.User], m.Role) // a backfilled join comes after the role changes that followed it
			c.members[memberID{conv, m.User}] = &m
		case slices.Contains(info.Left, m.User):
			c.members[memberID{conv, m.User}] = nil
		}
	}
	return nil
}

// changeRoom adds a room's name and the roles of members, in their current state.
func (c *changes) changeRoom(ctx context.Context, shard shard.Shard, e *event.Event) error {
	view, err := shard.Conversation(ctx, e.Conv)
	if err != nil || view == nil {
		return err
	}
	c.convs[e.Conv] = conversationName{kind: view.Kind, name: view.Name, zone: view.Zone}

	roles, err := currentRoles(ctx, shard, e)
	if err != nil {
		return err
	}

	for _, m := range e.Members {
		if role, isMember := roles[m.User]; isMember {
			m.Role = role
			c.members[memberID{e.Conv, m.User}] = &m
		}
	}
	return nil
}

// currentRoles returns the roles of the users whom an event names, if they are still in its room.
func currentRoles(ctx context.Context, shard shard.Shard, e *event.Event) (roles map[string]string, err error) {
	err = shard.ReadAsLeader(ctx, func(l commitlog.LeaderView) (err error) {
		roles, err = l.CurrentRoles(e.Conv, e.Members)
		return err
	})
	return roles, err
}

// recordDeletion records that an event deletes another event that was copied from another region.
func (c *changes) recordDeletion(ctx context.Context, shard shard.Shard, e *event.Event) error {
	if e.Kind != event.KindDelete || slices.Contains(c.withDeletions, e.Conv) {
		return nil
	}
	view, err := shard.Conversation(ctx, e.Conv)
	if err == nil && view != nil && view.HistoryStart.Get(e.Ref.Origin) >= e.Ref.Seq {
		c.withDeletions = append(c.withDeletions, e.Conv)
	}
	return err
}

// isOutdatedDrop reports whether a replica has returned since the row that drops it, and that row may have been written
// before a recovery or a restore. The database may then have the only copy of its content.
func isOutdatedDrop(ctx context.Context, shard shard.Shard, conv event.Conv, row uint64) (bool, error) {
	view, err := shard.Conversation(ctx, conv)
	if err != nil || view == nil || view.Settings.IsDeleted() || !view.HasEvents() {
		return false, err
	}

	bootstrap, err := shard.Bootstrap(ctx)
	if err != nil || commitlog.IDOf(bootstrap).IsRecovered() {
		return err == nil, err
	}

	stored, err := shard.StorePosition(ctx)
	return row <= stored.Row, err
}

// dropReplica deletes a conversation, and removes its earlier changes.
func (c *changes) dropReplica(conv event.Conv) {
	c.dropped = append(c.dropped, conv)
	delete(c.convs, conv)
	delete(c.toCopyAgain, conv)
	maps.DeleteFunc(c.events, func(id eventID, _ *event.Event) bool { return id.conv == conv })
	maps.DeleteFunc(c.members, func(id memberID, _ *event.Member) bool { return id.conv == conv })
	maps.DeleteFunc(c.marks, func(id memberID, _ event.Cursor) bool { return id.conv == conv })
	c.withAllMembers = slices.DeleteFunc(c.withAllMembers, func(other event.Conv) bool { return other == conv })
}

// addReadMarks adds read marks of a conversation.
func (c *changes) addReadMarks(conv event.Conv, marks ...*logpb.ReadMark) {
	for _, m := range marks {
		id := memberID{conv, m.GetUser()}
		c.marks[id] = c.marks[id].Max(logpb.ToCursor(m.GetUpto()))
	}
}

// addAllMembers adds all current members of a conversation.
func (c *changes) addAllMembers(ctx context.Context, shard shard.Shard, conv event.Conv) error {
	for id := range c.members {
		if id.conv == conv {
			delete(c.members, id)
		}
	}
	c.withAllMembers = append(c.withAllMembers, conv)

	after := ""
	for more := true; more; {
		page, err := shard.Members(ctx, conv, "", after, maxMembersRead)
		if err != nil {
			return err
		}

		for _, m := range page.List {
			c.members[memberID{conv, m.User}] = &m
			after = m.User
		}
		more = page.More
	}

	return nil
}

// maxMembersRead is how many members are read at a time.
const maxMembersRead = 1000

// queue adds the statements that write the changes of a shard.
func (c *changes) queue(b *pgx.Batch, queries map[string]string, shard int) {
	if len(c.withDeletions) > 0 {
		// Waits for copies in progress, whose last events the deletion below could otherwise miss.
		b.Queue(queries["older_wait"], c.region, shard, c.withDeletions)
	}

	if len(c.dropped) > 0 {
		b.Queue(queries["delete_older"], c.region, shard, c.dropped) // first, so that no copy adds rows
		for _, table := range []string{"events", "members", "marks", "conversations"} {
			b.Queue(queries["delete_"+table], c.region, c.dropped)
		}
	}

	if len(c.convs) > 0 {
		var ids []event.Conv
		var kinds, names, zones, zoneRegions []string
		var sealed [][]byte
		for id, name := range c.convs {
			sealed = append(sealed, c.sealed.names[id])
			if c.sealed.names[id] != nil {
				name.name = ""
			}
			ids = append(ids, id)
			kinds = append(kinds, name.kind)
			names = append(names, withoutNUL(name.name))
			zones = append(zones, name.zone.GetName())
			zoneRegions = append(zoneRegions, strings.Join(name.zone.GetRegions(), ","))
		}
		b.Queue(queries["conversations"], c.region, ids, kinds, names, zones, zoneRegions, sealed)
	}

	if len(c.withAllMembers) > 0 {
		b.Queue(queries["delete_members"], c.region, c.withAllMembers)
	}
	var members, leavers memberColumns
	for id, m := range c.members {
		if m == nil {
			leavers.add(id, &event.Member{})
		} else {
			members.add(id, m)
		}
	}
	queueRows(b, queries["leavers"], len(leavers.convs), leavers.size, func(i, j int) []any {
		return []any{c.region, leavers.convs[i:j], leavers.users[i:j]}
	})
	queueRows(b, queries["members"], len(members.convs), members.size, func(i, j int) []any {
		return []any{c.region, members.convs[i:j], members.users[i:j], members.homes[i:j], members.roles[i:j]}
	})

	c.queueMarks(b, queries)
	c.queueEvents(b, queries)
	if len(c.withDeletions) > 0 {
		b.Queue(queries["erased"], c.region, c.withDeletions, allRows)
	}
	if len(c.homes) > 0 {
		c.queueHomes(b, queries)
	}
}

// queueMarks adds the statements that write read marks.
func (c *changes) queueMarks(b *pgx.Batch, queries map[string]string) {
	var convs []event.Conv
	var users, origins []string
	var seqs []int64
	for id, read := range c.marks {
		for _, p := range read {
			convs = append(convs, id.conv)
			users = append(users, id.user)
			origins = append(origins, p.Origin)
			seqs = append(seqs, int64(p.Seq))
		}
	}

	size := func(i int) int { return columnBytes + len(users[i]) + len(origins[i]) }
	queueRows(b, queries["marks"], len(convs), size, func(i, j int) []any {
		return []any{c.region, convs[i:j], users[i:j], origins[i:j], seqs[i:j]}
	})
}

// queueHomes adds the statements that write the homes of users.
func (c *changes) queueHomes(b *pgx.Batch, queries map[string]string) {
	var local, removed []string
	for user, u := range c.homes {
		if u.GetHome() == c.region {
			local = append(local, user)
		} else if u.GetMoves() > 0 {
			removed = append(removed, user)
		}
	}

	if len(local) > 0 {
		b.Queue(queries["users"], c.region, local)
	}
	if len(removed) > 0 {
		b.Queue(queries["users_gone"], c.region, removed)
	}
	if moved, homes := c.movedUsers(); len(moved) > 0 {
		b.Queue(queries["homes"], c.region, moved, homes)
	}
}

// movedUsers returns the users who have moved, and their homes.
func (c *changes) movedUsers() (users, homes []string) {
	for user, u := range c.homes {
		if u.GetMoves() > 0 {
			users = append(users, user)
			homes = append(homes, u.GetHome())
		}
	}
	return users, homes
}

// memberColumns has members as columns.
type memberColumns struct {
	convs               []event.Conv
	users, homes, roles []string
}

func (p *memberColumns) add(id memberID, m *event.Member) {
	p.convs = append(p.convs, id.conv)
	p.users = append(p.users, id.user)
	p.homes = append(p.homes, m.Home)
	p.roles = append(p.roles, m.Role)
}

// size estimates the bytes of row i.
func (p *memberColumns) size(i int) int {
	return columnBytes + len(p.users[i]) + len(p.homes[i]) + len(p.roles[i])
}

// queueEvents adds the statements that write events.
func (c *changes) queueEvents(b *pgx.Batch, queries map[string]string) {
	n := len(c.events)
	var (
		convs                  = make([]event.Conv, 0, n)
		ts, seqs               = make([]int64, 0, n), make([]int64, 0, n)
		ns                     = make([]int32, 0, n)
		origins, authors, keys = make([]string, 0, n), make([]string, 0, n), make([]string, 0, n)
		kinds, texts           = make([]string, 0, n), make([]string, 0, n)
		raws, data             = make([][]byte, 0, n), make([][]byte, 0, n)
		refOrigins, members    = make([]*string, 0, n), make([]*string, 0, n)
		refSeqs                = make([]*int64, 0, n)
		mentions               = make([]*string, 0, n)
		sealed                 = make([][]byte, 0, n)
	)

	for id, e := range c.events {
		sealed = append(sealed, c.sealed.events[id])
		if c.sealed.events[id] != nil {
			e = e.WithoutContent()
		}

		convs = append(convs, e.Conv)
		origins = append(origins, e.Origin)
		seqs = append(seqs, int64(e.Seq))
		ts = append(ts, e.Stamp.Packed())
		ns = append(ns, int32(e.Stamp.N))
		authors = append(authors, e.From)
		keys = append(keys, e.Key)
		kinds = append(kinds, e.Kind)
		data = append(data, e.Data)

		text := withoutNUL(e.Text)
		var raw []byte
		if text != e.Text {
			raw = []byte(e.Text)
		}
		texts = append(texts, text)
		raws = append(raws, raw)

		var refOrigin *string
		var refSeq *int64
		if !e.Ref.IsZero() {
			seq := int64(e.Ref.Seq)
			refOrigin = &e.Ref.Origin
			refSeq = &seq
		}
		refOrigins = append(refOrigins, refOrigin)
		refSeqs = append(refSeqs, refSeq)

		members = append(members, encodeDetails(e))
		mentions = append(mentions, encodeList(e.Mentions))
	}

	size := func(i int) int {
		bytes := columnBytes + len(origins[i]) + len(authors[i]) + len(keys[i]) + len(kinds[i]) + len(texts[i]) +
			len(raws[i]) + len(data[i])
		if members[i] != nil {
			bytes += len(*members[i])
		}
		if mentions[i] != nil {
			bytes += len(*mentions[i])
		}
		return bytes + len(sealed[i])
	}
	queueRows(b, queries["events"], n, size, func(i, j int) []any {
		return []any{
			c.region, convs[i:j], ts[i:j], ns[i:j], origins[i:j], seqs[i:j], authors[i:j], keys[i:j], kinds[i:j],
			texts[i:j], raws[i:j], data[i:j],
			refOrigins[i:j], refSeqs[i:j], members[i:j], mentions[i:j], sealed[i:j], !c.keepsEvents,
		}
	})
}

// withoutNUL removes NUL characters, which a text column cannot store.
func withoutNUL(text string) string { return strings.ReplaceAll(text, "\x00", "") }

// encodeList returns members or mentions as JSON, or nil for none.
func encodeList[T any](all []T) *string {
	if len(all) == 0 {
		return nil
	}
	data, _ := json.Marshal(all) // cannot fail: lists of strings
	text := string(data)
	return &text
}
