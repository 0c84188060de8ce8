package accounts_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/accounts"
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
