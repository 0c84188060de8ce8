package accounts_test

import (
	"context"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/shard"
)

func TestRegistrationOutlastsItsCallerOnceAdmitted(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	_, err := newWithAnn(t).Logins.Register(ctx, accounts.Registration{
		Name: "ben", PasswordHash: "old",
		Admit: func(context.Context, string, string) error { cancel(); return nil },
	})
	require.NoError(t, err)
}

func TestAbandonedReservationEndsWithinAMinute(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		r := newWithAnn(t)
		x := &logpb.Reservation{User: "ben", Claim: []byte{1}, Region: "aa"}
		_, err := r.Logins.ServeLocal(t.Context(), &logpb.LoginRequest{Reserve: x})
		require.NoError(t, err)
		var settling sync.WaitGroup
		t.Cleanup(settling.Wait)
		alwaysLeads := func(context.Context, int) (<-chan struct{}, error) { return make(chan struct{}), nil }
		jobs := &job.Runner{Leadership: alwaysLeads, Logger: slog.New(slog.DiscardHandler)}
		settling.Go(func() { r.Logins.SettleReservations(t.Context(), jobs) })

		<-time.After(20 * time.Second)
		require.ErrorIs(t, r.Homes.RegisterLocally(t.Context(), "ben"), shard.ErrNameReserved, "it may be under way")
		<-time.After(40 * time.Second)
		_, err = r.Logins.Register(t.Context(), accounts.Registration{Name: "ben", PasswordHash: "old"})
		require.NoError(t, err)
	})
}
