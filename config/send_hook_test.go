package config

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func loadSendHook(t *testing.T, settings string) (*Config, error) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "parley.yaml")
	text := "region: eu-west\nnode: n1\ndata_dir: data\nauth: { keys: [{ secret_file: secret }] }\n"
	require.NoError(t, os.WriteFile(file, []byte(text+"send_hook: { "+settings+" }\n"), 0o600))
	return Load(file, nil)
}

func TestSendHookIsLoaded(t *testing.T) {
	c, err := loadSendHook(t,
		"url: https://example.net/hook, secret_file: /hook.key, timeout: 1s, on_failure: accept, zone: eu-west")
	require.NoError(t, err)
	want := SendHook{
		URL:        "https://example.net/hook",
		SecretFile: "/hook.key",
		Timeout:    time.Second,
		OnFailure:  HookAccept,
		Zone:       "eu-west",
	}
	require.Equal(t, want, c.SendHook)
	require.Equal(t, []string{"eu-west"}, c.SendHookPlace().Regions)
}

func TestInvalidSendHookNamesItsSetting(t *testing.T) {
	for settings, want := range map[string]string{
		"url: https://example.net":                "send_hook.secret_file: missing",
		"secret_file: k":                          "send_hook.url: missing",
		"url: http://example.net, secret_file: k": "send_hook.url: remote host without TLS",
		"timeout: 1m":                             "send_hook.timeout: 1m0s: want 10ms to 10s",
		"on_failure: reject":                      `send_hook.on_failure: "reject": want one of unavailable, accept`,
		"zone: mars":                              `send_hook.zone: "mars": want the zone or region`,
	} {
		_, err := loadSendHook(t, settings)
		require.ErrorContains(t, err, want)
	}
}
