package hosting

import (
	"context"
	"log/slog"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files"
	"github.com/parley-chat/parley/region/link"
	"github.com/parley-chat/parley/region/regioncall"
)

// Host is the node that runs a command.
type Host struct {
	regioncall.Caller

	RegionName string
	Region     *region.Region
	Links      *link.Links
	Files      *files.Files // nil without file storage
	Logger     *slog.Logger
}

// AllRegions returns this region, and then the linked ones.
func (h *Host) AllRegions() []string { return append([]string{h.RegionName}, h.Links.Regions()...) }

// HomeOf returns a user's home region, or an error if the user is not registered.
func (h *Host) HomeOf(ctx context.Context, user string) (string, error) {
	if err := CheckUser(user); err != nil {
		return "", err
	}
	home, err := h.Region.Homes.Home(ctx, user)
	if err == nil && home == "" {
		err = coded.Errorf(coded.NotFound, "user %s is not registered", user)
	}
	return home, err
}

// Conversation returns a conversation as administrators see it, or nil. A hidden room looks like its tombstone.
func (h *Host) Conversation(ctx context.Context, conv event.Conv) (*state.View, error) {
	v, err := h.Region.ShardOf(conv).Conversation(ctx, conv)
	if v != nil && v.Settings.IsHidden() {
		v = &state.View{ID: v.ID, Kind: v.Kind, Zone: v.Zone, Settings: logpb.TombstoneSettings()}
	}
	return v, err
}
