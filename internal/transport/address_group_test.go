package transport

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestIPv6AddressesCountByNetwork(t *testing.T) {
	t.Parallel()
	for address, want := range map[string]string{
		"192.0.2.7": "192.0.2.7/32", "::ffff:192.0.2.7": "192.0.2.7/32", "2001:db8:1:2:3::4": "2001:db8:1:2::/64", "fe80::1%eth0": "fe80::/64",
	} {
		require.Equal(t, want, AddressGroup(netip.MustParseAddr(address)).String())
	}
}
