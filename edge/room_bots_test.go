package edge

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// roomBots returns the bots of all pages of a room by username, and the number of pages.
func (u *apiUser) roomBots(room string) (bots map[string]map[string]any, pages int) {
	u.t.Helper()
	bots = make(map[string]map[string]any)
	for query := ""; ; {
		page := u.must("GET", room+"/bots"+query, "")
		pages++
		for _, item := range page["bots"].([]any) {
			bot := item.(map[string]any)
			bots[bot["user"].(string)] = bot
		}
		if page["next"] == nil {
			return bots, pages
		}
		query = "?after=" + page["next"].(string)
	}
}

func TestMembersSeeTheBotsOfARoomAndOwnersRevokeThem(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	for _, user := range []string{"ben", "cat"} {
		n.connect(user)
	}
	ann, ben, cat, dan := n.apiUser("ann"), n.apiUser("ben"), n.apiUser("cat"), n.apiUser("dan")
	id := ann.must("POST", "/v1/conversations", `{"members":["ben","cat"]}`)["id"].(string)
	other := ann.must("POST", "/v1/conversations", `{"members":[]}`)["id"].(string)
	room := "/v1/conversations/" + id
	ann.must("PATCH", room+"/members/ben", `{"role":"owner"}`)
	hook := ann.bot(`{"name":"hook","convs":["` + id + `"],"access":"write"}`)
	both := ann.bot(`{"name":"both","convs":["` + id + `","` + other + `"]}`)
	ann.bot(`{"name":"any"}`)
	ann.bot(`{"name":"elsewhere","convs":["` + other + `"]}`)
	ann.bot(`{"name":"revoked","convs":["` + id + `"]}`)
	n.connect("org:person")
	ann.must("POST", room+"/members", `{"users":["ann:any","ann:elsewhere","org:person"]}`)
	n.revoke(&logpb.Revocation{User: "ann:revoked", Upto: time.Now().Unix() + 1})

	bots, _ := cat.roomBots(room)
	for _, bot := range bots {
		require.Positive(t, bot["created"])
		delete(bot, "created")
	}
	require.Equal(t, map[string]map[string]any{
		"ann:hook": {"t": "bot", "name": "hook", "user": "ann:hook", "access": "write"},
		"ann:both": {"t": "bot", "name": "both", "user": "ann:both", "shared": true},
		"ann:any":  {"t": "bot", "name": "any", "user": "ann:any", "shared": true},
	}, bots, "only bots that work here, and neither tokens nor other rooms")

	for _, c := range []struct {
		by           *apiUser
		method, path string
		status       int
	}{
		{dan, "GET", "/bots", http.StatusNotFound},
		{both, "GET", "/bots", http.StatusForbidden},
		{dan, "DELETE", "/bots/ann:hook", http.StatusNotFound},
		{cat, "DELETE", "/bots/ann:hook", http.StatusForbidden},
		{ben, "DELETE", "/bots/cat", http.StatusBadRequest},
		{ben, "DELETE", "/bots/org:person", http.StatusNotFound},
		{ben, "DELETE", "/bots/ann:elsewhere", http.StatusNotFound},
		{ben, "DELETE", "/bots/ann:both", http.StatusConflict},
		{ben, "DELETE", "/bots/ann:any", http.StatusConflict},
		{ben, "DELETE", "/bots/ann:hook", http.StatusNoContent},
		{ben, "DELETE", "/bots/ann:hook", http.StatusNotFound},
		{ben, "DELETE", "/bots/ann:revoked", http.StatusNoContent}, // as after a request that has failed halfway
	} {
		status, answer, _ := c.by.call(c.method, room+c.path, "")
		require.Equal(t, c.status, status, "%s %s: %v", c.method, c.path, answer)
	}
	require.Eventually(t, func() bool {
		status, _, _ := hook.call("POST", room+"/messages", `{"text":"hello"}`)
		return status == http.StatusUnauthorized
	}, time.Minute, time.Millisecond)
	both.must("POST", room+"/messages", `{"text":"hello"}`)
	require.Len(t, ann.must("GET", room+"/members", "")["members"], 7)
	require.Len(t, ann.must("GET", "/v1/bots", "")["bots"], 3)

	again := ann.bot(`{"name":"hook","convs":["` + id + `"]}`)
	again.must("POST", room+"/messages", `{"text":"hello"}`)
	status, _, _ := hook.call("POST", room+"/messages", `{"text":"hello"}`)
	require.Equal(t, http.StatusUnauthorized, status, "a new bot with its name doesn't bring a token back")
	bots, _ = cat.roomBots(room)
	require.Contains(t, bots, "ann:hook")
}

func TestBotsOfALargeRoomAreListedInPages(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	zoe := n.apiUser("zoe")
	id := zoe.must("POST", "/v1/conversations", `{"members":[]}`)["id"].(string)
	conv, err := event.ParseConv(id)
	require.NoError(t, err)
	add := &logpb.ConversationChange{Conv: conv[:], By: "zoe"}
	for i := range 60 {
		add.Members = append(add.Members, &logpb.Member{User: fmt.Sprint("org:", i), Home: n.server.region.Name()})
	}
	_, err = n.server.region.ShardOf(conv).Execute(t.Context(), &logpb.Command{AddMembers: add})
	require.NoError(t, err)
	zoe.bot(`{"name":"last","convs":["` + id + `"]}`)

	bots, pages := zoe.roomBots("/v1/conversations/" + id)
	require.Len(t, bots, 1)
	require.Contains(t, bots, "zoe:last")
	require.Equal(t, 2, pages)
}
