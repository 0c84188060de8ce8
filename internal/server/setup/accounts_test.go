package setup

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
)

func TestAccountsFitTheURLsOfTheRegions(t *testing.T) {
	const off = "(off)"
	for lines, want := range map[string][]string{
		"": {"localhost"},
		"--url=https://chat.example.net us-east=10.1.0.1":         {"chat.example.net"},
		"--url=https://us-east.chat.example.net us-east=10.1.0.1": {"chat.example.net"},
		"--url=https://us-east.co.uk us-east=10.1.0.1":            {"us-east.co.uk"},
		"--url=https://10.1.0.1 us-east=10.1.0.1":                 {""},
		"--url=https://parley us-east=10.1.0.1":                   {""},
		"--url=http://chat.example.net us-east=10.1.0.1":          {off},

		"--url=a=https://one.chat.example.net --url=b=https://two.example.net a=10.1.0.1 b=10.2.0.1": {
			"example.net", "example.net",
		},
		"--url=https://a.example.net a=10.1.0.1; --url=https://b.example.net b=10.2.0.1": {
			"example.net", "example.net",
		},
		"--url=https://a.example.net a=10.1.0.1; --url=https://b.example.org b=10.2.0.1; b=10.2.0.2": {
			"example.net", "example.org", "example.org",
		},
		"--url=https://a.example.net a=10.1.0.1; --url=http://b.example.net b=10.2.0.1": {"example.net", off},
	} {
		dir := t.TempDir()
		var got []string
		for line := range strings.SplitSeq(lines, ";") {
			for _, n := range run(t, dir, line).Nodes {
				require.Empty(t, n.NotCopied, lines)
				if got = append(got, n.Auth.Accounts.PasskeyDomain); !n.Auth.Accounts.Enabled {
					got[len(got)-1] = off
				}
			}
		}
		require.Equal(t, want, got, lines)
	}
}

func TestAllNodesAreRegistrationOnlyOrNone(t *testing.T) {
	with, without := t.TempDir(), t.TempDir()
	for _, line := range []string{"--registration-only a=127.0.0.1 b=127.0.0.2", "c=127.0.0.3"} {
		for _, n := range run(t, with, line).Nodes {
			require.True(t, n.Auth.Accounts.RegistrationOnly, n.Node)
		}
	}
	require.False(t, run(t, without, "a=127.0.0.1").Nodes[0].Auth.Accounts.RegistrationOnly)
	_ = fail(t, without, "--registration-only b=127.0.0.2", "a-1 was created without it")
	_ = fail(t, t.TempDir(), "--registration-only --url=http://chat.example.net a=10.1.0.1", "want an https URL")
}

func TestAppHasAKeyForEachRoleAndNoOtherWayIn(t *testing.T) {
	dir, secrets := t.TempDir(), make(map[string]auth.Role)
	for _, line := range []string{"--app a=127.0.0.1,127.0.0.2", "b=127.0.0.3"} {
		for _, n := range run(t, dir, line).Nodes {
			require.False(t, n.Auth.Accounts.Enabled, n.Node)
			require.Equal(t, "none", n.Users.Directory, n.Node)
			require.False(t, n.Homes.FollowUsers, n.Node)
			require.Len(t, n.Auth.Keys, 2, n.Node)
			for _, role := range []auth.Role{auth.RoleService, auth.RoleParticipant} {
				secret, err := auth.ReadSecret(n.SecretFileOf(role))
				require.NoError(t, err)
				secrets[string(secret)] = role
			}
		}
	}
	require.Len(t, secrets, 2, "each role has its own secret, the same on all nodes")

	team := t.TempDir()
	run(t, team, "a=127.0.0.1")
	_ = fail(t, team, "--app b=127.0.0.2", "a-1 was created without it")
	_ = fail(t, t.TempDir(), "--app --registration-only", "want it without --registration-only")
}
