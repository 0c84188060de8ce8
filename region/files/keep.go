package files

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files/internal/filespb"
	"github.com/parley-chat/parley/region/shard"
)

// One rule, keepers, says which regions keep a file. Moves, standbys, recoveries and removed regions only change its
// result. A region applies the rule to its own bucket, by its own findings, and asks the others to do the same. It
// gives a file up only after each keeper has confirmed that it has the file and counts itself as a keeper (see
// give_up.go). So regions that disagree keep extra copies of a file rather than lose it.

const (
	// keepTimeout is how long to wait for a keeper that fetches a file, so that a slow keeper doesn't hold up the
	// others. The fetch continues (see awaitKeep), and the file stays unsettled until a later attempt finds it.
	keepTimeout = time.Minute
)

// homes is a user's home region and their next home, which is their standby unless they are moving. The zero value
// means that they have only ever had one region.
type homes struct{ home, next string }

// has reports whether a region is the home or the next home of a file's uploader.
func (h homes) has(name, file string) bool {
	return name == h.home || name == h.next || (h == homes{} && name == HomeOf(file))
}

// homesOf returns the regions of a user. Every shard of every region learns of each change.
func (f *Files) homesOf(ctx context.Context, user string) (homes, error) {
	r, err := f.startedRegion()
	if err != nil || user == "" {
		return homes{}, err
	}

	u, err := r.Shards()[0].UserHome(ctx, user)
	if err != nil || u.GetMoves() == 0 {
		return homes{}, err
	}
	return homes{u.GetHome(), u.GetNextHome()}, nil
}

// keepers returns the regions that must keep a sent file: its owner's regions. If those regions were removed or may not
// store the file, the keepers are the regions with members of its conversations. A file without a known message has
// none, and stays where it is.
func (f *Files) keepers(x *findings, owner homes) []string {
	var ofOwner, ofMembers []string
	for _, name := range f.regions() {
		if !x.allows(name) {
			continue
		}
		if owner.has(name, x.id) {
			ofOwner = append(ofOwner, name)
		}
		if slices.ContainsFunc(x.uses[name], (*logpb.FileUse).GetHasMembers) {
			ofMembers = append(ofMembers, name)
		}
	}

	if len(ofOwner) > 0 {
		return ofOwner
	}
	return ofMembers
}

// settle applies the keeper rule (see keepers) to a file, in this region and in the others. isDone is false if some
// work must wait until all regions answer.
func (f *Files) settle(ctx context.Context, x *findings) (isDone bool, err error) {
	// A hold must end even if the regions that know of the deletions no longer respond.
	if x.isDeleted() || (x.holdings[f.cfg.Region].GetIsHeld() && !x.isUsed()) {
		return f.removeEverywhere(ctx, x)
	}

	owner, err := f.homesOf(ctx, x.owner())
	if err != nil {
		return false, err
	}
	_, err = f.settleHere(ctx, x, owner)
	keepers := f.keepers(x, owner)
	errs := []error{err}

	isStored := x.holdings[f.cfg.Region].GetIsKept() || f.keepsDamaged(ctx, x.id)
	isSurplus := isStored && len(keepers) > 0 && !slices.Contains(keepers, f.cfg.Region)
	// A region that does not answer may know of a message that makes this region a keeper.
	mayDrop := isSurplus && len(x.failures) == 0 && !slices.ContainsFunc(keepers, x.isUnsupported)
	isDone = len(x.failures) == 0 || (x.isUsed() && !isSurplus)

	for _, name := range keepers {
		switch {
		case name == f.cfg.Region || x.isUnsupported(name):
		case x.failures[name] != nil:
			isDone = false
		case x.lacksConvs(name),
			!x.holdings[name].GetIsKept() && (len(x.holdings) > 0 || x.isUnsupported(HomeOf(x.id))):
			errs = append(errs, f.askToKeep(ctx, name, &filespb.SettleRequest{Id: x.id}))
		}
	}

	if err := errors.Join(errs...); err != nil || !mayDrop {
		return isDone && err == nil, err
	}

	err = f.giveUp(ctx, x, keepers)
	return err == nil, err
}

// removeEverywhere removes a deleted file here, and tells its other holders, which may not have the message. The
// sweeper repeats that if a request fails. A holder that is away finds out in its next sweep. isDone is false while
// this region holds the file, or has a holder to tell.
func (f *Files) removeEverywhere(ctx context.Context, x *findings) (isDone bool, err error) {
	isHeld, err := f.removeOrHold(ctx, x)
	if !f.tellHolders(ctx, x) {
		return false, errors.Join(err, f.settleSoon(ctx, x.id))
	}
	return !isHeld && err == nil, err
}

// tellHolders asks the other holders of a file to settle it, and reports whether all have.
func (f *Files) tellHolders(ctx context.Context, x *findings) (areTold bool) {
	ctx, cancel := context.WithTimeout(ctx, smallTimeout)
	defer cancel()

	areTold = true
	for name := range x.holdings {
		if name != f.cfg.Region {
			_, err := f.askToSettle(ctx, name, &filespb.SettleRequest{Id: x.id})
			areTold = areTold && err == nil
		}
	}
	return areTold
}

// askToKeep asks a keeper to fetch a file. It fails unless that region confirms that it keeps the file.
func (f *Files) askToKeep(ctx context.Context, name string, q *filespb.SettleRequest) error {
	ctx, cancel := context.WithTimeout(ctx, keepTimeout)
	defer cancel()

	isKeeper, err := f.askToSettle(ctx, name, q)
	if err == nil && !isKeeper {
		err = fmt.Errorf("%w: the region does not consider itself a keeper of the file yet", shard.ErrUnavailable)
	}
	if err != nil {
		return fmt.Errorf("transfer %s to %s: %w", q.GetId(), name, err)
	}
	return nil
}

func (f *Files) askToSettle(ctx context.Context, name string, q *filespb.SettleRequest) (isKeeper bool, err error) {
	reply, err := settleCall.Ask(ctx, f, name, q)
	return reply.GetIsKeeper(), remoteError(name, err)
}

// answerSettle applies the keeper rule to a file in this region, and reports whether the region keeps it.
func (f *Files) answerSettle(ctx context.Context, id string) (isKeeper bool, err error) {
	return f.answerSettleFor(ctx, id, "")
}

// answerSettleFor is answerSettle for a region that is giving the file up, unless leaving is "". It fails if that
// region is a keeper by this region's findings, because the sweeper may have settled the file with that copy.
func (f *Files) answerSettleFor(ctx context.Context, id, leaving string) (isKeeper bool, err error) {
	if isLeaving, err := f.isLeaving(ctx, id); err != nil || isLeaving { // check before locating the file
		return false, err
	}

	found, err := f.locate(ctx, id)
	if err != nil {
		return false, err
	}
	if found[0].isDeleted() {
		_, err := f.removeOrHold(ctx, found[0])
		return false, err
	}
	if err := found[0].failure(""); err != nil && !found[0].isUsed() { // that region may have the deletion
		return false, err
	}

	owner, err := f.homesOf(ctx, found[0].owner())
	if err != nil {
		return false, err
	}
	isKeeper, err = f.settleHere(ctx, found[0], owner)
	if isKeeper && slices.Contains(f.keepers(found[0], owner), leaving) {
		return false, fmt.Errorf("%s still counts on %s to keep the file", f.cfg.Region, leaving)
	}
	if isKeeper && found[0].holdings[f.cfg.Region].GetIsKept() { // otherwise keep has checked it
		err = f.awaitKeep(ctx, found[0]) // verifies it, because the caller may give up the last intact copy
		if err == nil {
			err = f.checkStays(ctx, id) // the shared keep may have checked before this request began
		}
	}
	return isKeeper && err == nil, err
}

// settleHere fetches a file that is not deleted if this region is a keeper, and reports whether the region keeps it.
// It removes a cached copy that the region may no longer have.
func (f *Files) settleHere(ctx context.Context, x *findings, owner homes) (isKeeper bool, err error) {
	self := f.cfg.Region
	own := x.holdings[f.cfg.Region]
	isKeeper = slices.Contains(f.keepers(x, owner), self)
	switch {
	case own.GetIsKept():
		err = f.recordConvs(ctx, x)
	case isKeeper:
		err = f.awaitKeep(ctx, x)
	case own != nil && x.isUsed() && !x.allows(self) && x.isKeptOutside(self, f.regions()):
		err = f.removeFrom(ctx, copyDir, x.id)
	}

	if errors.Is(err, ErrNotFound) { // it is lost, or was deleted meanwhile
		return false, nil
	}
	return isKeeper && err == nil, err
}

// awaitKeep runs keep once a slot is free, and waits for keepTimeout at most. A transfer that has begun continues for
// as long as its bytes arrive. Small files have their own slots, so that large files don't hold them up.
func (f *Files) awaitKeep(ctx context.Context, x *findings) error {
	ctx, cancel := context.WithTimeout(ctx, keepTimeout)
	defer cancel()

	places := f.smallKeeps
	for _, h := range x.holdings {
		if h.GetFile().GetSize() > smallFileBytes {
			places = f.largeKeeps
		}
	}

	_, err := f.share(ctx, fileDir+x.id, func() (event.File, error) {
		if places.Acquire(ctx, 1) != nil {
			return event.File{}, errFetchAbandoned
		}
		defer places.Release(1)

		ctx, cancel := progress.WithTimeout(context.WithoutCancel(ctx), fileTimeout)
		defer cancel()
		return event.File{}, f.keep(ctx, x)
	})
	return err
}

// keep stores a file among those that this region keeps, from its cached copy or from another region. The file counts
// toward its owner's quota here, but the quota never refuses it. If the region has the file already, keep verifies it,
// and replaces it only if it is unreadable.
func (f *Files) keep(ctx context.Context, x *findings) error {
	former, kept, err := f.openIntact(ctx, fileDir, x.id)
	if err == nil {
		return errors.Join(kept.Close(), f.checkStays(ctx, x.id))
	}
	if !errors.Is(err, ErrNotFound) && !isUnreadable(err) {
		return err
	}

	d, cached, err := f.openIntact(ctx, copyDir, x.id)
	var content io.ReadCloser = cached
	if errors.Is(err, ErrNotFound) || isUnreadable(err) {
		d.File, content, err = f.readRemote(ctx, f.sources(x), &filespb.ReadRequest{Id: x.id, IsUsed: true})
	}
	if err != nil {
		return err
	}
	defer content.Close()

	// Today's date, because nodes remember the charges of past days.
	d = description{
		File:     d.File,
		User:     x.owner(),
		Uploaded: f.cfg.Now().UnixMilli(),
		Convs:    sorted(append(former.Convs, x.convsFor(f.cfg.Region)...)),
	}
	f.setPayer(ctx, &d)
	if d.Checksums, err = f.putContent(ctx, fileDir+x.id, content, d.Size, former.Checksums); err != nil {
		return err
	}
	if x.holdings[f.cfg.Region] != nil { // it may replace damaged content, which was charged on another day
		f.refundFile(ctx, x.id)
	}
	if err := f.putCharge(ctx, d); err != nil {
		return err
	}
	if err := f.write(ctx, fileDir+x.id+infoSuffix, d); err != nil {
		return err
	}

	// A deletion before this point did not find the file here.
	now := f.locateUses(ctx, x.id)
	if !now.isUsed() && !slices.ContainsFunc(d.Convs, func(c event.Conv) bool { return !now.deleted[c] }) {
		return errors.Join(ErrNotFound, f.remove(context.WithoutCancel(ctx), x.id))
	}
	if err := f.checkStays(ctx, x.id); err != nil { // a rotation may be removing an earlier copy
		return err
	}

	return f.removeFrom(ctx, copyDir, x.id)
}

// recordConvs updates the conversations in the description of a kept file. A conversation stays listed until its
// message is known to be deleted. Any message with the file ends the file's hold.
func (f *Files) recordConvs(ctx context.Context, x *findings) error {
	own := x.holdings[f.cfg.Region]
	recorded := toConvs(own.GetConvs())
	convs := slices.DeleteFunc(slices.Clone(recorded), func(conv event.Conv) bool { return x.deleted[conv] })
	convs = sorted(append(convs, x.convsFor(f.cfg.Region)...))
	if (own.GetIsHeld() && !x.isUsed()) || (!own.GetIsHeld() && slices.Equal(convs, recorded)) {
		return nil
	}

	d, err := f.describe(ctx, fileDir+x.id)
	if err != nil {
		return err
	}
	d.Convs = convs
	d.Deleted = 0
	return f.redescribe(ctx, d)
}

// redescribe replaces the description of a kept file.
func (f *Files) redescribe(ctx context.Context, d description) error {
	if err := f.writeTo(ctx, f.unplacedVault(), fileDir+d.ID+infoSuffix, d); err != nil {
		return err
	}

	_, content, err := f.openIn(ctx, fileDir, d.ID)
	if errors.Is(err, ErrNotFound) { // it was removed meanwhile, and the description must not bring its name back
		return errors.Join(err, f.removeFrom(ctx, fileDir, d.ID))
	}
	if err != nil {
		return err
	}
	return content.Close()
}

// sorted sorts conversations, and removes duplicates.
func sorted(convs []event.Conv) []event.Conv {
	slices.SortFunc(convs, func(a, b event.Conv) int { return bytes.Compare(a[:], b[:]) })
	return slices.Compact(convs)
}
