package chate2e

import (
	"context"
	"os"
	"time"

	"github.com/parley-chat/parley/internal/terminal/stall"
)

// signOutTimeout is how long a step before a sign-out may go without progress. Signing out must also work while the
// server doesn't respond.
const signOutTimeout = 5 * time.Second

// WouldLoseKeys reports whether this machine may have a user's only keys to some messages. If it can't tell, it may.
func (s *Session) WouldLoseKeys(ctx context.Context, user string) bool {
	if !isUsedBy(s.cfg.Dir, user) {
		return false
	}
	ctx, cancel := stall.WithTimeout(ctx, s.client, signOutTimeout)
	defer cancel()
	d, err := s.device(ctx)
	if err != nil {
		return true
	}
	wouldLose, err := d.WouldLoseKeys(ctx)
	return wouldLose || err != nil
}

// Retire tries to tell a user's other devices that this one signs out. Call it before Forget, while still signed in.
func (s *Session) Retire(ctx context.Context, user string) {
	if !isUsedBy(s.cfg.Dir, user) {
		return
	}
	ctx, cancel := stall.WithTimeout(ctx, s.client, signOutTimeout)
	defer cancel()
	if d, err := s.device(ctx); err == nil {
		_ = d.Retire(ctx) // the device then stays in the list, where the user can remove it
	}
}

// Forget deletes a user's keys from dir. It reports whether there was anything to delete.
func Forget(dir, user string) (bool, error) {
	if !isUsedBy(dir, user) {
		return false, nil
	}
	return true, os.RemoveAll(userDir(dir, user))
}
