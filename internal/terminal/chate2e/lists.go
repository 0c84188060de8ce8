package chate2e

import (
	"context"
	"slices"

	"github.com/parley-chat/parley/edge/client/e2e"
	"github.com/parley-chat/parley/region/event"
)

// A revoke or a removal keeps what was in the device's latest list of devices or members. The session also requests
// lists that nobody sees, so a command requests its own, and lets no other come between that and its change.

// whileListing calls f while nothing else requests a list.
func (s *Session) whileListing(ctx context.Context, f func() error) error {
	select {
	case s.listing <- struct{}{}:
		defer func() { <-s.listing }()
		return f()
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (s *Session) listDevices(ctx context.Context, d *e2e.Device) (devices []e2e.DeviceInfo, err error) {
	err = s.whileListing(ctx, func() error {
		devices, err = d.Devices(ctx)
		return err
	})
	return devices, err
}

func (s *Session) listMembers(ctx context.Context, d *e2e.Device, conv event.Conv) (members []e2e.Member, err error) {
	err = s.whileListing(ctx, func() error {
		members, err = d.Members(ctx, conv)
		return err
	})
	return members, err
}

// descendants returns the items that some names have brought in, directly or through others. link returns an item's
// name, and that of whoever brought it in.
func descendants[T any](items []T, link func(T) (name, parent string), names ...string) (found []T) {
	names = slices.Clone(names)
	for i := 0; i < len(names); i++ {
		for _, item := range items {
			if name, parent := link(item); parent == names[i] && !slices.Contains(names, name) {
				names, found = append(names, name), append(found, item)
			}
		}
	}
	return found
}
