package peers

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/shard"
)

// Regions are configured one at a time, and a node may start with a stale file. So a region that is missing from links
// may still have users, and the last copy of their messages. The roster in the commit log says what became of it.

// Standing is what a node makes of a region.
type Standing int

const (
	// Linked is this region, or one in its links.
	Linked Standing = iota
	// Unlinked is a region that exists, but is missing from links. It counts as unavailable.
	Unlinked
	// Unconfirmed is a region without a record or a sign of life, as after a removal before entry version 9. Reads do
	// without it, but no backfill gives up on its history.
	Unconfirmed
	// Removed is a region that an operator has removed.
	Removed
)

// Absentee is a region that this node doesn't link.
type Absentee struct {
	Region string `json:"region"`
	// IsRunning means that it is reading this region's log, so the link is one-sided.
	IsRunning bool `json:"running,omitempty"`
	// LinkedBy has the linked regions that link it.
	LinkedBy []string `json:"linked_by,omitempty"`
	// WasRemoved means that a region with this name was removed.
	WasRemoved bool `json:"was_removed,omitempty"`
	// IsListed means that it has a record, and hasn't been removed since.
	IsListed bool `json:"listed,omitempty"`

	isFenced bool // it was removed as lost, and gets no link even if it is configured
}

// roster is the result of a Refresh. It includes the linked regions, because a reload can unlink them at any time.
type roster struct {
	stored  *logpb.Roster
	regions map[string]*Absentee
}

func (r *roster) add(name string) *Absentee {
	if r.regions[name] == nil {
		r.regions[name] = &Absentee{Region: name}
	}
	return r.regions[name]
}

// standing returns the standing of a region that isn't linked.
func (r *roster) standing(name string) Standing {
	switch a := r.regions[name]; {
	case a == nil:
	case a.isFenced:
		return Removed
	case a.IsRunning: // even after a removal, because a new region may have taken the name
		return Unlinked
	case a.WasRemoved:
		return Removed
	case a.IsListed || len(a.LinkedBy) > 0:
		return Unlinked
	}
	return Unconfirmed
}

// Refresh reads the roster for the methods of this file, and returns it. Each node calls it once a second.
func (p *Peers) Refresh(ctx context.Context) (*logpb.Roster, error) {
	stored, err := p.shards[0].Roster(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the list of regions: %w", err)
	}

	r := &roster{stored: stored, regions: make(map[string]*Absentee)}
	for _, name := range stored.GetKnown() {
		r.add(name)
	}
	for _, x := range stored.GetRecords() {
		a := r.add(x.GetRegion())
		a.WasRemoved = x.GetIsRemoved()
		a.IsListed = !x.GetIsRemoved()
	}
	for _, x := range stored.GetLost() {
		r.add(x.GetRegion()).isFenced = true
	}
	for _, name := range stored.GetReading() {
		r.add(name).IsRunning = true
	}

	linked := p.Names()
	for _, peer := range linked {
		for _, name := range p.Info(peer).Links {
			if !slices.Contains(linked, name) {
				a := r.add(name)
				a.LinkedBy = append(a.LinkedBy, peer)
			}
		}
	}
	delete(r.regions, p.name)

	p.roster.Store(r)
	return stored, nil
}

// Enlist adds this region to the roster, unless a result of Refresh lists it or its removal is in progress.
func (p *Peers) Enlist(ctx context.Context, stored *logpb.Roster) error {
	own := logpb.FindRegion(stored.GetRecords(), p.name)
	isMissing := own == nil || (own.GetIsRemoved() && stored.GetNewUsersHome() == "")
	if !isMissing || len(p.Names()) == 0 {
		return nil
	}

	_, err := p.shards[0].Execute(ctx, &logpb.Command{RecordRegion: &logpb.RegionRecord{Region: p.name}})
	return err
}

// RecordRemoval records that an operator has removed a region, if the entry version supports that.
func (p *Peers) RecordRemoval(ctx context.Context, name string) error {
	return p.recordRemoval(ctx, &logpb.RegionRecord{Region: name, IsRemoved: true})
}

// RecordLoss records that an operator has removed a region as lost, so that its log stops if it ever returns.
func (p *Peers) RecordLoss(ctx context.Context, name string) error {
	return p.recordRemoval(ctx, &logpb.RegionRecord{Region: name, IsRemoved: true, IsLost: true})
}

func (p *Peers) recordRemoval(ctx context.Context, record *logpb.RegionRecord) error {
	if _, err := p.shards[0].Execute(ctx, &logpb.Command{RecordRegion: record}); err != nil {
		return fmt.Errorf("record the removal of %s: %w", record.GetRegion(), err)
	}
	_, err := p.Refresh(ctx)
	return err
}

// Standing returns the standing of a home or history region. It returns Linked for "", the home of an unknown user.
func (p *Peers) Standing(region string) Standing {
	if region == "" || region == p.name || p.IsStandalone() || slices.Contains(p.Names(), region) {
		return Linked
	}
	if r := p.roster.Load(); r != nil {
		return r.standing(region)
	}
	return Unlinked
}

// IsRemoved reports whether reads do without a region: it is Removed or Unconfirmed.
func (p *Peers) IsRemoved(region string) bool {
	standing := p.Standing(region)
	return standing == Removed || standing == Unconfirmed
}

// Absentees returns the regions that are known to have existed, and are neither linked nor Removed, sorted by name.
func (p *Peers) Absentees() (all []Absentee) {
	r := p.roster.Load()
	if r == nil {
		return nil
	}

	linked := p.Names()
	for _, name := range slices.Sorted(maps.Keys(r.regions)) {
		if !slices.Contains(linked, name) && r.standing(name) != Removed {
			all = append(all, *r.regions[name])
		}
	}
	return all
}

// Absentee returns the entry of Absentees for a region, if there is one.
func (p *Peers) Absentee(region string) (_ Absentee, isAbsent bool) {
	for _, a := range p.Absentees() {
		if a.Region == region {
			return a, true
		}
	}
	return Absentee{}, false
}

// Unlinked returns the names of the Unlinked regions, sorted.
func (p *Peers) Unlinked() (names []string) {
	for _, a := range p.Absentees() {
		if p.Standing(a.Region) == Unlinked {
			names = append(names, a.Region)
		}
	}
	return names
}

// MayHideUsers reports whether a user whom no linked region knows could have their home in an Unlinked one.
func (p *Peers) MayHideUsers() bool {
	return slices.ContainsFunc(p.Unlinked(), func(name string) bool { return !p.isUnused(name) })
}

// isUnused reports whether this region has never linked another, which last said that it had no users.
func (p *Peers) isUnused(name string) bool {
	r := p.roster.Load()
	return r != nil && slices.Contains(r.stored.GetUnused(), name)
}

// NoteUsers records whether a region that isn't linked has users, if that is news.
func (p *Peers) NoteUsers(ctx context.Context, name string, hasUsers bool) error {
	r := p.roster.Load()
	if r == nil {
		return nil
	}
	if hadUsers := !slices.Contains(r.stored.GetWithoutUsers(), name); hadUsers == hasUsers {
		return nil
	}

	_, err := p.shards[0].Execute(ctx, &logpb.Command{
		ReaderPosition: &logpb.ReaderPosition{Region: name, HasUsers: &hasUsers},
	})
	return err
}

// All returns the linked regions, and then the Unlinked ones, to which every request fails as unavailable. It replaces
// Names wherever a conclusion needs an answer from every region.
func (p *Peers) All() []string { return slices.Concat(p.Names(), p.Unlinked()) }

// NoLinkError returns a shard.ErrUnavailable that tells an operator what to do about an absentee.
func (p *Peers) NoLinkError(region string) error {
	return fmt.Errorf("%w: %s has no link to %s: add it to links or, if it is gone for good, run %s",
		shard.ErrUnavailable, p.name, region, RemovalCommand(region, p.name))
}

// RemovalCommand returns the command that confirms that a region is gone, for a node in the region at.
func RemovalCommand(region, at string) string {
	return fmt.Sprintf("parley admin remove-region --region %s --to %s --lost", region, at)
}
