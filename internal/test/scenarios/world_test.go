// Package scenarios tests what Parley promises across regions, on the real nodes of worldtest and in virtual time. It
// has only tests, in one file per feature.
//
// Users act through the Go client, and operators through the admin API. A test calls the parts of a region directly to
// cause or to see what they can't, such as a move that is interrupted at a certain stage.
package scenarios

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/status"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/shard"
)

// world is a worldtest.World of one node per region. Probes are off. So are detours, so that a cut separates two
// regions even if both reach a third one.
type world struct {
	*worldtest.World

	t          *testing.T
	ctx        context.Context // ends a request that would otherwise wait forever
	sites      []*site
	aa, bb, cc *site
	// unlinked has the regions that are left out of all links, from each node's next start on.
	unlinked []string
}

// site is a region of a world. It remains the same across restarts.
type site struct {
	*region.Region // of the node's latest start

	nodes *worldtest.Region
	w     *world
	t     *testing.T
	users map[string]*worldtest.User // who is connected here
}

// twoRegions is a world without cc.
var twoRegions = worldtest.Config{Regions: []string{"aa", "bb"}}

// withPartialReplicas pauses the backfills of a world without a database, unless something depends on them.
func withPartialReplicas(cfg worldtest.Config) worldtest.Config {
	cfg.HasTightDisks = cfg.Database == ""
	return cfg
}

// withStandby is a world in which bb is the standby of aa from the start.
var withStandby = worldtest.Config{Standbys: map[string]string{"aa": "bb"}}

// run runs a test in a new world.
func run(t *testing.T, cfg worldtest.Config, test func(*testing.T, *world)) {
	t.Helper()
	worldtest.InVirtualTime(t, func(t *testing.T) { test(t, newWorld(t, cfg)) })
}

// newWorld starts a world, in which some regions are not linked yet.
func newWorld(t *testing.T, cfg worldtest.Config, unlinked ...string) *world {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 5*worldtest.Patience)
	t.Cleanup(cancel)
	w, configure := &world{t: t, ctx: ctx, unlinked: unlinked}, cfg.Configure
	cfg.Delay = cmp.Or(cfg.Delay, 2*time.Millisecond) // so that an effect is later than its cause
	cfg.Configure = func(c *config.Config) {
		c.Probes.Every, c.Detours.Enabled, c.StandbyAfter = 0, false, 2*time.Second
		maps.DeleteFunc(c.Links, func(to string, _ []string) bool {
			return slices.Contains(w.unlinked, to) || slices.Contains(w.unlinked, c.Region)
		})
		if configure != nil {
			configure(c)
		}
	}
	w.World = worldtest.New(t, cfg)
	for _, r := range w.Regions {
		w.sites = append(w.sites, &site{r.Node().Region(), r, w, t, make(map[string]*worldtest.User)})
	}
	w.aa, w.bb, w.cc = w.site("aa"), w.site("bb"), w.site("cc")
	w.waitUntilReconciled()
	return w
}

// waitUntilReconciled waits until each running region has a position in each shard of the others that it links. From
// then on, a region that joins a room gets none of its earlier events.
func (w *world) waitUntilReconciled() {
	w.t.Helper()
	for _, s := range w.running() {
		for _, other := range s.nodes.Node().Links().Names() {
			isMissing := func(sh shard.Shard) bool {
				p, err := sh.LinkPosition(w.ctx, other)
				return err != nil || p.GetOrigin() == ""
			}
			w.Eventually(s.Name()+" has reconciled with "+other, func() bool {
				return !w.Region(other).IsRunning() || !slices.ContainsFunc(s.Shards(), isMissing)
			})
		}
	}
}

// site returns the region with a name, or nil.
func (w *world) site(name string) *site {
	if i := slices.IndexFunc(w.sites, func(s *site) bool { return s.Name() == name }); i >= 0 {
		return w.sites[i]
	}
	return nil
}

// running returns the regions that run.
func (w *world) running() []*site {
	return slices.DeleteFunc(slices.Clone(w.sites), func(s *site) bool { return !s.nodes.IsRunning() })
}

// unlink removes a region from the links of some others, and restarts those.
func (w *world) unlink(removed *site, from ...*site) {
	w.unlinked = append(w.unlinked, removed.Name())
	for _, s := range from {
		s.restart()
	}
}

// addStandby makes bb the standby of aa, and waits until bb knows that.
func (w *world) addStandby() {
	w.t.Helper()
	w.aa.nodes.Configure = func(c *config.Config) { c.Standby = "bb" }
	w.aa.restart()
	w.Eventually("bb is the standby of aa", func() bool { return w.bb.Failovers.IsStandbyOf("aa") })
}

// waitForStandbyOf waits until bb is prepared to serve a user.
func (w *world) waitForStandbyOf(user string) {
	w.t.Helper()
	w.Eventually("bb is prepared for "+user, func() bool {
		u, err := w.bb.UserShard(user).UserHome(w.ctx, user)
		return err == nil && u.GetNextHome() == "bb"
	})
}

// waitUntilStandbyIsPrepared waits until the status says that bb is prepared to serve all users of aa.
func (w *world) waitUntilStandbyIsPrepared() {
	w.t.Helper()
	w.Eventually("bb is prepared", func() bool {
		p := w.aa.status().Standby
		return p != nil && p.Prepared >= p.Users && len(w.bb.status().Failovers) == 1
	})
}

// waitUntilServedBy waits until all running regions send a user to a region.
func (w *world) waitUntilServedBy(user, want string) {
	w.t.Helper()
	for _, s := range w.running() {
		s.waitForSignIn(user, "", want)
	}
}

// waitForSignIn waits until the region sends a user whose token names tokenHome to a region.
func (s *site) waitForSignIn(user, tokenHome, want string) {
	s.t.Helper()
	s.w.Eventually(s.Name()+" sends "+user+" to "+want, func() bool {
		at, err := s.Homes.SignIn(s.w.ctx, user, tokenHome)
		return err == nil && at == want
	})
}

func (s *site) start() {
	s.t.Helper()
	s.nodes.Start()
	s.Region = s.nodes.Node().Region()
}

// stop crashes the region, and closes its clients.
func (s *site) stop() {
	s.t.Helper()
	s.closeClients()
	s.nodes.Crash()
}

func (s *site) restart() {
	s.t.Helper()
	s.stop()
	s.start()
}

// finalize finalizes the upgrade of each region, and waits until the links have caught up.
func (w *world) finalize() {
	w.t.Helper()
	for _, s := range w.sites {
		w.WaitUntil(s.Name()+" is finalized", func(ctx context.Context) error {
			_, err := s.nodes.Admin().FinalizeUpgrade(ctx)
			return err
		})
	}
	w.WaitLinked()
}

// destroy stops the region, and deletes its commit log.
func (s *site) destroy() {
	s.t.Helper()
	s.closeClients()
	s.nodes.Destroy()
}

// restore starts a destroyed region from a backup.
func (s *site) restore(backup string) {
	s.t.Helper()
	s.nodes.Recover(backup)
	s.Region = s.nodes.Node().Region()
}

// homeOf returns a user's first home, which their initial names: aa for ann, bb for ben.
func (w *world) homeOf(user string) *site { return w.site(user[:1] + user[:1]) }

// user returns a user's client at this region, and signs it in the first time.
func (s *site) user(name string) *worldtest.User {
	s.t.Helper()
	if s.users[name] == nil {
		token := client.StaticToken(s.w.Token(name, s.w.homeOf(name).Name()))
		s.users[name] = s.w.Connect(name, client.Config{URLs: s.nodes.URLs(), Token: token})
		_, err := s.users[name].Connected(s.w.ctx)
		require.NoError(s.t, err, "%s signs in at %s", name, s.Name())
	}
	return s.users[name]
}

func (s *site) closeClients() {
	for _, u := range s.users {
		u.Close()
	}
	clear(s.users)
}

// register makes this region the home of users, without telling the other regions.
func (s *site) register(users ...string) {
	s.t.Helper()
	for _, user := range users {
		require.NoError(s.t, s.Homes.RegisterLocally(s.w.ctx, user))
	}
}

// status returns what parley status --json prints in this region.
func (s *site) status() *admin.Status {
	s.t.Helper()
	answer, err := s.nodes.Admin().Status(s.w.ctx)
	require.NoError(s.t, err)
	return &answer
}

// statusTable returns what parley status prints in this region.
func (s *site) statusTable() string {
	s.t.Helper()
	var table strings.Builder
	require.NoError(s.t, status.Print(&table, s.status()))
	return table.String()
}

// tryRehome runs parley admin rehome for a user in this region.
func (s *site) tryRehome(user, to string) error {
	operator := s.nodes.Admin()
	candidates, err := operator.MoveCandidates(s.w.ctx, admin.RehomeRequest{User: user, To: to})
	if err != nil {
		return err
	}
	silent := admin.MoveProgress{Stage: func(string, homes.Stage) {}, Moved: func(string) {}}
	return operator.MoveAll(s.w.ctx, candidates, to, silent)
}

// rehome is tryRehome for a move that must succeed.
func (s *site) rehome(user, to string) {
	s.t.Helper()
	require.NoError(s.t, s.tryRehome(user, to))
}

// whenAvailable repeats a call while it fails with shard.ErrUnavailable, as it does until links have reconnected.
func whenAvailable[T any](w *world, call func() (T, error)) (result T, err error) {
	w.t.Helper()
	w.WaitUntil("a response", func(context.Context) error {
		if result, err = call(); errors.Is(err, shard.ErrUnavailable) {
			return err
		}
		return nil
	})
	return result, err
}

// requireRefused checks that a region has refused a request with a code.
func requireRefused(t *testing.T, code coded.Code, err error) {
	t.Helper()
	var refusal *coded.Error
	require.ErrorAs(t, err, &refusal)
	require.Equal(t, code, refusal.Code)
}

// waitUntilUnreachable waits until a region has noticed a cut. Until then, its requests wait in the network, and may
// arrive when the cut heals.
func (w *world) waitUntilUnreachable(from *site, to string) {
	w.t.Helper()
	w.Eventually(from.Name()+" notices the cut", func() bool { return from.nodes.Node().Links().IsUnreachable(to) })
}
