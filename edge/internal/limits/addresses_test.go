package limits

import (
	"net/http"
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
