package edge

import (
	"bufio"
	"context"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/parley-chat/parley/edge/wire"
)

// events is a stream of server-sent events.
type events struct {
	t     testing.TB
	lines *bufio.Scanner
	id    string // of the latest event
	close func()
}

func (u *apiUser) stream(method, path, body string, header ...string) *events {
	u.t.Helper()
	ctx, cancel := context.WithCancel(u.t.Context())
	u.t.Cleanup(cancel)
	r, err := http.NewRequestWithContext(ctx, method, u.url+path, strings.NewReader(body))
	require.NoError(u.t, err)
	r.Header.Set("Authorization", "Bearer "+u.token)
	for _, line := range header {
		name, value, _ := strings.Cut(line, ": ")
		r.Header.Set(name, value)
	}
	response, err := http.DefaultClient.Do(r)
	require.NoError(u.t, err)
	require.Equal(u.t, http.StatusOK, response.StatusCode)
	require.Equal(u.t, "text/event-stream", response.Header.Get("Content-Type"))
	return &events{t: u.t, lines: bufio.NewScanner(response.Body), close: cancel}
}

// next returns the data of the next event.
func (e *events) next() string {
	e.t.Helper()
	defer time.AfterFunc(time.Minute, e.close).Stop()
	for e.lines.Scan() {
		name, value, _ := strings.Cut(e.lines.Text(), ": ")
		if name == "id" {
			e.id = value
		}
		if name == "data" {
			return value
		}
	}
	require.NoError(e.t, e.lines.Err())
	require.Fail(e.t, "the stream has ended")
	return ""
}

func nextEvent[F wire.ServerFrame](e *events) F {
	e.t.Helper()
	data := e.next()
	f, err := wire.DecodeServer([]byte(data))
	require.NoError(e.t, err, data)
	want, ok := f.(F)
	require.True(e.t, ok, data)
	return want
}

// An EventSource gets each event of its conversation once: it sends the ID of the last one when it connects again.
func TestConversationStreamContinuesAfterTheLastEventID(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ben, _ := n.connect("ben")
	ann := n.apiUser("ann")
	room := "/v1/conversations/" + ann.must("POST", "/v1/conversations", `{"members":["ben"]}`)["id"].(string)
	other := "/v1/conversations/" + ann.must("POST", "/v1/conversations", `{"members":["ben"]}`)["id"].(string)
	conv := next[*wire.Conversation](ben).ID

	s := ann.stream("GET", room+"/stream", "")
	for i, text := range []string{"one", "two", "three", "four"} {
		ann.must("POST", other+"/messages", `{"text":"elsewhere"}`)
		ben.say(conv, text)
		if i < 2 {
			require.Equal(t, text, nextEvent[*wire.Event](s).Event.Text)
			continue
		}
		s.close()
	}
	last := s.id
	ann.doc = nil // the document does not describe the query of the token
	s = ann.stream("GET", room+"/stream?access_token="+ann.token, "", "Authorization: ", "Last-Event-ID: "+last)
	require.Equal(t, "three", nextEvent[*wire.Event](s).Event.Text)
	require.Equal(t, "four", nextEvent[*wire.Event](s).Event.Text)

	status, problem, _ := ann.call("GET", room+"/stream", "", "Last-Event-ID: 7")
	require.Equal(t, http.StatusBadRequest, status)
	require.Contains(t, problem["detail"], "Last-Event-ID: ")
	status, _, _ = n.apiUser("cyd").call("GET", room+"/stream", "")
	require.Equal(t, http.StatusNotFound, status)
}

// A stream has the frames of a WebSocket, and its session reads frames at every node of the region. The end of the
// session is the last event.
func TestStreamIsASessionAtEveryNodeOfTheRegion(t *testing.T) {
	t.Parallel()
	nodes := map[string]string{}
	connect := func(name string) (grpc.ClientConnInterface, error) {
		return grpc.NewClient(nodes[name], grpc.WithTransportCredentials(insecure.NewCredentials()))
	}
	join := func(c *Config) {
		server := grpc.NewServer()
		c.Streams = RegisterPeers(server, connect)
		l, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		nodes[c.Node] = l.Addr().String()
		go func() { _ = server.Serve(l) }() // until it is stopped
		t.Cleanup(server.Stop)
	}
	first := start(t, join)
	second := start(t, func(c *Config) {
		c.Region, c.Node = first.server.region, "us-east-2"
		join(c)
	})
	ann, elsewhere := first.apiUser("ann"), second.apiUser("ann")
	s := ann.stream("POST", "/v1/stream", `{"device":"curl"}`)
	w := nextEvent[*wire.Welcome](s)
	require.Equal(t, "ann", w.User)
	frames := "/v1/stream/" + w.Node + "/" + w.Session
	elsewhere.must("POST", frames, `{"t":"create","id":2,"kind":"room","members":[]}`+"\n"+`{"t":"ping","id":3}`+"\n")
	answers := map[uint64]string{}
	for range 3 {
		f, err := wire.DecodeServer([]byte(s.next()))
		require.NoError(t, err)
		answers[f.Answers()] = f.Type()
	}
	require.Equal(t, map[uint64]string{0: wire.TypeEvent, 2: wire.TypeConversation, 3: wire.TypePong}, answers)

	for _, u := range []*apiUser{second.apiUser("ben"), first.apiUser("ben")} {
		status, _, _ := u.call("POST", frames, `{"t":"ping","id":4}`)
		require.Equal(t, http.StatusNotFound, status, "of another user")
	}
	go first.server.Close()
	require.Equal(t, drainReason, nextEvent[*wire.Goaway](s).Reason)
	require.JSONEq(t, `{"code":1012,"reason":"the node is draining"}`, s.next())
}
