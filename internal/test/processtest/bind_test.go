package processtest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/internal/test/issuertest"
	"github.com/parley-chat/parley/internal/tools/localnode"
)

func TestOperatorRepairsBindings(t *testing.T) {
	t.Parallel()
	provider := issuertest.Start(t, nil)
	const form = `
region: us-east
node: one
data_dir: data
edge: { listen: "127.0.0.1:0" }
admin: { listen: "%s" }
peer: { listen: "127.0.0.1:0" }
log: { shards: 2 }
auth: { keys: [ { secret_file: %s } ], oidc: { issuer: "%s", client_id: %s } }
`
	secret := secretFile(t)
	address, err := localnode.FreeAddresses(t.Context(), 1)
	require.NoError(t, err)
	n := startSoloNode(t, fmt.Sprintf(form, address[0], secret, provider.URL, issuertest.ClientID))
	signIn := func(subject, name string) (user string) { // "" if the person is refused
		token := provider.Token(t, map[string]any{"sub": subject, "preferred_username": name})
		c, err := client.New(client.Config{URLs: []string{n.url}, Token: client.StaticToken(token)})
		require.NoError(t, err)
		defer c.Close()
		welcome, err := c.Connected(t.Context())
		if err != nil {
			require.ErrorContains(t, err, "the username is taken")
			return ""
		}
		return welcome.User
	}
	admin := func(args string) string {
		done := parley(t, append([]string{"admin", "--admin", "http://" + address[0]}, strings.Fields(args)...)...)
		return done.Out + done.Errors
	}
	require.Equal(t, "ann", signIn("1", "ann"))
	require.Empty(t, signIn("2", "ann"))
	require.Equal(t, `bound: ann2 to "2" at `+provider.URL+" (a new account)\n", admin("bind --user ann2 --subject 2"))
	require.Equal(t, "ann2", signIn("2", "ann"))

	require.Contains(t, admin("bind --user ann3 --subject 2"), "bound: ann3")
	require.Equal(t, "ann3", signIn("2", "ann"))
	require.Empty(t, signIn("3", "ann2"), "the person's previous account stays closed")
	require.Equal(t, "accounts unbound: 1\n", admin("unbind --user ann2"))
	require.Empty(t, signIn("3", "ann2"), "a name proves nothing")
	require.Contains(t, admin("match-names --days 1"), "matching names at "+provider.URL)
	require.Equal(t, "ann2", signIn("3", "ann2"))
	require.Contains(t, admin("bind --user ann2 --subject 4"), "was bound to someone else: tokens revoked")

	former := provider.URL
	provider = issuertest.Start(t, nil)
	n.change(fmt.Sprintf(form, address[0], secret, provider.URL, issuertest.ClientID), "configuration reloaded")
	require.Empty(t, signIn("1", "ann"), "the same sub at another issuer is another person")
	require.Equal(t, "accounts unbound: 3\n", admin("unbind --issuer "+former))
	require.Empty(t, signIn("9", "ann"), "the permission was for the former issuer")
	require.Contains(t, admin("match-names --days 1"), "matching names at "+provider.URL)
	require.Equal(t, "ann", signIn("9", "ann"))
	require.Empty(t, signIn("1", "ann"))
	require.Equal(t, "stopped matching names at "+provider.URL+"\n", admin("match-names --days 0"))
	require.Empty(t, signIn("8", "ann3"))

	for args, want := range map[string]string{
		"bind --user ann:bot --subject 1": "is a bot",
		"bind --user jörg --subject 1":    "user: invalid user",
		"bind --user ann --subject=":      "subject",
		"match-names --days 91":           "want 0 to 90",
		"unbind --user nobody":            "nobody is not bound",
		"unbind --issuer " + former:       "no account is bound",
	} {
		require.Contains(t, admin(args), want)
	}
}
