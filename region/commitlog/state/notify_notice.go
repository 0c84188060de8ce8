package state

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"iter"
	"slices"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// The leader of a shard notifies users of messages in its conversations. It stores what it has done, and what it must
// do later, as notices. The next leader continues from these, so that no user is notified twice. So does the region
// that serves the user next: see notify_replication.go.

func noticePrefix(user string) []byte { return append(append([]byte{tableNotice}, user...), 0) }

func noticeKey(x *logpb.Notice) []byte { return append(noticePrefix(x.GetUser()), x.GetConv()...) }

func noticeDueKey(x *logpb.Notice) []byte {
	return append(noticeDuePrefix(x.GetHome(), x.GetHeld(), x.GetDue()), noticeKey(x)[1:]...)
}

func noticeDuePrefix(home string, held bool, due int64) []byte {
	key := append(append([]byte{tableNoticeDue}, home...), 0, 0)
	if held {
		key[len(key)-1] = 1
	}
	return binary.BigEndian.AppendUint64(key, uint64(max(due, 0)))
}

// Notice returns the notice of a user for a conversation, or nil.
func (r Reader) Notice(user string, conv event.Conv) (*logpb.Notice, error) {
	x := &logpb.Notice{}
	known, err := r.get(noticeKey(&logpb.Notice{User: user, Conv: conv[:]}), x)
	if err != nil || !known {
		return nil, err
	}
	return x, nil
}

// NoticesOf returns all notices of a user in this shard.
func (r Reader) NoticesOf(user string) (all []*logpb.Notice, err error) {
	prefix := noticePrefix(user)
	err = r.scan(prefix, keyAfter(prefix), func(_, value []byte) (bool, error) {
		x := &logpb.Notice{}
		all = append(all, x)
		return true, x.UnmarshalVT(value)
	})
	return all, err
}

// NoticesAfter returns up to limit notices that follow the given one, or the first notices if that is nil.
func (r Reader) NoticesAfter(after *logpb.Notice, limit int) (all []*logpb.Notice, err error) {
	start := []byte{tableNotice}
	if after != nil {
		start = append(noticeKey(after), 0)
	}
	err = r.scan(start, []byte{tableNotice + 1}, func(_, value []byte) (bool, error) {
		x := &logpb.Notice{}
		all = append(all, x)
		return len(all) < limit, x.UnmarshalVT(value)
	})
	return all, err
}

// DueNotices returns up to limit notices, earliest first, that are due before the given time in Unix milliseconds and
// whose users have the given home region. held selects either the held or the unheld notices. For notices that isWanted
// rejects, it reads only the key.
func (r Reader) DueNotices(
	home string, held bool, before int64, limit int, isWanted func(user string, conv []byte) bool,
) (due []*logpb.Notice, err error) {
	start := noticeDuePrefix(home, held, 0)
	err = r.scan(start, noticeDuePrefix(home, held, before), func(key, _ []byte) (bool, error) {
		if user, conv, _ := bytes.Cut(key[len(start):], []byte{0}); !isWanted(string(user), conv) {
			return true, nil
		}

		x := &logpb.Notice{}
		due = append(due, x)
		_, err := r.get(append([]byte{tableNotice}, key[len(start):]...), x)
		return len(due) < limit, err
	})
	return due, err
}

// LocalMembers returns the memberships of the members of a conversation whose home or next home is this region. It
// leaves out members who are not notified: deactivated users, and all members of a hidden room.
func (r Reader) LocalMembers(conv event.Conv) (members []*logpb.Membership, err error) {
	if isHidden, err := r.isHidden(conv); err != nil || isHidden {
		return nil, err
	}

	var users []string
	err = r.eachMember(conv, "", func(m *logpb.Membership) bool {
		if needsReplicaIn(m, r.region) {
			members = append(members, m)
			users = append(users, m.GetMember().GetUser())
		}
		return true
	})
	if err != nil {
		return nil, err
	}

	deactivated, err := r.deactivatedAmong(users...)
	return slices.DeleteFunc(members, func(m *logpb.Membership) bool {
		return deactivated[m.GetMember().GetUser()]
	}), err
}

// changeNotices changes the notices here and in the other regions that may serve their users.
func (t *txn) changeNotices(x *logpb.Notices) (Result, error) {
	if err := checkNotices(x); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}

	x = t.supportedNotices(x)
	if err := t.requestReviews(x.GetReview()...); err != nil {
		return Result{}, err
	}

	homes, err := t.homesOf(x)
	if err != nil {
		return Result{}, err
	}
	if err := t.writeNotices(x, homes, t.putOwnNotice); err != nil {
		return Result{}, err
	}
	return Result{}, t.sendNotices(x, homes)
}

func checkNotices(x *logpb.Notices) error {
	for n := range eachNotice(x) {
		err := event.CheckUser(n.GetUser())
		if err != nil || (len(n.GetConv()) > 0 && len(n.GetConv()) != len(event.Conv{})) || n.GetDue() < 0 {
			return fmt.Errorf("notice of %.80q: want a user, a conversation or none, and a time from 0", n.GetUser())
		}
	}
	return nil
}

func eachNotice(x *logpb.Notices) iter.Seq[*logpb.Notice] {
	return func(yield func(*logpb.Notice) bool) {
		for _, notices := range [][]*logpb.Notice{x.GetPut(), x.GetRemove(), x.GetMailed(), x.GetAdd()} {
			for _, n := range notices {
				if !yield(n) {
					return
				}
			}
		}
	}
}

// writeNotices changes the notices of those users whom this region may serve.
func (t *txn) writeNotices(x *logpb.Notices, homes map[string]*logpb.UserHome, put func(*logpb.Notice) error) error {
	x = noticesIn(t.s.region, x, homes)
	for _, n := range x.GetRemove() {
		if err := t.removeNotice(n); err != nil {
			return err
		}
	}

	for _, n := range x.GetPut() {
		for _, user := range append([]string{n.GetUser()}, n.GetOthers()...) {
			n := noticeOf(user, n)
			n.Home = homes[user].GetHome()
			if err := put(n); err != nil {
				return err
			}
		}
	}

	for _, n := range x.GetMailed() {
		old := &logpb.Notice{}
		if known, err := t.get(noticeKey(n), old); err != nil {
			return err
		} else if !known {
			continue
		}
		old.Mailed = n.GetMailed()
		if err := t.put(noticeKey(n), old); err != nil {
			return err
		}
	}

	for _, n := range x.GetAdd() {
		old := &logpb.Notice{}
		if known, err := t.get(noticeKey(n), old); err != nil {
			return err
		} else if known {
			old.Requested = n.GetDue()
			if err := t.put(noticeKey(n), old); err != nil {
				return err
			}
			continue
		}

		n = noticeOf(n.GetUser(), n)
		n.Home = homes[n.GetUser()].GetHome()
		if err := t.putNotice(n); err != nil {
			return err
		}
	}
	return nil
}

// noticeOf returns the notice of one of the users in a command.
func noticeOf(user string, n *logpb.Notice) *logpb.Notice {
	return &logpb.Notice{
		User:      user,
		Conv:      n.GetConv(),
		Notified:  n.GetNotified(),
		Due:       n.GetDue(),
		Devices:   n.GetDevices(),
		Attempts:  n.GetAttempts(),
		Mailed:    n.GetMailed(),
		Requested: n.GetRequested(),
		FirstDue:  n.GetFirstDue(),
		Latest:    n.GetLatest(),
		Held:      n.GetHeld(),
		Shown:     n.GetShown(),
	}
}

// removeNotice removes a notice, unless it now refers to a later message. If it was requested again meanwhile, it is
// replaced by a notice that is due at the requested time.
func (t *txn) removeNotice(n *logpb.Notice) error {
	old := &logpb.Notice{}
	if _, err := t.get(noticeKey(n), old); err != nil || logpb.ToID(old.GetLatest()) != logpb.ToID(n.GetLatest()) {
		return err
	}

	if old.GetRequested() > 0 {
		return t.putNotice(&logpb.Notice{
			User: n.GetUser(),
			Conv: n.GetConv(),
			Due:  old.GetRequested(),
			Home: old.GetHome(),
		})
	}
	return t.deleteNotice(n)
}

// putOwnNotice stores a notice of this region's leader. A held notice is dropped if the other region has notified the
// user meanwhile.
func (t *txn) putOwnNotice(n *logpb.Notice) error {
	if n.GetHeld() {
		old := &logpb.Notice{}
		if _, err := t.get(noticeKey(n), old); err != nil || (old.GetDue() == 0 && wasNotifiedOf(old, n.GetLatest())) {
			return err
		}
	}
	return t.putNotice(n)
}

// wasNotifiedOf reports whether the user of a notice was notified of a message.
func wasNotifiedOf(n *logpb.Notice, message *logpb.Pos) bool {
	return logpb.ToCursor(n.GetNotified()).Get(message.GetOrigin()) >= message.GetSeq()
}

// putNotice stores a notice and replaces any notice for the same user and conversation.
func (t *txn) putNotice(n *logpb.Notice) error {
	old, err := t.clearDue(n)
	if err != nil {
		return err
	}

	if len(n.GetMailed()) == 0 {
		n.Mailed = old.GetMailed()
	}
	if n.GetDue() > 0 {
		if err := t.set(noticeDueKey(n), nil); err != nil {
			return err
		}
	}
	return t.put(noticeKey(n), n)
}

// deleteNotice deletes the stored notice with the user and conversation of n.
func (t *txn) deleteNotice(n *logpb.Notice) error {
	if _, err := t.clearDue(n); err != nil {
		return err
	}
	return t.delete(noticeKey(n))
}

// clearDue returns the stored notice with the user and conversation of n, and removes it from the list of due notices.
func (t *txn) clearDue(n *logpb.Notice) (*logpb.Notice, error) {
	old := &logpb.Notice{}
	if known, err := t.get(noticeKey(n), old); err != nil || !known || old.GetDue() == 0 {
		return old, err
	}
	return old, t.delete(noticeDueKey(old))
}
