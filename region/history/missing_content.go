package history

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// The database may lack content that the log has trimmed. That happens if the database was restored from an old dump,
// or if the log was recovered from a backup, and the region has dropped the replica since. The other regions then
// supply the content, until the database has copied it again.
//
// If nobody has it, readers get a lost event. Logs keep the trimmed event and copy it as it is, so it can still be
// deleted, and a newer dump brings its content back.

const (
	// linkContentTimeout is how long a link waits for a region to begin sending missing content.
	linkContentTimeout = 2 * time.Second
	// slowRegionPause is how long links skip a region that has taken longer.
	slowRegionPause = time.Minute
)

// allLocalEvents selects the first page of the events that a region has itself.
var allLocalEvents = Query{Forward: true, LocalOnly: true, Limit: maxCopyEvents, Bytes: maxCopyBytes}

// IsIndependent reports whether a member needs a conversation here, and this region needs no other region for its
// events or their content. Otherwise, the other regions must keep their replicas. It returns ErrUnavailable while it is
// copying that content. c may be nil.
func (h *History) IsIndependent(ctx context.Context, c *state.View) (bool, error) {
	if c == nil || !c.NeedsReplica || len(c.HistoryStart) > 0 || c.Grace != nil {
		return false, nil
	}
	if h.database == nil {
		return c.MissingRow == 0, nil // only a database can store content that is found later
	}

	sh := h.shards.Of(c.ID)
	b, err := sh.Bootstrap(ctx)
	if err != nil {
		return false, err
	}
	stored, err := sh.StorePosition(ctx)
	if err != nil {
		return false, err
	}

	if !commitlog.IDOf(b).IsRecovered() && !stored.HasLostTrimmed && c.MissingRow == 0 {
		return true, nil // the database has all trimmed content, so a move needn't wait for it
	}

	isCopying, err := h.database.IsCopying(ctx, b, max(stored.Row, c.MissingRow), c.ID)
	if err != nil {
		return false, err
	}
	if isCopying {
		return false, fmt.Errorf("%w: %s is still copying %s to its database", shard.ErrUnavailable, h.name, c.ID)
	}
	return true, nil
}

// CheckWhole returns an error while this region is being restored, or lacks content that an operator hasn't given up.
func (h *History) CheckWhole(ctx context.Context) error {
	for _, sh := range h.shards {
		b, err := sh.Bootstrap(ctx)
		if err != nil {
			return err
		}
		if err := h.checkReconciled(ctx, sh); err != nil {
			return err
		}
		if h.database == nil {
			continue
		}

		stored, err := sh.StorePosition(ctx)
		if err != nil {
			return err
		}
		if err := h.database.CheckWhole(ctx, b, stored.Row); err != nil {
			return err
		}
	}
	return nil
}

// checkReconciled returns an error while a shard has no position in another region's log, as after a recovery.
func (h *History) checkReconciled(ctx context.Context, sh shard.Shard) error {
	for _, name := range h.peers.Names() {
		at, err := sh.LinkPosition(ctx, name)
		if err != nil {
			return err
		}
		if at.GetOrigin() == "" {
			return fmt.Errorf("it is reconciling with %s", name)
		}
	}
	return nil
}

// HasLastCopy reports whether only this region has some content that is missing from another region's replica.
func (h *History) HasLastCopy(ctx context.Context, region string, conv event.Conv) (bool, error) {
	read := func(ctx context.Context, conv event.Conv, q Query) (Page, error) {
		return h.AskForPage(ctx, region, conv, Request{Query: q, AskedRegions: []string{h.name}})
	}
	for page, err := range Pages(ctx, read, conv, allLocalEvents) {
		if err != nil {
			return false, err
		}
		if isLast, err := h.hasLastCopyOf(ctx, conv, TrimmedIDs(page.Events)); err != nil || isLast {
			return isLast, err
		}
	}
	return false, nil
}

// hasLastCopyOf reports whether this region's log or database has content of any of the events that no other region
// has.
func (h *History) hasLastCopyOf(ctx context.Context, conv event.Conv, ids []event.ID) (bool, error) {
	others, err := h.othersContents(ctx, conv, ids, h.contentsIn)
	ids = missingFrom(others, ids)
	if err != nil || len(ids) == 0 {
		return false, err
	}

	for _, id := range ids {
		e, err := h.shards.Of(conv).Event(ctx, conv, id)
		if err != nil {
			return false, err
		}
		if e != nil && !e.Stored && e.HasContent() {
			return true, nil
		}
	}

	own, err := h.ownContents(ctx, conv, ids)
	return len(own) > 0, err
}

// resolveTrimmed gives a page's trimmed events their content from any region, or else replaces them with lost events.
func (h *History) resolveTrimmed(ctx context.Context, page Page, q Query) (Page, error) {
	page, err := h.FindMissing(ctx, page, q)
	if err != nil {
		return Page{}, err
	}
	return withLostContent(page), nil
}

// withLostContent replaces a page's trimmed events with lost events, after all regions have responded without them.
func withLostContent(page Page) Page {
	for i, e := range page.Events {
		if e.Stored {
			page.Events[i] = lostEvent(e.Conv, e.ID(), e.Stamp)
		}
	}
	return page
}

// FindMissing looks in all regions for the content of a page's trimmed events, and shortens the page to q.Bytes. An
// error means that more may be found later. The page is valid even then.
func (h *History) FindMissing(ctx context.Context, page Page, q Query) (Page, error) {
	return h.findMissing(ctx, page, q, h.contentsIn)
}

// FindMissingForLink is FindMissing for a link, whose other conversations wait meanwhile. It skips slow regions. What
// it doesn't find is copied as missing, and IsIndependent keeps other regions from dropping it.
func (h *History) FindMissingForLink(ctx context.Context, page Page, q Query) Page {
	page, err := h.findMissing(ctx, page, q, h.contentsUnlessSlow)
	h.logCopiedAsMissing(ctx, err)
	return page
}

// logCopiedAsMissing logs the error, if any, of a search for content that a link doesn't wait for.
func (h *History) logCopiedAsMissing(ctx context.Context, err error) {
	if err == nil || ctx.Err() != nil {
		return
	}
	h.missingLog.Do(func() { h.log.Warn("copying events without their content, which may still exist", "err", err) })
}

// remoteContents returns the content of the events that another region has.
type remoteContents func(_ context.Context, region string, _ event.Conv, _ []event.ID) (map[event.ID]Content, error)

func (h *History) findMissing(ctx context.Context, page Page, q Query, read remoteContents) (Page, error) {
	ids := TrimmedIDs(page.Events)
	if len(ids) == 0 {
		return page, nil
	}

	found, err := h.contents(ctx, page.Events[0].Conv, ids, read)
	page.Events = withContents(page.Events, found)
	return shorten(page, q), err
}

// Contents implements ContentSource. It reads from the region's database, and asks the other regions for the rest.
// Events that nobody has are left out, which is an error only while a region doesn't respond.
func (h *History) Contents(ctx context.Context, conv event.Conv, ids []event.ID) (map[event.ID]Content, error) {
	return h.contents(ctx, conv, ids, h.contentsIn)
}

func (h *History) contents(
	ctx context.Context, conv event.Conv, ids []event.ID, read remoteContents,
) (map[event.ID]Content, error) {
	found, err := h.ownContents(ctx, conv, ids)
	if err != nil {
		return nil, err
	}

	others, err := h.othersContents(ctx, conv, missingFrom(found, ids), read)
	maps.Copy(found, others)
	return found, err
}

// othersContents asks all other regions for the content of events. What it has found is valid even after an error.
func (h *History) othersContents(
	ctx context.Context, conv event.Conv, missing []event.ID, read remoteContents,
) (map[event.ID]Content, error) {
	found := make(map[event.ID]Content)
	if len(missing) == 0 || h.peers.IsStandalone() {
		return found, nil
	}

	ask := func(ctx context.Context, region string) (map[event.ID]Content, error) {
		return read(ctx, region, conv, missing)
	}
	answers, err := askAll(ctx, h, nil, ask)
	for _, contents := range answers {
		for id, content := range contents {
			if !found[id].isDeleted { // some regions may not have the deletion yet
				found[id] = content
			}
		}
	}

	if err != nil && len(missingFrom(found, missing)) > 0 {
		return found, fmt.Errorf("%w: ask other regions for events of %s that are missing from the database: %w",
			shard.ErrUnavailable, conv, err)
	}
	return found, nil
}

// missingFrom returns the IDs for which no content was found.
func missingFrom(found map[event.ID]Content, ids []event.ID) (missing []event.ID) {
	for _, id := range ids {
		if _, ok := found[id]; !ok {
			missing = append(missing, id)
		}
	}
	return missing
}

// contentsUnlessSlow is contentsIn with a short timeout. A region that times out isn't asked for a while.
func (h *History) contentsUnlessSlow(
	ctx context.Context, region string, conv event.Conv, ids []event.ID,
) (map[event.ID]Content, error) {
	if at, ok := h.slowAt.Load(region); ok && time.Since(at.(time.Time)) < slowRegionPause {
		return nil, fmt.Errorf("%w: %s is slow to respond", shard.ErrUnavailable, region)
	}

	call, cancel := progress.WithTimeout(ctx, linkContentTimeout)
	defer cancel()

	found, err := h.contentsIn(call, region, conv, ids)
	if call.Err() != nil && ctx.Err() == nil {
		h.slowAt.Store(region, time.Now())
	}
	return found, err
}

// contentsIn implements remoteContents.
func (h *History) contentsIn(
	ctx context.Context, region string, conv event.Conv, ids []event.ID,
) (map[event.ID]Content, error) {
	wanted := slices.Clone(ids)
	read := func(ctx context.Context, conv event.Conv, q Query) (Page, error) {
		wanted = slices.DeleteFunc(wanted, func(id event.ID) bool { return id.Seq <= q.After.Get(id.Origin) })
		if len(wanted) == 0 {
			return Page{}, nil
		}

		q.After, q.Upto = cursorsAround(wanted)
		request := Request{Query: q, Purpose: ForContent, AskedRegions: []string{h.name}, Wanted: wanted}
		return h.AskForPage(ctx, region, conv, request)
	}

	found := make(map[event.ID]Content)
	for page, err := range Pages(ctx, read, conv, allLocalEvents) {
		if err != nil {
			return nil, err
		}
		for _, e := range page.Events {
			if !e.Stored && slices.Contains(wanted, e.ID()) {
				found[e.ID()] = Content{Stored: e, isDeleted: !e.HasContent()}
			}
		}
	}
	return found, nil
}

// pageOfContent answers contentsIn. It begins with the content that the database has although the log doesn't, because
// a restore has brought back the rows of a dropped replica. Apart from that content, these events have only their IDs.
func (p pager) pageOfContent(ctx context.Context, sh shard.Shard, c *state.View, q Request) (Page, error) {
	ids := slices.DeleteFunc(slices.Clone(q.Wanted), func(id event.ID) bool {
		return id.Seq > c.HistoryStart.Get(id.Origin)
	})
	if len(ids) == 0 || p.database == nil {
		return p.pageOfEvents(ctx, sh, c, q)
	}

	found, err := p.database.Contents(ctx, c.ID, ids)
	if err != nil {
		return Page{}, err
	}

	slices.SortFunc(ids, func(a, b event.ID) int { return cmp.Compare(a.Seq, b.Seq) })
	var events []*event.Event
	for _, id := range ids {
		if _, ok := found[id]; ok {
			events = append(events, lostEvent(c.ID, id, event.Stamp{}))
		}
	}
	if len(events) == 0 {
		return p.pageOfEvents(ctx, sh, c, q)
	}
	return shorten(Page{Events: withContents(events, found), More: true}, q.Query), nil // the log's own events follow
}

// cursorsAround returns the closest cursors between which some events lie.
func cursorsAround(ids []event.ID) (after, upto event.Cursor) {
	for _, id := range ids {
		last := upto.Get(id.Origin)
		if last == 0 || id.Seq <= after.Get(id.Origin) {
			after = after.With(id.Origin, id.Seq-1)
		}
		upto = upto.With(id.Origin, max(last, id.Seq))
	}
	return after, upto
}
