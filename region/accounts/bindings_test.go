package accounts_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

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
	require.NoError(t, r.Bindings.MatchNames(t.Context(), "https://accounts.example.net", time.Now().Add(time.Hour)))
	for _, p := range []accounts.Person{
		{Subject: "1", Name: "Ann"},
		{Subject: "2", Name: "ann"},
		{Subject: "Ab3X", Name: "Ab3X", IsCaseSensitive: true},
	} {
		p.Issuer = "https://accounts.example.net"
		account, err := r.Bindings.FindAccount(t.Context(), p)
		require.NoError(t, err)
		require.Equal(t, p.Name, account.User)
		require.NoError(t, r.Bindings.ClaimAccount(t.Context(), account))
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
	require.NoError(t, r.Bindings.ClaimAccount(t.Context(), found[0]))
	require.NoError(t, r.Bindings.ClaimAccount(t.Context(), found[1]), "a second tab of the same person")
	require.ErrorIs(t, r.Bindings.ClaimAccount(t.Context(), found[2]), accounts.ErrNameTaken)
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

	_, err := failing.Bindings.FindAccount(t.Context(), accounts.Person{Name: ann.Name})
	require.NoError(t, err, "a token without a subject has no binding")
	requireUnavailable("the other shard may have her binding")
	account, err := r.Bindings.FindAccount(t.Context(), ann)
	require.NoError(t, err)
	require.NoError(t, r.Bindings.ClaimAccount(t.Context(), account))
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

func TestPersonWhoNeedsAnAccountGetsNoNewOne(t *testing.T) {
	t.Parallel()
	r := soloRegion(t)
	p := accounts.Person{Issuer: "https://accounts.google.com", Subject: "1", Name: "ann@gmail.com", NeedsAccount: true}
	_, err := r.Bindings.FindAccount(t.Context(), p)
	require.ErrorIs(t, err, accounts.ErrNoSignUp)

	require.NoError(t, r.Bindings.Bind(t.Context(), "ann", p.Issuer, p.Subject))
	account, err := r.Bindings.FindAccount(t.Context(), p)
	require.NoError(t, err)
	require.Equal(t, accounts.Account{User: "ann"}, account)
}

func TestFirstSignInOfAPersonWithAColonNeedsEveryShard(t *testing.T) {
	t.Parallel()
	r := region.New("aa", regiontest.Open(t, 2, nil), nil)
	failing := region.New("aa", []shard.Shard{r.Shards()[0], {Client: regiontest.Leaderless{}}}, nil)
	user := nameInShard(nameInShard("customer", 0)+":", 0)
	require.ErrorIs(t, failing.People.Admit(t.Context(), user), shard.ErrUnavailable)
	require.NoError(t, r.People.Admit(t.Context(), user))
	require.NoError(t, failing.People.Admit(t.Context(), user))
}
