package simulation

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// Users can't tell a region that stores a conversation from a region that reads it from elsewhere, and they never see a
// former replica. Both matter only after a later fault or move. So each settle also looks at what the regions store.

// stored is one region's copy of a conversation, as read from its commit log.
type stored struct {
	*state.View

	region   string
	snapshot *logpb.ConversationSnapshot
	members  []event.Member
	events   []*event.Event // the events after the copy's history start, oldest first
	pins     []event.ID
}

// copies holds every region's copy of a conversation.
type copies struct {
	*conversation

	name     string
	all      []*stored
	replicas []*stored // the copies that a member's home or standby needs
}

// in returns the copy in a region, or nil.
func (c *copies) in(region string) *stored {
	if i := slices.IndexFunc(c.all, func(s *stored) bool { return s.region == region }); i >= 0 {
		return c.all[i]
	}
	return nil
}

// isDeleted reports whether any region has deleted the room for good.
func (c *copies) isDeleted() bool {
	return slices.ContainsFunc(c.all, func(s *stored) bool { return s.Settings.IsDeleted() })
}

// isComplete reports whether a copy has all events up to its heads.
func (s *stored) isComplete() bool { return s.snapshot.GetComplete() }

// isOpen reports whether a conversation is neither permanently nor provisionally deleted.
func (s *stored) isOpen() bool { return !s.Settings.IsDeleted() && !s.Settings.IsHidden() }

func (s *stored) isBanned(user string) bool {
	stands := func(x *logpb.BanChange) bool { return x != nil && !x.GetLifted() }
	return slices.ContainsFunc(s.snapshot.GetBans(), func(b *logpb.Ban) bool {
		return b.GetUser() == user && (stands(b.GetByOwner()) || stands(b.GetByAdministrator()))
	})
}

func (s *stored) hasLeftAfter(user string, stamp event.Stamp) bool {
	return slices.ContainsFunc(s.snapshot.GetMemberships(), func(m *logpb.Membership) bool {
		return m.GetMember().GetUser() == user && m.GetLeft() && logpb.ToStamp(m.GetTs(), m.GetN()).Compare(stamp) > 0
	})
}

func (s *stored) hasMember(user string) bool {
	return slices.ContainsFunc(s.members, func(m event.Member) bool { return m.User == user })
}

// checkStores checks the invariants, the database's tables, the files and the deliveries for each conversation.
func (r *run) checkStores(ctx context.Context) []Violation {
	rows, err := r.readTables(ctx)
	if err != nil {
		return []Violation{{Promise: workFinishes, Case: "request fails", Detail: err.Error()}}
	}

	a := &audit{run: r, ctx: ctx, authority: r.authority(), tables: rows, seen: make(observations)}
	for name := range r.convs {
		c, err := r.readCopies(ctx, name)
		if err != nil {
			return []Violation{{Promise: workFinishes, Case: "request fails", Detail: err.Error()}}
		}
		for _, x := range invariants {
			x.check(a, c)
		}
		a.checkTables(c)
		a.checkFiles(c)
		a.checkLive(c)
	}
	return append(a.violations, r.checkFacts(a.authority, a.seen)...)
}

func (r *run) readCopies(ctx context.Context, name string) (*copies, error) {
	c := &copies{conversation: r.convs[name], name: name}
	for _, region := range r.world.Regions {
		s, err := readStored(ctx, region, c.id)
		if err != nil {
			return nil, fmt.Errorf("read %s in %s: %w", name, region.Name, err)
		}
		if s == nil {
			continue
		}

		c.all = append(c.all, s)
		if s.NeedsReplica && s.isOpen() {
			c.replicas = append(c.replicas, s)
		}
	}
	return c, nil
}

// readStored returns nil if the region doesn't know the conversation.
func readStored(ctx context.Context, region *worldtest.Region, conv event.Conv) (*stored, error) {
	sh := region.Node().Region().ShardOf(conv)
	view, err := sh.Conversation(ctx, conv)
	if err != nil || view == nil {
		return nil, err
	}
	const all = 10_000
	snapshot, snapshotErr := sh.ConversationSnapshot(ctx, conv)
	members, membersErr := sh.Members(ctx, conv, "", "", all)
	page, pageErr := sh.Page(ctx, conv, state.Query{Limit: all})
	s := &stored{View: view, region: region.Name, snapshot: snapshot, members: members.List, events: page.Events}
	if len(s.members) > 0 && s.isOpen() {
		s.pins, err = sh.Pins(ctx, conv, s.members[0].User)
	}
	return s, errors.Join(snapshotErr, membersErr, pageErr, err)
}
