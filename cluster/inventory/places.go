package inventory

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/cluster/inventory/internal/inventorypb"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/residency"
)

const (
	// maxFiles is how many files one request looks for, and maxLookups is how many lookups run concurrently.
	maxFiles, maxLookups = 5000, 32
	// statusTimeout is how long a node waits for the other nodes of its region.
	statusTimeout = 2 * time.Second

	kindLog, kindSearch = "log", "search index"
)

// kinds are the kinds of places, in the order in which a result lists them.
var kinds = []string{
	kindLog, kindSearch, string(residency.Database), string(residency.Files), string(residency.Backup),
	string(residency.Export),
}

// find returns the places of this region that hold data of a user or a room, except file storage.
func (x *Inventory) find(ctx context.Context, q *inventorypb.FindRequest) (*inventorypb.Found, error) {
	subject, err := subjectOf(q)
	if err != nil {
		return nil, coded.Errorf(coded.BadRequest, "%v", err)
	}

	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	s, end, err := x.begin(ctx)
	if err != nil {
		return nil, err
	}
	defer end()

	found := &inventorypb.Found{}
	s.addPartitions(ctx, found, subject)
	if q.GetOnlyDatabase() {
		return found, nil
	}

	h, err := holdingsOf(ctx, s.Region, subject)
	if err != nil {
		return nil, fmt.Errorf("read the commit log: %w", err)
	}

	found.Files = slices.Collect(maps.Keys(h.files))
	var zone *logpb.Zone
	if h.view != nil {
		zone = h.view.Zone
		found.Zone = zone.GetName()
		found.AllowedRegions = zone.GetRegions()
	}
	if h.isTruncated {
		found.Problems = append(found.Problems, fmt.Sprintf("only %d events were read", maxEvents))
	}

	if h.role != "" {
		s.addNodes(ctx, found, h)
	}
	for _, p := range s.Storage() {
		switch {
		case p.Kind == residency.Backup && h.role != "" && p.MayHold(zone):
			s.addPlace(found, p, s.backupContent())
		case p.Kind == residency.Backup && h.role != "":
			s.addPlace(found, p, "paused: only backups taken before it was declared outside the zone")
		case p.Kind == residency.Export && h.ownEvents > 0 && p.MayHold(zone):
			s.addPlace(found, p, "up to "+count(h.ownEvents, "event"))
		case p.Kind == residency.Export && h.ownEvents > 0:
			s.addPlace(found, p, "withheld: only events exported before it was declared outside the zone")
		}
	}
	return found, nil
}

// backupContent describes what the region's backups contain.
func (s *Sources) backupContent() string {
	if s.Files.IsInFolder() {
		return "copies of the commit log and files"
	}
	return "copies of the commit log"
}

func subjectOf(q *inventorypb.FindRequest) (Subject, error) {
	if len(q.GetConv()) == 0 {
		return Subject{User: q.GetUser()}, event.CheckUser(q.GetUser())
	}
	conv, err := event.ConvFromBytes(q.GetConv())
	return Subject{Room: conv}, err
}

// placeOf returns the region's storage location of a kind that it has at most one of.
func (s *Sources) placeOf(kind residency.Kind) (_ residency.Place, exists bool) {
	for _, p := range s.Storage() {
		if p.Kind == kind {
			return p, true
		}
	}
	return residency.Place{}, false
}

// addPlace adds a storage location other than the commit log.
func (s *Sources) addPlace(found *inventorypb.Found, p residency.Place, holds string) *inventorypb.Place {
	place := &inventorypb.Place{Region: s.Region.Name(), Kind: string(p.Kind), Location: p.Location, Holds: holds}
	if p.Zone != "" {
		place.Zones = []string{p.Zone}
	}
	found.Places = append(found.Places, place)
	return place
}

// addNodes adds the log and the search indexes of the voters. A voter that is down still has both on its disk.
func (s *Sources) addNodes(ctx context.Context, found *inventorypb.Found, h *holdings) {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()

	var voters, indexers, silent []string
	for _, n := range s.Status(ctx).Nodes {
		switch {
		case n.Role != "voter" && !n.NoVote:
			continue
		case n.Search != nil:
			indexers = append(indexers, n.Name)
		case n.Disk == nil:
			silent = append(silent, n.Name)
		}
		voters = append(voters, n.Name)
	}
	if len(indexers) > 0 {
		indexers = append(indexers, silent...)
	}

	add := func(kind string, nodes []string, holds string) {
		found.Places = append(found.Places, &inventorypb.Place{
			Region: s.Region.Name(), Kind: kind, Location: strings.Join(nodes, ", "), Zones: s.Zones(), Holds: holds,
		})
	}
	add(kindLog, voters, h.String())
	if h.events > 0 && len(indexers) > 0 {
		add(kindSearch, indexers, "indexed message text")
	}
}

// findFiles returns this region's file storage if it holds any of some files.
func (x *Inventory) findFiles(ctx context.Context, q *inventorypb.FindFilesRequest) (*inventorypb.Found, error) {
	if len(q.GetIds()) > maxFiles {
		return nil, coded.Errorf(coded.BadRequest, "ids: %d files: want at most %d", len(q.GetIds()), maxFiles)
	}

	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	s, end, err := x.begin(ctx)
	if err != nil {
		return nil, err
	}
	defer end()

	found := &inventorypb.Found{}
	place, hasFiles := s.placeOf(residency.Files)
	if !hasFiles {
		return found, nil
	}

	if holds, err := s.countFiles(ctx, q.GetIds()); err != nil {
		found.Problems = append(found.Problems, fmt.Sprintf("file storage %s was not searched: %v",
			place.Location, err))
	} else if holds != "" {
		s.addPlace(found, place, holds)
	}
	return found, nil
}

// countFiles describes how many of the given files the region's file storage contains. It returns "" for none.
func (s *Sources) countFiles(ctx context.Context, ids []string) (string, error) {
	var kept, copies atomic.Int64
	lookups, ctx := errgroup.WithContext(ctx)
	lookups.SetLimit(maxLookups)
	for _, id := range ids {
		lookups.Go(func() error {
			isKept, isCached, err := s.Files.Has(ctx, id)
			if isKept {
				kept.Add(1)
			} else if isCached {
				copies.Add(1)
			}
			return err
		})
	}
	err := lookups.Wait()

	var parts []string
	if n := int(kept.Load()); n > 0 {
		parts = append(parts, count(n, "file"))
	}
	if n := int(copies.Load()); n > 0 {
		parts = append(parts, count(n, "cached file"))
	}
	return strings.Join(parts, ", "), err
}

// count returns a number with a noun.
func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
