package adminserver

import (
	"context"
	"maps"
	"slices"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/version"
	"github.com/parley-chat/parley/region/regioncall"
)

var settingsCall = regioncall.DeclareJSON("settings", (*Backend).regionSettings, admin.StatusTimeout)

// regionSettings is what one node tells other regions about its configuration.
type regionSettings struct {
	Links    []string          `json:"links"`
	Settings map[string]string `json:"settings"`
	Version  string            `json:"version"` // of its binary
}

func (b *Backend) regionSettings(context.Context, struct{}) (regionSettings, error) {
	settings := b.Settings()
	maps.DeleteFunc(settings, func(key, _ string) bool { return config.ScopeOf(key) < config.NodesAndStandby })
	return regionSettings{Links: b.Links.Names(), Settings: settings, Version: version.String()}, nil
}

// askForSettings returns the settings of the regions that respond. It skips congested links, which would hold up the
// whole status.
func (b *Backend) askForSettings(ctx context.Context) map[string]regionSettings {
	all := make(map[string]regionSettings)
	for _, a := range settingsCall.InEach(ctx, b, slices.DeleteFunc(b.Links.Names(), b.Links.IsCongested), struct{}{}) {
		if a.Err == nil {
			all[a.From] = a.Value
		}
	}
	return all
}
