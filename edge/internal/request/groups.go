package request

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

var errNoGroups = refusal(state.Unsupported, "Group messages aren't available until the server's upgrade is finalized.")

// groupOf returns the ID of the group of some members, if all regions support groups.
func (s *Session) groupOf(ctx context.Context, members []event.Member) (event.Conv, error) {
	conv, err := event.GroupOf(members)
	if err != nil {
		return conv, refusal(state.BadRequest, "%v", err)
	}
	return conv, s.checkFinalized(ctx, s.User, state.VersionGroups, errNoGroups)
}
