package accounts_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestDeactivationRevokesTokensForGood(t *testing.T) {
	t.Parallel()
	a, now := soloRegion(t).Accounts, time.Now()
	for _, user := range []string{"ann", "ben:helper"} {
		require.NoError(t, a.Deactivate(t.Context(), user, now))
		_, err := a.Reactivate(t.Context(), user, now)
		require.NoError(t, err)
		revocations, err := a.Revocations(t.Context(), user, "")
		require.NoError(t, err)
		require.Len(t, revocations, 1)
		require.Zero(t, revocations[0].GetExpires(), user)
	}
}
