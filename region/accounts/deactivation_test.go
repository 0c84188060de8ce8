package accounts_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestDeactivationRevokesABotsTokenForGood(t *testing.T) {
	t.Parallel()
	a, now := soloRegion(t).Accounts, time.Now()
	tokensExpire := now.Add(time.Hour)
	for user, expires := range map[string]int64{"ann": tokensExpire.UnixMilli(), "ben:helper": 0} {
		require.NoError(t, a.Deactivate(t.Context(), user, now, tokensExpire))
		_, err := a.Reactivate(t.Context(), user, now)
		require.NoError(t, err)
		revocations, err := a.Revocations(t.Context(), user, "")
		require.NoError(t, err)
		require.Len(t, revocations, 1)
		require.Equal(t, expires, revocations[0].GetExpires(), user)
	}
}
