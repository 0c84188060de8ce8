package state

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// expectedConversation is the expected state of a conversation, computed from all events in any order. Every region
// with a replica must reach it.
type expectedConversation struct {
	events   []*event.Event // in the order of a page
	members  []event.Member
	joined   map[string]*event.Event // the latest join of each member
	name     string
	topic    string
	settings map[string]bool // by the text that turns a setting on
	pins     map[string]bool // by the ID of a message: whether it is pinned, or was; deleted ones are missing
	homes    []string        // of the members, without duplicates
	heads    event.Cursor
	classes  map[event.ID]class
	gone     map[class]bool // deleted
	lost     []class        // classes with lost events, or with lost changes
}

// class identifies the events with the same sender and key, which count as one.
type class struct{ from, key string }

// expectedOf computes the expected state from all events and what is known of lost ones: joins and leaves.
func expectedOf(said []*event.Event, told ...*event.Event) *expectedConversation {
	u := &expectedConversation{classes: make(map[event.ID]class), gone: make(map[class]bool), pins: make(map[string]bool)}
	u.settings = make(map[string]bool)
	said = slices.SortedFunc(slices.Values(said), event.Order)
	first := make(map[class]*event.Event)
	words, roles := make(map[string]*event.Event), make(map[string]string)
	for _, e := range said {
		u.heads = u.heads.With(e.Origin, max(e.Seq, u.heads.Get(e.Origin)))
		if e.ServerMade() || e.IsRoomChange() {
			continue
		}
		c := class{e.From, e.Key}
		u.classes[e.ID()] = c
		if first[c] == nil {
			first[c] = e
		}
	}
	isDeleted := make(map[event.ID]bool)
	for _, e := range said {
		if e.Kind != event.KindDelete {
			continue
		}
		isDeleted[e.Ref] = true
		if c, ok := u.classes[e.Ref]; ok {
			u.gone[c] = true
		}
	}
	for _, e := range said {
		c := u.classes[e.ID()]
		edited, isEdit := u.classes[e.Ref]
		isGone := u.gone[c] || (isEdit && e.Kind == event.KindEdit && u.gone[edited])
		switch {
		case e.ServerMade() || e.IsRoomChange():
			isGone = isTopic(e) && isDeleted[e.ID()]
		case first[c] != e && e.Kind != event.KindDelete:
			e = e.AsDup(first[c].ID())
		}
		if isGone {
			e = e.Emptied()
			e.Said = forgottenHash
		}
		u.events = append(u.events, e)
	}
	for _, e := range slices.SortedFunc(slices.Values(slices.Concat(said, told)), event.Order) {
		if e.Kind == event.KindRename {
			u.name = e.Text
		}
		if e.Kind == event.KindTopic {
			if u.topic = e.Text; isDeleted[e.ID()] {
				u.topic = ""
			}
		}
		if e.Kind == event.KindSetting {
			on := SettingText(e.Text, true)
			u.settings[on] = on == e.Text
		}
		if e.Kind == event.KindPin || e.Kind == event.KindUnpin {
			u.pins[e.Text] = e.Kind == event.KindPin
		}
		for _, m := range e.Members {
			if roles[m.User] = m.Role; e.Kind != event.KindRole {
				words[m.User] = e // the latest event counts
			}
		}
	}
	for id := range isDeleted {
		delete(u.pins, id.String())
	}
	for id, c := range u.classes {
		if u.gone[c] {
			delete(u.pins, id.String())
		}
	}
	for user, e := range words {
		if e.Kind == event.KindLeave {
			continue
		}
		m := e.Members[slices.IndexFunc(e.Members, func(m event.Member) bool { return m.User == user })]
		m.Role = roles[user]
		u.members = append(u.members, m)
		if !slices.Contains(u.homes, m.Home) {
			u.homes = append(u.homes, m.Home)
		}
	}
	slices.SortFunc(u.members, func(a, b event.Member) int { return strings.Compare(a.User, b.User) })
	slices.Sort(u.homes)
	u.joined = words
	return u
}

func isTopic(e *event.Event) bool { return e.Kind == event.KindTopic && e.IsRoomChange() }

// inherit makes the member who has been in a room longest its owner, if it has no active one. People come first, then
// bots, then deactivated users. Members who joined by the same event are compared by name.
func (u *expectedConversation) inherit(s *testRegion) {
	rankOf := func(m event.Member) rank {
		isDeactivated, err := s.isDeactivated(m.User)
		require.NoError(s.w.t, err)
		if isDeactivated {
			return rankDeactivated
		} else if MayBeBot(m.User) {
			return rankBot
		}
		return rankPerson
	}
	isActiveOwner := func(m event.Member) bool { return m.Role == event.RoleOwner && rankOf(m) != rankDeactivated }
	if len(u.members) == 0 || slices.ContainsFunc(u.members, isActiveOwner) {
		return
	}
	since := func(m event.Member) event.Place { // an undo carries the place of the earlier join
		join := u.joined[m.User]
		i := slices.IndexFunc(join.Members, func(other event.Member) bool { return other.User == m.User })
		return placeOr(senioritiesIn(join)[i], join.Place())
	}
	heir := u.members[0]
	for _, m := range u.members {
		if rankOf(m) < rankOf(heir) || rankOf(m) == rankOf(heir) && since(m).Before(since(heir)) {
			heir = m
		}
	}
	u.members[slices.Index(u.members, heir)].Role = event.RoleOwner
}

// locate sets the present home regions of the members.
func (u *expectedConversation) locate(rs *testRegions) {
	u.homes = nil
	for i := range u.members {
		p := rs.person(u.members[i].User)
		u.members[i].Home = p.GetHome()
		for _, region := range []string{p.GetHome(), p.GetNextHome()} {
			if region != "" && !slices.Contains(u.homes, region) {
				u.homes = append(u.homes, region)
			}
		}
	}
	slices.Sort(u.homes)
}

// check compares each region with a replica with the expected state. All links must be idle. It first makes all
// deletions final.
func (rs *testRegions) check() {
	rs.t.Helper()
	for _, s := range rs.sites {
		if s.finalizeDeletions() {
			rs.replicateAll(false)
		}
	}
	for conv, said := range rs.said {
		if slices.ContainsFunc(rs.sites, func(s *testRegion) bool { return s.isBuried(conv) }) {
			for _, s := range rs.sites {
				s.checkBuried(conv)
			}
			continue
		}
		u := expectedOf(said, rs.remainingEvents(conv)...)
		u.locate(rs)
		u.homes = slices.DeleteFunc(u.homes, func(region string) bool { return !zones[conv].Allows(region) })
		for _, e := range rs.lost[conv] {
			u.lost = append(u.lost, class{e.From, e.Key}, u.classes[e.Ref])
		}
		for _, region := range u.homes { // a region may know a head whose event is lost
			v, err := rs.at(region).Conversation(conv)
			require.NoError(rs.t, err)
			require.NotNil(rs.t, v, "%s does not know a conversation that it keeps", region)
			u.heads = u.heads.Max(v.Head)
		}
		if len(u.homes) > 0 {
			if v, err := rs.at(u.homes[0]).Conversation(conv); err == nil && v.Kind == event.ConvRoom {
				u.inherit(rs.at(u.homes[0]))
			}
		}
		for _, region := range u.homes {
			rs.at(region).check(conv, u)
		}
		for _, s := range rs.sites {
			s.checkDeleted(conv, u)
		}
		rs.checkReads(conv, u.homes)
	}
	for _, s := range rs.sites {
		s.checkRows()
		s.checkZones()
	}
}

func (s *testRegion) check(conv event.Conv, u *expectedConversation) {
	t := s.w.t
	t.Helper()
	c, err := s.conversation(conv)
	require.NoError(t, err)
	require.NotNil(t, c, "%s does not know a conversation that it keeps", s.region)
	members, more, err := s.Members(conv, "", 1_000)
	require.NoError(t, err)
	require.False(t, more)
	require.Equal(t, u.members, members, "members in %s", s.region)
	if c.namedAt.Origin != "" || u.name != "" {
		require.Equal(t, u.name, c.name, "name in %s", s.region)
	}
	require.Equal(t, u.topic, c.topic.GetText(), "topic in %s", s.region)
	for _, setting := range roomSettings {
		require.Equal(t, u.settings[setting.on], c.settings.Has(setting.on), "%s in %s", setting.on, s.region)
	}
	listed, err := s.Rooms(&logpb.RoomsQuery{
		Text: c.name + " " + u.topic, Limit: 10, Region: s.region, Zones: []string{c.zone.GetName()},
	})
	require.NoError(t, err)
	isListed := slices.ContainsFunc(listed.GetRooms(), func(x *logpb.ListedRoom) bool { return event.Conv(x.GetConv()) == conv })
	isOpen := u.settings[event.SettingPublic] && (s.meta.GetVersion() >= versionArchivedVisits || !u.settings[event.SettingArchived])
	require.Equal(t, isOpen, isListed, "the directory in %s", s.region)
	pins, err := s.allPins(conv)
	require.NoError(t, err)
	isPinned := make(map[string]bool)
	for _, p := range pins {
		isPinned[pinnedID(p.GetEvent()).String()] = !p.GetRemoved()
	}
	require.Equal(t, u.pins, isPinned, "pinned messages in %s", s.region)
	var homes []string
	for _, r := range c.replicas {
		if r.isNeeded() && c.zone.Allows(r.region) {
			homes = append(homes, r.region)
		}
	}
	require.Equal(t, u.homes, homes, "keepers in %s", s.region)
	require.Equal(t, u.heads.String(), c.heads.String(), "heads in %s", s.region)

	var want []*event.Event
	for _, e := range u.events {
		if e.Seq > c.historyStart.Get(e.Origin) {
			want = append(want, e)
		}
	}
	have, more, err := s.Page(conv, Query{Limit: 10_000})
	require.NoError(t, err)
	require.False(t, more)
	require.Len(t, have, len(want))
	for i, e := range have {
		have[i] = s.w.whole(e)
	}
	counts, err := s.Replies(conv, have)
	require.NoError(t, err)
	dups := make(map[event.ID]*event.Event)
	for _, e := range have {
		if e.Kind == event.KindDup {
			dups[e.ID()] = e
		}
	}
	for i, e := range have {
		replies := 0
		for _, other := range have {
			dup := dups[other.Root()]
			isToCopy := dup != nil && e.Kind == event.KindMessage && dup.Ref == e.ID()
			if (other.Root() == e.ID() || isToCopy) && isReply(other) {
				replies++
			}
		}
		if e.Root().IsZero() && e.Kind != event.KindDup {
			require.Equal(t, uint32(replies), counts[i], "replies to %s in %s", e.ID(), s.region)
		}
	}
	latest := event.ID{}
	for _, e := range have {
		if e.Kind == event.KindMessage || e.ServerMade() {
			latest = e.ID()
		}
	}
	require.Equal(t, latest, c.lastListed, "the latest message in %s", s.region)
	// Only another region's row can say that a message repeats one from below the history start. Earlier versions lack
	// those rows, and a reconciliation skips them.
	copies, below := make(map[class]int), make(map[class]bool)
	for id, class := range u.classes {
		copies[class]++
		below[class] = below[class] || id.Seq <= c.historyStart.Get(id.Origin)
	}
	maps.DeleteFunc(below, func(c class, _ bool) bool { return copies[c] == 1 })
	// A lost event may have changed some copies and not others.
	for _, c := range u.lost {
		below[c] = c != class{}
	}
	for i, e := range have {
		if below[u.classes[e.ID()]] || below[u.classes[e.Ref]] || below[u.classes[want[i].Ref]] {
			require.Equal(t, want[i].Place(), e.Place())
			continue
		}
		if len(e.Basis) == 0 { // an earlier version has dropped it
			stripped := *want[i]
			stripped.Basis, want[i] = nil, &stripped
		}
		if s.keptHashes && want[i].Said == forgottenHash && e.Said != 0 {
			hashed := *want[i]
			hashed.Said, want[i] = e.Said, &hashed
		}
		require.Equal(t, wireOf(t, want[i]), wireOf(t, e), "event %d in %s: want %+v, have %+v", i, s.region, want[i], e)
	}
}

// checkDeleted checks that no content of deleted events is left, also in conversations without a replica.
func (s *testRegion) checkDeleted(conv event.Conv, u *expectedConversation) {
	t := s.w.t
	t.Helper()
	for _, d := range u.events {
		if d.Kind != event.KindDelete {
			continue
		}
		e, err := s.Event(conv, d.Ref)
		require.NoError(t, err)
		if i := slices.IndexFunc(u.events, func(e *event.Event) bool { return e.ID() == d.Ref }); i >= 0 {
			uses, err := s.FileUses([]string{fileOf(u.events[i])})
			require.NoError(t, err)
			for _, use := range uses {
				require.True(t, use.GetDeleted(), "%s was deleted, and %s keeps its file", d.Ref, s.region)
			}
		}
		// An owner can delete any event below the history start. Of room changes, only a topic loses its text.
		if e != nil && !e.ServerMade() && (!e.IsRoomChange() || isTopic(e)) {
			require.Empty(t, e.Text, "%s was deleted, and %s has its text", d.Ref, s.region)
			require.Empty(t, e.Data, "%s was deleted, and %s has its data", d.Ref, s.region)
			require.Empty(t, e.Mentions, "%s was deleted, and %s has its mentions", d.Ref, s.region)
			require.Empty(t, e.Files, "%s was deleted, and %s has its files", d.Ref, s.region)
		}
	}
}

// checkRows reads the rows like the store and the nodes. A reader that keeps the latest row of each event and each
// member must have the same data as the state.
func (s *testRegion) checkRows() {
	t := s.w.t
	t.Helper()
	type key struct {
		conv event.Conv
		id   event.ID
	}
	type seat struct {
		conv event.Conv
		user string
	}
	told, seats := make(map[key]*event.Event), make(map[seat]bool)
	for _, r := range s.live {
		if e := r.Event(); e != nil {
			k := key{e.Conv, e.ID()}
			if !s.parted[e.Conv] { // events that came back have new rows
				_, isReplaced := r.Change.(*EventReplaced)
				require.Equal(t, told[k] != nil, isReplaced, "row %d of %s", r.N, s.region)
			}
			told[k] = e
		}
		conv, info := infoOf(r)
		for _, user := range info.Joined {
			seats[seat{conv, user}] = true
		}
		for _, user := range info.Left {
			delete(seats, seat{conv, user})
		}
	}
	for k, e := range told {
		held, err := s.Event(k.conv, k.id)
		require.NoError(t, err)
		if held == nil && (s.parted[k.conv] || s.isBuried(k.conv)) {
			continue
		}
		require.Equal(t, wireOf(t, s.w.whole(held)), wireOf(t, e), "%s as the rows of %s tell it", k.id, s.region)
	}
	held := make(map[seat]bool)
	err := s.scan([]byte{tableJoined}, []byte{tableJoined + 1}, func(key, _ []byte) (bool, error) {
		user, conv, _ := bytes.Cut(key[1:], []byte{0})
		held[seat{event.Conv(conv), string(user)}] = true
		return true, nil
	})
	require.NoError(t, err)
	away := func(in seat, _ bool) bool { return !s.w.lives(in.user, s.region) }
	maps.DeleteFunc(held, away)
	maps.DeleteFunc(seats, away)
	maps.DeleteFunc(seats, func(in seat, _ bool) bool { return !held[in] && slices.Contains(s.untold[in.conv], in.user) })
	require.Equal(t, held, seats, "who is in what, as the rows of %s tell it", s.region)
	read := s.toldReads()
	for in := range held {
		have, err := s.ReadUpTo(in.conv, in.user)
		require.NoError(t, err)
		require.Equal(t, have.String(), read[in.conv][in.user].String(), "how far %s has read, as the rows of %s tell it", in.user, s.region)
	}
}

func wireOf(t tester, e *event.Event) []byte {
	data, err := logpb.FromEvent(e).MarshalVT()
	require.NoError(t, err)
	return data
}
