package residency

import (
	"fmt"
	"slices"
	"strings"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Kind is a kind of place.
type Kind string

// The kinds of places.
const (
	Database Kind = "database"
	Files    Kind = "file storage"
	Backup   Kind = "backup"
	Export   Kind = "export target"
)

// Place is a system to which a region writes content. The zero value is a place that may hold no pinned room.
type Place struct {
	Kind     Kind
	Location string   // its address without secrets, or the name of an export target
	Setting  string   // declares Zone, such as store.zone
	Zone     string   // a zone or a single region; "" if none is declared
	Regions  []string // of Zone: the place is in one or more of them
}

// MayHold reports whether the place may hold a room with a zone. The zone is nil for a conversation that is not pinned.
func (p Place) MayHold(zone *logpb.Zone) bool {
	isOutside := func(region string) bool { return !zone.Allows(region) }
	return zone == nil || (len(p.Regions) > 0 && !slices.ContainsFunc(p.Regions, isOutside))
}

// Check returns an *OutsideError unless the place may hold the rooms of all zones.
func (p Place) Check(zones ...*logpb.Zone) error {
	for _, zone := range zones {
		if !p.MayHold(zone) {
			return &OutsideError{Place: p, Zone: zone}
		}
	}
	return nil
}

// OutsideError means that a place is not declared to be inside the regions that pinned rooms allow.
type OutsideError struct {
	Place Place
	Zone  *logpb.Zone
}

func (e *OutsideError) Error() string {
	declared := "is not set"
	if p := e.Place; len(p.Regions) == 1 && p.Regions[0] == p.Zone {
		declared = "is " + p.Zone
	} else if p.Zone != "" {
		declared = fmt.Sprintf("is %s (%s)", p.Zone, strings.Join(p.Regions, ", "))
	}
	return fmt.Sprintf("%s %s: rooms pinned to %s need the %s to be in a zone or region within %s",
		e.Place.Setting, declared, e.Zone.GetName(), e.Place.Kind, strings.Join(e.Zone.GetRegions(), ", "))
}
