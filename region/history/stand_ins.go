package history

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
)

// While a history region doesn't respond, people and backfills read from another replica. A former replica may have
// missed deletions, so both regions must consider the replica current, and its heads must cover this region's history
// start. It then has the deletions below that start, and this region has those above.

// standInDelay is how long a region may stall before the next one is asked too. That one can still answer in time.
const standInDelay = regionPatience / 2

// readFromAnyReplica is pageBelowHistoryStart for a person. It asks the history region first, and another replica each
// time that the previous region fails or stalls. The first page wins.
func (h *History) readFromAnyReplica(ctx context.Context, c *state.View, q Request) (Page, error) {
	if q.LocalOnly || h.peers.IsStandalone() {
		return Page{}, fmt.Errorf("%w: the events are in %s", shard.ErrUnavailable, c.HistoryRegion)
	}
	if slices.Contains(q.AskedRegions, c.HistoryRegion) {
		return emptyPage(q)
	}

	q = h.belowHistoryStart(c, q)
	regions := append([]string{c.HistoryRegion}, h.otherReplicas(c, q.AskedRegions)...)
	turns := make([]chan struct{}, len(regions)+1)
	for i := range turns {
		turns[i] = make(chan struct{})
	}
	close(turns[0])

	askInTurn := func(ctx context.Context, i int) (Page, error) {
		askNext := sync.OnceFunc(func() { close(turns[i+1]) })
		select {
		case <-turns[i]:
		case <-ctx.Done():
			return Page{}, ctx.Err()
		}

		ctx, stop := afterStall(ctx, standInDelay, askNext)
		defer stop()
		page, err := h.readFrom(ctx, regions[i], c, q)
		if err != nil {
			askNext()
		}
		return page, err
	}

	var failure error // of the history region, whose refusal is final
	for i, answer := range fanout.Stream(ctx, pageTimeout, fanout.Numbers(len(regions)), askInTurn) {
		if i == 0 {
			failure = answer.Err
		}
		if answer.Err == nil || isRefusal(failure) {
			return answer.Value, answer.Err
		}
	}
	return Page{}, failure
}

// otherReplicas returns the regions that can stand in for a history region, the nearest first.
func (h *History) otherReplicas(c *state.View, askedRegions []string) []string {
	regions := slices.DeleteFunc(slices.Clone(c.Replicas), func(name string) bool {
		return name == c.HistoryRegion || slices.Contains(askedRegions, name) || h.peers.Standing(name) != peers.Linked
	})
	slices.SortStableFunc(regions, func(a, b string) int {
		return cmp.Compare(h.peers.Info(a).RoundTrip, h.peers.Info(b).RoundTrip)
	})
	return regions
}

// readFrom sends a query for events below the history start to one region.
func (h *History) readFrom(ctx context.Context, region string, c *state.View, q Request) (Page, error) {
	switch {
	case region != c.HistoryRegion:
		return h.readFromStandIn(ctx, region, c.ID, q)
	case h.peers.IsRemoved(region):
		q.Purpose = ForCopy // only whole pages show what is lost
		return h.pageFromAllRegions(ctx, c.ID, q)
	}
	return h.AskForPage(ctx, region, c.ID, q)
}

// readFromStandIn reads from a region other than the history region, and fails unless its replica is current.
func (h *History) readFromStandIn(ctx context.Context, region string, conv event.Conv, q Request) (Page, error) {
	q.LocalOnly = true
	page, err := h.AskForPage(ctx, region, conv, q)
	if err != nil {
		return Page{}, err
	}

	hasGaps := q.isSequence() && !isComplete(q.After, q.Upto, page) // the client would get them as lost events
	if !page.IsFromReplica || hasGaps {
		return Page{}, fmt.Errorf("%w: %s has no current replica of %s", shard.ErrUnavailable, region, conv)
	}

	page.Events, err = h.withOwnDeletions(ctx, page.Events)
	if err != nil {
		return Page{}, err
	}
	return page, h.dropDeletedPreviews(ctx, conv, page.Threads)
}

// backfillFromStandIn reads the next page of a backfill from the nearest other replica that is current and complete. If
// there is none, it returns the failure of the history region.
func (h *History) backfillFromStandIn(ctx context.Context, c *state.View, q Request, failure error) (Page, error) {
	q.LocalOnly = true
	for _, region := range h.otherReplicas(c, nil) {
		page, err := h.AskForPage(ctx, region, c.ID, q)
		if err == nil && page.IsFromReplica && page.HasWholeHistory && reachesUpto(page, c.HistoryStart) {
			return page, nil
		}
	}
	return Page{}, failure
}

// searchStandIns searches each of q.Convs in its nearest other replica that responds. The result is incomplete, because
// that replica may not have the whole history, so errors only make it shorter.
func (h *History) searchStandIns(ctx context.Context, q commitlog.Search) commitlog.Found {
	views := make(map[event.Conv]*state.View)
	byRegion := make(map[string][]event.Conv)
	for _, conv := range q.Convs {
		c, err := h.shards.Of(conv).Conversation(ctx, conv)
		if err != nil || c == nil {
			continue
		}

		views[conv] = c
		for _, name := range h.otherReplicas(c, q.AskedRegions) {
			if h.peers.Info(name).SilentSince.IsZero() {
				byRegion[name] = append(byRegion[name], conv)
				break
			}
		}
	}

	ask := func(ctx context.Context, name string) (commitlog.Found, error) {
		q := q
		q.Convs = byRegion[name]
		found, err := h.askToSearch(ctx, name, q)
		found.Messages = h.confirmMatches(ctx, name, views, found.Messages)
		return found, err
	}
	all := commitlog.Found{IsIncomplete: true}
	for _, answer := range fanout.Each(ctx, earlierTimeout, slices.Sorted(maps.Keys(byRegion)), ask) {
		all.Messages = append(all.Messages, answer.Value.Messages...)
		all.More = all.More || (answer.Value.More && len(answer.Value.Messages) > 0)
	}
	return all
}

// confirmMatches returns those of a stand-in's matches that a person could also read from it: its replica is current,
// and the message isn't deleted.
func (h *History) confirmMatches(
	ctx context.Context, region string, views map[event.Conv]*state.View, matches []commitlog.FoundMessage,
) (confirmed []commitlog.FoundMessage) {
	byConv := make(map[event.Conv][]event.ID)
	for _, m := range matches {
		if conv := m.Message.Conv; views[conv] != nil {
			byConv[conv] = append(byConv[conv], m.Message.ID())
		}
	}

	read := func(ctx context.Context, conv event.Conv) (Page, error) {
		q := Request{Query: Query{Messages: byConv[conv]}, Purpose: ForPerson}
		return h.readFromStandIn(ctx, region, conv, h.belowHistoryStart(views[conv], q))
	}
	for _, answer := range fanout.Each(ctx, earlierTimeout, slices.Collect(maps.Keys(byConv)), read) {
		standing := idsOf(slices.DeleteFunc(answer.Value.Events, (*event.Event).IsDeleted))
		for _, m := range matches {
			if m.Message.Conv == answer.From && slices.Contains(standing, m.Message.ID()) {
				confirmed = append(confirmed, m)
			}
		}
	}
	return confirmed
}
