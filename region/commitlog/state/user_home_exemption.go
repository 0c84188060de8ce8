package state

import (
	"errors"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// An operator can exempt a user, whose home then doesn't follow them. Every region stores all exemptions, so that they
// outlast moves, failovers and the loss of a region. The latest change wins.

func exemptionKey(user string) []byte { return append([]byte{tableExemption}, user...) }

func checkExemption(x *logpb.HomeExemption) error { return event.CheckUser(x.GetUser()) }

// setExemption exempts a user, or removes the exemption.
func (t *txn) setExemption(x *logpb.HomeExemption) (Result, error) {
	if err := checkExemption(x); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}

	old := &logpb.HomeExemption{}
	if _, err := t.get(exemptionKey(x.GetUser()), old); err != nil {
		return Result{}, err
	}

	x = &logpb.HomeExemption{User: x.GetUser(), IsExempt: x.GetIsExempt(), Ts: max(t.now, old.GetTs()+1)}
	return Result{}, t.addExemption(x)
}

// addExemption stores a record unless a newer record is stored, and writes a row for the destinations, or for all
// regions if there are none. Of two records with the same time, the one that exempts the user wins.
func (t *txn) addExemption(x *logpb.HomeExemption, destinations ...string) error {
	old := &logpb.HomeExemption{}
	isKnown, err := t.get(exemptionKey(x.GetUser()), old)
	isNewer := x.GetTs() > old.GetTs() || (x.GetTs() == old.GetTs() && x.GetIsExempt() && !old.GetIsExempt())
	if err != nil || (isKnown && !isNewer) {
		return err
	}
	return errors.Join(t.put(exemptionKey(x.GetUser()), x), t.addRow(&RecordChanged{x}, destinations...))
}
