package scenarios

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

const (
	// The round trips to the first region by name, which assigns homes, and between all others.
	farTrip, nearTrip = 200 * time.Millisecond, 60 * time.Millisecond
	// localTime is what a request may take beyond its round trips.
	localTime = 50 * time.Millisecond
	// pollInterval is the precision with which the tests see a change.
	pollInterval = 10 * time.Millisecond
)

// distances is a world in which ann searches the messages that ben wrote in another region before he added her. Times
// are virtual, so they count round trips and timeouts, but no CPU time.
type distances struct {
	*worldtest.World

	t               *testing.T
	far, near, here *worldtest.Region
	ann             *worldtest.User
	newUsers        int
}

func newDistances(t *testing.T, regions, voters int) *distances {
	t.Helper()
	cfg := worldtest.Config{Voters: voters, Delay: nearTrip / 2, HasTightDisks: true}
	cfg.Configure = func(c *config.Config) { c.Probes.Every = 0 }
	for i := range regions {
		cfg.Regions = append(cfg.Regions, fmt.Sprintf("r%02d", i+1))
	}
	w := worldtest.New(t, cfg)
	d := &distances{World: w, t: t, far: w.Regions[0], near: w.Regions[1], here: w.Regions[regions-1]}
	d.slowDownFar()
	d.ann = d.here.SignIn("ann")
	ben := d.near.SignIn("ben")
	tea, err := ben.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "tea", Public: true})
	require.NoError(t, err)
	ben.Say(tea.ID, "green tea")
	w.WaitLinked()
	require.NoError(t, ben.Add(t.Context(), tea.ID, "ann"))
	d.waitUntilFinds(d.ann, "green")
	return d
}

func (d *distances) slowDownFar() {
	for _, r := range d.Regions[1:] {
		require.NoError(d.t, d.WAN.SetDelay(r.Name, d.far.Name, farTrip/2))
		require.NoError(d.t, d.WAN.SetDelay(d.far.Name, r.Name, farTrip/2))
	}
}

// waitUntilFinds waits until a user finds a word, and returns how long that took.
func (d *distances) waitUntilFinds(u *worldtest.User, word string) time.Duration {
	d.t.Helper()
	for start := time.Now(); ; time.Sleep(pollInterval) { // virtual time
		found, err := u.Search(d.t.Context(), wire.Search{Query: word, Limit: 10})
		if err == nil && !found.Incomplete && len(found.Results) > 0 {
			return time.Since(start)
		}
		require.Less(d.t, time.Since(start), worldtest.Patience, "%s finds %s: %+v, %v", u.Name, word, found, err)
	}
}

func (d *distances) log(what string, took time.Duration) {
	d.t.Helper()
	d.t.Logf("%-50s %v", what, took.Round(time.Millisecond))
}

// takes checks that a request takes no longer than its round trips.
func (d *distances) takes(what string, roundTrips time.Duration, request func()) {
	d.t.Helper()
	start := time.Now()
	request()
	took := time.Since(start)
	d.log(what, took)
	assert.LessOrEqual(d.t, took, roundTrips+localTime, what)
}

// signIn signs in a new user whose token names a home, or none.
func (d *distances) signIn(home string) {
	d.newUsers++
	name := fmt.Sprint("user", d.newUsers)
	u := d.Connect(name, client.Config{URLs: d.here.URLs(), Token: client.StaticToken(d.Token(name, home))})
	ctx, cancel := context.WithTimeout(d.t.Context(), worldtest.Patience)
	defer cancel()
	welcome, err := u.Connected(ctx)
	require.NoError(d.t, err)
	require.Equal(d.t, d.here.Name, welcome.Home)
}

// list reads a page of the directory, which must lack exactly some regions.
func (d *distances) list(unreachable ...string) {
	page, err := d.ann.Rooms(d.t.Context(), wire.ListRooms{Limit: 10})
	require.NoError(d.t, err)
	require.ElementsMatch(d.t, unreachable, page.Unreachable)
	require.Len(d.t, page.Rooms, 1)
}

func (d *distances) search(isIncomplete bool) {
	found, err := d.ann.Search(d.t.Context(), wire.Search{Query: "green", Limit: 10})
	require.NoError(d.t, err)
	require.Equal(d.t, isIncomplete, found.Incomplete)
	require.Equal(d.t, isIncomplete, len(found.Results) == 0)
}

func (d *distances) checkAllUp(when string) {
	d.t.Helper()
	d.takes(when+": first sign-in", 2*farTrip, func() { d.signIn("") })
	d.takes(when+": directory", farTrip, func() { d.list() })
	d.takes(when+": search", nearTrip, func() { d.search(false) })
}

// checkNearDown checks the requests while the near region is down, which may take nearTrips to find out.
func (d *distances) checkNearDown(when string, nearTrips time.Duration) {
	d.t.Helper()
	d.takes(when+": first sign-in", max(farTrip, nearTrips), func() { d.signIn(d.here.Name) })
	d.takes(when+": directory", max(farTrip, nearTrips), func() { d.list(d.near.Name) })
	d.takes(when+": search", nearTrips, func() { d.search(true) })
}

// checkPassedOn checks that a search goes straight to the far region, although its room came here through the near one.
func (d *distances) checkPassedOn() {
	d.t.Helper()
	amy, bea, cid := d.here.SignIn("amy"), d.near.SignIn("bea"), d.far.SignIn("cid")
	art := cid.CreateRoom("art")
	cid.Say(art, "oil paint")
	d.WaitLinked()
	require.NoError(d.t, cid.Add(d.t.Context(), art, "bea"))
	d.waitUntilFinds(bea, "oil")
	require.NoError(d.t, bea.Add(d.t.Context(), art, "amy"))
	d.WaitLinked()
	d.waitUntilFinds(amy, "oil")
	d.takes("all up: search in a room that was passed on", farTrip, func() { d.waitUntilFinds(amy, "oil") })
}

func checkRoundTrips(t *testing.T, regions int) {
	t.Helper()
	worldtest.InVirtualTime(t, func(t *testing.T) {
		d := newDistances(t, regions, 1)
		links := d.here.Node().Links()
		d.checkAllUp("all up")
		d.checkPassedOn()

		d.Isolate(d.near.Name)
		cutAt, knownAt := time.Now(), make(chan time.Time, 1)
		go func() {
			for !links.IsUnreachable(d.near.Name) && t.Context().Err() == nil {
				time.Sleep(pollInterval) // virtual time
			}
			knownAt <- time.Now()
		}()
		for !links.IsUnreachable(d.near.Name) {
			d.search(true)
		}
		known := <-knownAt
		d.log("cut off: noticed after", known.Sub(cutAt))
		d.log("cut off: a search in progress ends after another", time.Since(known))
		assert.LessOrEqual(t, time.Since(known), localTime, "requests in progress end when the cut is noticed")
		d.checkNearDown("cut off", 0)
		time.Sleep(config.Defaults().StandbyAfter) // virtual time
		d.takes("cut off: first sign-in without a home", farTrip, func() { d.signIn("") })

		d.Heal()
		d.slowDownFar()
		d.log("back: first complete search after", d.waitUntilFinds(d.ann, "green"))
		d.checkAllUp("back")
	})
}

func TestRequestsTakeOneRoundTripToTheRegionsThatTheyNeed(t *testing.T) { checkRoundTrips(t, 3) }

func TestRequestsTakeAsLongWith32Regions(t *testing.T) {
	slowtest.Mark(t, "check-round-trips")
	checkRoundTrips(t, 32)
}

func TestRequestsDoNotWaitForARegionWithoutAMajority(t *testing.T) {
	worldtest.InVirtualTime(t, func(t *testing.T) {
		d := newDistances(t, 3, 3)
		d.near.Nodes[1].Crash()
		d.near.Nodes[2].Crash()
		time.Sleep(10 * time.Second) // virtual time, in which the last node notices
		// The link keeps looking for a node that has a leader, so a request may have to wait for a new connection: a
		// round trip for each address, two for the handshakes, and its own.
		d.checkNearDown("no majority", time.Duration(len(d.near.Nodes)+3)*nearTrip)

		d.near.Start()
		time.Sleep(10 * time.Second) // virtual time, in which all shards elect leaders
		d.checkAllUp("back")
	})
}
