package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/residency"
)

// zonesPart reloads the zones, and those that the database, file storage and backups declare. A declaration whose
// storage has changed too waits for a restart, because the node still writes to the previous place.
func zonesPart(n *Node) part {
	return part{reload: func(r *reload) {
		c, next := r.inUse, r.next
		c.Zones = next.Zones
		r.claim("zones")

		if c.Store.URL == next.Store.URL {
			c.Store.Zone = next.Store.Zone
			r.claim("store.zone")
		}
		if c.FilesTo() == next.FilesTo() && c.Files.Endpoint == next.Files.Endpoint {
			c.Files.Zone = next.Files.Zone
			r.claim("files.zone")
		}
		if c.Backup.To == next.Backup.To && c.Backup.Endpoint == next.Backup.Endpoint {
			c.Backup.Zone = next.Backup.Zone
			r.claim("backup.zone")
		}

		declared := storageOf(c)
		n.storage.Store(declared)
		n.region.Zones.Set(c.HeldZones(), declared.regions()...)
	}}
}

// CheckDatabaseZone returns an error if a configuration uses the database at url, and its store.zone is not inside the
// zones that list its region.
func CheckDatabaseZone(c *config.Config, url string) error {
	declared := storageOf(c)
	database := declared.place(residency.Database)
	if database.Location != config.DatabaseLocation(url) {
		return nil
	}
	return database.Check(declared.zones...)
}

// declaredStorage is what a configuration says about where the node's storage is. It is immutable: a reload creates a
// new one.
type declaredStorage struct {
	places    []residency.Place
	zones     []*logpb.Zone       // those that list the node's region
	regionsAt map[string][]string // the regions of each zone or region that storage can declare
}

func storageOf(c *config.Config) *declaredStorage {
	d := &declaredStorage{places: c.Storage(), regionsAt: c.StorageZones()}
	for _, name := range slices.Sorted(maps.Keys(c.Zones)) {
		if regions := c.Zones[name]; slices.Contains(regions, c.Region) {
			d.zones = append(d.zones, &logpb.Zone{Name: name, Regions: slices.Sorted(slices.Values(regions))})
		}
	}
	return d
}

// place returns the database, the file storage or the backup target.
func (d *declaredStorage) place(kind residency.Kind) residency.Place {
	if i := slices.IndexFunc(d.places, func(p residency.Place) bool { return p.Kind == kind }); i >= 0 {
		return d.places[i]
	}
	return residency.Place{Kind: kind}
}

// regions returns the regions in which the database, the files and the backups may be. An export target does not count:
// it skips the rooms that it may not hold.
func (d *declaredStorage) regions() (all []string) {
	for _, p := range d.places {
		if p.Kind != residency.Export {
			all = append(all, p.Regions...)
		}
	}
	return all
}

func (d *declaredStorage) zoneNames() (names []string) {
	for _, zone := range d.zones {
		names = append(names, zone.GetName())
	}
	return names
}

// placeOf returns a function that returns where the node's storage of a kind is currently declared to be.
func (n *Node) placeOf(kind residency.Kind) func() residency.Place {
	return func() residency.Place { return n.storage.Load().place(kind) }
}

// zonedStorage checks the storage of a started node against the zones of its pinned rooms.
type zonedStorage struct{ node *Node }

// BackupPlace implements adminserver.Storage.
func (s zonedStorage) BackupPlace(zone string) (residency.Place, error) {
	regionsAt := s.node.storage.Load().regionsAt
	if zone != "" && len(regionsAt[zone]) == 0 {
		return residency.Place{}, fmt.Errorf("--zone %q: want one of %v", zone, slices.Sorted(maps.Keys(regionsAt)))
	}
	return residency.Place{Kind: residency.Backup, Setting: "--zone", Zone: zone, Regions: regionsAt[zone]}, nil
}

// CopyShard implements adminserver.Storage.
func (s zonedStorage) CopyShard(ctx context.Context, shard int, to residency.Place) (io.ReadCloser, int64, error) {
	n := s.node
	if err := n.region.Zones.CheckStorage(ctx, to); err != nil { // all shards, so that no partial backup is written
		return nil, 0, err
	}
	content, size, err := n.cluster.Copy(ctx, shard)
	if err != nil {
		return nil, 0, err
	}
	if err := n.region.Shards()[shard].CheckStorage(ctx, to); err != nil { // a room may have arrived before the copy
		return nil, 0, errors.Join(err, content.Close())
	}
	return content, size, nil
}

// effectsOnStoredRooms says what a region does about storage outside the zone of rooms that it already has.
var effectsOnStoredRooms = map[residency.Kind]string{
	residency.Database: "This region has such rooms, so their shards are not written to the database: " +
		"the rows wait in the commit log",
	residency.Files:  "This region has such rooms, so it stores no new files",
	residency.Backup: "This region has such rooms, so it makes no backups",
	residency.Export: "This region has such rooms, and the target receives none of their events",
}

// Problems implements adminserver.Storage. It covers the pinned rooms in the commit log, and the zones that list the
// region.
func (s zonedStorage) Problems(ctx context.Context) (all []admin.StorageProblem) {
	stored, _ := s.node.region.Zones.Stored(ctx) // the status reports a shard without a leader
	declared := s.node.storage.Load()
	for _, place := range declared.places {
		add := func(zones []*logpb.Zone, effect string) {
			for _, zone := range zones {
				p := admin.StorageProblem{Zone: zone.GetName(), Setting: place.Setting, Effect: effect}
				isSame := func(q admin.StorageProblem) bool { return q.Zone == p.Zone && q.Setting == p.Setting }
				if err := place.Check(zone); err != nil && !slices.ContainsFunc(all, isSame) {
					p.Why = err.Error()
					all = append(all, p)
				}
			}
		}
		add(stored, effectsOnStoredRooms[place.Kind])
		add(declared.zones, "Until then, this region cannot hold the zone's rooms")
	}

	for _, zone := range stored {
		p := admin.StorageProblem{
			Zone:    zone.GetName(),
			Setting: "zones",
			Why:     "zones does not define it",
			Effect:  "This region has stored its rooms, which are read-only until you define it and reload the nodes",
		}
		if s.node.inUse.Load().Zones[p.Zone] == nil && !slices.Contains(all, p) {
			all = append(all, p)
		}
	}
	return all
}
