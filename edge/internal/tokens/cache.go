package tokens

import (
	"context"
	"crypto/sha256"
	"errors"
	"sync"
	"time"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/internal/policy"
)

// CacheIdle is how long an unused token stays in the cache. The client of a stream pings more often.
const CacheIdle = 2 * time.Minute

// cache has the valid tokens of recent HTTP requests. Like session tokens, they are in the Registry, which
// applies revocations as they arrive. So the frames for a stream need no query of the log, and pass while a shard has
// no leader. The zero value is empty. Its lock is taken before the registry's lock.
type cache struct {
	mu  sync.Mutex
	all map[[sha256.Size]byte]*cachedToken // by the hash of the token
}

// cachedToken is a token that was valid.
type cachedToken struct {
	identity auth.Identity
	scope    *policy.Scope
	validity *Validity
	usedAt   time.Time // guarded by cache.mu
}

// VerifyCached is Verify for an HTTP request, and refuses a revoked token too.
func (v *Verifier) VerifyCached(ctx context.Context, token string) (auth.Identity, *policy.Scope, error) {
	c := &v.cache
	hash := sha256.Sum256([]byte(token))
	now := time.Now()

	c.mu.Lock()
	t := c.all[hash]
	if t != nil {
		t.usedAt = now
	}
	c.mu.Unlock()
	if t != nil && t.validity.Err() == nil && v.now().Before(t.identity.Expires) {
		return t.identity, t.scope, nil
	}

	identity, scope, err := v.Verify(ctx, token)
	if err != nil || (scope != nil && scope.IsUnchecked) {
		return identity, scope, err
	}
	validity, err := v.registry.Register(ctx, identity)
	if err != nil {
		return identity, scope, err
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if former := c.all[hash]; former != nil {
		former.validity.Close()
	} else if c.all == nil {
		c.all = make(map[[sha256.Size]byte]*cachedToken)
	}
	c.all[hash] = &cachedToken{identity: identity, scope: scope, validity: validity, usedAt: now}
	return identity, scope, nil
}

// HasEnded reports whether a token that VerifyCached has accepted is known to have become invalid since. Its expiry
// doesn't count, because a request that is in progress may finish.
func (v *Verifier) HasEnded(ctx context.Context, token string, identity auth.Identity) bool {
	ctx, cancel := context.WithTimeout(ctx, policy.Timeout)
	defer cancel()

	_, _, err := v.VerifyCached(ctx, token)
	if errors.Is(err, auth.ErrExpired) {
		identity.Expires = v.now().Add(time.Hour) // or the registry would drop it during the check
		err = v.CheckNotRevoked(ctx, identity)
	}
	return IsRejection(err)
}

// ForgetCached evicts the tokens that have been unused for the given time, so that their next use is checked again.
func (v *Verifier) ForgetCached(idle time.Duration) {
	v.cache.mu.Lock()
	defer v.cache.mu.Unlock()
	for hash, t := range v.cache.all {
		if time.Since(t.usedAt) >= idle {
			t.validity.Close()
			delete(v.cache.all, hash)
		}
	}
}
