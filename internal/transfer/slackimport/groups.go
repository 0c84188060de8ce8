package slackimport

import (
	"context"
	"slices"
	"strings"

	"github.com/parley-chat/parley/region/event"
)

// groupOrRoom returns the first destination of group messages: the group of their members, or else the given room. They
// stay a room if an earlier import has made them one, or if no group can hold them.
func (r *run) groupOrRoom(
	ctx context.Context, c *conversation, members []*person, room event.Conv,
) (event.Conv, error) {
	users := make([]event.Member, len(members))
	for i, p := range members {
		users[i].User = p.user
	}
	group, err := event.GroupOf(users)
	if isGroup := err == nil; !isGroup {
		return room, nil
	}
	found, err := r.api.FindConversation(ctx, room)
	if err != nil || found.Exists || found.IsDeleted {
		return room, err
	}
	if r.canWriteGroup(c, members) {
		return group, nil
	}
	found, err = r.api.FindConversation(ctx, group)
	if err == nil && strings.HasPrefix(found.LastKey, c.keyPrefix()) {
		return group, nil // it has the beginning, which must not be imported again
	}
	return room, err
}

// canWriteGroup reports whether a conversation's messages may go to a group. A group has no former members, so an
// erasure wouldn't find the messages of someone who has left it in Slack.
func (r *run) canWriteGroup(c *conversation, members []*person) bool {
	for p := range c.authors {
		if p.standing != bot && !slices.Contains(members, p) {
			return false
		}
	}
	return r.target.HasGroups
}
