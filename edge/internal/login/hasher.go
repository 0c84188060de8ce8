package login

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/base64"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"time"

	"golang.org/x/crypto/argon2"
	"golang.org/x/text/unicode/norm"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/internal/util/share"
)

// cost has the parameters of Argon2id.
type cost struct {
	memory, passes uint32 // memory is in KiB
	lanes          uint8
}

var (
	// hashCost is the cost of new hashes, as OWASP recommends it. Each hash records its own cost.
	hashCost = cost{memory: 19 << 10, passes: 2, lanes: 1}
	// maxCost bounds what a stored hash can make a node spend.
	maxCost = cost{memory: 256 << 10, passes: 16, lanes: 16}
)

const (
	saltBytes, keyBytes = 16, 32
	costFormat          = "m=%d,t=%d,p=%d"
	hashPrefix          = "$argon2id$v=19$"

	// maxHashers bounds the hashes in progress, and with that their memory. They also get at most half of the CPUs.
	maxHashers = 4
	// Up to maxQueued requests, and maxQueuedPerAddress of one address, wait for their turn for up to maxWait.
	maxQueued, maxQueuedPerAddress, maxWait = 512, 64, 5 * time.Second
)

// errBusy refuses a request before it has had any effect. Its reason tells clients that they can repeat it.
var errBusy = &coded.Error{Code: coded.Unavailable, Text: sentence.ServerBusy, Reason: "busy", RetryAfter: maxWait}

// hashPool bounds the CPU time and memory that passwords take. Addresses take turns, so a flood from one address delays
// the others by only one hash.
type hashPool struct{ slots, queue *share.Pool }

func newHashPool() *hashPool {
	size := min(max(runtime.GOMAXPROCS(0)/2, 1), maxHashers)
	return &hashPool{slots: share.NewPool(size, size), queue: share.NewPool(maxQueued, maxQueuedPerAddress)}
}

// run calls work when it is the address's turn, or returns errBusy.
func (p *hashPool) run(ctx context.Context, address string, work func()) error {
	if p.queue.TryAcquire(address) != nil {
		return errBusy
	}
	defer p.queue.Release(address)

	ctx, cancel := context.WithTimeout(ctx, maxWait)
	defer cancel()
	if p.slots.Acquire(ctx, address) != nil {
		return errBusy
	}
	defer p.slots.Release(address)

	work()
	return nil
}

// newHashCost returns hashCost, unless the simulation has lowered it.
func newHashCost() cost {
	c := hashCost
	c.memory = uint32(knob.PasswordMemory.Or(int(c.memory)))
	return c
}

// key derives the key of a password. Normalization makes it the same on all keyboards.
func (c cost) key(password string, salt []byte) []byte {
	return argon2.IDKey(norm.NFKC.Bytes([]byte(password)), salt, c.passes, c.memory, c.lanes, keyBytes)
}

// hashPassword returns a salted hash in the PHC string format.
func hashPassword(password string) string {
	salt := make([]byte, saltBytes)
	_, _ = rand.Read(salt) // never fails
	c := newHashCost()
	encode := base64.RawStdEncoding.EncodeToString
	return hashPrefix + fmt.Sprintf(costFormat, c.memory, c.passes, c.lanes) +
		"$" + encode(salt) + "$" + encode(c.key(password, salt))
}

// matchesHash reports whether a password matches a hash. It takes as long for a missing or invalid hash, so the time
// doesn't reveal whether an account exists.
func matchesHash(password, hash string) bool {
	c, salt, key, ok := parseHash(hash)
	if !ok {
		c = newHashCost()
		salt = make([]byte, saltBytes)
	}
	return subtle.ConstantTimeCompare(c.key(password, salt), key) == 1 && ok
}

func parseHash(hash string) (c cost, salt, key []byte, ok bool) {
	rest, ok := strings.CutPrefix(hash, hashPrefix)
	parts := strings.Split(rest, "$")
	if !ok || len(parts) != 3 {
		return cost{}, nil, nil, false
	}

	_, costErr := fmt.Sscanf(parts[0], costFormat, &c.memory, &c.passes, &c.lanes)
	salt, saltErr := base64.RawStdEncoding.DecodeString(parts[1])
	key, keyErr := base64.RawStdEncoding.DecodeString(parts[2])
	isAffordable := c.memory <= maxCost.memory && c.passes <= maxCost.passes && c.lanes <= maxCost.lanes
	return c, salt, key, errors.Join(costErr, saltErr, keyErr) == nil && isAffordable && c.passes > 0 && c.lanes > 0
}
