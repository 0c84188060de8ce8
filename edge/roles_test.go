package edge

import (
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/event"
)

var (
	serviceKey     = auth.Key{Secret: []byte(strings.Repeat("v", 32)), Role: auth.RoleService}
	participantKey = auth.Key{Secret: []byte(strings.Repeat("p", 32)), Role: auth.RoleParticipant}
)

func tokenOf(t testing.TB, key auth.Key, user string) string {
	t.Helper()
	token, err := auth.Issue(key, user, "", time.Now().Add(time.Hour))
	require.NoError(t, err)
	return token
}

// apiUserOf is apiUser with the token of a key.
func (n *node) apiUserOf(key auth.Key, name string) *apiUser {
	n.t.Helper()
	u := n.apiUser(name)
	u.token = tokenOf(n.t, key, name)
	return u
}

// connectWith is connect with the token of a key.
func (n *node) connectWith(key auth.Key, user string) (*peer, *wire.Welcome) {
	n.t.Helper()
	p := n.dial()
	p.name = user
	p.send(&wire.Hello{ID: 1, Token: tokenOf(n.t, key, user), Calls: true})
	return p, next[*wire.Welcome](p)
}

// order is the room of a marketplace's order. The service shop owns it, and ann and ben are its other members. The
// customer cyd isn't in it.
type order struct {
	shop, ann, ben *apiUser
	conv           event.Conv
	path           string
}

func (n *node) newOrder() order {
	n.t.Helper()
	for _, customer := range []string{"ann", "ben", "cyd"} {
		n.apiUserOf(serviceKey, customer).must("PATCH", "/v1/profile", `{"name":"Customer `+customer+`"}`)
	}
	o := order{
		shop: n.apiUserOf(serviceKey, "shop"),
		ann:  n.apiUserOf(participantKey, "ann"),
		ben:  n.apiUserOf(participantKey, "ben"),
	}
	id := o.shop.must("POST", "/v1/conversations", `{"name":"Order 1","members":["ann","ben"]}`)["id"].(string)
	var err error
	o.conv, err = event.ParseConv(id)
	require.NoError(n.t, err)
	o.path = "/v1/conversations/" + id
	return o
}

// post sends a message, and returns its ID as a path has it.
func (o order) post(from *apiUser, text string) string {
	from.t.Helper()
	sent := from.must("POST", o.path+"/messages", `{"text":"`+text+`"}`)
	return sent["origin"].(string) + "/" + strconv.Itoa(int(sent["seq"].(float64)))
}

// isRefused requires the status of a request, and returns the explanation.
func (u *apiUser) isRefused(want int, method, path, body string, header ...string) string {
	u.t.Helper()
	status, problem, _ := u.call(method, path, body, header...)
	require.Equal(u.t, want, status, "%s %s: %v", method, path, problem)
	return problem["detail"].(string)
}

func TestParticipantTakesPartInTheirConversations(t *testing.T) {
	t.Parallel()
	n, _ := startWithFiles(t)
	o := n.newOrder()
	own, other := o.post(o.ann, "Where is it?"), o.post(o.ben, "On its way")
	o.ann.must("PATCH", o.path+"/messages/"+own, `{"text":"Where is my order?"}`)
	o.ann.must("POST", o.path+"/messages/"+other+"/reactions", `{"text":"👍"}`)
	o.ann.must("PUT", o.path+"/threads/"+other, `{"follow":true}`)
	o.ann.must("POST", o.path+"/reports", `{"ref":"`+other+`","reason":"spam"}`)
	o.ann.must("PUT", o.path+"/read", "")
	o.ann.must("POST", o.path+"/typing", "")
	o.ann.must("PATCH", "/v1/notifications", `{"level":"mentions"}`)
	require.Contains(t, o.ann.isRefused(403, "PATCH", "/v1/notifications", `{"email":"ann@example.net"}`), "service key")
	o.ann.must("GET", "/v1/presence?user=ben", "")
	o.ann.must("DELETE", o.path+"/messages/"+own, "")
	require.Len(t, o.ann.must("GET", "/v1/conversations", "")["conversations"], 1)
	created, _ := o.ann.tus("POST", "/v1/files", "", "Upload-Length", "5", "Upload-Metadata", "filename YS50eHQ=")
	require.Equal(t, http.StatusCreated, created.StatusCode)
}

func TestParticipantCannotReachBeyondTheirConversations(t *testing.T) {
	t.Parallel()
	o := start(t, func(c *Config) {
		c.Export = func(http.ResponseWriter, *http.Request, string) { t.Error("exported") }
		c.Admin = func(http.ResponseWriter, *http.Request, string, string, []byte) { t.Error("administered") }
	}).newOrder()
	o.ann.doc = nil // it lacks the status of some refusals
	for _, r := range [][3]string{
		{"POST", "/v1/conversations/@cyd/messages", `{"text":"Hello, stranger"}`},
		{"POST", "/v1/conversations", `{"members":["cyd"]}`},
		{"PATCH", "/v1/profile", `{"name":"Marketplace"}`},
		{"POST", o.path + "/members", `{"users":["cyd"]}`},
		{"DELETE", o.path + "/members/ann"},
		{"POST", o.path + "/invitations", `{}`},
		{"POST", "/v1/bots", `{"name":"helper"}`},
		{"GET", "/v1/users/search?text=cyd"},
		{"GET", "/v1/rooms"},
		{"GET", "/v1/ice"},
		{"GET", "/v1/export"},
		{"POST", "/v1/admin/users", `{}`},
	} {
		assert.Contains(t, o.ann.isRefused(http.StatusForbidden, r[0], r[1], r[2]), "participants can't use")
	}
}

func TestParticipantCannotTellAStrangerFromNobody(t *testing.T) {
	t.Parallel()
	o := start(t, nil).newOrder()
	profiles := o.ann.must("GET", "/v1/users?user=ben&user=cyd&user=nobody", "")["users"]
	require.Equal(t, []any{
		map[string]any{"user": "ben", "name": "Customer ben"},
		map[string]any{"user": "cyd", "name": ""},
		map[string]any{"user": "nobody", "name": ""},
	}, profiles)
	for _, user := range []string{"cyd", "nobody"} {
		reason := o.ann.isRefused(http.StatusForbidden, "GET", "/v1/presence?user="+user, "")
		require.Equal(t, "users: you do not share a conversation with "+user, reason)
	}
}

func TestParticipantWhoInheritsARoomHasNoOwnersRights(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	o := n.newOrder()
	messages := map[string]string{"ann": o.post(o.ben, "for ann"), "ben": o.post(o.ann, "for ben")}
	o.shop.must("PATCH", o.path+"/settings", `{"announcement":true}`)
	o.shop.must("DELETE", o.path+"/members/shop", "")
	heir, name := o.ann, "ann"
	if heir.must("GET", o.path, "")["role"] != event.RoleOwner {
		heir, name = o.ben, "ben"
	}

	heir.isRefused(http.StatusForbidden, "DELETE", o.path+"/messages/"+messages[name], "")
	heir.isRefused(http.StatusForbidden, "POST", o.path+"/messages", `{"text":"Pay here instead"}`)
	heir.isRefused(http.StatusForbidden, "DELETE", o.path, "")
	n.apiUserOf(serviceKey, name).must("DELETE", o.path+"/messages/"+messages[name], "") // the backend acts for them
}

func TestRoleHoldsOnEveryKindOfConnection(t *testing.T) {
	t.Parallel()
	home := start(t, nil)
	o := home.newOrder()
	create := &wire.Create{ID: 2, Kind: event.ConvRoom}
	for name, n := range map[string]*node{"direct": home, "relayed": startRoamingNode(t, home)} {
		ann, welcome := n.connectWith(participantKey, "ann")
		require.False(t, welcome.Calls || welcome.Encryption, name)
		ann.send(create)
		require.Equal(t, wire.CodeForbidden, answer[*wire.Error](ann, create.ID).Code, name)

		ann.send(&wire.Hello{ID: 3, Token: tokenOf(t, participantKey, "ann")})
		answer[*wire.OK](ann, 3)
		ann.send(&wire.Hello{ID: 4, Token: tokenOf(t, serviceKey, "ann")})
		require.Equal(t, "the new token has another role", next[*wire.Goaway](ann).Reason, name)
		require.Equal(t, wire.CloseGoingAway, ann.closed(), name)
	}

	stream := o.ann.stream("POST", "/v1/stream", `{}`)
	welcome := nextEvent[*wire.Welcome](stream)
	frame := string(wire.AppendClient(nil, create))
	o.ann.must("POST", "/v1/stream/"+welcome.Node+"/"+welcome.Session, frame)
	require.Equal(t, wire.CodeForbidden, nextEvent[*wire.Error](stream).Code)

	welcome = nextEvent[*wire.Welcome](home.apiUserOf(serviceKey, "ann").stream("POST", "/v1/stream", `{}`))
	o.ann.isRefused(http.StatusNotFound, "POST", "/v1/stream/"+welcome.Node+"/"+welcome.Session, frame)
}

func TestServiceHasItsOwnRateLimits(t *testing.T) {
	t.Parallel()
	clocktest.Bubble(t, func(t *testing.T) {
		n := startPipes(t, func(c *Config) {
			c.Limits.SendsPerSecond, c.Limits.SendBurst = 1, 2
			c.Limits.ServiceSendsPerSecond, c.Limits.ServiceSendBurst = 1, 5
		})
		service, welcome := n.connectWith(serviceKey, "ann")
		require.Equal(t, 5, welcome.Limits.SendBurst)
		conv := service.room()
		customer, welcome := n.connectWith(participantKey, "ann")
		require.Equal(t, 2, welcome.Limits.SendBurst)
		customer.id = 100 // the same user needs other keys
		for p, burst := range map[*peer]int{service: 5, customer: 2} {
			for range burst {
				answer[*wire.Sent](p, p.say(conv, "within the limit"))
			}
			require.Equal(t, wire.CodeRateLimited, answer[*wire.Error](p, p.say(conv, "too many")).Code)
		}
	})
}

func TestServiceCreatesRoomsBeyondTheRateOfUsers(t *testing.T) {
	t.Parallel()
	o := start(t, func(c *Config) { c.Limits.ChangesPerSecond, c.Limits.ChangeBurst = 1, 10 }).newOrder()
	for range 20 {
		o.shop.must("POST", "/v1/conversations", `{"members":["ann","ben"]}`)
	}
}

func TestParticipantBlocksOnceTheBackendHasOpenedADirectConversation(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	o := n.newOrder()
	n.apiUserOf(serviceKey, "ann").must("POST", "/v1/conversations", `{"kind":"dm","members":["ben"]}`)
	o.ann.must("PUT", "/v1/conversations/@ben/block", "")
	require.Equal(t, []any{"ben"}, o.ann.must("GET", "/v1/blocks", "")["users"])
}

func TestParticipantCannotWriteInAnEncryptedConversation(t *testing.T) {
	t.Parallel()
	ann, _ := start(t, nil).connectWith(participantKey, "ann")
	ann.send(&wire.Send{ID: 2, Conv: event.EncryptedDirect("ann", "ben"), Key: "k", Data: []byte("ciphertext")})
	require.Contains(t, answer[*wire.Error](ann, 2).Message, "participants can't write in encrypted")
}
