package tokens

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/internal/connection"
	"github.com/parley-chat/parley/edge/signin"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/shard"
)

// Validity tracks the valid tokens of one connected client, and ends the connection when the last one becomes
// invalid. During a renewal a client has two tokens.
type Validity struct {
	registry *Registry
	user     string

	// Guarded by Registry.mu.
	tokens    []Lifetime
	onInvalid func(code int, reason string) // ends the connection; nil until there is a session or a relay

	invalidReason atomic.Pointer[connection.CloseError] // why the last token became invalid; set under Registry.mu
}

// Lifetime has the data that decide how long a token is valid.
type Lifetime struct {
	Issued  int64 // Unix seconds; 0 if unknown
	Expires int64 // Unix milliseconds
	ID      string
}

func lifetimeOf(identity auth.Identity) Lifetime {
	t := Lifetime{Expires: identity.Expires.UnixMilli(), ID: identity.TokenID}
	if !identity.Issued.IsZero() {
		t.Issued = identity.Issued.Unix()
	}
	return t
}

// isOfBot reports whether the token is a bot's. Signed tokens expire at a whole second, which neverExpires isn't.
func (t Lifetime) isOfBot() bool { return t.Expires == neverExpires.UnixMilli() }

// ErrRevoked means that a token was revoked.
var ErrRevoked = errors.New("token was revoked")

// errDeactivated is ErrRevoked for a user whom an operator has deactivated.
var errDeactivated = fmt.Errorf("%w: %w", ErrRevoked, signin.ErrDeactivated)

// errClaimed is ErrRevoked for a token that did not come from a sign-in to the built-in account with its user's name.
var errClaimed = fmt.Errorf("%w: the username belongs to a built-in account: use its password or passkey", ErrRevoked)

// The reasons for which the connection of a client without a valid token is closed.
var (
	closeExpired = &connection.CloseError{Code: wire.CloseNoHello, Reason: "the token has expired"}
	closeRevoked = &connection.CloseError{Code: wire.CloseRevoked, Reason: "revoked"}
)

// isRevokedBy reports whether a revocation applies to a user's token.
func isRevokedBy(x *logpb.Revocation, user string, t Lifetime) bool {
	if x.GetTokenId() != "" {
		return x.GetTokenId() == t.ID
	}
	if x.GetOnlyBot() {
		return t.isOfBot() && x.GetUser() == user
	}
	if state.IsDeactivation(x) && t.isOfBot() && x.GetUser() == state.BotCreator(user) {
		return true // the shard that lists the creator's bots may be lost
	}
	isOutside := x.GetClaimed() && !state.IsDeviceOf(t.ID, x.GetClaim())
	return x.GetUser() == user && (isOutside || (x.GetUpto() > 0 && t.Issued <= x.GetUpto()))
}

// Registry has the tokens of all clients that are connected to this node, including roaming clients.
type Registry struct {
	region *region.Region

	mu  sync.Mutex
	all map[*Validity]struct{}
}

// NewRegistry returns an empty registry that looks up revocations in a region.
func NewRegistry(r *region.Region) *Registry {
	return &Registry{region: r, all: make(map[*Validity]struct{})}
}

// Register registers a client with its token, or returns ErrRevoked. The caller must call Validity.Close.
func (r *Registry) Register(ctx context.Context, identity auth.Identity) (*Validity, error) {
	v := &Validity{registry: r, user: identity.User}
	r.mu.Lock()
	r.all[v] = struct{}{}
	r.mu.Unlock()

	if err := v.Renew(ctx, identity); err != nil {
		v.Close()
		return nil, err
	}
	return v, nil
}

// Renew replaces a client's tokens with a new one, or returns ErrRevoked. Calls for one client must not overlap.
// The token is added before the log is asked. So a revocation is either in the response, or arrives as a row and finds
// the token.
func (v *Validity) Renew(ctx context.Context, identity auth.Identity) error {
	r := v.registry
	t := lifetimeOf(identity)
	r.mu.Lock()
	isKnown := slices.Contains(v.tokens, t)
	if !isKnown {
		v.tokens = append(v.tokens, t)
	}
	r.mu.Unlock()

	revocations, err := r.revocationsOf(ctx, identity.User, t)
	isDevice := accounts.IsDeviceID(identity.TokenID)
	if !isDevice && slices.ContainsFunc(revocations, (*logpb.Revocation).GetReserved) {
		err = shard.ErrNameReserved
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	for _, x := range revocations {
		v.revokeLocked(x)
	}

	switch {
	case slices.ContainsFunc(revocations, state.IsDeactivation):
		return errDeactivated
	case !isDevice && slices.ContainsFunc(revocations, (*logpb.Revocation).GetClaimed):
		return errClaimed
	case !slices.Contains(v.tokens, t):
		return ErrRevoked
	case err == nil:
		v.tokens = []Lifetime{t}
	case !isKnown:
		v.removeTokensLocked(func(other Lifetime) bool { return other == t }, closeExpired)
	}
	return err
}

// revocationsOf returns the revocations in the log that may apply to a user's token.
func (r *Registry) revocationsOf(ctx context.Context, user string, t Lifetime) ([]*logpb.Revocation, error) {
	if t.isOfBot() {
		return r.region.Accounts.BotRevocations(ctx, user)
	}
	return r.region.Accounts.Revocations(ctx, user, t.ID)
}

// Recheck applies the revocations of the latest token that the log has now, without waiting for their rows.
func (v *Validity) Recheck(ctx context.Context) error {
	t, err := v.Latest()
	if err != nil {
		return err
	}

	revocations, err := v.registry.revocationsOf(ctx, v.user, t)
	v.registry.mu.Lock()
	defer v.registry.mu.Unlock()
	for _, x := range revocations {
		v.revokeLocked(x)
	}
	return err
}

// OnInvalid sets the function that closes the client's connection.
func (v *Validity) OnInvalid(end func(code int, reason string)) {
	v.registry.mu.Lock()
	defer v.registry.mu.Unlock()
	v.onInvalid = end
	if why := v.invalidReason.Load(); why != nil {
		go end(why.Code, why.Reason)
	}
}

// Err returns a *connection.CloseError once the client has no valid token left. It takes no lock.
func (v *Validity) Err() error {
	if why := v.invalidReason.Load(); why != nil {
		return why
	}
	return nil
}

// User returns the user of the tokens.
func (v *Validity) User() string { return v.user }

// Latest returns the client's most recently added token. It fails if no valid token is left, so that a request can't
// set up something that no revocation would end.
func (v *Validity) Latest() (Lifetime, error) {
	v.registry.mu.Lock()
	defer v.registry.mu.Unlock()
	if len(v.tokens) == 0 {
		return Lifetime{}, coded.Errorf(coded.Unauthenticated, "token: expired or revoked")
	}
	return v.tokens[len(v.tokens)-1], nil
}

// Close removes the client from the registry.
func (v *Validity) Close() {
	v.registry.mu.Lock()
	defer v.registry.mu.Unlock()
	delete(v.registry.all, v)
}

// Revoke ends the connections whose tokens are revoked.
func (r *Registry) Revoke(x *logpb.Revocation) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for v := range r.all {
		v.revokeLocked(x)
	}
}

func (v *Validity) revokeLocked(x *logpb.Revocation) {
	v.removeTokensLocked(func(t Lifetime) bool { return isRevokedBy(x, v.user, t) }, closeRevoked)
}

// Expire ends the connections whose tokens have expired.
func (r *Registry) Expire(now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for v := range r.all {
		v.removeTokensLocked(func(t Lifetime) bool { return t.Expires < now.UnixMilli() }, closeExpired)
	}
}

// removeTokensLocked removes invalid tokens. If none is left, it ends the connection with the reason why. It does so on
// a separate goroutine, because that may take up to sendqueue.CloseTimeout.
func (v *Validity) removeTokensLocked(isInvalid func(Lifetime) bool, why *connection.CloseError) {
	if len(v.tokens) == 0 {
		return
	}

	v.tokens = slices.DeleteFunc(v.tokens, isInvalid)
	if len(v.tokens) > 0 {
		return
	}

	v.invalidReason.Store(why)
	if v.onInvalid != nil {
		go v.onInvalid(why.Code, why.Reason)
	}
}
