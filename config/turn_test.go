package config

import (
	"net/netip"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTURNSettings(t *testing.T) {
	c, dir, err := load(t, minimal+`turn: { listen: ":3478", address: 10.0.1.5, nat: [10.0.1.5=203.0.113.7],
  allow: [10.8.0.0/16, "fd00::1"], secret_file: turn.secret, urls: ["turn:[2001:db8::1]:3478?transport=tcp"] }`)
	require.NoError(t, err)
	assert.Equal(t, netip.MustParseAddr("203.0.113.7"), c.TURN.PublicAddress())
	assert.Equal(t, []netip.Prefix{netip.MustParsePrefix("10.8.0.0/16"), netip.MustParsePrefix("fd00::1/128")},
		c.TURN.AllowedNetworks())
	assert.Equal(t, filepath.Join(dir, "turn.secret"), c.TURN.SecretFile)
}

func TestTURNMistakesNameTheirSetting(t *testing.T) {
	for settings, want := range map[string]string{
		`listen: "3478"`:  `turn.listen: "3478": want host:port`,
		`listen: ":3478"`: `turn.address: "": want the IP address`,
		`listen: ":3478", address: chat.example.net`:  `turn.address: "chat.example.net": want the IP address`,
		`listen: "127.0.0.1:61000"`:                   "want a port outside turn.min_port to turn.max_port",
		`listen: "127.0.0.1:3478", tls_listen: ":53"`: "turn.tls_listen: there is no certificate",
		`tls_listen: ":5349"`:                         "turn.listen: missing",
		`urls: [relay.example.net], secret_file: s`:   `turn.urls[0]: "relay.example.net": want a URL such as turn:`,
		`urls: ["turn:relay.example.net"]`:            "turn.secret_file: missing",
		`only: true`:                                  "turn.listen: missing",
		`only: true, listen: "127.0.0.1:3478"`:        "turn.secret_file: missing",
		`always: true`:                                "turn.always: there is no relay",
		`allow: [10.8.0.0/33]`:                        `turn.allow[0]: "10.8.0.0/33": want an address or a network`,
		`nat: [10.0.1.5]`:                             `turn.nat[0]: "10.0.1.5": want PRIVATE=PUBLIC`,
		`min_port: 62000`:                             "turn.max_port: 61999: want 62000 to 65535",
	} {
		_, _, err := load(t, minimal+"turn: { "+settings+" }")
		assert.ErrorContains(t, err, want, settings)
	}
}
