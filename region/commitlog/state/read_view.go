package state

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// View describes a conversation to its members.
type View struct {
	ID                event.Conv
	Kind              string
	Name              string
	Topic             string
	Settings          *logpb.RoomSettings
	Zone              *logpb.Zone // nil unless the room is pinned
	MemberCount       int
	DirectMembers     []event.Member // the members, if this is a direct conversation
	Head              event.Cursor
	HistoryStart      event.Cursor // events up to here are read through HistoryRegion
	HistoryRegion     string
	Replicas          []string     // the other regions with a replica; set by Conversation, if there is a HistoryStart
	NeedsBackfill     bool         // the events up to HistoryStart are being copied here
	BackfillProblem   string       // why that copy is waiting. Only a shard's StoredConversations sets it
	MissingRow        uint64       // the last row in which an event arrived without its content, or 0
	DroppedRow        uint64       // the last row that dropped the replica, or 0
	HasGaps           bool         // some events count as lost
	Grace             *logpb.Grace // set while the replica waits to be dropped
	NeedsReplica      bool         // a member's home is here, or a member is moving here
	IsKept            bool         // it is an empty room, and this region is its keeper
	HistoryStartStamp event.Stamp  // no event up to HistoryStart has a later stamp
	Last              *event.Event // the latest event that a list shows, with its latest edit, or nil
	LastInRoom        *event.Event // if Last stays in a thread, the latest such event outside threads; may be nil
	LastMessage       *event.Event // the latest message that the room shows, if Last isn't such a message; may be nil
	Active            event.Stamp  // the stamp of the latest event that a list shows
	Read              event.Cursor // the requesting user's read mark, if the request names a user
	Unread            *Unread      // what they have not read; nil if the mark covers the heads
	Role              string       // the user's role in a room
	Hidden            bool         // the user has left a direct conversation, which has no new messages since
	HasBlocked        bool         // the user has blocked the other user
	IsBlocked         bool         // the other user has blocked them
	BlocksNobody      bool         // the opposite of HasBlocked, but also set in incomplete views; false if unknown

	RetentionDays uint32 // for how long messages are kept; 0 for forever
	ExpiredBefore int64  // earlier messages are deleted or about to be, in Unix milliseconds; 0 for none
	HasErasures   bool   // some events may be gone because of an erasure: see Reader.IsGone. Not in a member's view
	ErasureCount  uint64 // how many erasures the shard has recorded; only with MayLackLastMessage

	isComplete bool // all fields are set; only Conversations and UpdateConversations use it
}

// IsKeptOpen reports whether this region has the current copy of an empty public room.
func (v *View) IsKeptOpen() bool { return v.IsKept && v.Settings.IsPublic() }

// MayLackLastMessage reports whether the last message of a member's view may be below the history start.
func (v *View) MayLackLastMessage() bool {
	hasMessage := v.LastMessage != nil || (v.Last != nil && isShownMessage(v.Last))
	return !hasMessage && len(v.HistoryStart) > 0
}

// Conversation returns a conversation, or nil.
func (r Reader) Conversation(id event.Conv) (*View, error) {
	c, err := r.conversation(id)
	if err != nil || c == nil {
		return nil, err
	}

	v := c.view(r.region)
	if len(c.historyStart) > 0 {
		v.Replicas = c.replicaRegions(r.region)
	}

	erasures, err := r.openErasures("", 1)
	if err != nil {
		return nil, err
	}
	v.HasErasures = len(erasures) > 0
	return v, r.addDetails(v, c)
}

// LatestStamp returns a stamp that no event of a conversation exceeds, and that its next event here will. It returns
// the zero value for an unknown conversation.
func (r Reader) LatestStamp(id event.Conv) (event.Stamp, error) {
	c, err := r.conversation(id)
	if err != nil || c == nil {
		return event.Stamp{}, err
	}
	return c.latestStamp, nil
}

// View returns a conversation as one of its members sees it. It returns nil for other users.
func (r Reader) View(id event.Conv, user string) (*View, error) {
	return r.viewFor(id, user, newCountLimit())
}

func (r Reader) viewFor(id event.Conv, user string, limit *countLimit) (*View, error) {
	c, err := r.conversation(id)
	if err != nil || c == nil {
		return nil, err
	}

	mark, err := r.readMark(id, user)
	if err != nil {
		return nil, err
	}

	v := c.view(r.region)
	if err := r.complete(v, c, user, mark, limit); err != nil {
		return nil, err
	}

	if isMember, err := r.isMember(id, user); err != nil || !isMember {
		return nil, err
	}
	return v, nil
}

// complete adds the fields that c.view does not set.
func (r Reader) complete(v *View, c *conversation, user string, mark *logpb.ReadMark, limit *countLimit) error {
	v.isComplete = true
	if err := errors.Join(r.addDetails(v, c), r.addUserFields(v, c, user, mark, limit)); err != nil {
		return err
	}

	if err := r.addLastMessage(v, c); err != nil || !v.MayLackLastMessage() {
		return err
	}

	meta, err := r.Meta()
	v.ErasureCount = meta.GetErasures()
	return err
}

// addLastMessage sets v.LastMessage, unless v.Last is that message.
func (r Reader) addLastMessage(v *View, c *conversation) (err error) {
	if v.Last == nil || isShownMessage(v.Last) {
		return nil
	}

	isShown := func(e *event.Event) bool {
		isGone, err := r.isGone(e, v.ExpiredBefore)
		return isShownMessage(e) && !isGone && err == nil
	}
	v.LastMessage, err = preview(r.latestWhere(c, RoomMessages, isShown))
	return err
}

// preview leaves a damaged event out of a View, so that it doesn't keep the conversation's members from signing in.
func preview(e *event.Event, err error) (*event.Event, error) {
	if engine.DamageOf(err) != nil {
		return nil, nil
	}
	return e, err
}

// isShownMessage reports whether an event is a message that isn't deleted and doesn't stay in a thread.
func isShownMessage(e *event.Event) bool {
	return e.Kind == event.KindMessage && !e.InThread && (e.HasContent() || e.Stored)
}

// maxLookBack is how many events latestWhere examines.
const maxLookBack = 50

// latestWhere returns the latest event that matches, with its latest edit. It returns nil if there is none among the
// selection's latest events, or if only the database has its content.
func (r Reader) latestWhere(c *conversation, among Selection, matches func(*event.Event) bool) (*event.Event, error) {
	var last *event.Event
	examined := 0
	err := r.eachEvent(c, Query{Select: among}, func(e *event.Event) bool {
		examined++
		if matches(e) {
			last = e
		}
		return last == nil && examined < maxLookBack
	})
	if err != nil || last == nil || last.Stored {
		return nil, err
	}

	return r.withLatestEdit(c, last.ID())
}

// addUserFields adds the fields that depend on the user, whose read mark is m.
func (r Reader) addUserFields(v *View, c *conversation, user string, m *logpb.ReadMark, limit *countLimit) (err error) {
	v.Read = logpb.ToCursor(m.GetUpto())
	v.BlocksNobody = !m.GetDmSettings().GetBlocks()

	v.Unread, err = r.countUnread(c, user, v.Read, limit)
	if engine.DamageOf(err) != nil { // see preview
		v.Unread = &Unread{More: true}
	} else if err != nil {
		return err
	}

	if c.kind == event.ConvDM {
		v.Hidden, err = r.isStillHidden(c, m)
		if err == nil && c.hasBlocks && !c.id.IsGroup() {
			v.HasBlocked, v.IsBlocked, err = r.blocksBetween(c.id, user)
		}
		return err
	}

	membership, err := r.membership(c.id, user)
	if err == nil && !membership.GetLeft() {
		v.Role = c.roleOf(membership)
	}
	return err
}

// CheckMember refuses a user who is not in a conversation. Callers must read the data first and check afterwards, so
// that a removal in between counts. A member may read everything, so a user who is added in between does no harm.
func (r Reader) CheckMember(conv event.Conv, user string) error {
	isMember, err := r.isMember(conv, user)
	if err != nil || isMember {
		return err
	}
	return NotMember(conv)
}

// isMember reports whether a user is in a conversation that is not hidden.
func (r Reader) isMember(conv event.Conv, user string) (bool, error) {
	if hasJoined, err := r.has(joinedKey(user, conv)); err != nil || !hasJoined {
		return false, err
	}
	isHidden, err := r.isHidden(conv)
	return !isHidden, err
}

func (c *conversation) view(region string) *View {
	return &View{
		ID:                c.id,
		Kind:              c.kind,
		Name:              c.name,
		Topic:             c.topic.GetText(),
		MemberCount:       c.memberCount(),
		Head:              c.heads,
		HistoryStart:      c.historyStart,
		HistoryRegion:     c.historyRegion,
		HistoryStartStamp: c.historyStartStamp,
		NeedsBackfill:     c.needsBackfill,
		MissingRow:        c.missingRow,
		DroppedRow:        c.droppedRow,
		Grace:             c.grace,
		HasGaps:           len(c.gaps) > 0,
		NeedsReplica:      c.membersAt(region) > 0,
		Active:            c.lastListedAt.Stamp,
		Zone:              c.zone,
		Settings:          c.settings,
		BlocksNobody:      !c.hasBlocks,
	}
}

// addDetails adds the fields that need additional reads.
func (r Reader) addDetails(v *View, c *conversation) (err error) {
	if err := r.addRetention(v, c); err != nil {
		return err
	}

	if !c.lastListed.IsZero() {
		if v.Last, err = preview(r.withLatestEdit(c, c.lastListed)); err != nil {
			return err
		}
	}
	if v.Last != nil && v.Last.InThread {
		isInRoom := func(e *event.Event) bool { return isListed(e, versionCalls) && !e.InThread }
		if v.LastInRoom, err = preview(r.latestWhere(c, RoomEntries, isInRoom)); err != nil {
			return err
		}
	}

	if err := r.hideGone(v, &v.Last, &v.LastInRoom); err != nil {
		return err
	}

	if v.Kind != event.ConvDM {
		v.IsKept, err = r.keepsRoom(c)
		return err
	}
	return r.addDirectMembers(v)
}

// addDirectMembers adds the members of a direct conversation.
func (r Reader) addDirectMembers(v *View) error {
	v.DirectMembers = slices.Grow(v.DirectMembers, v.MemberCount)
	prefix := membershipKey(v.ID, "")
	return r.scan(prefix, keyAfter(prefix), func(key, value []byte) (bool, error) {
		var m logpb.Member
		encoded, err := encodedField(value, fieldMembershipMember)
		if err := cmp.Or(err, m.UnmarshalVT(encoded)); err != nil {
			return false, fmt.Errorf("member %q: %w", key[len(prefix):], err)
		}

		v.DirectMembers = append(v.DirectMembers, event.Member{User: m.GetUser(), Home: m.GetHome(), Role: m.GetRole()})
		return true, nil
	})
}

// withLatestEdit returns an event with the text and data of its latest edit, or nil if there is no such event. It
// ignores edits whose content is in the database only.
func (r Reader) withLatestEdit(c *conversation, id event.ID) (*event.Event, error) {
	e, err := r.Event(c.id, id)
	if err != nil || e == nil {
		return nil, err
	}
	if len(c.heads) == 1 && c.heads[0] == event.Pos(id) { // an edit would follow it, or have another origin
		return e, nil
	}

	latest, err := r.LatestEditOf(e)
	if latest != nil && !latest.Stored && latest.HasContent() {
		e = e.WithEdit(latest)
	}
	return e, err
}

// Conversations returns all conversations of a user, most recently active first. Only the first maxComplete
// conversations have Last, DirectMembers, Read and Role. Hidden conversations don't count toward that limit, and may
// lack these fields.
func (r Reader) Conversations(user string, maxComplete int) ([]*View, error) {
	return r.conversations(user, maxComplete, false)
}

// StoredConversations is Conversations including hidden rooms, and without the details.
func (r Reader) StoredConversations(user string) ([]*View, error) {
	return r.conversations(user, 0, true)
}

func (r Reader) conversations(user string, maxComplete int, withHidden bool) (views []*View, err error) {
	r, done := r.consistent() // otherwise the result could include messages from after the user was removed
	defer func() { err = errors.Join(err, done()) }()

	type listed struct {
		*View
		conv *conversation
	}
	var convs []listed
	prefix := joinedPrefix(user)
	err = r.scan(prefix, keyAfter(prefix), func(key, _ []byte) (bool, error) {
		id, err := event.ConvFromBytes(key[len(prefix):])
		if err != nil {
			return false, fmt.Errorf("read the conversations of %q: %w", user, err)
		}

		c, err := r.conversation(id)
		if c != nil && (withHidden || !c.settings.IsHidden()) {
			convs = append(convs, listed{c.view(r.region), c})
		}
		return true, err
	})
	if err != nil {
		return nil, err
	}

	slices.SortFunc(convs, func(a, b listed) int { return compareActivity(a.View, b.View) })
	views = make([]*View, len(convs))
	limit := newCountLimit()
	for i, c := range convs {
		views[i] = c.View
		if maxComplete <= 0 && c.BlocksNobody {
			continue
		}

		mark, err := r.readMark(c.ID, user)
		if err != nil {
			return nil, err
		}
		c.BlocksNobody = !mark.GetDmSettings().GetBlocks()
		if maxComplete <= 0 {
			continue
		}

		if c.Kind == event.ConvDM {
			c.Hidden, err = r.isStillHidden(c.conv, mark)
		}
		if err == nil && !c.Hidden {
			maxComplete--
			err = r.complete(c.View, c.conv, user, mark, limit)
		}
		if err != nil {
			return nil, err
		}
	}
	return views, nil
}

// UpdateConversations returns the result of Conversations for the state of r. views is the result for an earlier state,
// and changed are the conversations that have changed since, as in ChangedConversations. It needs a few reads for each
// changed conversation, however many conversations the user has. The homes of members and NeedsReplica may still
// reflect the earlier state, because they can change without a row of the conversation.
func (r Reader) UpdateConversations(
	user string, views []*View, changed map[event.Conv]struct{}, maxComplete int,
) ([]*View, error) {
	if len(changed) == 0 {
		return views, nil
	}

	views = slices.DeleteFunc(views, func(v *View) bool {
		_, hasChanged := changed[v.ID]
		return hasChanged
	})

	limit := newCountLimit()
	for id := range changed {
		if isMember, err := r.isMember(id, user); err != nil {
			return nil, err
		} else if !isMember {
			continue
		}

		v, err := r.viewFor(id, user, limit)
		if err != nil {
			return nil, err
		}
		i, _ := slices.BinarySearchFunc(views, v, compareActivity)
		views = slices.Insert(views, i, v)
	}

	for i := 0; i < len(views) && maxComplete > 0; i++ {
		if !views[i].isComplete && !views[i].Hidden { // it has moved up because others were removed
			v, err := r.viewFor(views[i].ID, user, limit)
			if err != nil {
				return nil, err
			}
			views[i] = v
		}
		if !views[i].Hidden {
			maxComplete--
		}
	}
	return views, nil
}

// compareActivity sorts the most recently active conversation first.
func compareActivity(a, b *View) int {
	if c := b.Active.CompareTime(a.Active); c != 0 {
		return c
	}
	return cmp.Compare(string(a.ID[:]), string(b.ID[:]))
}

// Members returns at most limit members of a conversation after afterUser, sorted by name, and whether there are
// more.
func (r Reader) Members(conv event.Conv, afterUser string, limit int) (members []event.Member, more bool, err error) {
	c, err := r.conversation(conv)
	if err != nil || c == nil {
		return nil, false, err
	}

	err = r.eachMember(conv, afterUser, func(membership *logpb.Membership) bool {
		if strings.Compare(membership.GetMember().GetUser(), afterUser) <= 0 {
			return true
		}
		more = len(members) == limit
		if more {
			return false
		}

		members = append(members, event.Member{
			User: membership.GetMember().GetUser(),
			Home: membership.GetMember().GetHome(),
			Role: c.roleOf(membership),
		})
		return true
	})
	return members, more, err
}

// MembersAmong returns those of some users who are members of a conversation, in the same order.
func (r Reader) MembersAmong(conv event.Conv, users []string) (members []event.Member, err error) {
	c, err := r.conversation(conv)
	if err != nil || c == nil {
		return nil, err
	}

	for _, user := range users {
		membership, err := r.membership(conv, user)
		if err != nil {
			return nil, err
		}
		if membership != nil && !membership.GetLeft() {
			home := membership.GetMember().GetHome()
			members = append(members, event.Member{User: user, Home: home, Role: c.roleOf(membership)})
		}
	}
	return members, nil
}

// ConversationSnapshot returns what a region needs to start a replica of a conversation, or nil.
func (r Reader) ConversationSnapshot(id event.Conv) (*logpb.ConversationSnapshot, error) {
	c, err := r.conversation(id)
	if err != nil || c == nil {
		return nil, err
	}
	return r.conversationSnapshot(c, maxSentDecisionBytes)
}
