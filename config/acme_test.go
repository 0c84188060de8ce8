package config

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestACMENeedsADNSNameAndNoOtherCertificate(t *testing.T) {
	const named = `edge: { advertise: "https://chat.example.net", tls: `
	c, _, err := load(t, minimal+named+`{ acme: { enabled: true } } }`)
	require.NoError(t, err)
	require.Equal(t, ":8080", c.Edge.Listen)
	for settings, want := range map[string]string{
		named + `{ acme: { enabled: true }, cert_file: a, key_file: b } }`:             "want only one of the two",
		named + `{ acme: { directory: "http://ca.example.net" } } }`:                   "want an https URL",
		named + `{ acme: { email: ops } } }`:                                           "want an email address",
		`edge: { advertise: "https://203.0.113.7", tls: { acme: { enabled: true } } }`: "with a DNS name",
	} {
		_, _, err := load(t, minimal+settings)
		require.ErrorContains(t, err, want)
	}
}
