package report

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/transport"
)

func TestRenewalIsOverdueByTheLifetimeOfACertificate(t *testing.T) {
	const day = 24 * time.Hour
	now := time.Now()
	for name, c := range map[string]struct {
		lifetime, left time.Duration
		isOverdue      bool
	}{
		"a week, when the AWS module renews it": {7 * day, 4 * day, false},
		"a week, two days later":                {7 * day, 2 * day, true},
		"90 days, when certbot renews it":       {90 * day, 29 * day, false},
		"a year, 31 days before":                {365 * day, 31 * day, false},
		"a year, 29 days before":                {365 * day, 29 * day, true},
		"expired":                               {day, -time.Hour, true},
	} {
		end := now.Add(c.left)
		encoded := encodeCertificates(map[string]transport.Validity{PeerAuthority: {Start: end.Add(-c.lifetime), End: end}})
		got := decodeCertificates(encoded)[0]
		require.Equal(t, "peer.tls.ca_file", got.Setting)
		require.Equal(t, c.isOverdue, got.IsRenewalOverdue(now), name)

		encoded[0].Starts = 0
		require.Equal(t, c.left < 30*day, decodeCertificates(encoded)[0].IsRenewalOverdue(now), "%s, from an earlier version", name)
	}
}
