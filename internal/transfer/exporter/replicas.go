package exporter

import (
	"cmp"
	"context"
	"slices"

	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/internal/transfer/archive"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

// What a region contributes to an export. The exporting node decides what its recipient may have. The regions only
// keep pinned rooms in their zones.

var (
	replicasCall = regioncall.DeclareJSON("export/replicas", (*Exporter).replicasHere, planTimeout)
	eventsCall   = regioncall.DeclareJSON("export/events", (*Exporter).eventsHere, pageTimeout)
)

// pageEvents and pageBytes bound what is read at once.
const pageEvents, pageBytes = 500, 1 << 20

// replicasRequest selects a room, or else the conversations that any of the authors has ever joined.
type replicasRequest struct {
	Room      string   `json:"room,omitempty"`
	Authors   []string `json:"authors,omitempty"` // a user, and then their bots
	Recipient string   `json:"recipient,omitempty"`
}

type replicaList struct {
	Replicas  []replica `json:"replicas"`
	HasPinned bool      `json:"has_pinned,omitempty"` // there are more, which the asking region may not hold
}

// replica is a conversation as one region has it.
type replica struct {
	archive.Conversation
	Head        string   `json:"head"`
	ZoneRegions []string `json:"zone_regions,omitempty"`
	IsCurrent   bool     `json:"is_current,omitempty"` // the region has a member, so it gets new events
	IsKept      bool     `json:"is_kept,omitempty"`    // it is current only if no region has a member
	IsOpen      bool     `json:"is_open,omitempty"`    // it is public, or the recipient is a member
	IsDeleted   bool     `json:"is_deleted,omitempty"`

	region string
}

func (r replica) zone() *logpb.Zone {
	if r.Zone == "" {
		return nil
	}
	return &logpb.Zone{Name: r.Zone, Regions: r.ZoneRegions}
}

func (ex *Exporter) replicasHere(ctx context.Context, req replicasRequest) (list replicaList, err error) {
	convs, err := ex.selectConversations(ctx, req)
	if err != nil {
		return list, err
	}

	for _, conv := range convs {
		v, err := ex.Conversation(ctx, conv)
		switch {
		case err != nil:
			return replicaList{}, err
		case v == nil:
		case ex.Region.Zones.MayHold(regioncall.AskingRegion(ctx), v.Zone):
			r, err := ex.describeReplica(ctx, v, req)
			if err != nil {
				return replicaList{}, err
			}
			list.Replicas = append(list.Replicas, r)
		case !v.Settings.IsDeleted():
			list.HasPinned = true
		}
	}
	return list, nil
}

func (ex *Exporter) selectConversations(ctx context.Context, req replicasRequest) (convs []event.Conv, _ error) {
	if req.Room != "" {
		conv, err := hosting.ParseRoom(req.Room)
		return []event.Conv{conv}, err
	}

	for _, sh := range ex.Region.Shards() {
		for _, author := range req.Authors {
			joined, err := joinedConversations(ctx, sh, author)
			if err != nil {
				return nil, err
			}
			convs = append(convs, joined...)
		}
	}
	slices.SortFunc(convs, func(a, b event.Conv) int { return slices.Compare(a[:], b[:]) })
	return slices.Compact(convs), nil
}

// joinedConversations returns the conversations of a shard that a user is or was in.
func joinedConversations(ctx context.Context, sh shard.Shard, user string) (all []event.Conv, _ error) {
	isUsers := func(m *logpb.Membership) bool { return m.GetMember().GetUser() == user }
	for after := (event.Conv{}); ; {
		page, err := sh.JoinedConversations(ctx, user, after, 1000)
		if err != nil || len(page) == 0 {
			return all, err
		}

		after = page[len(page)-1] // which may only mark where the scan has stopped
		last, err := sh.ConversationSnapshot(ctx, after)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(last.GetMemberships(), isUsers) {
			page = page[:len(page)-1]
		}
		all = append(all, page...)
	}
}

func (ex *Exporter) describeReplica(ctx context.Context, v *state.View, req replicasRequest) (replica, error) {
	r := replica{
		Conversation: archive.Conversation{
			ID: v.ID.String(), Kind: v.Kind, Name: v.Name, Topic: v.Topic, Zone: v.Zone.GetName(),
		},
		Head:        v.Head.String(),
		ZoneRegions: v.Zone.GetRegions(),
		IsCurrent:   v.NeedsReplica || v.IsKeptOpen(),
		IsKept:      !v.NeedsReplica && v.IsKeptOpen(),
		IsOpen:      v.Settings.IsPublic(),
		IsDeleted:   v.Settings.IsDeleted(),
	}
	for _, m := range v.DirectMembers {
		r.Members = append(r.Members, archive.Member{User: m.User, Role: m.Role})
	}

	sh := ex.Region.ShardOf(v.ID)
	if v.Kind == event.ConvDM && len(req.Authors) > 0 {
		own, err := sh.View(ctx, v.ID, req.Authors[0])
		r.Blocked = own != nil && own.HasBlocked
		return r, err
	}

	if r.IsOpen || req.Recipient == "" {
		return r, nil
	}
	own, err := sh.View(ctx, v.ID, req.Recipient)
	r.IsOpen = own != nil
	if !r.IsOpen {
		r.Name, r.Topic = "", "" // a former member must not learn the current ones
	}
	return r, err
}

// replicaForAskingRegion returns a conversation. It fails if there is none, or if its zone excludes that region.
func (ex *Exporter) replicaForAskingRegion(ctx context.Context, conv event.Conv) (*state.View, error) {
	v, err := ex.Conversation(ctx, conv)
	if err != nil {
		return nil, err
	}
	if asking := regioncall.AskingRegion(ctx); v == nil || !ex.Region.Zones.MayHold(asking, v.Zone) {
		return nil, coded.Errorf(coded.NotFound, "%s has no replica for %s", ex.RegionName, asking)
	}
	return v, nil
}

// eventsRequest selects the oldest events that Upto covers and After doesn't.
type eventsRequest struct {
	Conv    string   `json:"conv"`
	After   string   `json:"after"`
	Upto    string   `json:"upto"`
	Authors []string `json:"authors,omitempty"` // nil for all
}

type eventPage struct {
	Events []archive.Event `json:"events"`
	Lost   int             `json:"lost,omitempty"` // events that no region has any more
	After  string          `json:"after"`          // for the next page
	More   bool            `json:"more,omitempty"`
}

// eventsHere reads a page from the commit log, the database or the history region, and returns what is to be exported.
func (ex *Exporter) eventsHere(ctx context.Context, req eventsRequest) (out eventPage, _ error) {
	conv, convErr := event.ParseConv(req.Conv)
	after, afterErr := event.ParseCursor(req.After)
	upto, uptoErr := event.ParseCursor(req.Upto)
	if err := cmp.Or(convErr, afterErr, uptoErr); err != nil {
		return out, err
	}
	v, err := ex.replicaForAskingRegion(ctx, conv)
	if err != nil {
		return out, err
	}
	if v.Settings.IsDeleted() { // or hidden
		return eventPage{After: req.After}, nil
	}

	q := history.Query{Forward: true, After: after, Upto: upto, Limit: pageEvents, Bytes: pageBytes}
	page, err := ex.Region.History.Page(ctx, conv, q)
	if err != nil {
		return out, err
	}
	latest, err := ex.latestTexts(ctx, conv, &page)
	if err != nil {
		return out, err
	}
	events, err := ex.Region.History.WithoutGone(ctx, v, page.Events)
	if err != nil {
		return out, err
	}
	for _, e := range events {
		if e.Kind == event.KindLost {
			out.Lost++
			continue
		}
		if req.Authors != nil && !slices.Contains(req.Authors, e.From) {
			continue
		}
		var edited *event.Event
		if e.Kind == event.KindEdit && v.ExpiredBefore > 0 {
			if edited, err = ex.Region.ShardOf(conv).Event(ctx, conv, e.Ref); err != nil {
				return out, err
			}
		}
		if isExported(e, edited, v.ExpiredBefore) {
			x := archive.NewEvent(e)
			if text, ok := latest[e.ID()]; ok && text != e.Text {
				x.LatestText = &text
			}
			out.Events = append(out.Events, x)
		}
	}
	out.After, out.More = page.Past(after).String(), page.More
	return out, nil
}

// latestTexts returns the current text of the messages in a page, since their edits may be on a later one. It shortens
// the page if these texts take too much room.
func (ex *Exporter) latestTexts(ctx context.Context, conv event.Conv, page *history.Page) (map[event.ID]string, error) {
	q := history.Query{Bytes: 2 * pageBytes}
	for _, e := range page.Events {
		if e.Kind == event.KindMessage && !e.IsDeleted() && !conv.IsEncrypted() {
			q.Messages = append(q.Messages, e.ID())
		}
	}

	texts := make(map[event.ID]string, len(q.Messages))
	if len(q.Messages) == 0 {
		return texts, nil
	}

	latest, err := ex.Region.History.Page(ctx, conv, q)
	for _, e := range latest.Events {
		texts[e.ID()] = e.Text
	}

	if n := len(latest.Events); latest.More && n > 0 {
		last := slices.IndexFunc(page.Events, func(e *event.Event) bool { return e.ID() == latest.Events[n-1].ID() })
		page.Events, page.More = page.Events[:last+1], true
	}
	return texts, err
}

// isExported reports whether an event is neither deleted, nor a deletion, nor hidden until retention deletes it. An
// edit expires with the message that it edited, which is nil if the commit log doesn't have it.
func isExported(e, edited *event.Event, expiredBefore int64) bool {
	isExpired := cmp.Or(edited, e).Stamp.TS < expiredBefore && !e.ServerMade() && !e.IsRoomChange()
	return !e.IsDeleted() && e.Kind != event.KindDelete && !isExpired
}
