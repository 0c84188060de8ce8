package routing

import (
	"context"
	"errors"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// fakeAddresses is a network in which some addresses answer, others refuse, and all others are silent.
type fakeAddresses map[string]error

func (fakeAddresses) Listen(context.Context, string) (net.Listener, error) {
	return nil, errors.ErrUnsupported
}

func (a fakeAddresses) Dial(ctx context.Context, address string) (net.Conn, error) {
	err, answers := a[address]
	if !answers {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	if err != nil {
		return nil, err
	}
	conn, _ := net.Pipe()
	return named{conn, address}, nil
}

type named struct {
	net.Conn
	address string
}

// Each connection begins with the next address. One that is silent holds up nobody for long, one that refuses not at
// all.
func TestAddressesAreTriedInRotation(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		network := fakeAddresses{"a": nil, "b": errors.New("refused"), "d": nil}
		turns := &addressRotation{network: network, addresses: []string{"a", "b", "silent", "d"}}
		for _, want := range []struct {
			address string
			after   time.Duration
		}{{"a", 0}, {"d", dialFallbackDelay}, {"a", 0}} {
			start := time.Now()
			conn, err := turns.Dial(t.Context(), "")
			require.NoError(t, err)
			require.Equal(t, want.address, conn.(named).address)
			require.Equal(t, want.after, time.Since(start))
		}
		turns.setAddresses([]string{"b"})
		_, err := turns.conn.Read(make([]byte, 1))
		require.Error(t, err, "a connection to an address that is gone ends")
		_, err = turns.Dial(t.Context(), "")
		require.ErrorContains(t, err, "refused")
	})
}
