package state

import (
	"slices"
	"sort"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// conversation is the decoded form of a logpb.Conversation, which Apply changes.
type conversation struct {
	id                event.Conv
	kind              string
	name              string
	zone              *logpb.Zone  // nil unless the room is pinned: see room_zone.go
	heads             event.Cursor // changed in place: clone it before handing it out
	historyStart      event.Cursor
	historyRegion     string
	historyStartStamp event.Stamp // the latest stamp up to the history start
	gaps              []gap       // sorted by origin
	replicas          []replica   // sorted by region
	otherReplicas     []string    // cached result of replicaRegions, or nil
	latestStamp       event.Stamp
	lastListed        event.ID // the latest event that a conversation list shows
	lastListedAt      event.Place
	needsBackfill     bool // events below the history start are to be copied here
	dirty             bool // differs from the stored conversation
	// A row has described all members and read marks to the region's own readers: see txn.describe.
	isDescribed bool
	droppedRow  uint64 // the latest ReplicaDropped row, or 0
	missingRow  uint64 // see View.MissingRow

	grace *logpb.Grace // nil unless the replica is to be dropped; never changed in place: see replica_grace.go

	expired       event.Cursor // retention is done with the events up to here: see event_expire.go
	expiredBefore int64        // later than all of these events, in Unix milliseconds

	threadHeads event.Cursor // covers the replies that stay in their thread: see thread_mark.go

	awaitedMessages event.Cursor // see read_activity_reactions.go

	hasBlocks bool // a user of this direct conversation has at some point blocked the other: see conv_dm_settings.go

	// Fields that only rooms use: see room.go.
	namedAt        event.Place  // the place of the event that set the name, if any
	topic          *logpb.Topic // nil if none was ever set; never changed in place
	successor      string       // the member who owns the room because no member has the role of owner
	successorKnown bool         // successor is up to date; it is empty if the room has an owner

	settings *logpb.RoomSettings // nil if none was ever set; never changed in place: see room_settings.go

	horizon *logpb.Horizon // nil unless a snapshot or a dropped replica has set it: see decision_horizon.go

	imported *logpb.Imported // nil without imported events; never changed in place: see event_import.go

	memberships map[string]*logpb.Membership // cached memberships of some users, as stored
}

// replica counts the members whose home is a region, and those who are moving there. If both counts are zero, the
// region is a former replica.
type replica struct {
	region          string
	members, moving uint32
	unneededSince   uint64 // the last row before the replica was no longer needed, or 0
}

func (r replica) isNeeded() bool { return r.members+r.moving > 0 }

func decodeConversation(id event.Conv, x *logpb.Conversation) *conversation {
	c := &conversation{
		id:                id,
		kind:              x.GetKind(),
		name:              x.GetName(),
		zone:              x.GetZone(),
		heads:             logpb.ToCursor(x.GetHeads()),
		historyStart:      logpb.ToCursor(x.GetHistoryStart()),
		historyRegion:     x.GetHistoryRegion(),
		historyStartStamp: logpb.ToStamp(x.GetHistoryStartTs(), x.GetHistoryStartN()),
		gaps:              toGaps(x.GetGaps()),
		droppedRow:        x.GetDroppedRow(),
		missingRow:        x.GetMissingRow(),
		needsBackfill:     x.GetNeedsBackfill(),
		latestStamp:       logpb.ToStamp(x.GetTs(), x.GetN()),
		lastListed:        event.ID{Origin: x.GetLast().GetOrigin(), Seq: x.GetLast().GetSeq()},
		lastListedAt: event.Place{
			Stamp:  logpb.ToStamp(x.GetLast().GetTs(), x.GetLast().GetN()),
			Origin: x.GetLast().GetOrigin(),
		},
	}

	c.namedAt = event.Place{Stamp: logpb.ToStamp(x.GetNameTs(), x.GetNameN()), Origin: x.GetNameOrigin()}
	c.successor = x.GetSuccessor()
	c.successorKnown = x.GetSuccessorKnown()
	c.hasBlocks = x.GetHasBlocks()
	c.isDescribed = x.GetDescribed()
	c.topic = x.GetTopic()
	c.settings = x.GetSettings()
	c.expired = logpb.ToCursor(x.GetExpired())
	c.expiredBefore = x.GetExpiredBefore()
	c.threadHeads = logpb.ToCursor(x.GetThreadHeads())
	c.imported = x.GetImported()
	c.horizon = x.GetHorizon()
	c.grace = x.GetGrace()
	c.awaitedMessages = logpb.ToCursor(x.GetAwaitedMessages())

	for _, k := range x.GetReplicas() {
		c.replicas = append(c.replicas, replica{
			region:        k.GetRegion(),
			members:       k.GetMembers(),
			moving:        k.GetArriving(),
			unneededSince: k.GetUnneededSince(),
		})
	}
	return c
}

func (c *conversation) encode() *logpb.Conversation {
	x := &logpb.Conversation{
		Kind:           c.kind,
		Name:           c.name,
		Heads:          logpb.FromCursor(c.heads),
		HistoryStart:   logpb.FromCursor(c.historyStart),
		HistoryRegion:  c.historyRegion,
		HistoryStartTs: c.historyStartStamp.Packed(),
		HistoryStartN:  uint32(c.historyStartStamp.N),
		Ts:             c.latestStamp.Packed(),
		N:              uint32(c.latestStamp.N),
		Gaps:           fromGaps(c.gaps),
		NeedsBackfill:  c.needsBackfill,
		Zone:           c.zone,
		Settings:       c.settings,
		NameTs:         c.namedAt.Stamp.Packed(),
		NameN:          uint32(c.namedAt.Stamp.N),
		NameOrigin:     c.namedAt.Origin,
		Successor:      c.successor,
		SuccessorKnown: c.successorKnown,
		HasBlocks:      c.hasBlocks,
		DroppedRow:     c.droppedRow,
		MissingRow:     c.missingRow,
		Described:      c.isDescribed,
		Topic:          c.topic,
	}

	x.Expired = logpb.FromCursor(c.expired)
	x.ExpiredBefore = c.expiredBefore
	x.ThreadHeads = logpb.FromCursor(c.threadHeads)
	x.Imported = c.imported
	x.Horizon = c.horizon
	x.Grace = c.grace
	x.AwaitedMessages = logpb.FromCursor(c.awaitedMessages)
	if !c.lastListed.IsZero() {
		x.Last = &logpb.EventRef{
			Origin: c.lastListed.Origin,
			Seq:    c.lastListed.Seq,
			Ts:     c.lastListedAt.Stamp.Packed(),
			N:      uint32(c.lastListedAt.Stamp.N),
		}
	}

	replicas := make([]logpb.Replica, len(c.replicas))
	x.Replicas = make([]*logpb.Replica, len(replicas))
	for i, r := range c.replicas {
		replicas[i].Region = r.region
		replicas[i].Members = r.members
		replicas[i].Arriving = r.moving
		replicas[i].UnneededSince = r.unneededSince
		x.Replicas[i] = &replicas[i]
	}
	return x
}

// info returns what the users who join c need to know, without the fields about members.
func (c *conversation) info() *ConversationInfo {
	return &ConversationInfo{
		Kind: c.kind, Name: c.name, Topic: c.topic.GetText(), Settings: c.settings, Zone: c.zone,
		Head: slices.Clone(c.heads),
	}
}

// raiseHead sets the head of one origin in place.
func (c *conversation) raiseHead(origin string, seq uint64) {
	i := sort.Search(len(c.heads), func(i int) bool { return c.heads[i].Origin >= origin })
	if i == len(c.heads) || c.heads[i].Origin != origin {
		c.heads = slices.Insert(c.heads, i, event.Pos{Origin: origin})
	}
	c.heads[i].Seq = seq
}

// isBelowHistoryStart reports whether an event is in the part of the history that this replica lacks.
func (c *conversation) isBelowHistoryStart(id event.ID) bool {
	return id.Seq <= c.historyStart.Get(id.Origin)
}

// hasOlderHistoryExpired reports whether all messages below the history start have expired.
func (c *conversation) hasOlderHistoryExpired() bool { return c.expiredBefore > c.historyStartStamp.TS }

// membersAt returns the number of members who need a replica in region. It is 0 outside the zone of a pinned room.
func (c *conversation) membersAt(region string) uint32 {
	for _, r := range c.replicas {
		if r.region == region && c.zone.Allows(region) {
			return r.members + r.moving
		}
	}
	return 0
}

// countMember adds change to the member counts of a member's home and next home: 1 for a new member, -1 for a former
// one.
func (c *conversation) countMember(membership *logpb.Membership, change int) {
	c.addToCount(membership.GetMember().GetHome(), change, 0)
	if membership.GetNextHome() != "" {
		c.addToCount(membership.GetNextHome(), 0, change)
	}
}

// addToCount adds to the number of members whose home is region, and to the number of members who are moving there.
// With 0 for both, it only lists the region in c.replicas.
func (c *conversation) addToCount(region string, members, moving int) {
	i := sort.Search(len(c.replicas), func(i int) bool { return c.replicas[i].region >= region })
	if i == len(c.replicas) || c.replicas[i].region != region {
		c.replicas = slices.Insert(c.replicas, i, replica{region: region})
	}

	k := &c.replicas[i]
	k.members = uint32(int(k.members) + members)
	k.moving = uint32(int(k.moving) + moving)
	c.otherReplicas = nil
}

// memberCount returns the number of members.
func (c *conversation) memberCount() int {
	n := 0
	for _, r := range c.replicas {
		n += int(r.members)
	}
	return n
}

// replicaRegions returns the regions that hold a replica, without self. Rows share the slice, which is never changed.
func (c *conversation) replicaRegions(self string) []string {
	if c.otherReplicas == nil {
		c.otherReplicas = make([]string, 0, len(c.replicas))
		for _, r := range c.replicas {
			if r.region != self && r.isNeeded() && c.zone.Allows(r.region) {
				c.otherReplicas = append(c.otherReplicas, r.region)
			}
		}
	}
	return c.otherReplicas
}

// regionsWithEvents returns the regions that may hold events of the conversation: those with a replica now or
// earlier, and those where events were written.
func (c *conversation) regionsWithEvents(self string) []string {
	var regions []string
	add := func(region string) {
		if region != self && c.zone.Allows(region) && !slices.Contains(regions, region) {
			regions = append(regions, region)
		}
	}

	for _, r := range c.replicas {
		add(r.region)
	}
	for _, p := range c.heads {
		add(event.RegionOf(p.Origin))
	}
	return regions
}
