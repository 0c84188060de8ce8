package state

import (
	"github.com/parley-chat/parley/region/commitlog/internal/authority"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// An administrator's link works only while they keep the role and the generation in which they created it. Their login
// is in another shard, so package accounts judges the link when it is used.
//
// The use then gets a warrant of its own. So it is void, like the creation, if a region that hadn't read it has
// withdrawn the role: see decision_warrants.go.

// HasLinkEnded reports whether the administrator behind a link's warrant has lost the role since, even if they have it
// again, or was signed out everywhere. account and current are the administrator's.
func HasLinkEnded(w *logpb.Warrant, account *logpb.Account, current *logpb.Generation) bool {
	if w.GetGeneration() != nil && IsPastGeneration(w.GetGeneration(), current) {
		return true
	}

	relate := func(d *logpb.Decision) authority.Relation {
		if authority.Covers(w.GetBasis().GetAccountSeen(), d) {
			return authority.Earlier
		}
		return authority.Concurrent // a later restriction counts as much as a concurrent one
	}
	return !authority.NewLedger(account.GetDecisions()).Backs(roleRight(account), relate)
}

// trackLinks completes a change that was applied to l with a stamp. It records the warrant and the number of
// deactivations in each one-time link that the change has added, and the use in a reset. w is nil for an operator.
func (t *txn) trackLinks(l *logpb.Login, stamp int64, account *logpb.Account, w *logpb.Warrant) {
	followsAdministrator := w != nil && t.version >= versionResetLinks
	for _, f := range LoginFields(l, FieldLink) {
		if f.GetStamp() != stamp {
			continue
		}
		if followsAdministrator {
			w.Generation = f.GetWarrant().GetGeneration()
		}
		f.Deactivations = countDeactivations(account)
		f.Warrant = w
	}

	if reset := LoginField(l, FieldReset); followsAdministrator && reset.GetStamp() == stamp {
		reset.Use = w
	}
}

// warrantToJudge returns the warrant that decides whether a field is void, or nil. The use of a link follows its
// creation, so it is void whenever the creation is.
func (t *txn) warrantToJudge(f *logpb.LoginField) *logpb.Warrant {
	if f.GetUse() != nil && t.version >= versionResetLinks {
		return f.GetUse()
	}
	return f.GetWarrant()
}
