package accounts

import (
	"context"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/feature"
)

// While a team moves to single sign-on or changes its provider, an operator can let people claim the unbound account
// with their exact name. The deadline is a field in the login of the user Team, so it is replicated, merged and
// restored like any login.
//
// 1.3.0 always matches names. So that the upgrade locks nobody out, it starts such a period too.

const (
	// MaxNameMatching is the longest period that an operator can allow at a time.
	MaxNameMatching = 90 * 24 * time.Hour
	// upgradeNameMatching is the period that an upgrade starts.
	upgradeNameMatching = 30 * 24 * time.Hour

	// fieldNameMatching has the issuer as its data, the deadline as its time of creation, and byUpgrade or no label.
	fieldNameMatching = "name-matching"
	byUpgrade         = "upgrade"
)

// MatchNames allows matching by name for the people at an issuer, in all regions. A time in the past ends that.
func (bs *Bindings) MatchNames(ctx context.Context, issuer string, until time.Time) error {
	return bs.setNameMatching(ctx, issuer, until, "", nil)
}

// MatchesNamesUntil returns when matching by name ends for an issuer, or the zero time if it isn't allowed.
func (bs *Bindings) MatchesNamesUntil(ctx context.Context, issuer string) (time.Time, error) {
	sh := bs.shards.OfUser(Team)
	record, err := readLogin(ctx, sh, Team)
	if err != nil {
		return time.Time{}, err
	}

	f := state.LoginField(record, fieldNameMatching)
	if f == nil { // a sign-in may precede KeepMatchingNames
		if isFinalized, err := bs.peers.Has(ctx, sh, feature.ProvenNames); err != nil || isFinalized {
			return time.Time{}, err
		}
		return time.Now().Add(upgradeNameMatching), nil
	}

	until := time.UnixMilli(f.GetCreated())
	if string(f.GetData()) != issuer || !time.Now().Before(until) {
		return time.Time{}, nil
	}
	return until, nil
}

// KeepMatchingNames starts or extends the period of an upgrade, unless the upgrade is finalized or an operator has set
// a period. A node calls it if it starts with single sign-on. 1.3.0 needs it.
func (bs *Bindings) KeepMatchingNames(ctx context.Context, issuer string) error {
	sh := bs.shards.OfUser(Team)
	if isFinalized, err := bs.peers.Has(ctx, sh, feature.ProvenNames); err != nil || isFinalized {
		return err
	}

	record, err := readLogin(ctx, sh, Team)
	if err != nil {
		return err
	}
	if f := state.LoginField(record, fieldNameMatching); f != nil && f.GetLabel() != byUpgrade {
		return nil
	}

	unchanged := expect(record, fieldNameMatching)
	return bs.setNameMatching(ctx, issuer, time.Now().Add(upgradeNameMatching), byUpgrade, unchanged)
}

func (bs *Bindings) setNameMatching(
	ctx context.Context, issuer string, until time.Time, label string, unchanged []*logpb.LoginField,
) error {
	f := &logpb.LoginField{Name: fieldNameMatching, Data: []byte(issuer), Created: until.UnixMilli(), Label: label}
	change := &logpb.LoginChange{User: Team, Set: []*logpb.LoginField{f}, Expect: unchanged}
	_, err := bs.shards.OfUser(Team).Execute(ctx, &logpb.Command{ChangeLogin: change})
	return err
}
