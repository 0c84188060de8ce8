package turn

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// withRevocation makes a relay take alice's tokens for revoked up to a time, once that isn't 0.
func withRevocation(upto *atomic.Int64) func(*Config) {
	return func(c *Config) {
		c.IsRevoked = func(_ context.Context, user string, issued int64) (bool, error) {
			return user == "alice" && issued <= upto.Load(), nil
		}
	}
}

// forgetVerdicts makes a relay's answers as old as if a long time had passed.
func forgetVerdicts(s *Service) {
	s.relay.holders.mu.Lock()
	defer s.relay.holders.mu.Unlock()
	for _, h := range s.relay.holders.byID {
		h.mu.Lock()
		h.answeredAt = time.Time{}
		h.mu.Unlock()
	}
}

func TestRevokedUserGetsNoAllocation(t *testing.T) {
	for _, network := range []string{"udp", "tcp"} {
		var upto atomic.Int64
		s := start(t, withRevocation(&upto))
		alice := connect(t, s, "alice", network)
		upto.Store(1)

		_, err := alice.Allocate()
		require.ErrorContains(t, err, "401", network)
		assert.Equal(t, 1, refused(s, revokedToken))

		_, username, password, _ := s.Credentials("alice", 2) // for a later token
		allocate(t, newClient(t, udpSocket(t), endpoint(s, "udp"), username, password))
	}
}

func TestRevocationEndsACallInProgress(t *testing.T) {
	var upto atomic.Int64
	s := start(t, withRevocation(&upto))
	alice, bob := pair(t, connect(t, s, "alice", "udp"), connect(t, s, "bob", "udp"))
	pass(t, alice, bob, "hello")

	upto.Store(1)
	forgetVerdicts(s)
	require.Eventually(t, func() bool {
		_, err := bob.WriteTo([]byte("are you there?"), alice.LocalAddr())
		return err == nil && refused(s, revokedToken) > 0
	}, time.Minute, 10*time.Millisecond)
}

func TestCallsContinueWhileRevocationsCannotBeChecked(t *testing.T) {
	s := start(t, func(c *Config) {
		c.IsRevoked = func(context.Context, string, int64) (bool, error) { return true, errors.New("unavailable") }
	})
	alice, bob := pair(t, connect(t, s, "alice", "udp"), connect(t, s, "bob", "tcp"))
	pass(t, alice, bob, "hello")
}

func TestTicketCannotBeLeftOut(t *testing.T) {
	s := start(t, nil)
	_, username, password, _ := s.Credentials("alice", 1)
	bare := username[:len(username)-len(ticketIn(username))-1]
	_, err := newClient(t, udpSocket(t), endpoint(s, "udp"), bare, password).Allocate()
	require.ErrorContains(t, err, "401")
}
