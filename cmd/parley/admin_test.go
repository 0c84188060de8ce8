package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/web"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/parleytest"
)

// Commands find their credential in the environment or in a file, including that of the node.
func TestCommandsSendTheirCredential(t *testing.T) {
	all, _ := parleytest.OperatorFiles(t)
	got := ""
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		got = r.Header.Get("Authorization")
		_, _ = io.WriteString(w, "[]")
	}))
	defer node.Close()
	for _, c := range []struct{ variable, value, want string }{
		{"PARLEY_CREDENTIAL_FILE", "", ""},
		{"PARLEY_CREDENTIAL_FILE", all, "Bearer " + parleytest.AdminSecret},
		{"PARLEY_CREDENTIAL", parleytest.ReaderSecret, "Bearer " + parleytest.ReaderSecret},
	} {
		t.Setenv(c.variable, c.value)
		asked := parley(t, "admin", "voters", "--admin", node.URL)
		require.Zero(t, asked.Code, asked.Errors)
		require.Equal(t, c.want, got)
	}
}

// A node of 1.3.0 knows only the first header, without which it would act on a user with another spelling.
func TestCommandsAskNoNodeToCorrectAName(t *testing.T) {
	var exact, check string
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		exact, check = r.Header.Get("Parley-Exact-User"), r.Header.Get("Parley-Check-User")
		_, _ = io.WriteString(w, `{"unknown":true}`)
	}))
	defer node.Close()

	parley(t, "admin", "deactivate", "--user", "Dana", "--admin", node.URL)
	require.Equal(t, []string{"true", "true"}, []string{exact, check})
	got := parley(t, "admin", "unban", "--room", "r", "--user", "Dana", "--exact", "--admin", node.URL)
	require.Equal(t, []string{"true", ""}, []string{exact, check})
	require.Contains(t, got.Errors, "user Dana has never signed in")
}

func TestKeepLinkIsSentOnlyIfItIsSet(t *testing.T) {
	var got []byte
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		got, _ = io.ReadAll(r.Body)
		_, _ = io.WriteString(w, "{}")
	}))
	defer node.Close()

	for want, args := range map[string][]string{
		`{"user":"bob"}`:                                    {"deactivate"},
		`{"user":"bob","keep_invitations":true}`:            {"deactivate", "--keep-link"},
		`{"room":"r","user":"bob"}`:                         {"ban", "--room", "r"},
		`{"room":"r","user":"bob","keep_invitations":true}`: {"ban", "--room", "r", "--keep-link"},
	} {
		asked := parley(t, append([]string{"admin", "--admin", node.URL}, append(args, "--user", "bob")...)...)
		require.Zero(t, asked.Code, asked.Errors)
		require.JSONEq(t, want, string(got))
	}
}

func TestDryRehomeListsWhoWouldStay(t *testing.T) {
	req := admin.RehomeRequest{From: "eu-west", To: "us-east", Dry: true}
	text := describeDryRehome(req, admin.MoveCandidates{People: []string{"ann"}, Refused: []string{"ben is in a room"}})
	require.Contains(t, text, "1 would stay because they are in pinned rooms:\n  ben is in a room\n")
}

// A command that is sent to the port of clients names the right one, also if that port has TLS.
func TestCommandNamesTheAdminPort(t *testing.T) {
	for _, start := range []func(http.Handler) *httptest.Server{httptest.NewServer, httptest.NewTLSServer} {
		clients := start(web.New(web.Config{}))
		command := parley(t, "status", "--admin", "http://"+clients.Listener.Addr().String())
		clients.Close()
		require.Equal(t, "parley: this is the edge.listen port: use the admin.listen port, 9080 by default\n", command.Errors)
	}
}

func TestAdminHelpGroupsEveryCommand(t *testing.T) {
	c := newAdmin()
	require.True(t, c.AllChildCommandsHaveGroup())
	require.Regexp(t, `\nModeration:\n  audit .*\n  ban `, c.UsageString())
}
