package chate2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client/e2e"
	"github.com/parley-chat/parley/region/event"
)

func TestKeysAreKeptPerServerAndUser(t *testing.T) {
	t.Setenv("HOME", t.TempDir())
	t.Setenv("XDG_CONFIG_HOME", "")
	dir := DefaultDir("https://chat.example.net")
	require.Equal(t, dir, DefaultDir("https://Chat.example.net/"))
	require.NotEqual(t, dir, DefaultDir("http://chat.example.net"))
	require.NotEqual(t, strings.ToLower(userDir(dir, "ada")), strings.ToLower(userDir(dir, "Ada")))
	for _, user := range []string{"ada", "..", "../ben"} {
		require.Equal(t, dir, filepath.Dir(userDir(dir, user)))
		require.NoError(t, os.MkdirAll(userDir(dir, user), 0o700))
	}

	for _, want := range []bool{true, false} {
		hadKeys, err := Forget(dir, "..")
		require.NoError(t, err)
		require.Equal(t, want, hadKeys)
	}
	require.DirExists(t, userDir(dir, "ada"))
}

func TestBadCommandsSayWhatToEnter(t *testing.T) {
	s := New(nil, Config{Prefix: "/encryption"})
	for command, want := range map[string]string{
		"ABCD-EFGH": "Follow /encryption with one of these: status, setup,",
		"approve":   "Use /encryption approve CODE.",
		"admit bob": "only works in an encrypted conversation",
		"setup":     "Set HOME",
	} {
		_, err := s.Run(t.Context(), event.Direct("ada", "bob"), strings.Fields(command)...)
		require.ErrorContains(t, err, want)
		require.NotContains(t, err.Error(), "ABCD")
	}
}

func TestWarningNamesTheMostUrgentMember(t *testing.T) {
	s := New(nil, Config{Prefix: "/encryption"})
	var members []e2e.Member
	for _, next := range []struct {
		member e2e.Member
		want   string
	}{
		{e2e.Member{User: "ben", State: e2e.MemberAdmitted}, "^$"},
		{e2e.Member{User: "cyd", State: e2e.MemberNoKeys}, "^cyd can't receive"},
		{e2e.Member{User: "dan", State: e2e.MemberPending}, `^dan can't read .* /encryption admit\.$`},
		{e2e.Member{User: "ada", State: e2e.MemberPending}, "^You haven't been admitted"},
		{e2e.Member{User: "eve", State: e2e.MemberKeyChanged}, "/encryption verify eve"},
	} {
		members = append(members, next.member)
		require.Regexp(t, next.want, s.memberWarning("ada", members))
	}
}

func TestDeviceNameCannotControlTheTerminal(t *testing.T) {
	device := e2e.DeviceInfo{Name: "a\x1b[2J\n\" · approved"}
	require.Equal(t, "\"a\ufffd[2J\ufffd\\\" · approved\"", deviceName(device))
}

func TestUserIsToldToAskOnlyIfSomeoneCanAdmitThem(t *testing.T) {
	s := New(nil, Config{Prefix: "/encryption"})
	pending := func(user, by string) e2e.Member { return e2e.Member{User: user, State: e2e.MemberPending, AddedBy: by} }
	for want, members := range map[string][]e2e.Member{
		"Create a new room": {pending("ada", ""), pending("ben", ""), {User: "cyd", State: e2e.MemberNoKeys}},
		"Ask a member":      {pending("ada", ""), pending("ben", "ada")},
		"^ben can't read":   {pending("ada", "ben"), pending("ben", "")},
	} {
		require.Regexp(t, want, s.memberWarning("ada", members))
	}
}

func TestSignedOutDevicesShareALine(t *testing.T) {
	devices := []e2e.DeviceInfo{
		{ID: "a", Name: "laptop", State: e2e.Ready, SignedOut: true},
		{ID: "b", Name: "laptop", State: e2e.Revoked, SignedOut: true}, // with its approver
		{ID: "c", Name: "laptop", State: e2e.Revoked},
		{ID: "d", Name: "laptop", State: e2e.Ready},
	}
	want := handle(devices[0]) + " " + handle(devices[1]) + ` · "laptop" · signed out`
	require.Equal(t, []string{want}, signedOutLines(devices))
}

func TestRevokeIsConfirmedOnlyForTheDevicesThatWereShown(t *testing.T) {
	stolen, thief := e2e.DeviceInfo{ID: "b", Name: "stolen"}, e2e.DeviceInfo{ID: "d", Name: "thief"}
	before, after := revokeQuestion(stolen, nil), revokeQuestion(stolen, []e2e.DeviceInfo{thief})
	require.Len(t, before.Lines, 1)
	require.Contains(t, after.Lines, handle(thief)+` · "thief"`)
	require.NotEqual(t, before.Confirm, after.Confirm)
}

func TestRemovalNamesWhoElseGoes(t *testing.T) {
	plan := &e2e.Removal{Goes: []e2e.Member{{User: "bob", AddedBy: "dave"}, {User: "erin"}}}
	lines := sideEffects([]*e2e.Removal{plan}, []string{"dave", "erin"})
	require.Len(t, lines, 2)
	require.Contains(t, lines[0], "also lose access")
	require.Equal(t, "bob · added by dave", lines[1])
	require.Nil(t, sideEffects([]*e2e.Removal{{}}, []string{"dave"}))
}

func TestDoubtOffersBothChoices(t *testing.T) {
	s := &Session{cfg: Config{Prefix: "/encryption"}}
	err := s.explain(&e2e.Error{Code: e2e.CodeInDoubt, Users: []string{"bob", "dave"}})
	require.Regexp(t, "/encryption admit.*/encryption skip bob dave", err.Error())
}
