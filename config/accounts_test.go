package config

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAccountSettingsAreChecked(t *testing.T) {
	t.Parallel()
	const prefix = "PARLEY_AUTH_ACCOUNTS_"
	for _, c := range []struct{ url, variable, want string }{
		{"https://eu.chat.example.net", "PASSKEY_DOMAIN=chat.example.net", ""},
		{"http://localhost:8080", "PASSKEY_DOMAIN=localhost", ""},
		{"http://chat.example.net", "SIGN_UP=false", `edge.advertise: "http://chat.example.net": want an https URL`},
		{"https://mychat.example.net", "PASSKEY_DOMAIN=chat.example.net", "want mychat.example.net, the host in"},
		{"https://example.net", "PASSKEY_DOMAIN=https://example.net", "want a domain in lower case"},
		{"https://192.0.2.1", "PASSKEY_DOMAIN=192.0.2.1", "want a domain in lower case"},
		{"https://example.net", "INVITERS=owners", "auth.accounts.inviters"},
		{"https://example.net", "SESSION_LIFE=1s", "auth.accounts.session_life"},
		{"https://example.net", "ATTEMPTS_PER_ADDRESS=-1", "auth.accounts.attempts_per_address"},
	} {
		_, _, err := load(t, minimal, prefix+"ENABLED=true", prefix+c.variable, "PARLEY_EDGE_ADVERTISE="+c.url)
		if c.want == "" {
			require.NoError(t, err, "%+v", c)
		} else {
			require.ErrorContains(t, err, c.want, "%+v", c)
		}
	}
}

func TestAccountsDefaultToADirectoryOfAllUsers(t *testing.T) {
	t.Parallel()
	const accounts = "PARLEY_AUTH_ACCOUNTS_ENABLED=true"
	for _, c := range []struct {
		file      string
		variables []string
		want      string
	}{
		{minimal, nil, "contacts"},
		{minimal, []string{accounts}, "all"},
		{minimal, []string{accounts, "PARLEY_USERS_DIRECTORY=contacts"}, "contacts"},
		{minimal + "\nusers: {directory: none}\n", []string{accounts}, "none"},
	} {
		loaded, _, err := load(t, c.file, c.variables...)
		require.NoError(t, err)
		require.Equal(t, c.want, loaded.Users.Directory, "%+v", c)
	}
}
