package config

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEverySettingHasOneScope(t *testing.T) {
	all := settingsOf(reflect.ValueOf(Defaults()).Elem(), "")
	for _, s := range all {
		_, isDeclared := findScope(s.key)
		require.True(t, isDeclared, "declare in shared.go who must agree on %s", s.key)
	}

	var seen []string
	for _, keys := range scopes {
		for _, key := range keys {
			isCovered := func(s setting) bool { return strings.HasPrefix(s.key+".", key+".") }
			require.True(t, slices.ContainsFunc(all, isCovered), "%s is no setting", key)
			require.NotContains(t, seen, key)
			seen = append(seen, key)
		}
	}
}

func TestSharedSettingsShowNoPathOrPassword(t *testing.T) {
	const secret = "https://ann:canary@example.net"
	c := Defaults()
	c.Auth.Keys = []Key{{ID: "k1"}}
	c.Export = []ExportTarget{{Name: "archive", URL: secret}}
	urls := []*string{
		&c.Store.URL, &c.SendHook.URL, &c.Notifications.SMTP.URL, &c.Notifications.Webhook.URL,
		&c.Files.Endpoint, &c.Backup.Endpoint, &c.Auth.SignInURL,
	}
	for _, value := range slices.Concat(c.files(), c.directories(), urls) {
		*value = secret
	}

	shared := c.Shared()
	require.NotContains(t, fmt.Sprint(shared), "canary")
	require.Equal(t, IsSet, shared["store.url"])
	require.Equal(t, NotSet, shared["standby"])
	require.Equal(t, "[k1 for users]", shared["auth.keys"])
	require.Equal(t, "[archive]", shared["export"])
}

func TestSharedSettingsIgnoreOrderAndAddresses(t *testing.T) {
	a, b := Defaults(), Defaults()
	a.Node, b.Node = "one", "two"
	a.Links, b.Links = map[string][]string{"bb": {"x:1"}}, map[string][]string{"bb": {"y:1"}}
	a.Zones, b.Zones = map[string][]string{"eu": {"aa", "bb"}}, map[string][]string{"eu": {"bb", "aa"}}
	a.Files.Types = []string{}

	require.Equal(t, a.Shared(), b.Shared())
	require.Equal(t, "[eu: [aa, bb]]", a.Shared()["zones"])
}
