package login

import (
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/simplelru"

	"github.com/parley-chat/parley/edge/internal/limits"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
)

const (
	// After freeGuesses wrong passwords in a row, the next must wait for firstDelay. That doubles up to maxDelay, and
	// starts over after a day without attempts.
	freeGuesses          = 5
	firstDelay, maxDelay = 15 * time.Second, time.Hour
	guessMemory          = 24 * time.Hour
	// burstTime sets the burst of the rate limits: unused attempts accumulate for this long.
	burstTime = 5 * time.Minute
	// maxThrottled bounds the accounts that a node remembers. It evicts the least recently used account.
	maxThrottled = 100_000
)

// throttle limits the attempts at this node. An attempt counts when it begins, so parallel ones gain nothing, and is
// forgiven if it succeeds.
type throttle struct {
	rates *limits.Throttle

	mu       sync.Mutex
	accounts *simplelru.LRU // of guesses
	pending  map[string]int // attempts in progress, by address
}

// guesses are the attempts on an account since the last success.
type guesses struct {
	count int
	last  time.Time
}

func newThrottle() *throttle {
	accounts, _ := simplelru.NewLRU(maxThrottled, nil) // the size is valid
	return &throttle{accounts: accounts, pending: make(map[string]int), rates: limits.NewThrottle(burstTime)}
}

// admitGuess counts an attempt on an account, whether or not it exists, or returns how long it has to wait.
func (t *throttle) admitGuess(account string, now time.Time) (wait time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()

	value, _ := t.accounts.Get(account)
	g, _ := value.(guesses)
	if now.Sub(g.last) > guessMemory {
		g.count = 0
	}

	if extra := g.count - freeGuesses; extra >= 0 {
		wait = g.last.Add(min(firstDelay<<min(extra, 16), maxDelay)).Sub(now)
		if wait > 0 {
			return wait
		}
	}

	t.accounts.Add(account, guesses{g.count + 1, now})
	return 0
}

// forgiveGuesses forgets the attempts on an account.
func (t *throttle) forgiveGuesses(account string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.accounts.Remove(account)
}

// admit counts an attempt under a key, such as an address, or returns how long it has to wait. perMinute 0 means
// no limit.
func (t *throttle) admit(key string, perMinute int, now time.Time) (wait time.Duration) {
	if perMinute == 0 {
		return 0
	}
	return t.rates.Take(key, time.Minute/time.Duration(perMinute), now)
}

// beginAttempt counts an attempt from an address, or returns its refusal. That is errBusy while the address has
// attempts in progress, because those may yet be forgiven. endAttempt must follow a success.
func (t *throttle) beginAttempt(address string, perMinute int, now time.Time) error {
	t.mu.Lock()
	defer t.mu.Unlock()

	wait := t.admit(address, perMinute, now)
	switch {
	case wait == 0:
		t.pending[address]++
		return nil
	case t.pending[address] > 0:
		return errBusy
	}
	return tooManyAttempts(wait)
}

// endAttempt records that an attempt was forgiven, or counts for good.
func (t *throttle) endAttempt(address string) {
	t.mu.Lock()
	defer t.mu.Unlock()

	t.pending[address]--
	if t.pending[address] == 0 {
		delete(t.pending, address)
	}
}

// forgive refunds one admitted attempt. The other attempts still count, or an attacker could reset the count by signing
// in to an account of their own.
func (t *throttle) forgive(key string, perMinute int) {
	if perMinute > 0 {
		t.rates.Refund(key, time.Minute/time.Duration(perMinute))
	}
}

// tooManyAttempts returns the refusal for an attempt that has to wait, or nil if wait is 0.
func tooManyAttempts(wait time.Duration) error {
	if wait == 0 {
		return nil
	}
	message := sentence.TooManyAttempts
	if wait > time.Minute {
		message = sentence.TooManyAttemptsMinutes(int((wait + time.Minute - 1) / time.Minute))
	}
	return &coded.Error{Code: coded.RateLimited, Text: message, RetryAfter: wait}
}
