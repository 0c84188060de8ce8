package admin

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/util/condition"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/signup"
)

// StatusPath is the path of the command below.
const StatusPath = "/status"

// Status is the state of a region and its links, as seen by one of its nodes.
type Status struct {
	Name  string `json:"region"`
	Asked string `json:"node"`
	report.Region
	// Conditions is what parley status lists under ATTENTION. It follows from the other fields.
	Conditions []condition.Condition `json:"conditions,omitempty"`

	ConfiguredVoters int                    `json:"founders,omitempty"` // the number of voters in log.voters
	Links            []LinkStatus           `json:"links"`
	Standby          *homes.StandbyProgress `json:"standby,omitempty"` // nil without a standby
	// StandbyLacks is the history that the standby has yet to copy. It is nil if no standby has answered.
	StandbyLacks *history.Lack `json:"standby_lacks,omitempty"`
	// ServedBy is the standby that serves the region's users because of parley admin failover.
	ServedBy string `json:"served_by,omitempty"`
	// IsServedForDrain means that ServedBy serves them because of parley admin drain instead.
	IsServedForDrain bool `json:"served_for_drain,omitempty"`
	// Drains has the drained regions, which may include this one.
	Drains []DrainStatus `json:"drains,omitempty"`
	// Retired has the regions that were removed as planned, but are still linked. It may include this one.
	Retired []string `json:"retired,omitempty"`
	// IsRemoved means that this region's commit log was removed as lost, and serves nobody.
	IsRemoved bool `json:"removed,omitempty"`
	// NewUsersHome is the home region of new users if it is another one, because of parley admin rehome --from.
	NewUsersHome string           `json:"new_users_home,omitempty"`
	Failovers    []FailoverStatus `json:"failovers,omitempty"` // the regions whose standby this one is
	Residency    []StorageProblem `json:"residency,omitempty"` // of the node that was asked
	// SignUp is nil unless auth.accounts.registration_only is set or still in force.
	SignUp *signup.Status `json:"sign_up,omitempty"`
	// MatchesNamesUntil is set while single sign-on opens an unbound account by its name.
	MatchesNamesUntil time.Time `json:"matches_names_until,omitzero"`
	// Erasures has the regions that have yet to complete erasures, with the least number of users.
	Erasures map[string]int `json:"erasures,omitempty"`

	// Differences is the result of CompareSettings.
	Differences []Difference `json:"differences,omitempty"`
	// Unlinked has the regions that the node that was asked doesn't link, although they weren't removed.
	Unlinked []peers.Absentee `json:"unlinked,omitempty"`
	// LacksDatabase means that this node has no store.url, although the commit log has left content to a database.
	LacksDatabase bool `json:"lacks_database,omitempty"`
	// DatabaseIsBehind means that this node's database lacks rows that the region's database has had.
	DatabaseIsBehind bool `json:"database_is_behind,omitempty"`
	// PendingMigrations is how many of this node's migrations the database lacks.
	PendingMigrations int `json:"pending_migrations,omitempty"`
}

// LinkStatus is the state of the link to another region.
type LinkStatus struct {
	Region      string  `json:"region"`
	Node        string  `json:"node,omitempty"` // the node that responds there; "" if none does
	URL         string  `json:"url,omitempty"`  // for the region's clients, as last received
	Via         string  `json:"via,omitempty"`  // the region that carries a detour; "" for the direct link
	RoundTripMS float64 `json:"round_trip_ms,omitempty"`
	LagRows     *uint64 `json:"lag_rows,omitempty"` // rows there that have not been read yet; nil if unknown
	Why         string  `json:"why,omitempty"`      // why data is missing, or the link is stuck
	// NotProbed says why this region's latest probes of it were skipped.
	NotProbed string `json:"not_probed,omitempty"`

	// DirectRoundTripMS is the smoothed round trip without a detour. It is 0 if unknown.
	DirectRoundTripMS float64 `json:"direct_round_trip_ms,omitempty"`

	Congested         bool `json:"congested,omitempty"`
	DropsLargePackets bool `json:"drops_large_packets,omitempty"`

	// LossPercent and LacksBBR describe the packets from Node to this region: see report.PacketLoss.
	LossPercent float64 `json:"loss_percent,omitempty"`
	LacksBBR    bool    `json:"lacks_bbr,omitempty"`

	// Version is that of a node's binary there; "" if unknown. IsOlder means that it precedes this node's.
	Version string `json:"version,omitempty"`
	IsOlder bool   `json:"older,omitempty"`
	// EntryVersion is what that region's commit log writes, as last known; 0 if unknown.
	EntryVersion uint32 `json:"entry_version,omitempty"`

	// HasSendHook says whether Node has a send hook. It is nil if that is unknown.
	HasSendHook *bool `json:"has_send_hook,omitempty"`
	// OneSided means that a node of that region doesn't link this one.
	OneSided bool `json:"one_sided,omitempty"`
	// Settings has that node's settings for CompareSettings; nil if they are unknown.
	Settings map[string]string `json:"-"`
}

// IsDown reports whether the other region can't be read. A congested link works, even while its lag is unknown.
func (l LinkStatus) IsDown() bool { return l.Why != "" && !l.Congested }

// FailoverStatus is the state of a region whose standby this region is.
type FailoverStatus struct {
	Region string    `json:"region"`
	Active bool      `json:"active"` // this region serves its users
	Held   bool      `json:"held"`   // by parley admin failover
	Since  time.Time `json:"since"`
	// ForDrain means that it serves them because of parley admin drain.
	ForDrain bool `json:"for_drain,omitempty"`
}

// StorageProblem is storage that is not declared to be inside a zone that requires it.
type StorageProblem struct {
	Zone    string `json:"zone"`
	Setting string `json:"setting"`
	Why     string `json:"why"`
	Effect  string `json:"effect"`
}

// StatusTimeout is how long a node waits for the status of other nodes and regions.
const StatusTimeout = 1500 * time.Millisecond

// Status returns the state of the node's region.
func (c *Client) Status(ctx context.Context) (Status, error) {
	return call[Status](ctx, c, StatusPath, struct{}{})
}

// ClientURLs returns the URLs for clients of each region. A region whose URL is unknown has none.
func (s *Status) ClientURLs() map[string][]string {
	urls := make(map[string][]string)
	for _, n := range s.Nodes {
		if n.URL != "" {
			urls[s.Name] = append(urls[s.Name], n.URL)
		}
	}
	for _, l := range s.Links {
		urls[l.Region] = nil
		if l.URL != "" {
			urls[l.Region] = []string{l.URL}
		}
	}
	return urls
}

// SelectNodes returns the region's nodes that are among the given names, or all of them if there are no names. It
// includes voters that are down.
func (s *Status) SelectNodes(names []string) ([]string, error) {
	var all []string
	for _, n := range s.Nodes {
		all = append(all, n.Name)
	}
	for _, name := range names {
		if !slices.Contains(all, name) {
			return nil, fmt.Errorf("--node %q: want one of %s", name, strings.Join(all, ", "))
		}
	}
	return slices.DeleteFunc(all, func(n string) bool { return len(names) > 0 && !slices.Contains(names, n) }), nil
}
