package processtest

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/internal/server/admin"
)

// A revocation in one region ends the sessions of a user whose home is a second one and who is connected to a third.
// Their token is then refused everywhere, and one that is issued after the command is accepted.
func testRevokedTokenIsRefusedInAllRegions(t *testing.T, d *devProcess) {
	d.connect(1, "rob").Close() // so that his home is that region
	old, err := auth.Issue(auth.Key{Secret: d.secret}, "rob", "", time.Now().Add(time.Hour))
	require.NoError(t, err)
	sessions := make(map[string]*testUser)
	for i, r := range d.Regions {
		sessions[r.Name] = d.connect(i, "rob")
	}

	ended := d.effects(sessions)
	done := parley(t, "admin", "revoke", "--admin", d.Regions[0].Nodes[0].Admin, "--user", "rob")
	require.Regexp(t, `^revoked: all tokens of rob issued up to \d.* UTC\n$`, done.Out, done.Errors)
	require.Empty(t, done.Errors)
	ended()
	for _, r := range d.Regions {
		c, err := client.New(client.Config{URLs: []string{r.Nodes[0].URL}, Token: client.StaticToken(old)})
		require.NoError(t, err)
		awaitClosed(t, c.Done(), "the token is refused")
		require.ErrorContains(t, c.Err(), "revoked", "in %s", r.Name)
		c.Close()
	}
	d.connect(0, "rob").Close()
	d.connect(1, "rob").Close()

	named, err := auth.IssueWithID(auth.Key{Secret: d.secret}, "t1", "rob", "", time.Now().Add(time.Hour))
	require.NoError(t, err)
	done = parley(t, "admin", "revoke", "--admin", d.Regions[0].Nodes[0].Admin, "--token-id", "t1")
	require.Equal(t, "revoked: the token t1\n", done.Out, done.Errors)
	c, err := client.New(client.Config{URLs: []string{d.Regions[0].Nodes[0].URL}, Token: client.StaticToken(named)})
	require.NoError(t, err)
	defer c.Close()
	_, err = c.Connected(t.Context())
	require.ErrorContains(t, err, "token was revoked")

	// A region that was disconnected applies the revocation as soon as it is back.
	away := d.Regions[2].Name
	change := func(c admin.WANChange) {
		for _, other := range d.Regions[:2] {
			c.From, c.To = away, other.Name
			d.admin(c)
		}
	}
	sid := d.connect(2, "sid")
	change(admin.WANChange{Cut: true})
	done = parley(t, "admin", "locate", "--admin", d.Regions[0].Nodes[0].Admin, "--user", "sid")
	require.Equal(t, exitFailed, done.Code, "once the connection has been given up")
	done = parley(t, "admin", "revoke", "--admin", d.Regions[0].Nodes[0].Admin, "--user", "sid")
	require.Contains(t, done.Out, "pending in "+away, done.Errors)
	ended = d.effects(map[string]*testUser{away: sid})
	change(admin.WANChange{Reset: true})
	ended()
	d.awaitLinks(t)

	// For unknown users and tokens the command succeeds, and says so.
	for args, want := range map[string]string{
		"revoke --user nobody":           "warning: user nobody has never signed in",
		"voters --remove nobody":         "warning: nobody is not a voter",
		"rehome --user bob --to eu-wets": "want one of",
	} {
		done = parley(t, append([]string{"admin", "--admin", d.Regions[0].Nodes[0].Admin}, strings.Fields(args)...)...)
		require.Contains(t, done.Errors, want)
		require.Equal(t, strings.HasPrefix(want, "warning"), done.Code == exitDone)
	}
}

// awaitLinks waits until every node reaches all other regions. After a cut, each node reconnects to each region on its
// own, so traffic in one direction says nothing about the other.
func (d *devProcess) awaitLinks(t *testing.T) {
	t.Helper()
	for _, r := range d.Regions {
		for _, n := range r.Nodes {
			until(t, func() string { // a node calls a user unknown only if all regions have responded
				_, err := adminAt(n.Admin).Locate(t.Context(), "nobody")
				require.Error(t, err)
				if strings.Contains(err.Error(), "user nobody is not registered") {
					return ""
				}
				return n.Name + ": " + err.Error()
			})
		}
	}
}

// effects returns a function that waits until a revocation has closed these sessions, each under the region that
// decides it. It logs the time since the call of effects.
func (d *devProcess) effects(sessions map[string]*testUser) (ended func()) {
	type closing struct {
		noted   chan struct{}
		elapsed time.Duration // valid after noted is closed
	}
	start, all := time.Now(), make(map[string]*closing, len(sessions))
	for region, p := range sessions {
		c := &closing{noted: make(chan struct{})}
		all[region] = c
		go func() { // ends with the session
			<-p.Done()
			c.elapsed = time.Since(start)
			close(c.noted)
		}()
	}
	return func() {
		d.t.Helper()
		for region, c := range all {
			awaitClosed(d.t, c.noted, "the session in "+region+" is closed")
			// A client that happens to be reconnecting is refused instead of closed.
			require.Regexp(d.t, "4005|token was revoked", sessions[region].Err().Error())
			d.t.Logf("%s: a session in %s was closed after %s", sessions[region].name, region, c.elapsed.Round(time.Millisecond))
		}
	}
}
