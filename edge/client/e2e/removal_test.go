package e2e

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRemovalKeepsInvitationsOnlyIfItsPlanSaysSo(t *testing.T) {
	for _, carryOut := range []func(*Removal, context.Context) error{(*Removal).Remove, (*Removal).Ban} {
		for _, keeps := range []bool{false, true} {
			w, alice, _, _, conv := threeUsers(t)
			plan, err := alice.PlanRemoval(t.Context(), conv, "bob")
			require.NoError(t, err)

			plan.KeepInvitations = keeps
			require.NoError(t, carryOut(plan, t.Context()))

			require.Equal(t, []bool{keeps}, w.keptInvitations)
		}
	}
}
