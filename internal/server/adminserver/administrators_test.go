package adminserver

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/docs"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/shard"
)

// failingShard is a shard whose writes can be made to fail.
type failingShard struct {
	shard.Client
	isDown atomic.Bool
}

func (s *failingShard) AppendSync(ctx context.Context, cmd *logpb.Command) (state.Result, error) {
	if s.isDown.Load() {
		return state.Result{}, shard.ErrUnavailable
	}
	return s.Client.AppendSync(ctx, cmd)
}

// newAuditedBackend returns a backend with only a commit log, in which ann is the administrator.
func newAuditedBackend(t *testing.T) (*Backend, *failingShard) {
	t.Helper()
	sh := &failingShard{Client: regiontest.Open(t, 1, nil)[0].Client}
	r := region.New("aa", []shard.Shard{{Client: sh}}, nil)
	b := &Backend{
		Host: hosting.Host{
			Caller:     r.Peers.Caller(),
			RegionName: "aa",
			Region:     r,
			Logger:     slog.New(slog.DiscardHandler),
		},
		Now: time.Now,
	}
	b.Start()
	require.NoError(t, b.Region.Logins.SetAdministrator(t.Context(), "ann", true))
	return b, sh
}

// send serves a command with a handler, and returns the status.
func send(t *testing.T, b *Backend, c caller, h handler) int {
	t.Helper()
	w := httptest.NewRecorder()
	r := withCaller(httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/x", http.NoBody), c)
	route{"/x", fullAccess, anyUser, h}.serve(b, w, r, []byte(`{"user":"bob"}`))
	return w.Code
}

// post serves a user's request on the client port.
func post(t *testing.T, b *Backend, user, path, body string) *httptest.ResponseRecorder {
	t.Helper()
	w := httptest.NewRecorder()
	r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/v1/admin"+path, http.NoBody)
	b.ServeAdministrator(w, r, user, path, []byte(body))
	return w
}

func auditEntries(t *testing.T, b *Backend) []admin.AuditEntry {
	t.Helper()
	page, err := b.audit(t.Context(), admin.PageRequest{})
	require.NoError(t, err)
	return page.Entries
}

func TestAuditEntryPrecedesItsCommandAndGetsItsOutcome(t *testing.T) {
	t.Parallel()
	b, _ := newAuditedBackend(t)
	for _, test := range []struct {
		caller
		response, outcome, failure string // no response means an error
	}{
		{caller{name: "ann", isAdministrator: true}, `{"secret":"s"}`, "ok", ""},
		{caller{name: "ann", isAdministrator: true}, "", "failed", "user: unknown"},
		{caller{name: "loopback"}, "", "failed", "user: unknown"},
		{caller{name: "loopback"}, `{"events":2,"error":"incomplete"}`, "failed", "incomplete"},
	} {
		send(t, b, test.caller, func(_ *Backend, w http.ResponseWriter, r *http.Request) {
			require.Equal(t, "unknown", auditEntries(t, b)[0].Outcome)
			if test.response == "" {
				fail(w, r, errors.New("user: unknown"))
				return
			}
			_, _ = io.WriteString(w, test.response)
		})
		e := auditEntries(t, b)[0]
		require.Equal(t, []string{test.name, "/x", `{"user":"bob"}`, test.outcome, test.failure},
			[]string{e.Who, e.Action, e.Request, e.Outcome, e.Error})
		require.Equal(t, test.isAdministrator, e.Role == "administrator")
	}
	require.Len(t, auditEntries(t, b), 4)
}

func TestOnlyOperatorsActWhileTheAuditLogIsDown(t *testing.T) {
	t.Parallel()
	b, sh := newAuditedBackend(t)
	runs := 0
	count := func(*Backend, http.ResponseWriter, *http.Request) { runs++ }
	sh.isDown.Store(true)
	require.Equal(t, http.StatusServiceUnavailable, send(t, b, caller{name: "ann", isAdministrator: true}, count))
	require.Zero(t, runs)
	require.Equal(t, http.StatusOK, send(t, b, caller{name: "loopback"}, count))
	require.Equal(t, 1, runs)

	ctx, cancel := context.WithCancel(t.Context())
	var writing sync.WaitGroup
	defer writing.Wait()
	defer cancel()
	writing.Go(func() { b.WritePendingAudits(ctx) })
	sh.isDown.Store(false)
	require.NoError(t, retry.Until(ctx, func() (bool, error) { return len(auditEntries(t, b)) == 1, nil }))
	require.Equal(t, "ok", auditEntries(t, b)[0].Outcome)
}

func TestAdministratorsGetOnlySharedCommands(t *testing.T) {
	t.Parallel()
	b, _ := newAuditedBackend(t)
	status := func(user, path, body string) int { return post(t, b, user, path, body).Code }
	for _, rt := range routes {
		require.Equal(t, http.StatusForbidden, status("bob", rt.path, "{}"), rt.path)
	}
	for _, path := range []string{"/wan", "/debug/pprof/", "/metrics"} {
		require.Equal(t, http.StatusNotFound, status("ann", path, "{}"), path)
	}
	for _, body := range []string{`{"limit":201}`, `{"limit":-1}`, `{"after":"?"}`, `{"page":2}`, `[`} {
		require.Equal(t, http.StatusBadRequest, status("ann", "/audit", body), body)
	}
	require.Equal(t, http.StatusOK, status("ann", "/audit", ""))
	require.Empty(t, auditEntries(t, b))
	for _, rt := range routes {
		if rt.limits == operatorsOnly {
			require.Equal(t, http.StatusForbidden, status("ann", rt.path, "{}"), rt.path)
		}
	}
	for _, path := range []string{"/deactivate", "/erase", "/demote", "/reset-link"} {
		require.Equal(t, http.StatusForbidden, status("ann", path, `{"user":"ann"}`), path)
	}
}

func TestAuditLogNamesTheUserHoweverTheRequestIsWritten(t *testing.T) {
	t.Parallel()
	b, _ := newAuditedBackend(t)
	b.SignIn = &mailbox{}
	padding := strings.Repeat(" ", maxAudited)
	for _, body := range []string{
		`{` + padding + `"user":"bob"}`, `{"user":"\u0062ob"}`, `{"user":"cy","user":"bob"}`, `{"user":"bob"} cy`,
	} {
		require.Contains(t, post(t, b, "ann", "/reset-link", body).Body.String(), "bob has no built-in account")
		require.JSONEq(t, `{"user":"bob"}`, auditEntries(t, b)[0].Request)
		require.Contains(t, auditEntries(t, b)[0].Request, "bob", "a search finds it")
	}
	for body, want := range map[string]int{
		`{"user":"cy","USER":"bob"}`:            http.StatusBadRequest,
		`{"user":"cy","u\u017fer":"bob"}`:       http.StatusBadRequest,
		`{"to":"` + padding + `","user":"bob"}`: http.StatusRequestEntityTooLarge,
	} {
		require.Equal(t, want, post(t, b, "ann", "/users/move", body).Code, body)
	}
	require.Len(t, auditEntries(t, b), 4)
}

func TestSecretsAndFilesAreNotLogged(t *testing.T) {
	respond := func(contentType string) handler {
		return func(_ *Backend, w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", contentType)
			_, _ = io.WriteString(w, `{"link":"secret"}`)
		}
	}
	for _, h := range []handler{confidential(respond("application/json")), respond("application/zip")} {
		var log bytes.Buffer
		r := withCaller(httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/x", http.NoBody), caller{})
		next := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { h(nil, w, r) })
		logCommand(slog.New(slog.NewTextHandler(&log, nil)), next, httptest.NewRecorder(), r, nil)
		require.Contains(t, log.String(), "status=200 result=done")
	}
}

func TestOpenAPIDescribesTheSharedRoutes(t *testing.T) {
	var doc struct{ Paths map[string]any }
	require.NoError(t, yaml.Unmarshal(docs.OpenAPI, &doc))
	var described []string
	for path := range doc.Paths {
		if path, ok := strings.CutPrefix(path, "/v1/admin"); ok {
			described = append(described, path)
		}
	}
	want := []string{admin.ReportPath}
	for _, rt := range routes {
		if rt.limits != operatorsOnly {
			want = append(want, rt.path)
		}
	}
	require.ElementsMatch(t, want, described)
}

func TestUserIsDescribedByTheLatestHome(t *testing.T) {
	seen, stored := time.Unix(100, 0), int64(5)
	former := knownUser{User: admin.User{Home: "bb", LastSeen: seen}, Moves: 2}
	home := knownUser{User: admin.User{Home: "bb", StorageBytes: &stored, Online: true}, Moves: 2}
	stale := knownUser{User: admin.User{Home: "aa"}}
	known := map[string]knownUser{"aa": former, "bb": home, "cc": stale}
	for _, order := range [][]string{{"aa", "bb", "cc"}, {"cc", "bb", "aa"}, {"bb", "cc", "aa"}} {
		var u knownUser
		for _, name := range order {
			u = mergeUser(u, known[name], name)
		}
		require.Equal(t, admin.User{Home: "bb", LastSeen: seen, StorageBytes: &stored, Online: true}, u.User, order)
	}
}

// mailbox is a SignIn that records where reset links go.
type mailbox struct {
	SignIn
	logins *accounts.Logins
	to     []string
}

func (*mailbox) HasAccounts() bool { return true }
func (*mailbox) SendsMail() bool   { return true }

func (m *mailbox) MailResetLink(_ context.Context, l *accounts.Login) error {
	m.to = append(m.to, l.Email)
	return nil
}

func (m *mailbox) ResetLink(ctx context.Context, user string) (string, time.Time, error) {
	link, err := m.logins.CreateLink(ctx, user, accounts.ResetByAdministrator, "")
	return link.Secret, link.Expires, err
}

func TestAnAdministratorsResetLinkIsAuditedAndNeverOpensAnotherAdministratorsAccount(t *testing.T) {
	t.Parallel()
	b, _ := newAuditedBackend(t)
	var log bytes.Buffer
	ctx, logins := t.Context(), b.Region.Logins
	b.SignIn, b.Logger = &mailbox{logins: logins}, slog.New(slog.NewTextHandler(&log, nil))
	_, err := logins.Register(ctx, accounts.Registration{Name: "bob", PasswordHash: "hash"})
	require.NoError(t, err)
	require.Equal(t, http.StatusNotFound, post(t, b, "ann", "/reset-link", `{"user":"cy"}`).Code)

	var link admin.Link
	require.NoError(t, json.Unmarshal(post(t, b, "ann", "/reset-link", `{"user":"bob"}`).Body.Bytes(), &link))
	_, err = logins.CheckLink(ctx, link.URL)
	require.NoError(t, err)
	e := auditEntries(t, b)[0]
	require.Equal(t, []string{"ann", "/reset-link", `{"user":"bob"}`, "ok"},
		[]string{e.Who, e.Action, e.Request, e.Outcome})
	require.Contains(t, log.String(), "status=200")
	require.NotContains(t, log.String(), link.URL)

	require.NoError(t, logins.SetAdministrator(ctx, "bob", true))
	_, err = logins.CheckLink(ctx, link.URL)
	require.ErrorIs(t, err, accounts.ErrLinkInvalid)
	require.Equal(t, http.StatusForbidden, post(t, b, "ann", "/reset-link", `{"user":"bob"}`).Code)
	_, err = b.resetLink(ctx, admin.UserRequest{User: "bob"})
	require.NoError(t, err, "an operator")
}

func TestResetLinkGoesOnlyToAConfirmedAddress(t *testing.T) {
	t.Parallel()
	b, _ := newAuditedBackend(t)
	ctx, logins, sent := t.Context(), b.Region.Logins, &mailbox{}
	b.SignIn = sent
	_, err := logins.Register(ctx, accounts.Registration{Name: "bob", PasswordHash: "hash"})
	require.NoError(t, err)
	link, err := logins.CreateLink(ctx, "bob", accounts.ConfirmEmail, "bob@example.net")
	require.NoError(t, err)
	_, err = b.sendReset(ctx, admin.UserRequest{User: "bob"})
	require.ErrorContains(t, err, "no confirmed email address")

	_, err = logins.ConfirmEmail(ctx, link.Secret)
	require.NoError(t, err)
	_, err = b.sendReset(ctx, admin.UserRequest{User: "bob"})
	require.NoError(t, err)
	require.Equal(t, []string{"bob@example.net"}, sent.to)
}

func TestMembersOfAPinnedRoomStayInItsZone(t *testing.T) {
	t.Parallel()
	b, _ := newAuditedBackend(t)
	b.Region.Zones.Set(map[string][]string{"eu": {"aa"}})
	room := event.PinnedRoom("ann", "", "eu")
	_, err := b.Region.ShardOf(room).Execute(t.Context(), &logpb.Command{CreatePinnedRoom: &logpb.ConversationChange{
		Conv:    room[:],
		By:      "ann",
		Kind:    event.ConvRoom,
		Members: []*logpb.Member{{User: "ann", Home: "aa", Role: event.RoleOwner}},
		Zone:    &logpb.Zone{Name: "eu", Regions: []string{"aa"}},
	}})
	require.NoError(t, err)
	calls, conn := regiontest.ServeCalls(t)
	calls.Serve(b)
	for asking, want := range map[string]string{
		"aa": `{"members":[{"user":"ann","home":"aa","role":"owner"}]}`,
		"bb": "null",
	} {
		q := &querypb.CallRequest{Region: asking, Name: "members", Json: []byte(`{"room":"` + room.String() + `"}`)}
		reply := &querypb.CallReply{}
		require.NoError(t, conn.Invoke(t.Context(), "/parley.admin.v1.Admin/Call", q, reply))
		require.JSONEq(t, want, string(reply.GetJson()), asking)
	}
}
