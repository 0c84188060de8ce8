package state

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Retention policies say for how long messages are kept. Each shard of each region enforces them on its own copy (see
// event_expire.go), so a region that is cut off does too.
//
// A shard does not trust the wall clock to decide what has expired. Its retention clock follows the wall clock at no
// more than twice the speed at which time passes for the leader. So a clock that is years ahead for an hour deletes
// only one extra hour of messages. The retention clock only jumps when the installation's policy is set or the log is
// recovered, and a hold follows.

const (
	// MaxRetentionDays is the longest finite retention period.
	MaxRetentionDays = 36_500
	// RetentionHold is how long a shard deletes nothing after it has received a change, so that the change can be
	// undone.
	RetentionHold = 24 * time.Hour
	// MaxRetentionLag is how far the retention clock may be from the wall clock and still count as accurate.
	MaxRetentionLag = time.Hour

	retentionClockSpeed = 2
	dayMillis           = 24 * 60 * 60 * 1000
)

// retentionKey returns the key of a room's policy, or of the installation's if conv is empty.
func retentionKey(conv []byte) []byte { return append([]byte{tableRetention}, conv...) }

// retention returns a stored policy, or nil. The installation's policy exists as soon as any other policy does, because
// it holds the retention clock. Its ts is 0 until that policy is set.
func (r Reader) retention(conv []byte) (*logpb.Retention, error) {
	x := &logpb.Retention{}
	if exists, err := r.get(retentionKey(conv), x); err != nil || !exists {
		return nil, err
	}
	return x, nil
}

// expiryLimit returns for how many days a conversation keeps its messages, and the time before which they are to be
// deleted. Both are 0 if messages never expire, and the time is 0 during a hold. installation may be nil.
func (r Reader) expiryLimit(installation *logpb.Retention, conv event.Conv) (days uint32, before int64, err error) {
	if installation == nil {
		return 0, 0, nil
	}

	room, err := r.retention(conv[:])
	days = installation.GetDays()
	if hasOwnPeriod(room) {
		days = room.GetDays()
	}

	if err != nil || days == 0 || installation.GetClock() < max(installation.GetStarts(), room.GetStarts()) {
		return days, 0, err
	}
	return days, max(0, installation.GetClock()-int64(days)*dayMillis), nil
}

func hasOwnPeriod(room *logpb.Retention) bool { return room != nil && !room.GetInherits() }

// addRetention adds the retention fields that a conversation's members see.
func (r Reader) addRetention(v *View, c *conversation) error {
	installation, err := r.retention(nil)
	if err != nil {
		return err
	}
	days, before, err := r.expiryLimit(installation, c.id)
	v.RetentionDays = days
	v.ExpiredBefore = max(before, c.expiredBefore)
	return err
}

// Retention returns the policies that a query selects.
func (r Reader) Retention(q *logpb.RetentionQuery) (reply *logpb.RetentionReply, err error) {
	reply = &logpb.RetentionReply{}
	if reply.Installation, err = r.retention(nil); err != nil {
		return nil, err
	}

	if q.GetCountBefore() > 0 {
		if reply.Messages, err = r.countMessagesBefore(q.GetConv(), q.GetCountBefore()); err != nil {
			return nil, err
		}
	}

	if q.GetLimit() == 0 {
		return reply, nil
	}
	from := append(retentionKey(q.GetAfter()), 0)
	prefix := retentionKey(q.GetConv())
	if len(q.GetConv()) > 0 {
		from = prefix
	}
	return reply, r.scan(from, keyAfter(prefix), func(_, value []byte) (bool, error) {
		room := &logpb.Retention{}
		err := room.UnmarshalVT(value)
		if hasOwnPeriod(room) {
			reply.Rooms = append(reply.Rooms, room)
		}
		return len(reply.GetRooms()) < int(q.GetLimit()), err
	})
}

func (t *txn) checkRetention(x *logpb.Retention) *coded.Error {
	isRoom := len(x.GetConv()) > 0
	conv, err := event.ConvFromBytes(x.GetConv())
	switch {
	case x.GetDays() > MaxRetentionDays:
		err = fmt.Errorf("%d days: want at most %d", x.GetDays(), MaxRetentionDays)
	case x.GetTs() < 0 || x.GetTs() > event.MaxTS:
		err = fmt.Errorf("ts %d: want Unix milliseconds", x.GetTs())
	case !isRoom && !x.GetInherits() && x.GetZone() == nil:
		return nil
	case err == nil:
		return t.checkZone(conv, x.GetZone())
	}
	return refuse(coded.BadRequest, "retention: %v", err).Refusal
}

// setRetention changes a policy at the request of this region, or copies the installation's policy from another shard.
func (t *txn) setRetention(x *logpb.Retention) (Result, error) {
	if refusal := t.checkRetention(x); refusal != nil {
		return Result{Refusal: refusal}, nil
	}

	x = withoutClock(x)
	if x.GetTs() == 0 {
		old, err := t.retention(x.GetConv())
		if err != nil {
			return Result{}, err
		}
		warrant, refusal, err := t.administratorWarrant(x.GetWarrant().GetBasis().GetUser())
		if err != nil || refusal != nil {
			return Result{Refusal: refusal}, err
		}
		x.Ts = max(t.now, old.GetTs()+1)
		x.Warrant = warrant
	}
	return Result{}, t.mergeRetention(x)
}

// planRetention plans to apply a policy from another region, or from the database.
func (p *itemPlan) planRetention(x *logpb.Retention) *coded.Error {
	if refusal := p.t.checkRetention(x); refusal != nil {
		return refusal
	}
	p.add(func() error { return p.t.mergeRetention(x, p.destinations()...) })
	return nil
}

// CompareRetentions orders two policies for the same conversations by precedence. The later policy wins, and in a tie,
// the policy that keeps messages longer. Either may be nil.
func CompareRetentions(a, b *logpb.Retention) int {
	keeps := func(x *logpb.Retention) uint32 {
		if x.GetInherits() {
			return 0
		}
		return cmp.Or(x.GetDays(), math.MaxUint32)
	}
	return cmp.Or(cmp.Compare(a.GetTs(), b.GetTs()), cmp.Compare(keeps(a), keeps(b)))
}

// mergeRetention stores a policy, unless the stored policy takes precedence. It then writes a row for the destinations,
// or for all regions if there are none. Setting the same period again starts no hold, unless it corrects the retention
// clock.
func (t *txn) mergeRetention(x *logpb.Retention, destinations ...string) error {
	old, err := t.retention(x.GetConv())
	if err != nil {
		return err
	}
	if x, err = t.settleRetention(withoutClock(x), old); err != nil || CompareRetentions(x, old) <= 0 {
		return err
	}
	if x.GetFirstTs() > 0 {
		destinations = nil // the sender may have the void policy
	}

	installation, err := t.retention(nil)
	if err == nil && installation == nil {
		installation = &logpb.Retention{Clock: t.now}
		err = t.put(retentionKey(nil), installation)
	}
	if err != nil {
		return err
	}

	stored := withoutClock(x)
	clock := installation.GetClock()
	isSame := old.GetTs() > 0 && old.GetDays() == x.GetDays() && old.GetInherits() == x.GetInherits()
	switch {
	case len(x.GetConv()) > 0:
		stored.Starts = max(t.now, clock) + RetentionHold.Milliseconds()
		if isSame {
			stored.Starts = min(stored.GetStarts(), old.GetStarts())
		}
	case isSame && max(t.now-clock, clock-t.now) <= MaxRetentionLag.Milliseconds():
		stored.Clock = clock
		stored.Starts = old.GetStarts()
	default:
		t.resetRetentionClock(stored)
	}

	if err := t.put(retentionKey(x.GetConv()), stored); err != nil {
		return err
	}
	return t.addRow(&RecordChanged{withoutClock(x)}, destinations...)
}

// settleRetention chooses between a received policy and the stored policy, which may be nil, and returns the valid
// policy that was set last. It raises the winner's ts above the loser's, so that earlier versions and the other shards
// accept the winner too.
func (t *txn) settleRetention(x, old *logpb.Retention) (*logpb.Retention, error) {
	isCopy := len(x.GetConv()) == 0 && t.s.meta.GetBootstrap().GetShard() != 0
	if t.version < versionDecisions || isCopy {
		x.Warrant = nil
		x.FirstTs = 0
		return x, nil
	}

	winner, err := t.unlessVoid(x)
	loser, oldErr := t.unlessVoid(old)
	firstTS := func(x *logpb.Retention) int64 { return cmp.Or(x.GetFirstTs(), x.GetTs()) }
	if cmp.Or(cmp.Compare(firstTS(winner), firstTS(loser)), CompareRetentions(winner, loser)) < 0 {
		winner, loser = loser, winner
	}

	winner = withoutClock(winner)
	if CompareRetentions(winner, loser) < 0 {
		winner.FirstTs = firstTS(winner)
		winner.Ts = loser.GetTs() + 1
	}
	return winner, errors.Join(err, oldErr)
}

// unlessVoid replaces a void policy with the default, which loses to any policy that a region still has. For a pinned
// room, it is possible that no region still has a policy, so the replacement keeps the room's messages forever instead
// of inheriting the installation's period.
func (t *txn) unlessVoid(x *logpb.Retention) (*logpb.Retention, error) {
	if isVoid, err := t.hasLostAdministrator(x.GetWarrant(), keyOfRetention(x)); err != nil || !isVoid {
		return x, err
	}
	inherits := len(x.GetConv()) > 0 && x.GetZone() == nil
	err := t.auditVoid(x.GetWarrant(), "/retention/set", aboutRoom(x.GetConv()))
	return &logpb.Retention{
		Conv: x.GetConv(), Inherits: inherits, Ts: x.GetTs() + 1, FirstTs: 1, Zone: x.GetZone(),
	}, err
}

// resetRetentionClock sets the retention clock to the wall clock, and starts a hold for the whole shard.
func (t *txn) resetRetentionClock(installation *logpb.Retention) {
	installation.Clock = t.now
	installation.Starts = t.now + RetentionHold.Milliseconds()
}

// holdRetention runs when a log is recovered. Its policies may be outdated until it has heard from the database and
// the other regions, and its retention clock is as old as the backup.
func (t *txn) holdRetention() error {
	installation, err := t.retention(nil)
	if err != nil || installation == nil {
		return err
	}
	t.resetRetentionClock(installation)
	return t.put(retentionKey(nil), installation)
}

// advanceRetention moves the retention clock toward the wall clock, after some milliseconds have passed.
// Result.Progress is the remaining lag, in milliseconds.
func (t *txn) advanceRetention(elapsed int64) (Result, error) {
	installation, err := t.retention(nil)
	if err != nil || installation == nil {
		return Result{}, err
	}

	behind := max(0, t.now-installation.GetClock())
	step := min(behind, retentionClockSpeed*min(max(0, elapsed), behind))
	installation.Clock += step
	lag := uint64(behind - step)
	return Result{Progress: lag}, t.put(retentionKey(nil), installation)
}

// withoutClock returns a copy of a policy without the fields that belong to one shard.
func withoutClock(x *logpb.Retention) *logpb.Retention {
	return &logpb.Retention{
		Conv: x.GetConv(), Days: x.GetDays(), Inherits: x.GetInherits(), Ts: x.GetTs(), Zone: x.GetZone(),
		Warrant: x.GetWarrant(), FirstTs: x.GetFirstTs(),
	}
}

func keyOfRetention(x *logpb.Retention) []byte { return retentionKey(x.GetConv()) }

// decodeRetention is the recordDecoder of policies. It leaves out the installation's policy until it has been set.
func (Reader) decodeRetention(_, value []byte) (ReplicatedRecord, error) {
	x := &logpb.Retention{}
	if err := x.UnmarshalVT(value); err != nil || x.GetTs() <= 0 {
		return nil, err
	}
	return withoutClock(x), nil
}
