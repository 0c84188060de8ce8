package scenarios

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/status"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// threeMessagesOld has ann in aa send three messages to ben in bb, and then rolls back the disk of aa to before them.
// It leaves aa stopped.
func threeMessagesOld(w *worldtest.World) (room event.Conv, ben *worldtest.User, snapshot string) {
	aa := w.Region("aa")
	ann, ben := aa.SignIn("ann"), w.Region("bb").SignIn("ben")
	room = ann.CreateRoom("tea", ben)
	ann.Say(room, "first")
	snapshot = aa.CopyDisks()
	for i := range 3 {
		ann.Say(room, fmt.Sprint("old ", i))
	}
	ben.WaitFor(room, "old 2")
	ann.Close()
	aa.RollBack(snapshot)
	return room, ben, snapshot
}

func waitForRollbackInStatus(w *worldtest.World, region string) {
	waitForProblem(w, region, "rolled back")
}

// waitForProblem waits until the status of a region has a problem with a text.
func waitForProblem(w *worldtest.World, region, text string) {
	w.WaitUntil("the status of "+region+" says: "+text, func(ctx context.Context) error {
		s, err := w.Region(region).Admin().Status(ctx)
		if err != nil {
			return err
		}
		all := status.Problems(&s)
		if !slices.ContainsFunc(all, func(p status.Problem) bool { return strings.Contains(p.What, text) }) {
			return fmt.Errorf("its problems are %v", all)
		}
		return nil
	})
}

func TestRolledBackRegionAcceptsNothingUntilItIsRecovered(t *testing.T) {
	worldtest.Run(t, twoRegions, func(t *testing.T, w *worldtest.World) {
		room, ben, _ := threeMessagesOld(w)
		aa := w.Region("aa")
		aa.Start()
		waitForRollbackInStatus(w, "aa")
		waitForRollbackInStatus(w, "bb")
		w.WaitUntil("the room's shard has noticed, which each does on its own", func(ctx context.Context) error {
			b, err := aa.Node().Region().ShardOf(room).Bootstrap(ctx)
			if err == nil && b.GetRollback() == nil {
				return errors.New("it has not")
			}
			return err
		})

		w.Isolate("aa")
		aa.Restart() // it remembers
		ann := connectTo(w, "ann", aa.URL())
		sent := make(chan error, 1)
		go func() {
			_, err := ann.Send(t.Context(), wire.Send{Conv: room, Kind: event.KindMessage, Text: "new"})
			sent <- err
		}()
		time.Sleep(20 * time.Second) // virtual time
		if len(sent) > 0 {
			t.Fatalf("the message got an answer: %v", <-sent)
		}

		w.Heal()
		aa.Stop()
		aa.Recover("")
		require.NoError(t, <-sent)
		ben.WaitFor(room, "new")
		w.WaitLinked()
		require.ElementsMatch(t, []string{"first", "old 0", "old 1", "old 2", "new"}, ben.Messages(room))
		require.Equal(t, ben.Messages(room), ann.Messages(room))
	})
}

// connectTo starts a client without a home in its token, and doesn't wait for its connection.
func connectTo(w *worldtest.World, user, url string) *worldtest.User {
	return w.Connect(user, client.Config{URLs: []string{url}, Token: client.StaticToken(w.Token(user, ""))})
}

// getAsAnn returns the status and the body of a response.
func getAsAnn(t *testing.T, w *worldtest.World, url string) (status int, body string) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	require.NoError(t, err)
	request.Header.Set("Authorization", "Bearer "+w.Token("ann", "aa"))
	response, err := w.HTTP.Do(request)
	require.NoError(t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	return response.StatusCode, string(text)
}

// readError returns why a user can't read a room within some seconds, or nil.
func readError(t *testing.T, u *worldtest.User, room event.Conv) error {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	_, err := u.ReadAll(ctx, room)
	return err
}

func TestNoNodeOfARolledBackRegionServesClients(t *testing.T) {
	cfg := twoRegions
	cfg.Voters = 2
	cfg.Configure = func(c *config.Config) { c.Log.Voters = c.Log.Voters[:1] } // the second node doesn't vote
	worldtest.Run(t, cfg, func(t *testing.T, w *worldtest.World) {
		room, _, _ := threeMessagesOld(w)
		aa := w.Region("aa")
		w.Isolate("aa")
		aa.Start()
		early := connectTo(w, "ann", aa.Nodes[1].URL())
		require.Equal(t, []string{"first"}, early.Messages(room))
		w.Heal()
		for _, n := range aa.Nodes {
			w.Eventually(n.Name+" is not ready", func() bool {
				code, _ := getAsAnn(t, w, n.URL()+"/readyz")
				return code != http.StatusOK
			})
		}
		w.Isolate("aa")

		requireClosed := func() {
			for _, n := range aa.Nodes {
				code, body := getAsAnn(t, w, n.URL()+"/readyz")
				require.Equal(t, http.StatusServiceUnavailable, code)
				require.Contains(t, body, "rolled back")
				for path, want := range map[string]int{
					"/v1/conversations": http.StatusServiceUnavailable,
					"/v1/conversations/" + room.String() + "/stream": http.StatusServiceUnavailable,
					"/v1/export":             http.StatusServiceUnavailable,
					"/v1/files/id/signature": http.StatusServiceUnavailable,
					"/v1/push/read":          http.StatusServiceUnavailable,
					"/v1/team":               http.StatusServiceUnavailable,
					"/v1/locate":             http.StatusOK,
					"/livez":                 http.StatusOK,
					"/":                      http.StatusOK,
				} {
					code, body := getAsAnn(t, w, n.URL()+path)
					require.Equal(t, want, code, "%s%s: %s", n.Name, path, body)
				}
				_, metrics := getAsAnn(t, w, n.Admin().URL+"/metrics")
				require.Regexp(t, `(?m)^parley_ready\{.*\} 0$`, metrics)
				s, err := n.Admin().Status(t.Context())
				require.NoError(t, err)
				require.ErrorContains(t, status.CheckGate(&s), "rolled back")
			}
			require.Error(t, readError(t, early, room))
		}
		requireClosed()
		aa.Restart()
		requireClosed()
	})
}

// Only one shard has lost rows, and the others don't keep the region up.
func TestOtherRegionsTreatARolledBackRegionAsDown(t *testing.T) {
	worldtest.Run(t, twoRegions, func(t *testing.T, w *worldtest.World) {
		room, _, _ := threeMessagesOld(w)
		aa, bb := w.Region("aa"), w.Region("bb")
		aa.Start()
		waitForRollbackInStatus(w, "bb")
		w.Eventually("bb reports aa as unreachable", func() bool {
			_, body := getAsAnn(t, w, bb.URL()+"/v1/locate")
			return strings.Contains(body, `"unreachable":true`)
		})
		ctx, cancel := context.WithTimeout(t.Context(), worldtest.Patience)
		defer cancel()
		welcome, err := connectTo(w, "new", bb.URL()).Connected(ctx)
		require.NoError(t, err, "a new user signs in")
		require.Equal(t, "bb", welcome.Home)
		ann := w.Connect("ann", client.Config{URLs: bb.URLs(), Token: client.StaticToken(w.Token("ann", "aa"))})
		require.Error(t, readError(t, ann, room), "bb relays nobody to aa")
		for number := range aa.Node().Region().Shards() {
			ctx, cancel := context.WithTimeout(ctx, time.Second)
			require.Error(t, aa.Node().Links().WaitConnected(ctx, number), "aa gets no more messages to notify of")
			cancel()
		}

		// A region that hasn't heard of the rollback gets no answers either.
		conn, err := rpc.Dial(w.WAN.Region("bb"), aa.Nodes[0].PeerAddress())
		require.NoError(t, err)
		defer conn.Close()
		for _, method := range []string{
			"/parley.link.v1.Region/Page", "/parley.files.v1.Files/Locate", "/parley.admin.v1.Admin/Call",
		} {
			err := conn.Invoke(ctx, method, &linkpb.GreetRequest{}, &linkpb.GreetReply{})
			require.ErrorContains(t, err, "rolled back")
		}

		aa.Stop()
		aa.Recover("")
		w.WaitLinked()
		require.Contains(t, ann.Messages(room), "first")
	})
}

func TestStandbyServesTheUsersOfARolledBackRegion(t *testing.T) {
	cfg := twoRegions
	cfg.Standbys = withStandby.Standbys
	worldtest.Run(t, cfg, func(t *testing.T, w *worldtest.World) {
		room, ben, _ := threeMessagesOld(w)
		aa := w.Region("aa")
		w.Isolate("aa")
		aa.Start()
		ann := w.Connect("ann", client.Config{
			URLs:  []string{aa.URL(), w.Region("bb").URL()},
			Token: client.StaticToken(w.Token("ann", "aa")),
		})
		require.NoError(t, readError(t, ann, room))
		w.Heal()
		waitForProblem(w, "aa", "not ready")
		ann.Say(room, "new")
		ben.WaitFor(room, "new")
	})
}

func TestRolledBackStandbyKeepsNoRegionFromServingItsUsers(t *testing.T) {
	cfg := twoRegions
	cfg.Standbys = map[string]string{"bb": "aa"}
	run(t, cfg, func(t *testing.T, w *world) {
		aa, ann := w.aa.nodes, w.aa.user("ann")
		room := ann.CreateRoom("tea", w.bb.user("ben"))
		w.WaitUntil("aa takes over", func(ctx context.Context) error { return w.aa.Failovers.Set(ctx, "bb", true, true) })
		w.Eventually("bb knows that", func() bool { return w.bb.Failovers.Lost()["bb"] == "aa" })
		snapshot := aa.CopyDisks()
		ann.Say(room, "old")
		w.WaitLinked()

		aa.RollBack(snapshot)
		aa.Start()
		w.Eventually("bb serves its own users", func() bool {
			return w.bb.nodes.Node().Links().IsUnreachable("aa") && len(w.bb.Failovers.Lost()) == 0
		})
		w.bb.user("ben").Say(room, "new")
	})
}

func TestReusedEventIDsReachNoOtherRegion(t *testing.T) {
	worldtest.Run(t, twoRegions, func(t *testing.T, w *worldtest.World) {
		room, ben, snapshot := threeMessagesOld(w)
		aa := w.Region("aa")
		w.Isolate("aa")
		aa.Start()
		ann := aa.SignIn("ann")
		for i := range 4 {
			ann.Say(room, fmt.Sprint("doomed ", i))
		}
		ann.Close()
		w.Heal()
		waitForRollbackInStatus(w, "aa")
		waitForRollbackInStatus(w, "bb")
		want := []string{"first", "old 0", "old 1", "old 2"}
		require.Equal(t, want, ben.Messages(room))
		_, err := aa.Admin().Backup(t.Context(), filepath.Join(t.TempDir(), "backup"), "aa")
		require.Error(t, err)

		aa.RollBack(snapshot)
		aa.Recover("")
		w.WaitLinked()
		require.Equal(t, want, aa.SignIn("ann").Messages(room))
		require.Equal(t, want, ben.Messages(room))
	})
}

func TestRollbackToBeforeARecoveryIsNoticed(t *testing.T) {
	worldtest.Run(t, twoRegions, func(t *testing.T, w *worldtest.World) {
		_, _, snapshot := threeMessagesOld(w)
		aa := w.Region("aa")
		aa.Recover("")
		w.WaitLinked()
		aa.RollBack(snapshot)
		aa.Start()
		waitForRollbackInStatus(w, "aa")
	})
}

// The earlier copy is from before the log recorded its tenures.
func TestRollbackToBeforeAnUpgradeIsNoticed(t *testing.T) {
	cfg := twoRegions
	cfg.Shards = 1
	run(t, withRecording("v5-room", cfg), func(_ *testing.T, w *world) {
		w.finalize()
		tea := w.recordedRoom("tea")
		w.aa.say(tea, "ann", "old")
		w.bb.waitFor(tea)

		w.aa.stop()
		w.aa.nodes.RollBack(w.Recorded("aa"))
		w.aa.start()
		waitForRollbackInStatus(w.World, "bb")
	})
}

func TestDatabaseShowsARollbackToASingleRegion(t *testing.T) {
	w := withDatabase(t, "aa")
	aa := w.aa.nodes
	ann := aa.SignIn("ann")
	room := ann.CreateRoom("tea")
	snapshot := aa.CopyDisks()
	ann.Say(room, "old")
	ann.Close()
	w.aa.waitUntilStored()

	aa.RollBack(snapshot)
	aa.Configure = worldtest.WithoutDatabase
	aa.Start()
	ann = aa.SignIn("ann")
	ann.Say(room, "doomed 1")
	ann.Say(room, "doomed 2")
	ann.Close()
	aa.Configure = nil
	aa.Restart()
	waitForRollbackInStatus(w.World, "aa")
	aa.Stop()
	require.ErrorContains(t, aa.RecoveryError(), "this data can't be recovered")

	aa.RollBack(snapshot)
	aa.Recover("")
	w.aa.waitUntilStored()
	require.Equal(t, []string{"old"}, aa.SignIn("ann").Messages(room))
}

// writeFromClone starts the clone of a node, stores one message through it, and stops it.
func writeFromClone(w *worldtest.World, clone *worldtest.Node, room event.Conv) {
	clone.Start()
	ann := connectTo(w, "ann", clone.URL())
	ann.Say(room, "from the copy")
	ann.Close()
	w.Eventually("the database has the copy's message", func() bool {
		s, err := clone.Admin().Status(context.Background())
		if err != nil {
			return false
		}
		b := s.Shards[room.Shard(len(s.Shards))].Backlog
		return b != nil && b.Rows == 0 && b.Why == ""
	})
	clone.Stop()
}

func TestOriginalIsRecoveredAfterASecondCopyHasWritten(t *testing.T) {
	w := withDatabase(t, "aa")
	aa, ann := w.aa.nodes, w.aa.user("ann")
	room := ann.CreateRoom("tea")
	ann.Say(room, "first")
	w.aa.waitUntilStored()

	writeFromClone(w.World, aa.Nodes[0].Clone(), room)
	waitForProblem(w.World, "aa", "--recover")
	for _, p := range status.Problems(w.aa.status()) {
		require.NotContains(t, p.What, "rolled back")
	}
	waitForProblem(w.World, "aa", "a second copy")

	aa.Stop()
	aa.Recover("")
	w.aa.waitUntilStored()
	ann.Say(room, "last")
	require.Equal(t, []string{"first", "from the copy", "last"}, ann.Messages(room))
}

// The restart must not hide the event, although the original then looks like a copy that has just started.
func TestOriginalIsNotRecoveredIfBothCopiesHaveAcceptedEvents(t *testing.T) {
	w := withDatabase(t, "aa")
	aa, ann := w.aa.nodes, w.aa.user("ann")
	room := ann.CreateRoom("tea")
	w.aa.waitUntilStored()
	aa.Configure = worldtest.WithoutDatabase
	aa.Restart()
	aa.Configure = nil

	require.Empty(t, ann.Messages(room))
	clone := aa.Nodes[0].Clone()
	ann.Say(room, "from the original")
	writeFromClone(w.World, clone, room)
	aa.Restart()
	waitForProblem(w.World, "aa", "--recover")
	aa.Stop()
	require.ErrorContains(t, aa.RecoveryError(), "this data can't be recovered")
}
