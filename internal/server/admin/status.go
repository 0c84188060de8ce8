package admin

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/util/condition"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
	"github.com/parley-chat/parley/region/signup"
)

var statusRoute = route{"/status", readAccess, operatorsOnly, jsonHandler((*Backend).status)}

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

// probesWithin is how old the stored probes may be that the status reports on. They are written once a minute.
const probesWithin = 2 * time.Minute

// Status returns the state of the node's region.
func (c *Client) Status(ctx context.Context) (Status, error) {
	return call[Status](ctx, c, statusRoute, struct{}{})
}

func (b *Backend) status(ctx context.Context, _ struct{}) (Status, error) { return b.Status(ctx), nil }

// Status returns the state of the region. It takes at most StatusTimeout.
func (b *Backend) Status(ctx context.Context) Status {
	s := b.collectStatus(ctx)
	s.Conditions = b.Conditions(&s)
	return s
}

// collectStatus runs its queries in parallel, because each of them may take until the timeout.
func (b *Backend) collectStatus(ctx context.Context) Status {
	ctx, cancel := context.WithTimeout(ctx, StatusTimeout)
	defer cancel()
	if b.Region == nil { // the node is starting
		return Status{Name: b.RegionName, Asked: b.Node, Region: b.Report.Region(ctx), Links: []LinkStatus{}}
	}
	s := Status{Name: b.RegionName, Asked: b.Node, ConfiguredVoters: b.ConfiguredVoters}
	var queries sync.WaitGroup
	queries.Go(func() { s.Region = b.Report.Region(ctx) })
	queries.Go(func() { s.Links = b.linkStatuses(ctx) })
	queries.Go(func() { s.Standby = b.standbyProgress(ctx) })
	queries.Go(func() { s.StandbyLacks = b.askStandbyForLack(ctx) })
	queries.Go(func() { s.Residency = b.Storage.Problems(ctx) })
	queries.Go(func() {
		if home, err := b.Region.Homes.Successor(ctx); err == nil && home != b.RegionName {
			s.NewUsersHome = home
		}
	})
	queries.Go(func() { s.SignUp, _ = b.Region.SignUp.Status(ctx) }) // s.Region shows why it fails
	queries.Go(func() { s.MatchesNamesUntil = b.matchesNamesUntil(ctx) })
	queries.Go(func() { s.Erasures, _ = b.Region.Eraser.Unfinished(ctx) }) // s.Region shows why it fails
	var probes map[string]string
	queries.Go(func() { probes, _ = b.Latency.LatestProbes(ctx, probesWithin) }) // s.Region shows why it fails
	var settings map[string]regionSettings
	queries.Go(func() { settings = b.askForSettings(ctx) })
	queries.Go(func() { b.checkDatabase(ctx, &s) })
	queries.Wait()

	for i, l := range s.Links {
		s.Links[i].NotProbed = slo.SkipReason(probes[l.Region])
		if theirs, isKnown := settings[l.Region]; isKnown {
			s.Links[i].Settings = theirs.Settings
			s.Links[i].setVersion(theirs.Version)
			s.Links[i].OneSided = !slices.Contains(theirs.Links, b.RegionName)
		}
		if why := s.StuckLink(l.Region); why != "" && !l.IsDown() {
			s.Links[i].Why = "the link is stuck: " + why
			s.Links[i].Congested = false // congestion isn't the cause
		}
	}
	s.Unlinked = b.Region.Peers.Absentees()
	b.describeService(&s)
	s.Differences = s.CompareSettings()
	return s
}

// describeService sets the fields that say which regions are out of service, and who serves their users.
func (b *Backend) describeService(s *Status) {
	s.Drains = b.drains()
	s.Retired = slices.DeleteFunc(b.AllRegions(), func(name string) bool { return !b.Region.Peers.IsRetired(name) })
	s.IsRemoved = errors.Is(b.Region.CheckRollback(), shard.ErrRemoved)

	s.ServedBy = b.Region.Failovers.Lost()[b.RegionName]
	s.IsServedForDrain = s.ServedBy != "" && b.Region.Failovers.StandbyDecision().GetForDrain()
	for _, f := range b.Region.Failovers.Decisions() {
		s.Failovers = append(s.Failovers, FailoverStatus{
			Region:   f.GetRegion(),
			Active:   f.GetActive(),
			Held:     f.GetHeld(),
			Since:    time.UnixMilli(f.GetSince()).UTC(),
			ForDrain: f.GetForDrain(),
		})
	}
}

// checkDatabase sets the fields about this node's database. The shards' status reports whatever doesn't respond.
func (b *Backend) checkDatabase(ctx context.Context, s *Status) {
	if b.Database != nil {
		s.PendingMigrations, _ = b.Database.PendingMigrations(ctx)
		if b.Database.Mismatch() == nil {
			s.DatabaseIsBehind, _ = b.Database.IsBehind(ctx)
		}
		return
	}

	s.LacksDatabase = slices.ContainsFunc(b.Region.Shards(), func(sh shard.Shard) bool {
		position, err := sh.StorePosition(ctx)
		return err == nil && !position.IsUntrimmed
	})
}

func (b *Backend) linkStatuses(ctx context.Context) []LinkStatus {
	all := []LinkStatus{}
	statuses := b.Links.Statuses(ctx)
	direct := b.Links.RoundTrips()
	for _, l := range statuses {
		s := LinkStatus{Region: l.Region, Node: l.Node, URL: l.URL, Via: l.Via}
		s.Congested, s.DropsLargePackets = l.IsCongested, l.DropsLargePackets
		s.LossPercent = l.LossPercent
		s.LacksBBR = l.LacksBBR
		s.HasSendHook = l.HasSendHook
		s.EntryVersion = b.Links.Info(l.Region).Version
		s.RoundTripMS = float64(l.RoundTrip.Microseconds()) / 1000
		s.DirectRoundTripMS = float64(direct[l.Region].Microseconds()) / 1000
		if l.Err != nil {
			s.Why = l.Err.Error()
		} else {
			s.LagRows = &l.Lag
		}

		all = append(all, s)
	}
	return all
}

func (b *Backend) standbyProgress(ctx context.Context) *homes.StandbyProgress {
	p, err := b.Region.Standby.Progress(ctx) // without a leader, it waits until ctx is done
	if err != nil {
		const why = "the commit log has no leader, or is too slow to count the users"
		return &homes.StandbyProgress{Region: b.Region.Standby.Name(), Why: why}
	}
	return p
}

var lackCall = regioncall.DeclareJSON("standby-lack", (*Backend).lackHere, shard.Timeout)

func (b *Backend) lackHere(ctx context.Context, _ struct{}) (history.Lack, error) {
	return b.Region.History.LackFor(ctx, regioncall.AskingRegion(ctx))
}

// askStandbyForLack returns nil if the standby doesn't say. The status of its link then shows why.
func (b *Backend) askStandbyForLack(ctx context.Context) *history.Lack {
	standby := b.Region.Standby.Name()
	if standby == "" {
		return nil
	}

	lack, err := lackCall.In(ctx, b, standby, struct{}{})
	if err != nil {
		return nil
	}
	return &lack
}

// StartingHandler serves the API of a node that is waiting for each shard to have a leader, and passes all requests
// but Status and Debug to next. The status shows which voters are missing, and which of the others has the most
// complete log. It uses only b.Node, b.RegionName, b.Report, b.Nodes and b.Conditions.
func StartingHandler(b *Backend, next http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", next)
	statusRoute.register(mux, b)
	unaudited := debugRoute
	unaudited.guard = readAccess // there is no audit log yet; the Authorizer still needs full access, and logs it
	unaudited.register(mux, b)
	return mux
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
