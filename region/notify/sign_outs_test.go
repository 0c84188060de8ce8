package notify

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

func (h *relay) signOutBob() {
	h.t.Helper()
	require.NoError(h.t, h.Accounts.Revoke(h.t.Context(), &logpb.Revocation{User: "bob", Upto: 1}))
}

func (h *relay) expectSignOut() hookRequest {
	h.t.Helper()
	x := h.expect("withdrawn")
	want := map[string]any{"user": "bob", "conv": event.Conv{}.String(), "read": true, "signed_out": true}
	require.Equal(h.t, want, x.body)
	return x
}

func TestWebhookLearnsOfEachSignOutOfAllDevices(t *testing.T) {
	t.Parallel()
	h, ctx := newRelay(newTestRegion(t)), t.Context()
	h.startFirst()
	bob, err := h.Logins.Register(ctx, accounts.Registration{Name: "bob", PasswordHash: "old"})
	require.NoError(t, err)
	device, err := h.Logins.AddDevice(ctx, bob, accounts.SignIn{Expires: time.Now().Add(time.Hour)})
	require.NoError(t, err)
	require.NoError(t, h.Logins.SignOut(ctx, "bob", device.ID))
	h.expectNothing()

	require.NoError(t, h.Logins.SetPassword(ctx, bob, "new"))
	h.expectSignOut()
	h.signOutBob()
	h.expectSignOut()
	require.NoError(t, h.Accounts.Deactivate(ctx, "bob", time.Now()))
	h.expectSignOut()
	h.expectNothing()
}

func TestSignOutIsRepeatedUntilTheWebhookAcceptsIt(t *testing.T) {
	t.Parallel()
	h := newRelay(newTestRegion(t))
	h.startFirst()
	h.failures.Store(2)
	h.signOutBob()
	first := h.expectSignOut()

	h.start() // the next leader
	require.Equal(t, first, h.next())

	require.Eventually(t, func() bool {
		h.ahead.Add(int64(minRetry))
		return len(h.requests) > 0
	}, time.Minute, 20*time.Millisecond)
	require.Equal(t, first, h.next())
	h.expectNothing()
}
