package scenarios

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

const issuer = "https://accounts.example.net"

// signInAs returns the account of a person, and binds it if needed. It returns "" if they are refused.
func (s *site) signInAs(subject, name string) string {
	s.t.Helper()
	account, err := s.Bindings.FindAccount(s.w.ctx, accounts.Person{Issuer: issuer, Subject: subject, Name: name})
	if err == nil && account.NeedsClaim() {
		err = s.Bindings.ClaimAccount(s.w.ctx, account)
	}
	if err != nil {
		require.ErrorIs(s.t, err, accounts.ErrNameTaken)
		return ""
	}
	return account.User
}

// matchNames lets people claim the accounts with their names, and waits until all running regions do.
func (s *site) matchNames() {
	s.t.Helper()
	require.NoError(s.t, s.Bindings.MatchNames(s.w.ctx, issuer, time.Now().Add(time.Hour)))
	for _, other := range s.w.running() {
		s.w.Eventually(other.Name()+" matches names", func() bool {
			until, _ := other.Bindings.MatchesNamesUntil(s.w.ctx, issuer)
			return !until.IsZero()
		})
	}
}

// waitForBinding waits until all running regions have bound an account to a subject.
func (w *world) waitForBinding(user, subject string) {
	w.t.Helper()
	for _, s := range w.running() {
		w.Eventually(s.Name()+" binds "+user+" to "+subject, func() bool {
			b, err := s.Bindings.Binding(w.ctx, user)
			return err == nil && slices.Equal(b.GetSubject(), state.HashSubject(issuer, subject))
		})
	}
}

// requireBound checks that only subject 1 gets the account ann, under any name, in all running regions.
func (w *world) requireBound(when string) {
	w.t.Helper()
	for _, s := range w.running() {
		require.Empty(w.t, s.signInAs("2", "ann"), "%s in %s", when, s.Name())
		require.Equal(w.t, "ann", s.signInAs("1", "ann.smith"), "%s in %s", when, s.Name())
	}
}

func TestBindingOutlastsFailoverMoveErasureAndRecovery(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		aa.register("ann")
		cc.register("cid")
		require.Empty(t, cc.signInAs("1", "ann"), "her name proves nothing")
		aa.matchNames()
		backup := cc.nodes.Backup()
		require.Equal(t, "ann", cc.signInAs("1", "ann"))
		require.Equal(t, "cid", aa.signInAs("3", "cid"))
		w.waitForBinding("ann", "1")

		cc.rehome("cid", "bb")
		require.Empty(t, bb.signInAs("2", "cid"), "after a move")
		require.Equal(t, "cid", bb.signInAs("3", "cid.smith"), "after a move")

		_, err := bb.Eraser.Erase(w.ctx, "ann", false)
		require.NoError(t, err)
		w.requireBound("after an erasure")

		cc.destroy()
		cc.restore(backup)
		w.waitForBinding("ann", "1")
		w.requireBound("after a recovery from an older backup")

		w.addStandby()
		w.waitForStandbyOf("ann")
		aa.stop()
		w.waitUntilServedBy("ann", "bb")
		w.requireBound("in a failover")
	})
}

func TestPeopleSignInDuringAPartition(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		require.Equal(t, "ann", w.aa.signInAs("1", "ann"))
		w.waitForBinding("ann", "1")
		w.Cut("aa", "bb")
		w.requireBound("in a partition")

		require.Equal(t, "ben", w.aa.signInAs("3", "ben"))
		require.NoError(t, w.bb.Bindings.Bind(w.ctx, "ben", issuer, "4"))
		w.Heal()
		w.waitForBinding("ben", "4")
		require.Empty(t, w.aa.signInAs("3", "ben"))
		w.bb.waitForRevocation("ben", func(*logpb.Revocation) bool { return true }) // the loser's sessions end
	})
}

// bb can ask aa, but neither reads the other's commit log, as if replication were far behind.
func TestFirstSignInAsksTheOtherRegions(t *testing.T) {
	worldtest.InVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, worldtest.Config{}, "bb")
		aa, bb := w.aa, w.bb
		bb.Region = region.New("bb", bb.Shards(), w.cc.nodes.Node().Links()) // which lead to aa
		aa.register("Cid", "CID", "Dan")
		require.Equal(t, "ann", aa.signInAs("1", "ann"))

		require.Empty(t, bb.signInAs("2", "ann"))
		require.Equal(t, "ann", bb.signInAs("1", "ann.smith"))
		require.Empty(t, bb.signInAs("3", "dan"))
		require.Empty(t, bb.signInAs("4", "CID"))
		require.NoError(t, bb.Bindings.MatchNames(w.ctx, issuer, time.Now().Add(time.Hour)))
		require.Empty(t, bb.signInAs("4", "cid"), "an operator must choose between two spellings")
		require.Equal(t, "CID", bb.signInAs("4", "CID"))

		require.NoError(t, bb.Bindings.Bind(w.ctx, "ann", issuer, "5"))
		require.Equal(t, "ann.smith", bb.signInAs("1", "ann.smith"), "the response of aa is outdated")
		known, err := aa.Bindings.Select(w.ctx, &logpb.BindingsQuery{Subject: state.HashSubject(issuer, "1")})
		require.NoError(t, err)
		require.Len(t, known, 1)
	})
}

func TestSingleSignOnGetsAReservedNameOnlyFromAnOperator(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		for name, subject := range map[string]string{"Admin": "1", "here": "2", "room": ""} {
			_, err := w.bb.Bindings.FindAccount(w.ctx, accounts.Person{Issuer: issuer, Subject: subject, Name: name})
			require.ErrorIs(t, err, accounts.ErrReservedName, name)
		}
		require.NoError(t, w.bb.Bindings.Bind(w.ctx, "admin", issuer, "1"))
		require.Equal(t, "admin", w.bb.signInAs("1", "Admin"))
		w.aa.user("all") // an existing user
		w.aa.matchNames()
		require.Equal(t, "all", w.bb.signInAs("3", "all"))
	})
}

func TestUpgradeKeepsMatchingNamesForAWhile(t *testing.T) {
	cfg := worldtest.Config{Regions: []string{"aa"}, EntryVersions: map[string]uint32{"aa": state.MinVersion}}
	run(t, cfg, func(t *testing.T, w *world) {
		aa := w.aa
		aa.register("ann", "ben", "cid")
		require.Equal(t, "ann", aa.signInAs("1", "ann"))

		require.NoError(t, aa.Bindings.KeepMatchingNames(w.ctx, issuer))
		aa.nodes.EntryVersion = 0
		aa.restart()
		w.finalize()
		require.Equal(t, "ben", aa.signInAs("2", "ben"))
		until, err := aa.Bindings.MatchesNamesUntil(w.ctx, issuer)
		require.NoError(t, err)
		require.WithinDuration(t, time.Now().AddDate(0, 0, 30), until, time.Hour)

		const later = "https://later.example.net"
		require.NoError(t, aa.Bindings.KeepMatchingNames(w.ctx, later))
		_, err = aa.Bindings.FindAccount(w.ctx, accounts.Person{Issuer: later, Subject: "3", Name: "cid"})
		require.ErrorIs(t, err, accounts.ErrUnproven, "a provider that is added after the upgrade")
	})
}
