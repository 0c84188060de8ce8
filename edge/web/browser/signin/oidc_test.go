package signin

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/web/browser"
	"github.com/parley-chat/parley/internal/test/issuertest"
	"github.com/parley-chat/parley/internal/test/parleytest"
)

// TestOpenIDProvider runs oidc.test.mjs: a person signs in at an OpenID provider, and uses two regions.
func TestOpenIDProvider(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	program, err := parleytest.Build(dir)
	require.NoError(t, err)
	addrs := parleytest.FreeAddresses(t, 4)
	regions := []string{"us", "eu"}
	urls, redirects := make([]string, 2), make([]string, 2)
	for i, region := range regions {
		urls[i] = strings.Replace("http://"+addrs[i], "127.0.0.1", region+".chat.localhost", 1) // two hosts of one site, as regions have
		redirects[i] = urls[i] + "/v1/signin/callback"
	}
	provider := issuertest.Start(t, []string{"alice", "alice:bot"}, redirects...)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "secret"), []byte(strings.Repeat("s", 32)), 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "client"), []byte(issuertest.ClientSecret), 0o600))
	for i, region := range regions {
		other := 1 - i
		text, err := json.Marshal(map[string]any{ // which is YAML too
			"region": region, "node": region + "-1", "data_dir": region,
			"edge": map[string]any{"listen": addrs[i], "advertise": urls[i]}, "admin": map[string]any{"listen": "127.0.0.1:0"},
			"peer": map[string]any{"listen": addrs[2+i]}, "links": map[string]any{regions[other]: []string{addrs[2+other]}},
			"auth": map[string]any{
				"keys": []any{map[string]any{"secret_file": "secret"}},
				"oidc": map[string]any{"issuer": provider.URL, "client_id": issuertest.ClientID, "secret_file": "client"},
			},
		})
		require.NoError(t, err)
		file := filepath.Join(dir, region+".yaml")
		require.NoError(t, os.WriteFile(file, text, 0o600))
		parleytest.Start(t, "", program, "serve", "--config", file)
	}
	browser.Run(t, "oidc.test.mjs", "PARLEY_URLS="+strings.Join(urls, " "), "PARLEY_PASSWORD="+issuertest.Password)
}
