package state

import (
	"encoding/binary"
	"errors"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// The region that serves a person records when they were last connected, in their shard. The time has no row, and stays
// in that region: a list of users shows the latest time across all regions.

// MaxSeen is how many users one command can name.
const MaxSeen = 1000

func seenKey(user string) []byte { return append([]byte{tableSeen}, user...) }

// setSeen records when users were last connected. It skips deactivated users, so that the end of their sessions does
// not undo an erasure.
func (t *txn) setSeen(x *logpb.Seen) (Result, error) {
	if len(x.GetUsers()) > MaxSeen {
		return refuse(coded.BadRequest, "users: want at most %d", MaxSeen), nil
	}

	isDeactivated, err := t.deactivatedAmong(x.GetUsers()...)
	now := binary.AppendVarint(nil, t.now)
	for _, user := range x.GetUsers() {
		switch {
		case err != nil:
		case x.GetForget():
			err = errors.Join(t.delete(seenKey(user)), t.eraseRoaming(user))
		case !isDeactivated[user] && event.CheckUser(user) == nil:
			err = t.set(seenKey(user), now)
		}
	}

	if err == nil && !x.GetForget() {
		err = t.addVisits(x, isDeactivated)
	}
	return Result{}, err
}

// LastSeen returns when a user was last connected to this region, in Unix milliseconds, or 0 if that is unknown.
func (r Reader) LastSeen(user string) (int64, error) {
	seen, err := r.lastSeen([]string{user})
	return seen[user], err
}

// lastSeen returns when users were last connected, in Unix milliseconds.
func (r Reader) lastSeen(users []string) (map[string]int64, error) {
	seen := make(map[string]int64)
	err := r.getForUsers([]byte{tableSeen}, users, func(user string, value []byte) error {
		seen[user], _ = binary.Varint(value)
		return nil
	})
	return seen, err
}
