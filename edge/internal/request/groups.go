package request

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/feature"
)

// groupOf returns the ID of the group of some members, if all regions support groups.
func (s *Session) groupOf(ctx context.Context, members []event.Member) (event.Conv, error) {
	conv, err := event.GroupOf(members)
	if err != nil {
		return conv, refusal(state.BadRequest, "%v", err)
	}
	return conv, s.checkFeature(ctx, s.User, feature.Groups)
}
