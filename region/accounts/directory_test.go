package accounts_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

func TestExactUsernameIsFoundFirstAmongManyMatches(t *testing.T) {
	directory := region.New("aa", regiontest.Open(t, 1, nil), nil).Directory
	for user, name := range map[string]string{"a1": "Amy Lee", "a2": "Lee", "a3": "Bo Lee", "lee": "Zed"} {
		x := &logpb.Profile{User: user, Name: name, Words: accounts.ProfileWords(name, user)}
		require.NoError(t, directory.SetProfile(t.Context(), x))
	}
	find := func(limit int, wantsMore bool) (users []string) {
		found, more, err := directory.FindProfiles(t.Context(), "Lee", limit)
		require.NoError(t, err)
		require.Equal(t, wantsMore, more)
		for _, x := range found {
			users = append(users, x.GetUser())
		}
		return users
	}
	require.Equal(t, []string{"lee", "a2", "a1", "a3"}, find(4, false))
	require.Equal(t, []string{"lee", "a2", "a1"}, find(2, true))
	require.NoError(t, directory.SetProfile(t.Context(), &logpb.Profile{User: "lee"}))
	require.Equal(t, []string{"a2", "a1"}, find(2, true), "erased")
}
