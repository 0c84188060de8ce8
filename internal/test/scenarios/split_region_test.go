package scenarios

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// placed returns a world whose regions keep each of their two shards on three of four voters.
func placed(regions ...string) worldtest.Config {
	return worldtest.Config{Regions: regions, Voters: 4, Configure: func(c *config.Config) {
		c.Log.Replicas = 3
		c.Auth.Accounts.Enabled, c.Auth.Accounts.PasskeyDomain = true, "localhost"
		c.Edge.Advertise = "http://127.0.0.1:8080"
	}}
}

// halves waits until the shards of aa are spread. It returns two pairs of nodes: each has the majority and the
// leader of one shard. A half that needed a long election would count as cut off, and send its clients away.
func (w *world) halves() (of [2][]*worldtest.Node) {
	w.t.Helper()
	w.Eventually("the shards are spread", func() bool {
		var shared []*worldtest.Node
		of = [2][]*worldtest.Node{}
		shards := w.aa.status().Shards
		for _, n := range w.aa.nodes.Nodes {
			isVoter := func(v report.Voter) bool { return v.Name == n.Name && !v.NoVote }
			votesIn := func(i int) bool { return slices.ContainsFunc(shards[i].Voters, isVoter) }
			switch {
			case votesIn(0) && votesIn(1):
				shared = append(shared, n)
			case votesIn(0):
				of[0] = append(of[0], n)
			case votesIn(1):
				of[1] = append(of[1], n)
			}
		}
		if len(shared) != 2 || len(of[0]) != 1 || len(of[1]) != 1 {
			return false
		}
		if shared[0].Name == shards[1].Leader || shared[1].Name == shards[0].Leader {
			slices.Reverse(shared)
		}
		of[0], of[1] = append(of[0], shared[0]), append(of[1], shared[1])
		hasLeader := func(i int) bool {
			return slices.ContainsFunc(of[i], func(n *worldtest.Node) bool { return n.Name == shards[i].Leader })
		}
		return hasLeader(0) && hasLeader(1)
	})
	return of
}

// split cuts the half with shard 1 off, and waits until each half serves its own shard.
func (w *world) split(halves [2][]*worldtest.Node) {
	w.Split(halves[1]...)
	time.Sleep(15 * time.Second) // virtual time
}

// userInShard0 returns a name that belongs to shard 0.
func userInShard0(prefix string) string {
	for i := 0; ; i++ {
		if name := fmt.Sprint(prefix, i); event.UserShard(name, 2) == 0 {
			return name
		}
	}
}

func pendingRegions(pending []admin.PendingRegion) (names []string) {
	for _, p := range pending {
		names = append(names, p.Region)
	}
	return names
}

// Sessions on the other side can go on posting to the rooms of shard 1.
func TestRevocationIsPendingWhileARegionIsSplit(t *testing.T) {
	run(t, placed("aa", "bb"), func(t *testing.T, w *world) {
		halves, name := w.halves(), userInShard0("ann")
		near, other := halves[0][0].Admin(), w.bb.nodes.Admin()
		result, err := near.Revoke(w.ctx, admin.RevokeRequest{User: name})
		require.NoError(t, err)
		require.Empty(t, result.Pending)

		signedIn := userInShard0("amy")
		token := client.StaticToken(w.Token(signedIn, "aa"))
		far := w.Connect(signedIn, client.Config{URLs: []string{halves[1][0].URL()}, Token: token})
		before, err := far.Connected(w.ctx)
		require.NoError(t, err)

		w.split(halves)
		result, err = near.Revoke(w.ctx, admin.RevokeRequest{User: signedIn})
		require.NoError(t, err)
		assert.Equal(t, []string{"aa"}, pendingRegions(result.Pending))

		result, err = other.Revoke(w.ctx, admin.RevokeRequest{User: name})
		require.NoError(t, err)
		assert.Equal(t, []string{"aa"}, pendingRegions(result.Pending), "from another region")
		deactivated, err := other.Deactivate(w.ctx, name)
		require.NoError(t, err)
		assert.Equal(t, []string{"aa"}, pendingRegions(deactivated.Pending))
		deactivated, err = near.Deactivate(w.ctx, name)
		require.NoError(t, err)
		assert.Contains(t, pendingRegions(deactivated.Pending), "aa")
		_, err = halves[1][0].Admin().Deactivate(w.ctx, name)
		require.ErrorContains(t, err, "incomplete", "without the user's shard, which records the decision")

		after, err := far.Connected(w.ctx)
		require.NoError(t, err)
		require.Equal(t, before.Session, after.Session, "the session has outlasted its revocation")
		w.Heal()
		select {
		case <-far.Done():
			require.ErrorContains(t, far.Err(), "revoked")
		case <-w.ctx.Done():
			t.Fatal("the session is still open after the heal")
		}
	})
}

// The shards of a region don't read each other's logs, and there is no other region to pass the change on.
func TestShardGetsWhatItHasMissedInASplit(t *testing.T) {
	run(t, placed("aa"), func(t *testing.T, w *world) {
		halves, revoked, erased := w.halves(), userInShard0("amy"), userInShard0("ann")
		tea := w.open(erased)
		for tea.id.Shard(2) != 1 {
			tea = w.open(erased)
		}
		message := w.aa.say(tea, erased, "a secret")
		near := halves[0][0].Admin()

		w.split(halves)
		result, err := near.Revoke(w.ctx, admin.RevokeRequest{User: revoked})
		require.NoError(t, err)
		require.Equal(t, []string{"aa"}, pendingRegions(result.Pending))
		erasure, err := near.Erase(w.ctx, admin.EraseRequest{User: erased})
		require.NoError(t, err)
		require.Equal(t, []string{"aa"}, pendingRegions(erasure.Pending))

		w.Heal()
		missed := w.aa.Shards()[1]
		w.Eventually("shard 1 has the revocation and the deactivation", func() bool {
			x, _ := missed.Revocation(w.ctx, &logpb.Revocation{User: revoked})
			account, _ := missed.Account(w.ctx, erased)
			return x != nil && account.GetDeactivated() > 0
		})
		w.Eventually("shard 1 has erased the message", func() bool { return !w.aa.stores(tea, message) })
		w.waitForErasures()
		w.Eventually("no errand is left", func() bool {
			left, err := w.aa.Shards()[0].Unfinished(w.ctx, "")
			return err == nil && !left.GetHasErrands()
		})
	})
}

// call sends a request with JSON to a node, and returns the status and the JSON of the response.
func (w *world) call(n *worldtest.Node, method, path string, header http.Header, body any) (int, map[string]any) {
	w.t.Helper()
	text, err := json.Marshal(body)
	require.NoError(w.t, err)
	r, err := http.NewRequestWithContext(w.ctx, method, n.URL()+path, bytes.NewReader(text))
	require.NoError(w.t, err)
	r.Header = header.Clone()
	r.Header.Set("Content-Type", "application/json")
	response, err := w.HTTP.Do(r)
	require.NoError(w.t, err)
	defer response.Body.Close()
	var answer map[string]any
	_ = json.NewDecoder(response.Body).Decode(&answer) // there may be no body
	return response.StatusCode, answer
}

func TestSignOutsArePendingWhileARegionIsSplit(t *testing.T) {
	run(t, placed("aa"), func(t *testing.T, w *world) {
		type object = map[string]any
		halves, name := w.halves(), userInShard0("ann")
		near, account := halves[0][0], object{"user": name, "password": "plum ferry lantern", "token": true}
		setup, err := w.aa.Logins.CreateSetupLink(w.ctx, "test")
		require.NoError(t, err)
		signIn := func(path string) http.Header {
			status, session := w.call(near, http.MethodPost, path, http.Header{}, account)
			require.Equal(t, http.StatusOK, status, session)
			return http.Header{"Authorization": {fmt.Sprint("Bearer ", session["token"])}}
		}
		account["link"] = "setup=" + setup.Secret
		signIn("/v1/login/register")
		lost := w.aa.login(name).Devices[0]
		kept, own := signIn("/v1/login/password"), signIn("/v1/login/password")
		signIn("/v1/login/password")
		_, proof := w.call(near, http.MethodPost, "/v1/account/proof", kept, account)
		kept.Set("Parley-Proof", fmt.Sprint(proof["proof"]))

		w.split(halves)
		requirePending := func(method, path string, header http.Header) object {
			t.Helper()
			status, answer := w.call(near, method, path, header, account)
			assert.Equal(t, http.StatusAccepted, status, path)
			assert.Equal(t, true, answer["pending"], path)
			return answer
		}
		requirePending(http.MethodDelete, "/v1/account/devices/"+lost.ID, kept)
		requirePending(http.MethodDelete, "/v1/session", own)
		replaced := requirePending(http.MethodPut, "/v1/account/password", kept)
		kept.Set("Authorization", fmt.Sprint("Bearer ", replaced["token"]))
		requirePending(http.MethodDelete, "/v1/sessions", kept)
	})
}

// A node that has lost the user's shard ends their sessions by any other one.
func TestNewPasswordRevokesDevicesInEveryShard(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		requireRevoked := func(d accounts.Device) {
			t.Helper()
			for i, sh := range w.aa.Shards() {
				x, err := sh.Revocation(w.ctx, &logpb.Revocation{TokenId: d.ID})
				require.NoError(t, err)
				assert.NotNil(t, x, "shard %d", i)
			}
		}
		d, err := w.aa.addDevice(w.aa.signUp("ann", proceed))
		require.NoError(t, err)
		require.NoError(t, w.aa.Logins.SetPassword(w.ctx, w.aa.login("ann"), "new"))
		requireRevoked(d)

		d, err = w.aa.addDevice(w.aa.login("ann"))
		require.NoError(t, err)
		reset, err := w.aa.Logins.CreateLink(w.ctx, "ann", accounts.ResetByAdministrator, "")
		require.NoError(t, err)
		_, err = w.aa.Logins.ResetPassword(w.ctx, reset.Secret, "newer", nil)
		require.NoError(t, err)
		requireRevoked(d)
	})
}
