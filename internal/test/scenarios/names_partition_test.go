package scenarios

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

// These tests ask in a region other than aa, which assigns all homes and therefore knows them.

// inPartitions runs a test with a silent link between two regions, and with one that refuses connections.
func inPartitions(t *testing.T, test func(t *testing.T, w *world, cut func())) {
	t.Run("silent", func(t *testing.T) {
		run(t, twoRegions, func(t *testing.T, w *world) { test(t, w, func() { w.Cut("aa", "bb") }) })
	})
	t.Run("refused", func(t *testing.T) {
		run(t, twoRegions, func(t *testing.T, w *world) { test(t, w, func() { w.Split(w.aa.nodes.Nodes...) }) })
	})
}

func TestKnownUsernamesWorkInAPartition(t *testing.T) {
	inPartitions(t, func(t *testing.T, w *world, cut func()) {
		ann, anna, amy := w.aa.user("ann"), w.aa.user("anna"), w.aa.user("amy")
		abe, ada := w.aa.user("abe"), w.aa.user("ada")
		ben, bea := w.bb.user("ben"), w.bb.user("bea")
		ann.CreateRoom("tea", anna, amy, ada, ben)
		abe.CreateRoom("without ben", bea)
		create := func(f wire.Create) event.Conv {
			c, err := ben.Create(w.ctx, f)
			require.NoError(t, err)
			return c.ID
		}

		cut()
		began := time.Now()
		direct := create(wire.Create{Kind: event.ConvDM, Members: []string{"ann"}})
		group := create(wire.Create{Kind: event.ConvGroup, Members: []string{"anna", "bea"}})
		room := create(wire.Create{Kind: event.ConvRoom, Name: "new", Members: []string{"amy"}})
		require.NoError(t, ben.Add(w.ctx, room, "abe"))
		require.Regexp(t, "^200",
			w.bb.overHTTP("ben", http.MethodPost, "/v1/conversations/@ada/messages", map[string]any{"text": "hello"}))
		require.Less(t, time.Since(began), 2*time.Second, "in virtual time, nothing has waited for aa")
		for _, conv := range []event.Conv{direct, group, room} {
			ben.Say(conv, "hello")
		}

		w.Heal()
		ann.WaitFor(direct, "hello")
		anna.WaitFor(group, "hello")
		amy.WaitFor(room, "hello")
		abe.WaitFor(room, "hello")
		ada.WaitFor(event.Direct("ada", "ben"), "hello")
	})
}

func TestNoNameIsGuessedInAPartition(t *testing.T) {
	inPartitions(t, func(t *testing.T, w *world, cut func()) {
		ben, bea := w.bb.user("ben"), w.bb.user("bea")
		require.NoError(t, bea.SetProfile(w.ctx, wire.SetProfile{Name: new("Bea Diaz")}))
		room := "/v1/conversations/" + ben.CreateRoom("tea", bea).String()
		refusal := func(method, path string, body map[string]any) string {
			began := time.Now()
			response := w.bb.overHTTP("ben", method, path, body)
			require.Regexp(t, `^503 .*"reason":"name"`, response)
			require.Less(t, time.Since(began), 3*time.Second, "in virtual time")
			return response
		}

		cut()
		require.NoError(t, w.aa.Homes.RegisterLocally(w.ctx, "Bea"))
		for _, name := range []string{"Bea Diaz", "Bea", "Nobody", "No\u00a0Body"} {
			response := refusal(http.MethodPost, "/v1/conversations",
				map[string]any{"kind": "dm", "members": []string{name}, "display_names": true})
			require.Contains(t, response, `\"`+name+`\"`)
			require.NotContains(t, response, "bea", "the directory may hide her")
		}
		refusal(http.MethodPost, room+"/members", map[string]any{"users": []string{"bea", "Bea"}})
		refusal(http.MethodPost, room+"/members", map[string]any{"users": []string{"Bea Diaz"}, "display_names": true})
		refusal(http.MethodDelete, room+"/members/BEA", nil)

		w.Heal()
		w.WaitLinked()
		named, err := ben.Create(w.ctx,
			wire.Create{Kind: event.ConvDM, Members: []string{"Bea Diaz"}, DisplayNames: true})
		require.NoError(t, err)
		require.Equal(t, event.Direct("bea", "ben"), named.ID)

		other := w.aa.nodes.SignIn("Bea")
		direct, err := ben.Create(w.ctx, wire.Create{Kind: event.ConvDM, Members: []string{"Bea"}})
		require.NoError(t, err)
		ben.Say(direct.ID, "hello")
		other.WaitFor(direct.ID, "hello")
	})
}

func TestAConversationFromAPartitionFollowsItsMember(t *testing.T) {
	for name, leave := range map[string]func(*world){
		"move": func(w *world) {
			go func() { _ = w.aa.tryRehome("ann", "bb") }() // ends only when cc has the new home too
			w.bb.waitForSignIn("ann", "", "bb")
		},
		"failover": func(w *world) {
			w.addStandby()
			w.waitForStandbyOf("ann")
			w.aa.stop()
			w.bb.waitForSignIn("ann", "", "bb")
		},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, worldtest.Config{}, func(t *testing.T, w *world) {
				cat := w.cc.user("cat")
				w.aa.user("ann").CreateRoom("tea", cat)
				w.WaitLinked()

				w.Isolate("cc")
				leave(w)
				direct, err := cat.Create(w.ctx, wire.Create{Kind: event.ConvDM, Members: []string{"ann"}})
				require.NoError(t, err)
				cat.Say(direct.ID, "hello")

				w.Heal()
				ann := w.bb.user("ann")
				ann.WaitForMessages(direct.ID, "hello")
				ann.Say(direct.ID, "hello to you")
				cat.WaitFor(direct.ID, "hello to you")
			})
		})
	}
}

func TestEveryoneInTheDirectoryCanBeReachedInAPartition(t *testing.T) {
	run(t, worldtest.Config{Configure: forbidDetours}, func(t *testing.T, w *world) {
		ann, ben, cat := w.aa.user("ann"), w.bb.user("ben"), w.cc.user("cat")
		w.aa.register("amy", "abe")
		_, err := w.aa.nodes.Admin().Deactivate(w.ctx, "abe")
		require.NoError(t, err)
		room := cat.CreateRoom("tea")
		w.WaitLinked()

		w.Isolate("cc")
		go func() { _ = w.aa.tryRehome("amy", "bb") }() // ends only when cc has the new home too
		w.bb.waitForSignIn("amy", "", "bb")
		for _, user := range []string{"ann", "amy"} {
			direct, err := cat.Create(w.ctx, wire.Create{Kind: event.ConvDM, Members: []string{user}})
			require.NoError(t, err)
			cat.Say(direct.ID, "hello")
		}
		require.ErrorContains(t, cat.Add(w.ctx, room, "abe"), "deactivated")
		require.NoError(t, cat.Add(w.ctx, room, "ben"))
		cat.Say(room, "hello")

		w.Heal()
		w.WaitLinked()
		ann.WaitFor(event.Direct("ann", "cat"), "hello")
		ben.WaitFor(room, "hello")
		w.bb.user("amy").WaitForMessages(event.Direct("amy", "cat"), "hello")
		elsewhere, err := w.aa.ShardOf(room).Conversation(w.ctx, room)
		require.NoError(t, err)
		require.Nil(t, elsewhere, "only the members' homes store the room")
	})
}

func TestRegionLearnsTheHomesOfProfilesThatItHasCopied(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		ann := w.aa.user("ann")
		w.bb.destroy()
		w.bb.start()
		ben := w.bb.user("ben")
		require.Eventually(t, func() bool {
			home, _ := w.bb.UserShard("ann").Home(w.ctx, "ann")
			return home == "aa"
		}, time.Minute, time.Second)

		w.Cut("aa", "bb")
		direct, err := ben.Create(w.ctx, wire.Create{Kind: event.ConvDM, Members: []string{"ann"}})
		require.NoError(t, err)
		ben.Say(direct.ID, "hello")

		w.Heal()
		ann.WaitFor(direct.ID, "hello")
	})
}
