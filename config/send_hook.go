package config

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/region/residency"
)

// SendHook is where an app's backend accepts or rejects each message. Without a URL there is none.
type SendHook struct {
	URL        string        `yaml:"url"`
	SecretFile string        `yaml:"secret_file"`
	Insecure   bool          `yaml:"insecure"` // allows a hook on another machine without TLS
	Timeout    time.Duration `yaml:"timeout"`
	OnFailure  string        `yaml:"on_failure"` // HookUnavailable or HookAccept
	Zone       string        `yaml:"zone"`       // the zone or region where the hook runs, or ""
}

// What happens to a message if the send hook fails.
const (
	HookUnavailable = "unavailable"
	HookAccept      = "accept"
)

// SendHookPlace returns where the send hook is declared to be.
func (c *Config) SendHookPlace() residency.Place {
	return residency.Place{Setting: "send_hook.zone", Zone: c.SendHook.Zone, Regions: c.StorageZones()[c.SendHook.Zone]}
}

func (r *reader) checkSendHook(c *Config) {
	h := c.SendHook
	// An HTTP request for a message ends after 25 s.
	checkRange(r, "send_hook.timeout", h.Timeout, 10*time.Millisecond, 10*time.Second)
	checkOneOf(r, "send_hook.on_failure", h.OnFailure, HookUnavailable, HookAccept)
	r.checkWebhook("send_hook", Webhook{URL: h.URL, SecretFile: h.SecretFile, Insecure: h.Insecure})
	if h.URL == "" && h.SecretFile != "" { // the operator would believe that messages are checked
		r.fail("send_hook.url", "missing: want a URL such as https://example.net/hook")
	}
	if h.Zone != "" && len(c.SendHookPlace().Regions) == 0 {
		names := slices.Sorted(maps.Keys(c.StorageZones()))
		r.fail("send_hook.zone", "%q: want the zone or region where the hook runs, one of %s",
			h.Zone, strings.Join(names, ", "))
	}
}
