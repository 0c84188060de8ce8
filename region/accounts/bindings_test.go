package accounts_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// soloRegion returns a region of one shard.
func soloRegion(t *testing.T) *region.Region {
	t.Helper()
	return region.New("aa", regiontest.Open(t, 1, nil), nil)
}

func TestExistingAccountsKeepTheirNames(t *testing.T) {
	t.Parallel()
	r := soloRegion(t)
	for _, user := range []string{"Ann", "ann", "aB3x"} {
		require.NoError(t, r.Homes.RegisterLocally(t.Context(), user))
	}
	for _, p := range []accounts.Person{
		{Subject: "1", Name: "Ann"},
		{Subject: "2", Name: "ann"},
		{Subject: "Ab3X", Name: "Ab3X", IsCaseSensitive: true},
	} {
		p.Issuer = "https://accounts.example.net"
		account, err := r.Bindings.FindAccount(t.Context(), p)
		require.NoError(t, err)
		require.Equal(t, p.Name, account.User)
		require.NoError(t, r.Bindings.ClaimAccount(t.Context(), account.Claim))
	}
}

func TestOneOfTwoSimultaneousSignInsGetsTheAccount(t *testing.T) {
	t.Parallel()
	r := soloRegion(t)
	var found []accounts.Account
	for _, subject := range []string{"1", "1", "2"} {
		account, err := r.Bindings.FindAccount(t.Context(), accounts.Person{
			Issuer: "https://accounts.example.net", Subject: subject, Name: "ann",
		})
		require.NoError(t, err)
		found = append(found, account)
	}
	require.NoError(t, r.Bindings.ClaimAccount(t.Context(), found[0].Claim))
	require.NoError(t, r.Bindings.ClaimAccount(t.Context(), found[1].Claim), "a second tab of the same person")
	require.ErrorIs(t, r.Bindings.ClaimAccount(t.Context(), found[2].Claim), accounts.ErrNameTaken)
}

// nameInShard returns a user name that belongs to one of two shards.
func nameInShard(prefix string, sh int) string {
	for i := 0; ; i++ {
		if name := fmt.Sprint(prefix, i); event.UserShard(name, 2) == sh {
			return name
		}
	}
}

func TestSignInNeedsOnlyTheShardOfItsAccount(t *testing.T) {
	t.Parallel()
	r := region.New("aa", regiontest.Open(t, 2, nil), nil)
	waiting := region.New("aa", []shard.Shard{r.Shards()[0], {Client: regiontest.Leaderless{Waits: true}}}, nil)
	failing := region.New("aa", []shard.Shard{r.Shards()[0], {Client: regiontest.Leaderless{}}}, nil)
	ann := accounts.Person{Issuer: "https://accounts.example.net", Subject: "1", Name: nameInShard("ann", 0)}
	requireAccount := func(r *region.Region, p accounts.Person, user string) {
		t.Helper()
		account, err := r.Bindings.FindAccount(t.Context(), p)
		require.NoError(t, err)
		require.Equal(t, accounts.Account{User: user}, account)
	}
	requireUnavailable := func(why string) {
		t.Helper()
		_, err := failing.Bindings.FindAccount(t.Context(), ann)
		require.ErrorIs(t, err, shard.ErrUnavailable, why)
	}

	requireAccount(failing, accounts.Person{Name: ann.Name}, ann.Name)
	requireUnavailable("the other shard may have her binding")
	account, err := r.Bindings.FindAccount(t.Context(), ann)
	require.NoError(t, err)
	require.NoError(t, r.Bindings.ClaimAccount(t.Context(), account.Claim))
	requireAccount(failing, ann, ann.Name)
	requireAccount(waiting, ann, ann.Name)
	_, err = failing.Bindings.FindAccount(t.Context(), accounts.Person{Name: ann.Name})
	require.ErrorIs(t, err, accounts.ErrNameTaken)

	other := nameInShard("smith", 1)
	require.NoError(t, r.Bindings.Bind(t.Context(), other, ann.Issuer, ann.Subject))
	requireAccount(r, ann, other)
	requireUnavailable("her former account stays closed")
	require.NoError(t, r.Bindings.Bind(t.Context(), ann.Name, ann.Issuer, ann.Subject))
	requireAccount(failing, ann, ann.Name)
}

func TestCapitalizedNameIsNotTakenAsTypedWhileAShardIsDown(t *testing.T) {
	t.Parallel()
	r := region.New("aa", regiontest.Open(t, 2, nil), nil)
	failing := region.New("aa", []shard.Shard{r.Shards()[0], {Client: regiontest.Leaderless{}}}, nil)
	user := nameInShard("dana", 1)
	typed := strings.ToUpper(user)
	require.NoError(t, r.Homes.RegisterLocally(t.Context(), user))
	got, err := r.Bindings.ResolveUser(t.Context(), typed)
	require.NoError(t, err)
	require.Equal(t, user, got)

	_, err = failing.Bindings.ResolveUser(t.Context(), typed)
	require.ErrorIs(t, err, shard.ErrUnavailable)
	require.ErrorContains(t, err, "until all shards respond: did you mean "+user)
	got, err = failing.Bindings.ResolveUser(t.Context(), user)
	require.NoError(t, err)
	require.Equal(t, user, got)
}
