package edge

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/internal/request"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/search"
)

// named connects a user with a display name.
func (n *node) named(user, name string) *peer {
	p, _ := n.connect(user)
	p.send(&wire.SetProfile{ID: 90, Name: &name})
	// The response and the notice of the change come in either order.
	require.ElementsMatch(p.t, []string{wire.TypeOK, "profile"}, []string{p.read().Type(), p.read().Type()})
	return p
}

// ask sends a request with the ID 91, and returns its response.
func (p *peer) ask(f wire.ClientFrame) wire.ServerFrame {
	p.send(f)
	return answer[wire.ServerFrame](p, 91)
}

func TestNamesMatchRegardlessOfCaseAndListNobodyHidden(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann := n.named("ann", "")
	ann.room(n.named("McKay", "Émile Weiß"), n.named("sam", "Twin"), n.named("Sam", "twin"), n.named("eve", "Bob"))
	n.named("bob", "")
	n.named("BOB", "")
	n.named("Hidden", "Émile Weiß")
	const (
		contacts, all, none = request.DirectoryContacts, request.DirectoryAll, request.DirectoryNone
		unknown, ambiguous  = wire.CodeNotFound, wire.CodeBadRequest
	)
	for _, c := range []struct {
		directory, name string
		isTyped         bool
		want            string // a user or an error code
	}{
		{contacts, "mckay", false, "McKay"},
		{contacts, "ANN", false, "ann"},
		{contacts, "Sam", false, "Sam"},
		{contacts, "SAM", false, ambiguous},
		{contacts, "Bob", true, "bob"}, // neither the hidden BOB nor eve
		{contacts, "ÉMILE  WEISS", true, "McKay"},
		{contacts, "Émile", true, unknown},
		{contacts, "Twin", true, "sam"},
		{contacts, "TWIN", true, ambiguous},
		{contacts, "Twin", false, unknown},
		{contacts, "hidden", true, "Hidden"}, // a contact from here on
		{all, "Bob", false, ambiguous},
		{all, "hidden", false, "Hidden"},
		{all, "émile weiß", true, ambiguous},
		{none, "Bob", false, "bob"},
		{none, "mckay", false, "McKay"},
		{none, "Twin", true, unknown},
	} {
		rules := *n.server.rules.Load()
		rules.Directory = c.directory
		n.server.SetRules(rules)
		got := ann.ask(&wire.Create{ID: 91, Kind: event.ConvDM, Members: []string{c.name}, DisplayNames: c.isTyped})
		if refused, ok := got.(*wire.Error); ok {
			require.Equal(t, c.want, refused.Code, "%+v: %s", c, refused.Message)
		} else {
			require.Equal(t, event.Direct("ann", c.want), got.(*wire.Conversation).ID, "%+v", c)
		}
	}
}

func TestMembersAreAddedOnceWhateverTheirSpelling(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann := n.named("ann", "")
	ann.room(n.named("bob", "Bob Lee"))
	n.named("cyd", "")
	room := ann.room()
	add := &wire.Add{ID: 91, Conv: room, Users: []string{"Bob", "bob lee", "CYD"}, DisplayNames: true}
	require.IsType(t, &wire.OK{}, ann.ask(add))
	require.Len(t, ann.ask(&wire.Members{ID: 91, Conv: room}).(*wire.MembersReply).Members, 3)

	add.Users = nil
	for i := range 21 {
		add.Users = append(add.Users, fmt.Sprintf("bob %*s", 3+i, "lee"))
	}
	require.Contains(t, ann.ask(add).(*wire.Error).Message, "Enter fewer at a time.")
}

func TestSearchResolvesNamesAndDays(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	indexes := search.Start(search.Config{
		Shards: func() []*commitlog.Shard { return n.log.Shards() },
		Logger: slog.New(slog.DiscardHandler),
	})
	t.Cleanup(indexes.Close)
	ann, bob := n.named("ann", ""), n.named("bob", "Bob Lee")
	conv := ann.direct(bob)
	sent := time.UnixMilli(answer[*wire.Sent](bob, bob.say(conv, "tea time")).Stamp.TS).UTC()
	user := n.apiUser("ann")
	find := func(query, zone string) (count int, problem any) {
		_, body, _ := user.call("GET", "/v1/search?"+url.Values{"query": {query}, "time_zone": {zone}}.Encode(), "")
		results, _ := body["results"].([]any)
		return len(results), body["detail"]
	}
	require.Eventually(t, func() bool {
		count, _ := find("tea", "")
		return count == 1
	}, time.Minute, 10*time.Millisecond)
	ahead := "on:" + sent.Add(14*time.Hour).Format(time.DateOnly)
	for _, c := range []struct {
		query, zone string
		want        int
	}{
		{"from:Bob", "", 1},
		{"from:“bob lee” “tea time”", "", 1},
		{`in:"Bob Lee"`, "", 1},
		{"from:Ann", "", 0},
		{ahead, "Pacific/Kiritimati", 1},
		{ahead, "+14:00", 1},
		{ahead, "-11:00", 0},
	} {
		count, problem := find(c.query, c.zone)
		require.Nil(t, problem, c)
		require.Equal(t, c.want, count, c)
	}
	_, body, _ := n.apiUser("bob").call("GET", "/v1/search?query=from:me", "")
	require.Len(t, body["results"], 1)
	_, problem := find("tea", "Mars/Olympus")
	require.Contains(t, problem, "time_zone: ")
}

func TestServiceNeverReachesAUserInAnotherCase(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *Config) {
		c.Directory = request.DirectoryAll
		c.Admin = func(w http.ResponseWriter, r *http.Request, _, _ string, _ []byte) {
			w.Header().Set("Was-Exact", r.Header.Get("Parley-Exact-User"))
			w.WriteHeader(http.StatusNoContent)
		}
	})
	o := n.newOrder()
	n.named("xK9a", "Kim")
	o.shop.isRefused(404, "POST", "/v1/conversations", `{"members":["Xk9A"]}`)
	o.shop.isRefused(404, "POST", o.path+"/members", `{"users":["Xk9A"]}`)
	o.shop.isRefused(404, "POST", o.path+"/members", `{"users":["KIM"],"display_names":true}`)
	o.shop.must("POST", o.path+"/members", `{"users":["Kim"],"display_names":true}`)
	o.shop.isRefused(404, "PATCH", o.path+"/members/Xk9A", `{"role":"owner"}`)
	o.shop.isRefused(404, "DELETE", o.path+"/members/Xk9A", "")

	o.shop.must("POST", "/v1/conversations/@xK9a/messages", `{"text":"for Kim"}`)
	o.shop.isRefused(404, "POST", "/v1/conversations/@Xk9A/messages", `{"text":"for someone else"}`)
	o.shop.isRefused(404, "GET", "/v1/conversations/@Xk9A/messages", "")

	for sender, want := range map[*apiUser]string{o.shop: "Xk9A", o.ann: "xK9a"} {
		sender.must("POST", o.path+"/messages", `{"text":"hello","mentions":["Xk9A","@here"]}`)
		require.Equal(t, []any{want, "@room"}, sender.must("GET", o.path, "")["last"].(map[string]any)["mentions"])
	}

	for sender, want := range map[*apiUser]string{o.shop: "true", n.apiUser("root"): ""} {
		sender.doc = nil
		_, _, header := sender.call("POST", "/v1/admin/users/move", `{"user":"Xk9A"}`)
		require.Equal(t, want, header.Get("Was-Exact"))
	}
}
