package scenarios

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/docs"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/event"
)

// overHTTP sends a user's request to the HTTP API. It returns the status, a space and the body.
func (s *site) overHTTP(user, method, path string, body map[string]any) string {
	s.t.Helper()
	var text []byte
	if body != nil {
		text, _ = json.Marshal(body)
	}
	r, err := http.NewRequestWithContext(s.w.ctx, method, s.nodes.URL()+path, bytes.NewReader(text))
	require.NoError(s.t, err)
	r.Header.Set("Authorization", "Bearer "+s.w.Token(user, s.Name()))
	response, err := (&http.Transport{DialContext: s.w.Dial, DisableKeepAlives: true}).RoundTrip(r)
	require.NoError(s.t, err)
	defer func() { _ = response.Body.Close() }()
	text, err = io.ReadAll(response.Body)
	require.NoError(s.t, err)
	return fmt.Sprintf("%d %s", response.StatusCode, text)
}

// administer sends an administrator's command, and waits out the rate limit.
func (s *site) administer(user, path string, body map[string]any) (response string) {
	s.t.Helper()
	s.w.Eventually("the rate limit admits "+path, func() bool {
		response = s.overHTTP(user, http.MethodPost, "/v1/admin"+path, body)
		return !strings.HasPrefix(response, "429")
	})
	return response
}

func (s *site) addAdministrator(user string) {
	s.t.Helper()
	s.user(user)
	_, err := s.nodes.Admin().Promote(s.w.ctx, user)
	require.NoError(s.t, err)
}

// directMessage sends the first message of a direct conversation between two users of a region.
func (s *site) directMessage(from, to string) (event.Conv, event.ID) {
	s.t.Helper()
	s.user(to)
	c, err := s.user(from).Create(s.w.ctx, wire.Create{Kind: event.ConvDM, Members: []string{to}})
	require.NoError(s.t, err)
	return c.ID, s.user(from).Say(c.ID, "private")
}

// roomCommands returns a request for each command of administrators that takes a room, by path.
func roomCommands(t *testing.T, room event.Conv, message event.ID) map[string]map[string]any {
	t.Helper()
	var doc struct {
		Paths map[string]struct{ Post map[string]any }
	}
	require.NoError(t, yaml.Unmarshal(docs.OpenAPI, &doc))
	others := map[string]map[string]any{
		"/messages/delete":   {"message": message.String()},
		"/rooms/ban":         {"user": "a1"},
		"/rooms/unban":       {"user": "a1"},
		"/rooms/set-role":    {"user": "a1", "role": "owner"},
		"/retention/set":     {"days": 1, "confirm": true},
		"/default-rooms/set": {"default": true},
	}
	takesRoom := regexp.MustCompile(`room:|/admin\w*(room|export)`) // a field, or a shared body that has it
	commands := make(map[string]map[string]any)
	for path, item := range doc.Paths {
		described := strings.ToLower(fmt.Sprint(item.Post["requestBody"]))
		path, isAdmin := strings.CutPrefix(path, "/v1/admin")
		if isAdmin && takesRoom.MatchString(described) {
			commands[path] = map[string]any{"room": room.String()}
			maps.Copy(commands[path], others[path])
		}
	}
	return commands
}

func TestAdministratorsCannotTellADirectConversationFromNone(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		w.aa.addAdministrator("a0")
		near, nearMessage := w.aa.directMessage("a1", "a2")
		far, farMessage := w.bb.directMessage("b1", "b2")
		compare := func(conv event.Conv, message event.ID, status string) {
			commands, missing := roomCommands(t, conv, message), roomCommands(t, event.Direct("a1", "b1"), message)
			require.Len(t, commands, 14)
			for path, body := range commands {
				response := w.aa.administer("a0", path, body)
				require.Equal(t, w.aa.administer("a0", path, missing[path]), response, path)
				require.Equal(t, status, response[:3], "%s: %s", path, response)
			}
		}
		compare(near, nearMessage, "404")
		compare(far, farMessage, "404")
		require.Equal(t, []string{"private"}, w.bb.user("b2").Messages(far))
		w.Cut("aa", "bb")
		w.waitUntilUnreachable(w.aa, "bb")
		compare(near, nearMessage, "503")
		require.Equal(t, []string{"private"}, w.aa.user("a2").Messages(near))
	})
}

func TestAdministratorsDeleteDirectMessagesOnlyOnceReported(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		w.aa.addAdministrator("a0")
		remove := func(conv event.Conv, id event.ID) string {
			body := map[string]any{"room": conv.String(), "message": id.String()}
			return w.aa.administer("a0", "/messages/delete", body)[:3]
		}
		direct, reported := w.aa.directMessage("a1", "a2")
		other := w.aa.user("a1").Say(direct, "other")
		require.NoError(t, w.aa.user("a2").Report(w.ctx, direct, reported, event.ReasonSpam))
		require.Equal(t, "404", remove(direct, other))
		require.Equal(t, "200", remove(direct, reported))
		require.Equal(t, "200", remove(direct, reported), "it is idempotent")
		require.NoError(t, w.aa.nodes.Admin().DeleteMessage(w.ctx, direct.String(), other.String()), "an operator")

		far := w.bb.user("b1").CreateRoom("far")
		require.Equal(t, "200", remove(far, w.bb.user("b1").Say(far, "unreported")))

		room := w.aa.user("a0").CreateRoom("near", w.aa.user("a1"))
		own := w.aa.user("a0").Say(room, "rude")
		w.aa.user("a1").WaitFor(room, "rude")
		require.NoError(t, w.aa.user("a1").Report(w.ctx, room, own, event.ReasonSpam))
		require.Equal(t, "200", remove(room, own))
		open, err := w.aa.nodes.Admin().Reports(w.ctx, admin.ReportsRequest{})
		require.NoError(t, err)
		require.Len(t, open.Reports, 1, "nobody closes a report about themselves")
		require.Equal(t, "a0", open.Reports[0].Author)
	})
}

func TestAuditLogShowsAdministratorsNoDirectConversation(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		w.aa.addAdministrator("a0")
		operator := w.aa.nodes.Admin()
		audit := func(query string) string {
			return w.aa.administer("a0", "/audit", map[string]any{"query": query, "limit": 1})
		}
		far, err := w.bb.user("b1").Create(w.ctx, wire.Create{Kind: event.ConvRoom, Name: "far", Key: "k"})
		require.NoError(t, err)
		require.NoError(t, operator.DeleteMessage(w.ctx, far.ID.String(), w.bb.user("b1").Say(far.ID, "x").String()))

		direct, message := w.aa.directMessage("a1", "a2")
		require.NoError(t, operator.DeleteMessage(w.ctx, direct.String(), message.String()))
		encrypted := strings.ToUpper(event.EncryptedDirect("a1", "a2").String())
		for range 2 {
			require.ErrorContains(t, operator.DeleteMessage(w.ctx, encrypted, message.String()), encrypted)
		}
		all := w.aa.administer("a0", "/audit", map[string]any{})
		require.NotContains(t, strings.ToLower(all), direct.String()[24:])
		require.Equal(t, 3, strings.Count(all, `\"room\":\"***\"`), all)
		require.Contains(t, audit("delete"), `"next"`)
		require.Contains(t, audit(far.ID.String()), far.ID.String(), "a room in another region")
		require.Equal(t, audit("nothing"), audit(direct.String()[24:]))

		page, err := operator.Audit(w.ctx, admin.PageRequest{Query: direct.String()})
		require.NoError(t, err)
		require.Contains(t, page.Entries[0].Request, direct.String())
	})
}
