package config

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// Scope says which nodes must agree on a setting.
type Scope int

const (
	// EachNode is for a setting that may differ everywhere.
	EachNode Scope = iota
	// Voters is for a setting that only a region's voters use.
	Voters
	// Nodes is for a setting that all nodes of a region share.
	Nodes
	// NodesAndStandby is Nodes for a setting that the region's standby needs too, with any value.
	NodesAndStandby
	// Regions is for a setting that all nodes of all regions share.
	Regions
)

// The values of Config.Shared for an empty setting, and for one whose value isn't shown.
const (
	NotSet = "not set"
	IsSet  = "set"
)

// scopes declares every setting. A section stands for those of its settings that aren't listed.
var scopes = map[Scope][]string{
	EachNode: {
		"region", "node", "data_dir", "availability_zone", "edge", "admin", "metrics", "peer", "gossip", "turn",
		"recover", "probes.ca_file",
		"log.voters", "log.shards", // only the first start uses them
		"log.reserve_bytes", "log.format", "log.level",
		"backup.endpoint", "backup.credentials_file", "backup.iam_role", "backup.insecure",
		"files.endpoint", "files.credentials_file", "files.iam_role", "files.insecure",
		"send_hook.secret_file", "send_hook.insecure",
		"notifications.smtp.secret_file", "notifications.smtp.insecure",
		"notifications.webhook.secret_file", "notifications.webhook.insecure",
		"limits.connections_per_address", "limits.requests_per_address", // they depend on a node's size and balancer
		"limits.reconnects_per_second", "limits.queue_delay",
	},
	Voters: {"log", "backup", "export", "store.unflushed_bytes"},
	Nodes: {
		"links", "detours", "standby", "standby_after", "homes", "store", "encryption", "files", "notifications",
		"send_hook", "search", "auth", "limits", "auth.accounts.attempts_per_address", "drop_replicas_after",
		"edge.origins", "admin.objectives_file", "peer.tls.require_region", "turn.always",
	},
	NodesAndStandby: {"files.to"},
	Regions: {
		"zones", "probes.every", "homes.period", "send_hook.url", "users",
		"auth.keys", "auth.max_life", "auth.accounts", "auth.oidc",
	},
}

// ScopeOf returns which nodes must agree on a setting.
func ScopeOf(key string) Scope {
	scope, _ := findScope(key)
	return scope
}

func findScope(key string) (_ Scope, isDeclared bool) {
	for ; key != ""; key = key[:max(strings.LastIndex(key, "."), 0)] {
		for scope, keys := range scopes {
			if slices.Contains(keys, key) {
				return scope, true
			}
		}
	}
	return EachNode, false
}

// Shared returns the settings that nodes must agree on, by key, as texts that are equal if they do. It reads no file.
// Of a path or a URL, which may differ or hold a password, it says only whether it is set.
func (c *Config) Shared() map[string]string {
	shared := make(map[string]string)
	for _, s := range settingsOf(reflect.ValueOf(c).Elem(), "") {
		if ScopeOf(s.key) != EachNode {
			shared[s.key] = cmp.Or(c.summarize(s), NotSet)
		}
	}
	return shared
}

// summarize returns a setting's value for Shared, or "" if it is empty.
func (c *Config) summarize(s setting) string {
	switch {
	case s.key == "links": // the addresses may be in any order, or those of a nearby balancer
		return sortedList(slices.Collect(maps.Keys(c.Links)))
	case s.key == "files.to":
		return presence(c.FilesTo())
	case s.key == "backup.to", strings.HasSuffix(s.key, "_file"), strings.HasSuffix(s.key, "url"):
		return presence(s.value.String())
	}

	var items []string
	switch value := s.value.Interface().(type) {
	case []string:
		items = value
	case map[string][]string:
		for name, list := range value {
			items = append(items, name+": "+sortedList(list))
		}
	case []Key:
		for _, k := range value {
			items = append(items, cmp.Or(k.ID, "no ID")+" for "+cmp.Or(k.Role, "user")+"s")
		}
	case []ExportTarget:
		for _, target := range value {
			items = append(items, strings.TrimSuffix(target.Name+" in "+target.Zone, " in "))
		}
	default:
		return fmt.Sprint(value)
	}
	return sortedList(items)
}

func presence(value string) string {
	if value == "" {
		return ""
	}
	return IsSet
}

func sortedList(items []string) string {
	if len(items) == 0 {
		return ""
	}
	return "[" + strings.Join(slices.Sorted(slices.Values(items)), ", ") + "]"
}
