package slackimport

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/parley-chat/parley/internal/transfer/importer"
	"github.com/parley-chat/parley/region/event"
)

// groupOrRoom returns the first destination of group messages: the group of their members, or a room if no group can
// hold them. The choice of an earlier import stands, even if the members have changed in Slack since. Unless isOpen,
// the rest of the history goes to a later destination.
func (r *run) groupOrRoom(
	ctx context.Context, c *conversation, members []*person,
) (id event.Conv, isOpen bool, err error) {
	room := seriesRoom(c.keyPrefix(), 0)
	found, err := r.api.FindConversation(ctx, room)
	if err != nil || found.Exists || found.IsDeleted {
		return room, true, err
	}

	next, err := r.api.FindConversation(ctx, seriesRoom(c.keyPrefix(), 1))
	if err != nil {
		return room, false, err
	}
	isOpen = !next.Exists && !next.IsDeleted

	users := make([]event.Member, len(members))
	for i, p := range members {
		users[i].User = p.user
	}
	group, sizeErr := event.GroupOf(users)
	fits := sizeErr == nil && canWriteGroup(c, members)

	earlier, err := r.earlierGroup(ctx, c, members, group)
	switch {
	case !earlier.IsZero():
		return earlier, isOpen && fits && earlier == group, err
	case fits:
		return group, isOpen, err
	}
	return room, isOpen, err
}

// earlierGroup returns the group that has the beginning of a conversation's history, or the zero value. It looks at the
// group of today's members, if they have one, and then at the other groups of its members and authors.
func (r *run) earlierGroup(
	ctx context.Context, c *conversation, members []*person, group event.Conv,
) (event.Conv, error) {
	if !group.IsZero() {
		found, err := r.api.FindConversation(ctx, group)
		if err != nil || strings.HasPrefix(found.LastKey, c.keyPrefix()) {
			return group, err
		}
	}

	for _, p := range slices.AppendSeq(slices.Clone(members), maps.Keys(c.authors)) {
		groups, err := r.groupsOf(ctx, p)
		if err != nil {
			return event.Conv{}, err
		}
		for key, id := range groups {
			if strings.HasPrefix(key, c.keyPrefix()) {
				return event.ParseConv(id)
			}
		}
	}

	return event.Conv{}, nil
}

// groupsOf returns a person's imported groups. It asks once in a run.
func (r *run) groupsOf(ctx context.Context, p *person) (importer.Groups, error) {
	if groups, ok := r.groups[p]; ok || p.standing == bot {
		return groups, nil
	}
	groups, err := r.api.FindGroups(ctx, p.user)
	if r.groups == nil {
		r.groups = make(map[*person]importer.Groups)
	}
	r.groups[p] = groups
	return groups, err
}

// canWriteGroup reports whether a conversation's messages may go to a group. A group has no former members, so an
// erasure wouldn't find the messages of someone who has left it in Slack.
func canWriteGroup(c *conversation, members []*person) bool {
	for p := range c.authors {
		if p.standing != bot && !slices.Contains(members, p) {
			return false
		}
	}
	return true
}
