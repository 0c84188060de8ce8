package adminserver

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

var statusRoute = route{admin.StatusPath, readAccess, operatorsOnly, jsonHandler((*Backend).status)}

// probesWithin is how old the stored probes may be that the status reports on. They are written once a minute.
const probesWithin = 2 * time.Minute

func (b *Backend) status(ctx context.Context, _ struct{}) (admin.Status, error) {
	return b.Status(ctx), nil
}

// Status returns the state of the region. It takes at most StatusTimeout.
func (b *Backend) Status(ctx context.Context) admin.Status {
	s := b.collectStatus(ctx)
	s.Conditions = b.Conditions(&s)
	return s
}

// collectStatus runs its queries in parallel, because each of them may take until the timeout.
func (b *Backend) collectStatus(ctx context.Context) admin.Status {
	ctx, cancel := context.WithTimeout(ctx, admin.StatusTimeout)
	defer cancel()
	if b.Region == nil { // the node is starting
		region := b.Report.Region(ctx)
		return admin.Status{Name: b.RegionName, Asked: b.Node, Region: region, Links: []admin.LinkStatus{}}
	}
	s := admin.Status{Name: b.RegionName, Asked: b.Node, ConfiguredVoters: b.ConfiguredVoters}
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
			s.Links[i].SetVersion(theirs.Version)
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
func (b *Backend) describeService(s *admin.Status) {
	s.Drains = b.drains()
	s.Retired = slices.DeleteFunc(b.AllRegions(), func(name string) bool { return !b.Region.Peers.IsRetired(name) })
	s.IsRemoved = errors.Is(b.Region.CheckRollback(), shard.ErrRemoved)

	s.ServedBy = b.Region.Failovers.Lost()[b.RegionName]
	s.IsServedForDrain = s.ServedBy != "" && b.Region.Failovers.StandbyDecision().GetForDrain()
	for _, f := range b.Region.Failovers.Decisions() {
		s.Failovers = append(s.Failovers, admin.FailoverStatus{
			Region:   f.GetRegion(),
			Active:   f.GetActive(),
			Held:     f.GetHeld(),
			Since:    time.UnixMilli(f.GetSince()).UTC(),
			ForDrain: f.GetForDrain(),
		})
	}
}

// checkDatabase sets the fields about this node's database. The shards' status reports whatever doesn't respond.
func (b *Backend) checkDatabase(ctx context.Context, s *admin.Status) {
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

func (b *Backend) linkStatuses(ctx context.Context) []admin.LinkStatus {
	all := []admin.LinkStatus{}
	statuses := b.Links.Statuses(ctx)
	direct := b.Links.RoundTrips()
	for _, l := range statuses {
		s := admin.LinkStatus{Region: l.Region, Node: l.Node, URL: l.URL, Via: l.Via}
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
