package limits

import (
	"net/http"
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

func TestStreamsCountLikeConnections(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var addresses Addresses
		admit := func() (func(), error) {
			return addresses.Admit(&http.Request{RemoteAddr: "192.0.2.7:4000", ProtoMajor: 2}, 1)
		}
		release, err := admit()
		require.NoError(t, err)
		_, err = admit()
		require.ErrorContains(t, err, "more than 1 connections")

		time.AfterFunc(time.Second, release)
		release, err = admit()
		require.NoError(t, err, "a stream waits for a place")
		release()
		require.Empty(t, addresses.all)
	})
}

func TestIPv6AddressesCountByNetwork(t *testing.T) {
	t.Parallel()
	for address, want := range map[string]string{
		"192.0.2.7": "192.0.2.7/32", "::ffff:192.0.2.7": "192.0.2.7/32", "2001:db8:1:2:3::4": "2001:db8:1:2::/64", "fe80::1%eth0": "fe80::/64",
	} {
		require.Equal(t, want, AddressGroup(netip.MustParseAddr(address)).String())
	}
}
