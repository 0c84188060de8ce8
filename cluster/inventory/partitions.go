package inventory

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/cluster/inventory/internal/inventorypb"
	"github.com/parley-chat/parley/region/residency"
	"github.com/parley-chat/parley/region/store"
)

// A region reports every partition of its database, not only its own. Another region's partition there is either the
// one that this other region writes, in a database that they share, or a stale one: a removed region's, or what a dump
// has left on the wrong server. Deletions and erasures don't reach a stale partition.

const (
	// databaseTimeout is how long a node waits for the database, so that it can still report the other places.
	databaseTimeout = 10 * time.Second
	// noDatabase is the Found.Database of a region that has none.
	noDatabase = "none"
)

// Partitions lists the partitions of all regions' databases that hold a user's events or memberships.
type Partitions struct {
	Partitions []Partition `json:"partitions"`
	Problems   []Problem   `json:"problems,omitempty"` // why partitions may be missing
}

// Partition is how much of a user's data a partition has.
type Partition struct {
	store.UserData

	Location string `json:"location"`
	IsStale  bool   `json:"stale,omitempty"` // as in Place
}

// CollectPartitions asks all regions about their databases.
func (x *Inventory) CollectPartitions(ctx context.Context, user string) Partitions {
	answers := findCall.Everywhere(ctx, x, &inventorypb.FindRequest{User: user, OnlyDatabase: true})
	result := Partitions{Partitions: []Partition{}, Problems: problemsOf(answers)}

	for _, p := range distinctPartitions(answers) {
		rows := p.place.GetRows()
		if rows.GetEvents()+rows.GetConversations() == 0 {
			continue
		}

		data := store.UserData{
			Region:        p.place.GetRegion(),
			Events:        rows.GetEvents(),
			Conversations: rows.GetConversations(),
			Replicas:      rows.GetReplicas(),
		}
		result.Partitions = append(result.Partitions, Partition{data, p.place.GetLocation(), p.isStale})
	}
	return result
}

// sighting is a partition as one region reports it.
type sighting struct {
	place    *inventorypb.Place
	seenBy   string
	database string // as in Found
	isStale  bool
}

// isSame reports whether two sightings are of one partition. Without knowing better, it assumes a shared database.
func (s sighting) isSame(other sighting) bool {
	mayShare := s.database == other.database || s.database == "" || other.database == ""
	return s.place.GetRegion() == other.place.GetRegion() && mayShare
}

// distinctPartitions returns each partition in the answers of all regions once, in the order of the regions' names.
func distinctPartitions(answers []answer) []sighting {
	databases := make(map[string]string) // has every region, even if its database is unknown
	for _, a := range answers {
		databases[a.From] = a.Value.GetDatabase()
	}

	var own, foreign []sighting
	for _, a := range answers {
		for _, p := range a.Value.GetPlaces() {
			if p.GetKind() != string(residency.Database) {
				continue
			}

			seen := sighting{place: p, seenBy: a.From, database: a.Value.GetDatabase()}
			written, isRegion := databases[p.GetRegion()]
			writesElsewhere := written != "" && seen.database != "" && written != seen.database
			seen.isStale = !isRegion || writesElsewhere
			if p.GetRegion() == a.From {
				own = append(own, seen)
			} else {
				foreign = append(foreign, seen)
			}
		}
	}

	distinct := own
	for _, seen := range foreign {
		if !slices.ContainsFunc(distinct, seen.isSame) {
			distinct = append(distinct, seen)
		}
	}

	slices.SortStableFunc(distinct, func(a, b sighting) int {
		return cmp.Compare(a.place.GetRegion(), b.place.GetRegion())
	})
	return distinct
}

// addPartitions adds the partitions of the region's database that contain a subject's data.
func (s *Sources) addPartitions(ctx context.Context, found *inventorypb.Found, subject Subject) {
	p, hasDatabase := s.placeOf(residency.Database)
	if !hasDatabase {
		found.Database = noDatabase
		return
	}

	ctx, cancel := context.WithTimeout(ctx, databaseTimeout)
	defer cancel()
	instance, err := s.Database.Instance(ctx)
	var (
		all         []store.UserData
		withRecords []string
	)
	if err == nil {
		all, withRecords, err = s.locate(ctx, subject)
	}
	if err != nil {
		found.Problems = append(found.Problems, fmt.Sprintf("database %s was not searched: %v", p.Location, err))
		return
	}

	found.Database = instance.ID
	for _, data := range all {
		holds := "partition " + data.Region + ": " + count(int(data.Events), "event")
		if slices.Contains(withRecords, data.Region) {
			holds += ", account records"
		}
		if len(data.Replicas) > 0 {
			holds += ", with replicas in " + strings.Join(data.Replicas, " ")
		}

		place := s.addPlace(found, p, holds)
		place.Region = data.Region
		place.Rows = &inventorypb.Rows{Events: data.Events, Conversations: data.Conversations, Replicas: data.Replicas}
		if instance.IsDistributed && data.Region != s.Region.Name() {
			place.Zones = nil // the declared zone applies only to this region's partition
		}
	}
}

// locate returns the partitions that have any of a subject's data, and the regions of those with a user's records.
func (s *Sources) locate(ctx context.Context, subject Subject) (all []store.UserData, withRecords []string, err error) {
	if subject.User == "" {
		all, err = s.Database.LocateRoom(ctx, subject.Room)
		return all, nil, err
	}

	if all, err = s.Database.LocateUser(ctx, subject.User); err != nil {
		return nil, nil, err
	}
	if withRecords, err = s.Database.LocateRecords(ctx, subject.User); err != nil {
		return nil, nil, err
	}

	for _, name := range withRecords {
		if !slices.ContainsFunc(all, func(data store.UserData) bool { return data.Region == name }) {
			all = append(all, store.UserData{Region: name})
		}
	}
	return all, withRecords, nil
}
