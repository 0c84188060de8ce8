package node

import (
	"context"
	"maps"
	"slices"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/follow"
)

// followPart lets the homes of the users in the shards that this node leads follow them.
func followPart(n *Node) part {
	return part{
		run: func(ctx context.Context) { n.admin.Follower().Run(ctx, n.jobs) },
		reload: func(r *reload) {
			inUse, next := &r.inUse.Homes, r.next.Homes
			inUse.FollowUsers, inUse.ClosedRegions = next.FollowUsers, next.ClosedRegions
			n.admin.Follower().SetSettings(followSettingsOf(r.inUse)) // earlier parts have reloaded the other settings
			r.claim("homes.follow_users", "homes.closed_regions")
		},
	}
}

func followSettingsOf(c *config.Config) follow.Settings {
	return follow.Settings{
		IsOn:          c.Homes.FollowUsers,
		Period:        c.Homes.Period,
		Zones:         c.Zones,
		ClosedRegions: c.Homes.ClosedRegions,
		Services:      servicesOf(c),
	}
}

// servicesOf returns the optional services that a region gives its users, sorted. Regions of different releases compare
// these names, so they must not change.
func servicesOf(c *config.Config) []string {
	has := map[string]bool{
		"file storage":         c.FilesTo() != "",
		"standby":              c.Standby != "",
		"database":             c.Store.URL != "",
		follow.ServiceBackups:  c.Backup.To != "",
		"encryption at rest":   c.Encryption.KeyFile != "",
		"search":               c.Search,
		"push notifications":   c.Notifications.PushKeyFile != "",
		"email digests":        c.Notifications.SMTP.URL != "",
		"notification webhook": c.Notifications.Webhook.URL != "",
		"call relay":           c.TURN.Listen != "" || c.TURN.TLSListen != "" || len(c.TURN.URLs) > 0,
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(has)), func(name string) bool { return !has[name] })
}
