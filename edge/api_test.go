package edge

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// apiUser is a user of the HTTP API. Each answer that they get must be as the OpenAPI document says.
type apiUser struct {
	t     testing.TB
	url   string
	token string
	doc   *description
}

// description is the document of GET /v1/openapi.json.
type description struct {
	schemas *jsonschema.Compiler
	paths   map[string]map[string]json.RawMessage
}

func (n *node) apiUser(name string) *apiUser {
	n.t.Helper()
	r, err := http.Get(n.http.URL + "/v1/openapi.json")
	require.NoError(n.t, err)
	text, err := io.ReadAll(r.Body)
	require.NoError(n.t, errors.Join(err, r.Body.Close()))
	doc := &description{schemas: jsonschema.NewCompiler()}
	var paths struct {
		Paths map[string]map[string]json.RawMessage
	}
	require.NoError(n.t, json.Unmarshal(text, &paths))
	doc.paths = paths.Paths
	whole, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	require.NoError(n.t, err)
	require.NoError(n.t, doc.schemas.AddResource("openapi.json", whole))
	return &apiUser{t: n.t, url: n.http.URL, token: token(n.t, name), doc: doc}
}

// call sends a request, and returns the status and the answer. Header fields are given as "Name: value".
func (u *apiUser) call(method, path, body string, header ...string) (status int, answer map[string]any, h http.Header) {
	u.t.Helper()
	r, err := http.NewRequestWithContext(u.t.Context(), method, u.url+path, strings.NewReader(body))
	require.NoError(u.t, err)
	r.Header.Set("Authorization", "Bearer "+u.token)
	for _, line := range header {
		if name, value, found := strings.Cut(line, ": "); found {
			r.Header.Set(name, value)
		}
	}
	response, err := http.DefaultClient.Do(r)
	require.NoError(u.t, err)
	text, err := io.ReadAll(response.Body)
	require.NoError(u.t, errors.Join(err, response.Body.Close()))
	if u.doc != nil {
		u.doc.check(u.t, method, path, response, text)
	}
	if len(text) > 0 {
		require.NoError(u.t, json.Unmarshal(text, &answer), "%s", text)
	}
	return response.StatusCode, answer, response.Header
}

// must is call for a request that succeeds.
func (u *apiUser) must(method, path, body string, header ...string) map[string]any {
	u.t.Helper()
	status, answer, _ := u.call(method, path, body, header...)
	require.Less(u.t, status, 300, "%s %s: %v", method, path, answer)
	return answer
}

// check requires that an answer is as the document says.
func (d *description) check(t testing.TB, method, path string, r *http.Response, body []byte) {
	t.Helper()
	template := d.template(path)
	require.NotEmpty(t, template, "%s is not described", path)
	status, kind := strconv.Itoa(r.StatusCode), "application/json"
	if r.StatusCode >= 300 {
		status, kind = "default", "application/problem+json"
	}
	if r.StatusCode == http.StatusNoContent {
		require.Empty(t, body)
		var operation struct{ Responses map[string]any }
		require.NoError(t, json.Unmarshal(d.paths[template][strings.ToLower(method)], &operation))
		require.Contains(t, operation.Responses, status, "%s %s", method, template)
		return
	}
	require.Equal(t, kind, r.Header.Get("Content-Type"), "%s", body)
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(body))
	require.NoError(t, err)
	schema, err := d.schemas.Compile(d.schemaOf(t, template, method, status, kind))
	require.NoError(t, err, "%s %s", method, template)
	require.NoError(t, schema.Validate(value), "%s %s: %s", method, template, body)
}

// schemaOf returns the location of the schema for an answer.
func (d *description) schemaOf(t testing.TB, template, method, status, kind string) string {
	t.Helper()
	var operation struct{ Responses map[string]map[string]any }
	require.NoError(t, json.Unmarshal(d.paths[template][strings.ToLower(method)], &operation), "%s %s is not described", method, template)
	response := operation.Responses[status]
	require.NotNil(t, response, "%s %s: %s is not described", method, template, status)
	kind = strings.ReplaceAll(kind, "/", "~1")
	if ref, ok := response["$ref"].(string); ok {
		return "openapi.json" + ref + "/content/" + kind + "/schema"
	}
	escaped := url.PathEscape(strings.ReplaceAll(template, "/", "~1"))
	return "openapi.json#/paths/" + escaped + "/" + strings.ToLower(method) + "/responses/" + status + "/content/" + kind + "/schema"
}

// template returns the path in the document that matches a request's.
func (d *description) template(path string) string {
	path, _, _ = strings.Cut(path, "?")
	parts := strings.Split(path, "/")
	for template := range d.paths {
		wants := strings.Split(template, "/")
		matches := len(wants) == len(parts)
		for i := range wants {
			matches = matches && (strings.HasPrefix(wants[i], "{") || wants[i] == parts[i])
		}
		if matches {
			return template
		}
	}
	return ""
}

// Whatever can be done over a WebSocket can be done over HTTP, and members who are connected see it at once.
func TestEachRequestOfTheAPIDoesWhatItsFrameDoes(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ben, _ := n.connect("ben")
	_, _ = n.connect("cyd")
	ann := n.apiUser("ann")

	room := ann.must("POST", "/v1/conversations", `{"name":"Tea","members":["ben"]}`)
	path := "/v1/conversations/" + room["id"].(string)
	require.Equal(t, room["id"], next[*wire.Conversation](ben).ID.String())
	require.Equal(t, "join", next[*wire.Event](ben).Event.Kind)

	sent := ann.must("POST", path+"/messages", `{"text":"hello"}`)
	hello := next[*wire.Event](ben).Event
	require.Equal(t, "hello", hello.Text)
	require.Equal(t, "ann", hello.From)
	require.InDelta(t, hello.Seq, sent["seq"], 0)
	message := path + "/messages/" + hello.Origin + "/" + strconv.FormatUint(hello.Seq, 10)

	for _, c := range []struct{ method, path, body, kind, text string }{
		{"PATCH", message, `{"text":"hello again"}`, "edit", "hello again"},
		{"POST", message + "/reactions", `{"text":"👍"}`, "reaction", "👍"},
		{"DELETE", message, "", "delete", ""},
	} {
		ann.must(c.method, c.path, c.body)
		e := next[*wire.Event](ben).Event
		require.Equal(t, c.kind, e.Kind)
		require.Equal(t, c.text, e.Text)
		require.Equal(t, hello.Seq, e.Ref.Seq)
	}

	ann.must("POST", path+"/members", `{"users":["cyd"]}`)
	require.Equal(t, "cyd", next[*wire.Event](ben).Event.Text)
	ann.must("PATCH", path+"/members/cyd", `{"role":"owner"}`)
	require.Equal(t, "role", next[*wire.Event](ben).Event.Kind)
	require.Len(t, ann.must("GET", path+"/members?limit=2", "")["members"], 2)
	require.Len(t, ann.must("GET", path+"/members?after=ben", "")["members"], 1)
	ann.must("DELETE", path+"/members/cyd", "")
	require.Equal(t, "leave", next[*wire.Event](ben).Event.Kind)
	ann.must("PATCH", path, `{"name":"Tea and cake"}`)
	require.Equal(t, "Tea and cake", next[*wire.Event](ben).Event.Text)
	require.Equal(t, "Tea and cake", ann.must("GET", path, "")["name"])
	ann.must("PUT", path+"/topic", `{"topic":"Scones"}`)
	require.Equal(t, "Scones", next[*wire.Event](ben).Event.Text)
	require.Equal(t, "Scones", ann.must("GET", path, "")["topic"])
	ann.must("POST", path+"/typing", "")
	require.Equal(t, "ann", next[*wire.TypingNotice](ben).From)
	ann.must("PUT", path+"/read", "")
	mark := next[*wire.MarkNotice](ben)
	require.Equal(t, "ann", mark.From)
	require.Equal(t, mark.Upto.String(), ann.must("GET", path, "")["read"])

	require.Len(t, ann.must("GET", path+"/messages?limit=3", "")["events"], 3)
	fields := ann.must("GET", path+"/messages?after=", "")["events"].([]any)
	require.Equal(t, "join", fields[0].(map[string]any)["kind"])

	direct := ann.must("POST", "/v1/conversations", `{"kind":"dm","members":["ben"]}`)
	require.Equal(t, direct["id"], ann.must("GET", "/v1/conversations/@ben", "")["id"])
	require.Len(t, ann.must("GET", "/v1/conversations", "")["conversations"], 2)
	ann.must("PUT", "/v1/conversations/@ben/block", "")
	require.Equal(t, true, ann.must("GET", "/v1/conversations/@ben", "")["blocked"])
	ann.must("DELETE", "/v1/conversations/@ben/block", "")
	conv, err := event.ParseConv(room["id"].(string))
	require.NoError(t, err)
	ben.say(conv, "ann may see me now")
	require.Eventually(t, func() bool {
		is := ann.must("GET", "/v1/presence?user=ben&user=ben", "")["presence"].([]any)
		require.Len(t, is, 1)
		return is[0].(map[string]any)["status"] == wire.Online
	}, time.Minute, 10*time.Millisecond)
	_, nodes, err := n.server.cfg.Presence.Locate(t.Context(), "us-east", "ann")
	require.NoError(t, err)
	require.Empty(t, nodes, "requests do not make their user online")
}

func TestAPIPagesByMessages(t *testing.T) {
	t.Parallel()
	ann := start(t, nil).apiUser("ann")
	path := "/v1/conversations/" + ann.must("POST", "/v1/conversations", `{"members":[]}`)["id"].(string) + "/messages"
	post := func(body string) string {
		sent := ann.must("POST", path, body)
		return fmt.Sprint(sent["origin"], "/", sent["seq"])
	}
	one, two, three := post(`{"text":"one"}`), post(`{"text":"two"}`), post(`{"text":"three"}`)
	post(`{"text":"reply","in_thread":true,"ref":"` + one + `"}`)
	ann.must("PATCH", path+"/"+two, `{"text":"draft"}`)
	ann.must("PATCH", path+"/"+two, `{"text":"final"}`)
	ann.must("POST", path+"/"+two+"/reactions", `{"text":"yes"}`)

	for query, want := range map[string]string{
		"current=false&limit=3":                "draft final yes",
		"current=true&limit=3":                 "two three reply final yes",
		"current=true&limit=1&room_only=true":  "three",
		"current=true&limit=1&before=" + three: "two final yes",
		"current=true&limit=1&since=" + two:    "three",
		"current=true&limit=3&around=" + two:   "one two three final yes",
		"current=true&reactions=" + two:        "yes",
	} {
		page := ann.must("GET", path+"?"+query, "")
		var texts []string
		for _, e := range page["events"].([]any) {
			texts = append(texts, e.(map[string]any)["text"].(string))
		}
		require.Equal(t, want, strings.Join(texts, " "), query)
		require.Equal(t, strings.Contains(query, "current=true"), page["current"] == true, query)
		require.Equal(t, strings.Contains(query, "around"), page["newer"] == true, query)
	}
}

// Errors are problems with the codes of the protocol. They name the field, and say when to try again.
func TestErrorsOfTheAPIAreProblemsWithTheCodesOfTheProtocol(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *Config) { c.Limits.SendsPerSecond, c.Limits.SendBurst = 1, 10 })
	_, _ = n.connect("ben")
	ann, cyd := n.apiUser("ann"), n.apiUser("cyd")
	room := "/v1/conversations/" + ann.must("POST", "/v1/conversations", `{"members":[]}`)["id"].(string)
	ann.must("POST", room+"/messages", `{"text":"once"}`, "Idempotency-Key: k")
	const unknown = "/v1/conversations/b0010203-0405-4607-8809-0a0b0c0d0e0f"
	for _, c := range []struct {
		by                         *apiUser
		method, path, body, header string
		status                     int
		code, detail               string
	}{
		{ann, "POST", room + "/messages", `{"text":7}`, "", 400, wire.CodeBadRequest, "text: want a string"},
		{ann, "POST", room + "/messages", `"hello"`, "", 400, wire.CodeBadFrame, "want a JSON object"},
		{ann, "POST", room + "/messages", "{\"text\":\"\xff\"}", "", 400, wire.CodeBadFrame, "UTF-8"},
		{ann, "GET", "/v1/conversations/tea", "", "", 400, wire.CodeBadRequest, "conv: "},
		{ann, "GET", "/v1/conversations/@a%20b", "", "", 400, wire.CodeBadRequest, "conv: after @: "},
		{ann, "GET", room + "/messages?limit=201", "", "", 400, wire.CodeBadRequest, "limit: want an integer from 1 to 200"},
		{ann, "GET", room + "/messages?limit=many", "", "", 400, wire.CodeBadRequest, "limit: want an integer"},
		{ann, "POST", room + "/messages", `{"text":"` + strings.Repeat("a", 16<<10+1) + `"}`, "", 413, wire.CodeTooLarge, "text: "},
		{ann, "POST", room + "/messages", `{"text":"` + strings.Repeat("a", 256<<10) + `"}`, "", 413, wire.CodeTooLarge, "body: "},
		{ann, "POST", "/v1/conversations/@nobody/messages", `{"text":"hello"}`, "", 404, wire.CodeNotFound, "nobody"},
		{cyd, "GET", room + "/messages", "", "", 404, wire.CodeNotFound, "you aren't a member"},
		{cyd, "GET", unknown + "/messages", "", "", 404, wire.CodeNotFound, "you aren't a member"},
		{cyd, "GET", room, "", "", 404, wire.CodeNotFound, "you aren't a member"},
		{cyd, "GET", room + "/members", "", "", 404, wire.CodeNotFound, "you aren't a member"},
		{cyd, "PUT", room + "/read", "", "", 404, wire.CodeNotFound, "you aren't a member"},
		{cyd, "POST", room + "/typing", "", "", 404, wire.CodeNotFound, "you aren't a member"},
		{cyd, "POST", room + "/members", `{"users":["cyd"]}`, "", 404, wire.CodeNotFound, "you aren't a member"},
		{cyd, "GET", "/v1/presence?user=ann", "", "", 403, wire.CodeForbidden, "you do not share a conversation with ann"},
		{cyd, "GET", "/v1/presence", "", "Authorization: Bearer x.y.z", 401, wire.CodeUnauthenticated, "token rejected"},
		{cyd, "GET", "/v1/presence", "", "Authorization: Basic x", 401, wire.CodeUnauthenticated, "Bearer"},
		{cyd, "GET", "/v1/presence", "", "Origin: https://elsewhere.example", 403, wire.CodeForbidden, "edge.origins"},
		{ann, "POST", room + "/messages", `{"text":"twice"}`, "Idempotency-Key: k", 409, wire.CodeConflict, "key"},
	} {
		status, problem, header := c.by.call(c.method, c.path, c.body, c.header)
		require.Equal(t, c.status, status, "%s %s: %v", c.method, c.path, problem)
		require.Equal(t, c.code, problem["code"], "%s %s: %v", c.method, c.path, problem)
		require.Contains(t, problem["detail"], c.detail, "%s %s", c.method, c.path)
		require.Equal(t, status == 401, header.Get("WWW-Authenticate") == "Bearer")
	}
	for status, header := 0, http.Header(nil); status != http.StatusTooManyRequests; {
		if status, _, header = ann.call("POST", room+"/messages", `{"text":"again"}`); status == http.StatusTooManyRequests {
			require.Equal(t, "1", header.Get("Retry-After"))
		}
	}
	ann.doc = nil // describes no wrong paths and methods
	status, _, header := ann.call("PUT", "/v1/presence", "")
	require.Equal(t, http.StatusMethodNotAllowed, status)
	require.Equal(t, "GET", header.Get("Allow"))
	status, _, _ = ann.call("GET", "/v1/nothing", "")
	require.Equal(t, http.StatusNotFound, status)
}

// Pages of the configured origins may send requests and read the answers.
func TestPagesOfAllowedOriginsUseTheAPI(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *Config) { c.Origins = []string{"https://app.example.net"} })
	ann := n.apiUser("ann")
	ann.must("GET", "/v1/conversations", "")
	status, _, header := ann.call("GET", "/v1/conversations", "", "Origin: https://app.example.net")
	require.Equal(t, http.StatusOK, status)
	require.Equal(t, "https://app.example.net", header.Get("Access-Control-Allow-Origin"))
	require.Contains(t, header.Get("Access-Control-Expose-Headers"), "Retry-After")
	ann.doc = nil // does not describe OPTIONS
	const headers = "authorization,cache-control,idempotency-key,traceparent,x-request-id,x-requested-with"
	status, _, header = ann.call("OPTIONS", "/v1/conversations", "", "Origin: https://app.example.net",
		"Access-Control-Request-Method: POST", "Access-Control-Request-Headers: "+headers)
	require.Equal(t, http.StatusNoContent, status)
	require.Contains(t, header.Get("Access-Control-Allow-Methods"), "POST")
	require.Equal(t, headers, header.Get("Access-Control-Allow-Headers"))

	serve := func(request, origin string) (status int, allowedOrigin string) {
		method, path, _ := strings.Cut(request, " ")
		r := httptest.NewRequestWithContext(t.Context(), method, path, http.NoBody)
		r.Header.Set("Origin", origin)
		w := httptest.NewRecorder()
		n.server.Handler(nil).ServeHTTP(w, r)
		return w.Code, w.Header().Get("Access-Control-Allow-Origin")
	}
	for _, request := range []string{
		"GET /v1/team", "DELETE /v1/session", "DELETE /v1/sessions", "PUT /v1/push/subscription", "GET /v1/push/read",
	} {
		want, allowed := serve(request, "https://app.example.net")
		require.Equal(t, "https://app.example.net", allowed, request)
		got, allowed := serve(request, "https://elsewhere.example")
		require.Empty(t, allowed, request)
		require.Equal(t, want, got, "%s: a proxy that changes Host makes any page look like this", request)
	}
}

// A request works at any region, and while the user's home region replaces its nodes. With its key it has its effect
// once, wherever it is repeated.
func TestRequestsOfRoamingUsersReachTheirHomeRegion(t *testing.T) {
	t.Parallel()
	first := start(t, nil)
	second := start(t, func(c *Config) { c.Region, c.Node = first.server.region, "us-east-2" })
	first.connect("ann")
	away := startRoamingNode(t, first, second)
	ann, ben := away.apiUser("ann"), first.apiUser("ann")
	room := "/v1/conversations/" + ann.must("POST", "/v1/conversations", `{"members":[]}`)["id"].(string)
	sent := ann.must("POST", room+"/messages", `{"text":"hello"}`, "Idempotency-Key: k")
	require.Regexp(t, "^us-east", sent["origin"])
	require.Equal(t, sent["seq"], ben.must("POST", room+"/messages", `{"text":"hello"}`, "Idempotency-Key: k")["seq"])

	first.server.Close()
	require.Equal(t, sent["seq"], ann.must("POST", room+"/messages", `{"text":"hello"}`, "Idempotency-Key: k")["seq"])
	status, problem, header := ben.call("GET", room, "")
	require.Equal(t, http.StatusServiceUnavailable, status, "a draining node refuses requests")
	require.Equal(t, wire.CodeUnavailable, problem["code"])
	require.NotEmpty(t, header.Get("Retry-After"))
}

// A revoked token is refused at once, also if it was used a moment ago.
func TestRevokedTokenIsRefusedByTheAPI(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann := n.apiUser("ann")
	ann.must("GET", "/v1/conversations", "")
	n.revoke(&logpb.Revocation{User: "ann", Upto: time.Now().Unix()})
	require.Eventually(t, func() bool {
		status, _, _ := ann.call("GET", "/v1/conversations", "")
		return status == http.StatusUnauthorized
	},
		time.Minute, time.Millisecond)
}

func BenchmarkAPIRequest(b *testing.B) {
	n := start(b, func(c *Config) { c.Limits = Limits{FrameBytes: c.Limits.FrameBytes} })
	for _, name := range []string{"one token", "a new user each time"} {
		b.Run(name, func(b *testing.B) {
			tokens := []string{token(b, "ann")}
			for i := 1; i < b.N && name != "one token"; i++ {
				tokens = append(tokens, token(b, "u"+strconv.Itoa(b.N)+"-"+strconv.Itoa(i)))
			}
			b.ResetTimer()
			for i := range b.N {
				u := apiUser{t: b, url: n.http.URL, token: tokens[i%len(tokens)]}
				u.must("GET", "/v1/conversations?limit=1", "")
			}
		})
	}
}
