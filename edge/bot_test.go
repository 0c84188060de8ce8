package edge

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// bot creates a bot of ann, and returns its client.
func (u *apiUser) bot(fields string) *apiUser {
	u.t.Helper()
	b := *u
	b.token = u.must("POST", "/v1/bots", fields)["token"].(string)
	return &b
}

// A bot does what its token permits, in the conversations that it names, and nothing else.
func TestBotIsLimitedToWhatItsTokenPermits(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann := n.apiUser("ann")
	id := ann.must("POST", "/v1/conversations", `{"members":[]}`)["id"].(string)
	room := "/v1/conversations/" + id
	other := "/v1/conversations/" + ann.must("POST", "/v1/conversations", `{"members":[]}`)["id"].(string)
	all, reads := ann.bot(`{"name":"all"}`), ann.bot(`{"name":"reads","convs":["`+id+`"],"access":"read"}`)
	writes := ann.bot(`{"name":"writes","convs":["` + id + `"],"access":"write"}`)
	for _, path := range []string{room, other} {
		ann.must("POST", path+"/members", `{"users":["ann:all","ann:reads","ann:writes"]}`)
	}
	events := reads.stream("POST", "/v1/stream", "")
	require.Len(t, nextEvent[*wire.Welcome](events).Conversations, 1)
	hello := `{"text":"hello"}`
	for _, c := range []struct {
		by                 *apiUser
		method, path, body string
		status             int
	}{
		{all, "POST", other + "/messages", hello, 200},
		{all, "GET", other + "/messages", "", 200},
		{all, "PATCH", other, `{"name":"x"}`, 403}, // it is no owner
		{all, "POST", "/v1/bots", `{"name":"x"}`, 403},
		{reads, "GET", other + "/messages", "", 403},
		{reads, "POST", room + "/messages", hello, 403},
		{reads, "DELETE", room + "/members/ann:reads", "", 403},
		{writes, "GET", room + "/messages", "", 403},
		{writes, "POST", other + "/messages", hello, 403},
		{writes, "POST", room + "/messages", hello, 200},
		{reads, "GET", room + "/messages", "", 200},
	} {
		status, answer, _ := c.by.call(c.method, c.path, c.body)
		require.Equal(t, c.status, status, "%s %s: %v", c.method, c.path, answer)
	}
	require.Len(t, reads.must("GET", "/v1/conversations", "")["conversations"], 1)
	require.Equal(t, "ann:writes", nextEvent[*wire.Event](events).Event.From, "events of other conversations are not sent")
}

// A bot can be created, listed and removed by its user, and revoked by an operator. Its token then ends at once, and its
// name can be used again.
func TestRemovedOrRevokedBotHasNoAccess(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann := n.apiUser("ann")
	id := ann.must("POST", "/v1/conversations", `{"members":[]}`)["id"].(string)
	find := func() []*logpb.Profile {
		found, _, err := n.server.region.Directory.FindProfiles(t.Context(), "deploys", 10)
		require.NoError(t, err)
		return found
	}
	for _, end := range []func(){
		func() { ann.must("DELETE", "/v1/bots/deploys", "") },
		func() { n.revoke(&logpb.Revocation{User: "ann:deploys", Upto: time.Now().Unix() + 1}) },
	} {
		deploys := ann.bot(`{"name":"deploys","convs":["` + id + `"]}`)
		require.Len(t, find(), 1)
		events := deploys.stream("POST", "/v1/stream", "")
		nextEvent[*wire.Welcome](events)
		status, problem, _ := ann.call("POST", "/v1/bots", `{"name":"deploys"}`)
		require.Equal(t, http.StatusConflict, status, problem)
		listed := ann.must("GET", "/v1/bots", "")["bots"].([]any)
		require.Len(t, listed, 1)
		require.Equal(t, "ann:deploys", listed[0].(map[string]any)["user"])
		require.NotContains(t, listed[0], "token")
		end()
		for events.next() != `{"code":4005,"reason":"revoked"}` {
			continue
		}
		require.Eventually(t, func() bool {
			status, _, _ := deploys.call("GET", "/v1/conversations", "")
			return status == http.StatusUnauthorized
		},
			time.Minute, time.Millisecond)
	}
	ann.must("DELETE", "/v1/bots/deploys", "")
	require.Len(t, ann.must("GET", "/v1/conversations/"+id+"/members", "")["members"], 1)
	require.Empty(t, ann.must("GET", "/v1/bots", "")["bots"])
	require.Empty(t, find(), "a removed bot")
	_, _ = n.connect("ann:person")
	status, problem, _ := ann.call("POST", "/v1/bots", `{"name":"person"}`)
	require.Equal(t, http.StatusForbidden, status, "a person has the name: %v", problem)
	status, _, _ = ann.call("DELETE", "/v1/bots/person", "")
	require.Equal(t, http.StatusNotFound, status)
}

// Every region accepts the token of a bot and the URL of a webhook, and none accepts an invented one, or one that names
// a person.
func TestBotWorksInEveryRegion(t *testing.T) {
	t.Parallel()
	home := start(t, nil)
	home.connect("ben:x")
	away := startRoamingNode(t, home)
	ann := home.apiUser("ann")
	id := ann.must("POST", "/v1/conversations", `{"members":[]}`)["id"].(string)
	bot := ann.bot(`{"name":"alerts","convs":["` + id + `"],"access":"write"}`)
	bot.url = away.http.URL
	bot.must("POST", "/v1/conversations/"+id+"/messages", `{"text":"from elsewhere"}`)
	for _, n := range []*node{home, away} {
		for _, token := range []string{"bot~us-east~ann:alerts~wrong", "bot~us-east~ben:x~", "bot~us-east~ann~x", "bot~mars~ann:alerts~x"} {
			bot.url, bot.token = n.http.URL, token
			status, problem, _ := bot.call("GET", "/v1/conversations", "")
			require.Equal(t, http.StatusUnauthorized, status, "%s: %v", token, problem)
		}
	}
	bot.token = "bot~eu-west~ann:alerts~x"
	status, problem, _ := bot.call("GET", "/v1/conversations", "")
	require.Equal(t, http.StatusServiceUnavailable, status, "eu-west may have lost the bot with its log, and has not read the other one: %v", problem)
}
