package shard

import (
	"context"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/querypb"
)

// Inventory returns a page of what the shard has, such as what the removal of a region has to move.
func (s Shard) Inventory(ctx context.Context, q *querypb.InventoryQuery) (*querypb.Inventory, error) {
	return inventoryQuery.ask(ctx, s, q)
}

var inventoryQuery = register(query[*querypb.InventoryQuery, *querypb.Inventory]{
	encodeRequest: func(q *querypb.InventoryQuery) *request {
		return &request{Of: &querypb.AskRequest_Inventory{Inventory: q}}
	},
	decodeRequest: field((*request).GetInventory),
	read:          readInventory,
	encodeReply:   func(page *querypb.Inventory) *reply { return &reply{Inventory: page} },
	decodeReply:   field((*reply).GetInventory),
})

func readInventory(l leader, q *querypb.InventoryQuery) (page *querypb.Inventory, err error) {
	page = &querypb.Inventory{}
	switch q.GetPart() {
	case querypb.InventoryQuery_CONVERSATIONS: // only those that lack events or content
		page.Next, err = l.ScanConversations(q.GetStart(), func(v *state.View, lost uint64) {
			if v.NeedsReplica && (len(v.HistoryStart) > 0 || v.MissingRow > 0) {
				view := &querypb.View{Id: v.ID[:], MissingRow: v.MissingRow}
				if len(v.HistoryStart) > 0 {
					view.HistoryRegion = v.HistoryRegion
				}
				page.Conversations = append(page.Conversations, view)
			}
			if v.NeedsReplica && lost > 0 {
				page.Lost = append(page.Lost, &querypb.LostCount{Conv: v.ID[:], Events: lost})
			}
		})
	case querypb.InventoryQuery_INVITATIONS:
		page.Next, err = l.ScanInvitations(q.GetStart(), func(x *logpb.Invitation) {
			page.Invitations = append(page.Invitations, x)
		})
	case querypb.InventoryQuery_USERS:
		page.Next, err = l.ScanUsers(q.GetRemaining(), q.GetStart(), func(u state.ScannedUser) {
			if !slices.Contains(q.GetRemaining(), u.Home.GetHome()) {
				page.Users = append(page.Users, u.Home)
			}
			if u.Zone != nil {
				member := &querypb.PinnedMember{User: u.Home.GetUser(), Zone: u.Zone, Stranded: u.IsStranded}
				page.Pinned = append(page.Pinned, member)
			}
		})
	case querypb.InventoryQuery_UNNEEDED:
		var views []*state.View
		page.Next, err = l.ScanUnneeded(q.GetZones(), q.GetStart(), func(v *state.View) { views = append(views, v) })
		page.Conversations = querypb.FromViews(views)
	case querypb.InventoryQuery_BACKFILLS:
		var views []*state.View
		page.Next, err = l.ScanBackfills(q.GetHome(), q.GetStart(), func(v *state.View) { views = append(views, v) })
		l.PartialReplicas().Explain(views)
		page.Conversations = querypb.FromViews(views)
	default:
		err = ErrUnsupported
	}
	return page, err
}
