package state

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Reader reads a state. It is safe for concurrent use, unless it comes from consistent.
type Reader struct {
	r       engine.Reader
	region  string          // the region of this log
	cleaner *engine.Cleaner // nil if the state is read-only
	shared  *sharedLookups  // nil except in ReadTogether
}

// WithSteps returns a reader that calls step before each operation that may wait for the disk. step may block.
func (r Reader) WithSteps(step func()) Reader {
	r.r = engine.WithSteps(r.r, step)
	return r
}

// consistent returns a reader of the current state between two entries, and a function that releases it. That reader is
// for one goroutine.
func (r Reader) consistent() (_ Reader, done func() error) {
	r.r, done = engine.Consistent(r.r)
	return r, done
}

// message is a generated protobuf message.
type message interface{ UnmarshalVT([]byte) error }

// get decodes the value at key into m, and reports whether there is a value.
func (r Reader) get(key []byte, m message) (bool, error) {
	value, closer, err := r.find(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("read key %x: %w", key, err)
	}

	err = m.UnmarshalVT(value)
	if err := errors.Join(err, closer.Close()); err != nil {
		return false, fmt.Errorf("read key %x: %w", key, err)
	}
	return true, nil
}

// maxSingleReads is how many values are read one by one. Above that an iterator is many times faster.
const maxSingleReads = 4

// getForUsers calls f with the value of each user, in any order. The key of a value consists of prefix and the user's
// name. Users without a value are skipped. The value is valid until f returns.
func (r Reader) getForUsers(prefix []byte, users []string, f func(user string, value []byte) error) error {
	if len(users) <= maxSingleReads {
		for _, user := range users {
			err := r.lookUp(slices.Concat(prefix, []byte(user)), func(_, value []byte) error { return f(user, value) })
			if err != nil {
				return err
			}
		}
		return nil
	}

	it, err := engine.NewIter(r.r, prefix, keyAfter(prefix))
	if err != nil {
		return fmt.Errorf("read keys from %x: %w", prefix, err)
	}

	for _, user := range slices.Sorted(slices.Values(users)) {
		key := slices.Concat(prefix, []byte(user))
		if !it.SeekGE(key) {
			break
		}
		if !bytes.Equal(it.Key(), key) {
			continue
		}

		value, err := it.ValueAndErr()
		if err == nil {
			err = f(user, value)
		}
		if err != nil {
			return errors.Join(fmt.Errorf("read key %x: %w", key, err), it.Close())
		}
	}

	if err := it.Close(); err != nil {
		return fmt.Errorf("read keys from %x: %w", prefix, err)
	}
	return nil
}

func (r Reader) has(key []byte) (bool, error) {
	_, closer, err := r.r.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("read key %x: %w", key, err)
	}
	return true, closer.Close()
}

// lookUp calls f with a key and its value, if the key exists. Both are valid until f returns.
func (r Reader) lookUp(key []byte, f func(key, value []byte) error) error {
	value, closer, err := r.find(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil
	}
	if err == nil {
		err = errors.Join(f(key, value), closer.Close())
	}
	if err != nil {
		return fmt.Errorf("read key %x: %w", key, err)
	}
	return nil
}

// scan calls f with each key in [low, high) and its value, until f returns more = false. Key and value are valid until
// f returns.
func (r Reader) scan(low, high []byte, f func(key, value []byte) (more bool, err error)) error {
	it, err := engine.NewIter(r.r, low, high)
	if err != nil {
		return fmt.Errorf("read keys from %x: %w", low, err)
	}

	found := 0
	for ok := it.First(); ok; ok = it.Next() {
		found++
		value, err := it.ValueAndErr()
		if err != nil {
			return errors.Join(fmt.Errorf("read key %x: %w", it.Key(), err), it.Close())
		}
		more, err := f(it.Key(), value)
		if err != nil {
			return errors.Join(err, it.Close())
		}
		if !more {
			high = it.Key()
			break
		}
	}

	if err := engine.CloseScan(r.cleaner, it, found, low, high); err != nil {
		return fmt.Errorf("read keys from %x: %w", low, err)
	}
	return nil
}

// scanBackward is scan, but begins with the last key.
func (r Reader) scanBackward(low, high []byte, f func(key, value []byte) (more bool, err error)) error {
	it, err := engine.NewIter(r.r, low, high)
	if err != nil {
		return fmt.Errorf("read keys before %x: %w", high, err)
	}

	found := 0
	for more := it.Last(); more && err == nil; more = more && it.Prev() {
		found++
		var value []byte
		if value, err = it.ValueAndErr(); err == nil {
			more, err = f(it.Key(), value)
		}
	}
	return errors.Join(err, engine.CloseScan(r.cleaner, it, found, low, high))
}

// Meta returns the state's metadata, such as the index of the last entry applied.
func (r Reader) Meta() (*logpb.Meta, error) {
	m := &logpb.Meta{}
	_, err := r.get([]byte{tableMeta}, m)
	return m, err
}

// LinkPosition returns the position up to which another region's log is replicated. It has no origin if reading can't
// resume from there, and the regions must reconcile.
func (r Reader) LinkPosition(region string) (*logpb.LinkPosition, error) {
	p, err := r.linkPosition(region)
	if p.GetReconcile() {
		p = &logpb.LinkPosition{Suspended: p}
	}
	return p, err
}

func (r Reader) linkPosition(region string) (*logpb.LinkPosition, error) {
	p := &logpb.LinkPosition{}
	_, err := r.get(linkKey(region), p)
	return p, err
}

// Event returns an event, or nil if the state does not have it.
func (r Reader) Event(conv event.Conv, id event.ID) (*event.Event, error) {
	var x logpb.Event
	ok, err := r.get(eventKey(conv, id), &x)
	if err != nil || !ok {
		return nil, err
	}
	return x.Event()
}

// conversation returns a conversation, or nil.
func (r Reader) conversation(id event.Conv) (*conversation, error) {
	var x logpb.Conversation
	ok, err := r.get(convKey(id), &x)
	if err != nil || !ok {
		return nil, err
	}
	return decodeConversation(id, &x), nil
}

// membership returns the latest membership of a user in conv, or nil.
func (r Reader) membership(conv event.Conv, user string) (*logpb.Membership, error) {
	var w logpb.Membership
	ok, err := r.get(membershipKey(conv, user), &w)
	if err != nil || !ok {
		return nil, err
	}
	return &w, nil
}

// eachMembership calls f with the memberships of conv, sorted by user, until f returns more = false. It starts with the
// user firstUser, or with the first if that is empty. It includes users who have left.
func (r Reader) eachMembership(conv event.Conv, firstUser string, f func(*logpb.Membership) (more bool)) error {
	return r.scanMemberships(membershipKey(conv, ""), firstUser, f)
}

// scanMemberships is eachMembership for a conversation's prefix in tableMembership or tableMember.
func (r Reader) scanMemberships(prefix []byte, firstUser string, f func(*logpb.Membership) (more bool)) error {
	return r.scan(slices.Concat(prefix, []byte(firstUser)), keyAfter(prefix), func(key, value []byte) (bool, error) {
		membership := &logpb.Membership{}
		if err := membership.UnmarshalVT(value); err != nil {
			return false, fmt.Errorf("member %q: %w", key[len(prefix):], err)
		}
		return f(membership), nil
	})
}
