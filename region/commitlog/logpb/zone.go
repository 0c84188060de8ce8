package logpb

import (
	"errors"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/region/event"
)

// Allows reports whether a region may store a room with this zone. A nil Zone stands for a conversation that is not
// pinned, and allows all regions.
func (x *Zone) Allows(region string) bool { return x == nil || slices.Contains(x.GetRegions(), region) }

// Check returns an error if the zone lacks a valid name or valid regions.
func (x *Zone) Check() error {
	if err := event.CheckZone(x.GetName()); err != nil {
		return err
	}
	if len(x.GetRegions()) == 0 {
		return errors.New("zone: no regions: want at least one")
	}
	for _, region := range x.GetRegions() {
		if err := event.CheckRegion(region); err != nil {
			return fmt.Errorf("zone: %w", err)
		}
	}
	return nil
}
