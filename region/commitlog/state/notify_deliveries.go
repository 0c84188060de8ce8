package state

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Pushes and digests carry messages to places where no token is checked. So each push subscription, and the digest
// address, records the token that set it up, and ends when that token is revoked. Each region with a copy of the
// settings applies this itself, whether the revocation or the settings arrive first. They also end with a generation:
// see account_generations.go.

// tokenUsePrefix returns the prefix of a token's keys in tableTokenUse.
func tokenUsePrefix(tokenID string) []byte {
	hash := sha256.Sum256([]byte(tokenID))
	return append([]byte{tableTokenUse}, hash[:16]...)
}

// emailIssued returns the issue time of the token that set the digest address, in Unix seconds. If that time wasn't
// recorded, it returns the latest possible time.
func emailIssued(x *logpb.NotificationSettings) int64 {
	return cmp.Or(x.GetEmailIssued(), x.GetTs()/1000)
}

// removeRevoked removes the push subscriptions and digest address that were set up with revoked tokens. It reports
// whether it removed anything.
func (t *txn) removeRevoked(x *logpb.NotificationSettings, revocation *logpb.Revocation) bool {
	tokenID := revocation.GetTokenId()
	remaining := slices.DeleteFunc(slices.Clone(x.GetSubscriptions()), func(s *logpb.PushSubscription) bool {
		if tokenID != "" {
			return s.GetTokenId() == tokenID
		}
		return s.GetIssued() <= revocation.GetUpto()
	})
	hasChanged := len(remaining) < len(x.GetSubscriptions())
	x.Subscriptions = remaining

	if t.version >= versionGrants && tokenID == "" && x.GetEmail() != "" && emailIssued(x) <= revocation.GetUpto() {
		t.removeEmail(x)
		hasChanged = true
	}

	if hasChanged {
		t.recordDeletion()
	}
	return hasChanged
}

// removeEmail removes the digest address from settings.
func (t *txn) removeEmail(x *logpb.NotificationSettings) {
	x.Email = ""
	x.EmailCode = nil
	x.EmailIssued = 0
	if t.version >= versionGenerations {
		x.EmailGeneration = nil
	}
}

// applyRevocations removes the push subscriptions and digest address from new settings if a stored revocation or the
// end of a generation has invalidated them.
func (t *txn) applyRevocations(x *logpb.NotificationSettings) error {
	if hasEnded, err := t.hasGenerationEnded(x.GetUser(), x.GetEmailGeneration()); err != nil {
		return err
	} else if hasEnded {
		t.removeEmail(x)
		t.recordDeletion()
	}

	questions := []*logpb.Revocation{{User: x.GetUser()}}
	for _, s := range x.GetSubscriptions() {
		if s.GetTokenId() != "" && t.version >= versionGrants {
			questions = append(questions, &logpb.Revocation{TokenId: s.GetTokenId()})
		}
	}

	for _, q := range questions {
		revocation, err := t.Revocation(q)
		if err != nil {
			return err
		}
		if revocation != nil {
			t.removeRevoked(x, revocation)
		}
	}
	return nil
}

// endDeliveries removes the stored push subscriptions and digest addresses that a new revocation invalidates.
func (t *txn) endDeliveries(revocation *logpb.Revocation) error {
	var users []string
	if revocation.GetTokenId() == "" {
		users = []string{revocation.GetUser()}
	} else if t.version >= versionGrants {
		prefix := tokenUsePrefix(revocation.GetTokenId())
		err := t.scan(prefix, keyAfter(prefix), func(key, _ []byte) (bool, error) {
			users = append(users, string(key[len(prefix):]))
			return true, nil
		})
		if err != nil {
			return err
		}
	}

	all, err := t.Notifications(users)
	if err != nil {
		return err
	}
	for _, x := range all {
		former := x.GetSubscriptions()
		if !t.removeRevoked(x, revocation) {
			continue
		}
		if err := t.storeWithoutRevoked(x, former); err != nil {
			return err
		}
	}
	return nil
}

// storeNotifications stores settings, and updates the token index: it removes the tokens of the former subscriptions,
// and adds the tokens of the current subscriptions.
func (t *txn) storeNotifications(x *logpb.NotificationSettings, former []*logpb.PushSubscription) error {
	for i, s := range slices.Concat(former, x.GetSubscriptions()) {
		if s.GetTokenId() == "" || t.version < versionGrants {
			continue
		}

		var err error
		if key := append(tokenUsePrefix(s.GetTokenId()), x.GetUser()...); i < len(former) {
			err = t.delete(key)
		} else {
			err = t.set(key, nil)
		}
		if err != nil {
			return err
		}
	}

	return t.put(notificationsKey(x.GetUser()), x)
}
