package history

import (
	"context"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

var searchCall = regioncall.Declare("/parley.link.v1.Region/Search", server.serveSearch, regioncall.Policy{
	Timeout:          shard.Timeout,
	Callers:          regioncall.AnyRegion,
	Unreachable:      regioncall.LeftOut,
	ForwardsProgress: true,
})

// askToSearch searches the conversations q.Convs in another region.
func (h *History) askToSearch(ctx context.Context, region string, q commitlog.Search) (commitlog.Found, error) {
	reply, err := searchCall.Ask(ctx, h, region, querypb.FromSearch(q))
	if err != nil {
		return commitlog.Found{}, err
	}
	return querypb.ToFound(reply)
}

// serveSearch responds to askToSearch.
func (h *History) serveSearch(ctx context.Context, x *querypb.SearchQuery) (*querypb.Found, error) {
	q, err := querypb.ToSearch(x)
	if err != nil || len(q.Convs) == 0 {
		return nil, coded.Errorf(coded.BadRequest, "want the conversations to search: %v", err)
	}

	result, err := h.Search(ctx, q)
	if err != nil {
		return nil, err
	}

	found := commitlog.Found{
		More:            result.More,
		Failure:         result.Failure,
		Refusal:         result.Refusal,
		IsIncomplete:    result.IsIncomplete,
		HasConversation: result.HasConversation,
	}
	for _, m := range result.Messages {
		found.Messages = append(found.Messages, commitlog.FoundMessage{Message: m.Event, SortKey: m.SortKey})
	}
	return querypb.FromFound(found), nil
}
