package state

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A registration can proceed without a region only if that region creates no users meanwhile. The sign-up rule of a
// shard enforces that. Package signup changes the rule, together with the other regions.

// maxSignUpRegions bounds the lists of a sign-up rule.
const maxSignUpRegions = 256

// IsRegistrationOnly reports whether only registration creates users under a rule, which may be nil. This is also true
// while the rule is being changed, because other regions may still, or already, register names without this region.
func IsRegistrationOnly(rule *logpb.SignUpRule) bool {
	return rule != nil && (rule.GetAgreedIn() == "" || len(rule.GetRegions()) > 0)
}

// setSignUpRule replaces the shard's rule, if the new revision directly follows the stored revision.
func (t *txn) setSignUpRule(rule *logpb.SignUpRule) (Result, error) {
	for _, list := range [][]string{rule.GetRegions(), rule.GetNext(), rule.GetLost()} {
		isInvalid := func(name string) bool { return event.CheckRegion(name) != nil }
		if len(list) > maxSignUpRegions || slices.ContainsFunc(list, isInvalid) {
			return refuse(coded.BadRequest, "regions: want up to %d valid names", maxSignUpRegions), nil
		}
	}
	if want := t.s.meta.GetSignUpRule().GetRevision() + 1; rule.GetRevision() != want {
		return refuse(coded.Conflict, "revision %d of the sign-up rule: want %d", rule.GetRevision(), want), nil
	}

	t.s.meta.SignUpRule = proto.CloneOf(rule)
	return Result{}, nil
}

// markLostInSignUpRule records that a region will never vote again.
func (t *txn) markLostInSignUpRule(region string) {
	rule := proto.CloneOf(t.s.meta.GetSignUpRule())
	isListed := slices.Contains(rule.GetRegions(), region) || slices.Contains(rule.GetNext(), region)
	if isListed && !slices.Contains(rule.GetLost(), region) {
		rule.Revision = rule.GetRevision() + 1
		rule.Lost = append(rule.Lost, region)
		t.s.meta.SignUpRule = rule
	}
}

// isUnregistered reports whether a name, in exactly this spelling, could be registered and belongs to nobody yet. It
// counts only what all regions learn: a deactivation or a role doesn't make a user, and neither does a home that
// another region has yet to confirm. Nobody can register a name with a colon, or the name of a probe.
func (r Reader) isUnregistered(user string) (bool, error) {
	if MayBeBot(user) || strings.HasPrefix(user, ProbePrefix) {
		return false, nil
	}

	if hasProfile, err := r.has(profileKey(user)); hasProfile || err != nil {
		return false, err
	}
	if l, err := r.storedLogin(user); IsClaimed(l) || err != nil {
		return false, err
	}
	if b, err := r.binding(user); IsBound(b) || err != nil {
		return false, err
	}
	home, err := r.Home(user) // for a user who predates profiles
	return home != r.region, err
}

// refuseIfUnregistered returns a refusal for a new user while only registration creates users. The refusal is
// temporary, so callers retry: they have already checked the user with signup.Agreement.CheckUser, or have heard of the
// user from another region.
func (t *txn) refuseIfUnregistered(user string) (Result, error) {
	if t.version < versionSignUp || !t.isShardOf(user) || !IsRegistrationOnly(t.s.meta.GetSignUpRule()) {
		return Result{}, nil
	}
	if isNew, err := t.isUnregistered(user); !isNew || err != nil {
		return Result{}, err
	}
	return refuse(coded.NameReserved, "user %s is not registered", user), nil
}
