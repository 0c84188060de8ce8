package state

import (
	"fmt"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A group is a direct conversation of three to nine users, whose ID marks it as a group. It differs only in having no
// blocks. A region at an earlier version treats its replica like any other direct conversation, so it stores the same
// events and lets nobody change the members. It may accept a block, which has no effect from versionGroups on.

// isGroup reports whether the rules of groups apply to a conversation.
func (t *txn) isGroup(id event.Conv) bool { return t.version >= versionGroups && id.IsGroup() }

// checkGroup returns an error if a new conversation has a group's ID, but its kind or members don't match that ID.
func (t *txn) checkGroup(id event.Conv, kind string, members []*logpb.Member) error {
	if !t.isGroup(id) {
		return nil
	}
	want, err := event.GroupOf(logpb.ToMembers(members))
	if err == nil && (id != want || kind != event.ConvDM) {
		return fmt.Errorf("conv: %s of kind %q: want %s of kind %s for these members", id, kind, want, event.ConvDM)
	}
	return err
}

// refuseDirect refuses an action that only rooms allow. It takes the sentences for a group and for a direct message.
func (c *conversation) refuseDirect(inGroup, inDirect sentence.Text) Result {
	if c.id.IsGroup() {
		return refuseWith(coded.Forbidden, inGroup)
	}
	return refuseWith(coded.Forbidden, inDirect)
}
