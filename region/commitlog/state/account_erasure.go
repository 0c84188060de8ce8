package state

import (
	"cmp"
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// An erasure is a record in every shard of every region. The state only keeps track of it: each shard's leader deletes
// the user's content in that shard (accounts.Eraser), and then adds its region to the record.
//
// A shard's part is due if the erasure is new to its state, even if the record says that its region is done. The region
// may have been recovered from an earlier backup since.

// erasuresPage is the page size of Unfinished.
const erasuresPage = 200

// dueHere is the value in tableOpenErasure while this shard's part is due.
var dueHere = []byte{1}

func erasureRecordKey(user string) []byte { return append([]byte{tableErasure}, user...) }

func openErasureKey(user string) []byte { return append([]byte{tableOpenErasure}, user...) }

// ErasureLacks returns the regions that have yet to complete an erasure.
func ErasureLacks(x *logpb.Erasure) []string {
	isDone := func(region string) bool { return slices.Contains(x.GetDone(), region) }
	return slices.DeleteFunc(slices.Clone(x.GetRegions()), isDone)
}

// IsDeactivatedSince reports whether a user is deactivated, and hasn't been reactivated since an erasure.
func IsDeactivatedSince(a *logpb.Account, x *logpb.Erasure) bool {
	return IsDeactivated(a) && a.GetReactivated() <= x.GetTs()
}

func checkErasure(x *logpb.Erasure) error {
	if x.GetTs() <= 0 {
		return errors.New("ts of an erasure: want Unix milliseconds")
	}
	for _, region := range slices.Concat(x.GetRegions(), x.GetDone()) {
		if err := event.CheckRegion(region); err != nil {
			return err
		}
	}
	return event.CheckUser(x.GetUser())
}

// putErasure records an erasure, or its progress, at the request of this region.
func (t *txn) putErasure(x *logpb.Erasure) (Result, error) {
	if err := checkErasure(x); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}
	return Result{}, t.mergeErasure(x)
}

// mergeErasure merges an erasure into the stored one. If that changes something, it writes a row for the destinations,
// or for all regions if there are none.
func (t *txn) mergeErasure(x *logpb.Erasure, destinations ...string) error {
	user := x.GetUser()
	old := &logpb.Erasure{}
	if _, err := t.get(erasureRecordKey(user), old); err != nil || x.GetTs() < old.GetTs() {
		return err
	}

	same, isDue := old, true
	if x.GetTs() > old.GetTs() {
		same = nil
		t.s.meta.Erasures++
	} else {
		wasDue, err := t.isErasureDue(user)
		if err != nil {
			return err
		}
		isDue = wasDue && !slices.Contains(x.GetDone(), t.s.region)
	}

	merged := &logpb.Erasure{
		User:    user,
		Ts:      x.GetTs(),
		Regions: slices.Sorted(slices.Values(union(same.GetRegions(), x.GetRegions()))),
		Done:    slices.Sorted(slices.Values(union(same.GetDone(), x.GetDone()))),
	}
	if err := t.indexErasure(merged, isDue); err != nil || proto.Equal(merged, old) {
		return err
	}
	return errors.Join(t.put(erasureRecordKey(user), merged), t.addRow(&RecordChanged{merged}, destinations...))
}

// indexErasure lists an erasure as open unless all regions have completed it.
func (t *txn) indexErasure(x *logpb.Erasure, isDue bool) error {
	key := openErasureKey(x.GetUser())
	switch {
	case isDue && slices.Contains(x.GetRegions(), t.s.region):
		return t.set(key, dueHere)
	case len(ErasureLacks(x)) > 0:
		return t.set(key, nil)
	}
	return t.delete(key)
}

func (r Reader) isErasureDue(user string) (isDue bool, err error) {
	err = r.lookUp(openErasureKey(user), func(_, value []byte) error {
		isDue = len(value) > 0
		return nil
	})
	return isDue, err
}

// openErasures returns up to limit of the erasures that some region has yet to complete, for the users after a name.
func (r Reader) openErasures(afterUser string, limit int) (page []*logpb.Erasure, err error) {
	err = r.scanAfter(tableOpenErasure, afterUser, func(key, value []byte) (bool, error) {
		x := &logpb.Erasure{}
		_, err := r.get(erasureRecordKey(string(key[1:])), x)
		x.IsDue = len(value) > 0
		page = append(page, x)
		return len(page) < limit, err
	})
	return page, err
}

// Unfinished returns the work that the shard has recorded, with the erasures of the users after a name.
func (r Reader) Unfinished(afterUser string) (*logpb.Unfinished, error) {
	erasures, err := r.openErasures(afterUser, erasuresPage)
	errands, errandsErr := r.Errands(1)
	return &logpb.Unfinished{Erasures: erasures, HasErrands: len(errands) > 0}, cmp.Or(err, errandsErr)
}
