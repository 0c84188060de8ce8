package signup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

// ErrNotRegistered means that a name belongs to no user, and that only registration creates users.
var ErrNotRegistered = errors.New("no user has this name, and only registration creates users " +
	"(auth.accounts.registration_only)")

// Agreement is this region's part in the agreement on which regions a registration needs.
type Agreement struct {
	regioncall.Caller

	name   string // of this region
	shards shard.Set
	peers  *peers.Peers

	isConfigured atomic.Bool
}

// New returns the Agreement of the named region.
func New(name string, shards shard.Set, p *peers.Peers) *Agreement {
	return &Agreement{Caller: p.Caller(), name: name, shards: shards, peers: p}
}

// Configure sets auth.accounts.registration_only.
func (a *Agreement) Configure(isRegistrationOnly bool) { a.isConfigured.Store(isRegistrationOnly) }

// linked returns this region and all linked ones, sorted.
func (a *Agreement) linked() []string {
	return slices.Sorted(slices.Values(append([]string{a.name}, a.peers.Names()...)))
}

// configured returns the list that this node's configuration asks for.
func (a *Agreement) configured() []string {
	if !a.isConfigured.Load() {
		return nil
	}
	return a.linked()
}

// CheckUser returns an error that wraps ErrNotRegistered if a token or single sign-on must not create a user. It goes
// by the setting as well as the agreement, because a commit log that was lost has forgotten the agreement.
func (a *Agreement) CheckUser(ctx context.Context, user string) error {
	sh := a.shards.OfUser(user)
	if !a.isConfigured.Load() {
		if b, err := sh.Bootstrap(ctx); err != nil || !state.IsRegistrationOnly(b.GetSignUpRule()) {
			return err
		}
	}

	hasReconciled, err := a.peers.HasReconciled(ctx, user) // first, because a reconciliation may bring the user
	if err != nil {
		return err
	}
	switch found, err := sh.Logins(ctx, &logpb.LoginsQuery{Unregistered: user}); {
	case !found.GetUnregistered():
		return err
	case !hasReconciled:
		return fmt.Errorf("%w: %s has not caught up with the other regions", shard.ErrUnavailable, a.name)
	}
	return fmt.Errorf("user %s: %w", user, ErrNotRegistered)
}

// bootstraps returns the bootstrap of each shard, which has its rule.
func (a *Agreement) bootstraps(ctx context.Context) ([]*logpb.Bootstrap, error) {
	read := func(ctx context.Context, sh shard.Shard) (*logpb.Bootstrap, error) { return sh.Bootstrap(ctx) }
	return fanout.All(ctx, shard.Timeout, a.shards, read)
}

// hasAgreed reports whether a shard has agreed on a list. A recovery ends that, unless the list is empty.
func hasAgreed(b *logpb.Bootstrap, list []string) bool {
	rule := b.GetSignUpRule()
	if len(list) == 0 {
		return !state.IsRegistrationOnly(rule)
	}
	return rule.GetAgreedIn() == b.GetOrigin() && slices.Equal(rule.GetRegions(), list)
}

// agreedList returns the list that all shards have agreed on, or nil.
func agreedList(shards []*logpb.Bootstrap) []string {
	list := shards[0].GetSignUpRule().GetRegions()
	if slices.ContainsFunc(shards, func(b *logpb.Bootstrap) bool { return !hasAgreed(b, list) }) {
		return nil
	}
	return list
}

// Status is what a region has agreed on.
type Status struct {
	// Regions is the agreed list. It is empty while a registration in this region needs every region.
	Regions []string `json:"regions,omitempty"`
	// Needs is how many of Regions a registration needs.
	Needs int `json:"needs,omitempty"`
	// Waiting says what a change is waiting for. It is "" if the agreement matches the configuration.
	Waiting string `json:"waiting,omitempty"`
}

// Status returns nil if the setting is off and no agreement is in force. During a change, it asks the other regions.
func (a *Agreement) Status(ctx context.Context) (*Status, error) {
	shards, err := a.bootstraps(ctx)
	if err != nil {
		return nil, err
	}

	s := &Status{Regions: agreedList(shards)}
	list := a.configured()
	if len(s.Regions) > 0 {
		s.Needs = len(s.Regions)/2 + 1
	}

	switch i := slices.IndexFunc(shards, func(b *logpb.Bootstrap) bool { return !hasAgreed(b, list) }); {
	case i >= 0:
		s.Waiting = "the regions are exchanging their usernames"
		if _, err := a.survey(ctx, i, shards[i], list); err != nil {
			s.Waiting = err.Error()
		}
	case len(list) == 0:
		s = nil
	}
	return s, nil
}
