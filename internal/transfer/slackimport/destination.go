package slackimport

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/parley-chat/parley/internal/text/lookalike"
	"github.com/parley-chat/parley/internal/text/markdown"
	"github.com/parley-chat/parley/internal/text/markdown/slack"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A conversation's history goes to the first of a series of conversations here that isn't in use: the room or the
// direct conversation itself, and then separate rooms. History that is older than all of a series gets another one.
// Their IDs follow from the export, so every run finds them.

// destination is where the rest of a conversation's history goes.
type destination struct {
	id         event.Conv
	region     string
	isSeparate bool // from the conversation that people use
	isPublic   bool
	exists     bool

	// The keys of messages. Each is "" if there is no such message.
	before   string // the series takes only lower ones
	first    string // the first that was imported to the series
	ownFirst string // the first that was imported to this destination
	after    string // the last that was imported to the series
}

// keyPrefix begins the idempotency keys of a conversation's messages.
func (c *conversation) keyPrefix() string { return "slack:" + c.ID + ":" }

// keyOf returns the idempotency key of a message. Later messages have higher keys.
func (c *conversation) keyOf(ts timestamp) string {
	return fmt.Sprintf("%s%010d.%06d", c.keyPrefix(), ts/1e6, ts%1e6)
}

// seriesRoom returns the ID of the nth room of a series.
func seriesRoom(series string, n int) event.Conv {
	return event.KeyedRoom(event.Administrator, fmt.Sprint(series, " ", n))
}

// roomID returns the ID of a room in the series that takes the keys before one, or in the first series for "".
func (c *conversation) roomID(before string, n int) event.Conv {
	return seriesRoom(cmp.Or(before, c.keyPrefix()), n)
}

// findDestination returns nil if the conversation was imported, and then deleted here. series has before and isPublic.
func (r *run) findDestination(
	ctx context.Context, c *conversation, members []*person, series destination,
) (*destination, error) {
	d := &series
	for n := 0; ; n++ {
		d.id = c.roomID(d.before, n)
		d.isSeparate = n > 0 || d.before != ""
		if c.kind == directMessages && !d.isSeparate {
			d.id = event.Direct(members[0].user, members[len(members)-1].user)
		}

		isOpen := true
		if c.kind == groupMessages && !d.isSeparate {
			var err error
			if d.id, isOpen, err = r.groupOrRoom(ctx, c, members); err != nil {
				return nil, err
			}
		}

		found, err := r.api.FindConversation(ctx, d.id)
		if err != nil || found.IsDeleted {
			return nil, err
		}
		isOurs := strings.HasPrefix(found.LastKey, c.keyPrefix())
		if isOurs {
			d.first, d.after = cmp.Or(d.first, found.FirstKey), max(d.after, found.LastKey)
			c.rooms[d.id] = found.Region
		}

		if !isOpen {
			continue
		}

		d.isPublic = d.isPublic && (found.IsPublic || !found.Exists) // what is private here or in Slack stays so
		isAvailable := !found.IsInUse && (isOurs || found.LastKey == "")
		if isAvailable && found.IsPublic == (d.isPublic && found.Exists) {
			d.exists, d.ownFirst, d.region = found.Exists, found.FirstKey, cmp.Or(found.Region, members[0].home)
			return d, nil
		}

		if isOurs && found.IsArchived && !c.IsArchived {
			r.report.warnf("%s is archived, perhaps because somebody used it before its import had ended: "+
				"to open it, run parley admin unarchive --room %s", r.labelOf(c), d.id)
		}
	}
}

// membersOf returns the people in a conversation, its owner first. Slack lists no members of an archived channel, so
// that gets its authors.
func (r *run) membersOf(c *conversation) (members []*person) {
	for _, id := range c.Members {
		if p := r.roster.byID[id]; p != nil && p.standing != bot {
			members = append(members, p)
		}
	}
	if len(c.Members) == 0 && c.kind != directMessages {
		members = append(slices.Collect(maps.Keys(c.authors)), r.roster.byID[c.Creator])
		members = slices.DeleteFunc(members, func(p *person) bool { return p == nil || p.standing == bot })
	}
	rank := func(p *person) string {
		return fmt.Sprint(p.standing != member, p.id != c.Creator, p.user) // false comes first
	}
	slices.SortFunc(members, func(a, b *person) int { return strings.Compare(rank(a), rank(b)) })
	return slices.Compact(members)
}

// whySkipped returns the reason why a conversation isn't imported, or "".
func (r *run) whySkipped(c *conversation, members []*person) reason {
	isBot := func(id string) bool { return r.roster.byID[id] != nil && r.roster.byID[id].standing == bot }
	switch {
	case len(c.authors) == 0 && (c.kind == directMessages || c.kind == groupMessages):
		return emptyConversation
	case c.kind == directMessages && slices.ContainsFunc(c.Members, isBot):
		return conversationWithBot
	case len(members) == 0 || (c.kind == directMessages && len(members) > 2):
		return noMembers
	}
	return ""
}

// labelOf returns the name of a conversation in the report, and of its room.
func (r *run) labelOf(c *conversation) string {
	if c.kind == publicChannel || c.kind == privateChannel {
		return cmp.Or(cleanName(c.Name, event.MaxName), c.ID)
	}
	var names []string
	for _, id := range c.Members {
		if p := r.roster.byID[id]; p != nil {
			names = append(names, cmp.Or(p.displayName, p.user))
		}
	}
	slices.Sort(names)
	return cmp.Or(cleanName(strings.Join(slices.Compact(names), ", "), event.MaxName), c.ID)
}

// roomName returns a destination's name. A public destination gets a name that no other public room here has.
func (r *run) roomName(c *conversation, d *destination) string {
	const longestSuffix = len(" (Slack history 1000)")
	label := cleanName(r.labelOf(c), event.MaxName-longestSuffix)
	name := label
	for n := 1; (d.isSeparate && n == 1) || (d.isPublic && r.isNameTaken(name, d.id)); n++ {
		name = label + " (Slack history)"
		if n > 1 {
			name = fmt.Sprintf("%s (Slack history %d)", label, n)
		}
	}
	return name
}

func (r *run) isNameTaken(name string, by event.Conv) bool {
	for id, other := range r.target.PublicRooms {
		if lookalike.Same(name, other) && id != by.String() {
			return true
		}
	}
	return false
}

// header returns what each command for a destination has.
func (r *run) header(c *conversation, d *destination) *logpb.Import {
	x := &logpb.Import{
		Conv:    d.id[:],
		Kind:    event.ConvRoom,
		Name:    r.roomName(c, d),
		Created: min(cmp.Or(c.Created, c.first), c.first, r.now).millis(),
		Public:  d.isPublic,
	}
	if (c.kind == directMessages && !d.isSeparate) || d.id.IsGroup() {
		x.Kind, x.Name = event.ConvDM, ""
	}
	return x
}

// addMembers adds the members and the other authors to a command.
func addMembers(x *logpb.Import, c *conversation, members []*person, region string) {
	isMember := make(map[*person]bool)
	for _, p := range members {
		x.Members, isMember[p] = append(x.Members, &logpb.Member{User: p.user, Home: p.home}), true
	}
	for p := range c.authors {
		if !isMember[p] {
			x.FormerMembers = append(x.FormerMembers, &logpb.Member{User: p.user, Home: cmp.Or(p.home, region)})
		}
	}
	slices.SortFunc(x.FormerMembers, func(a, b *logpb.Member) int { return strings.Compare(a.GetUser(), b.GetUser()) })
}

// becomesDefault reports whether new users should join a destination. Slack's #general yields to a default room that
// has its name, because they would otherwise get both.
func (r *run) becomesDefault(c *conversation, d *destination) bool {
	if !c.IsGeneral || d.isSeparate {
		return false
	}
	for _, id := range r.target.DefaultRooms {
		if name := r.target.PublicRooms[id]; id != d.id.String() && lookalike.Same(name, r.labelOf(c)) {
			if !d.exists {
				r.report.warnf("%q stays the default room, and the history of Slack's #%s goes to %q. To have only "+
					"one room, delete %[1]q before the import", name, r.labelOf(c), r.roomName(c, d))
			}
			return false
		}
	}
	return true
}

// ending returns what completes a destination. A room's topic has both Slack's topic and its description.
func (r *run) ending(c *conversation, d *destination) *logpb.ImportEnd {
	end := &logpb.ImportEnd{Archived: c.IsArchived, Default: r.becomesDefault(c, d)}
	if c.kind == groupMessages { // its description only lists its members
		return end
	}
	var parts []string
	names := *r.workspace
	names.RoomURLs = nil // a topic has no links
	for _, text := range slices.Compact([]string{c.Topic.Value, c.Purpose.Value}) {
		for _, m := range names.Convert(slack.Exported{Text: text}) {
			parts = append(parts, markdown.Readable(m.Text, ""))
		}
	}
	end.Topic = cleanName(strings.Join(parts, " · "), event.MaxTopic)
	return end
}
