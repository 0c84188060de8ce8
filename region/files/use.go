package files

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files/internal/filespb"
	"github.com/parley-chat/parley/region/shard"
)

// fileUses summarizes which messages of this region's log have a file.
type fileUses struct {
	isUsed  bool // a message has it
	wasUsed bool // a message that was deleted had it
}

func summary(uses []*logpb.FileUse) (s fileUses) {
	for _, u := range uses {
		hasEnded := u.GetDeleted() || u.GetIsGone()
		s.isUsed = s.isUsed || !hasEnded
		s.wasUsed = s.wasUsed || hasEnded
	}
	return s
}

// startedRegion returns the region, or an error while this node is starting.
func (f *Files) startedRegion() (*region.Region, error) {
	if r := f.region.Load(); r != nil {
		return r, nil
	}
	return nil, fmt.Errorf("%w: this node is starting", shard.ErrUnavailable)
}

// uses asks all shards for the messages with some files.
func (f *Files) uses(ctx context.Context, ids ...string) (all []*logpb.FileUse, err error) {
	r, err := f.startedRegion()
	if err != nil || len(ids) == 0 {
		return nil, err
	}

	for _, shard := range r.Shards() {
		found, err := shard.FileUses(ctx, ids...)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}

// CheckZone returns a *coded.Error if a message to a conversation would put an uploaded file and a pinned room on
// different sides of the room's zone.
func (f *Files) CheckZone(ctx context.Context, conv event.Conv, id string) error {
	r, err := f.startedRegion()
	if err != nil {
		return err
	}
	zone, err := r.Zones.ZoneOf(ctx, conv)
	if err != nil || (zone != nil && zone.GetName() == "") { // the log refuses a message to an unknown room
		return err
	}

	uses, err := f.uses(ctx, id)
	if err != nil {
		return err
	}
	uses = slices.DeleteFunc(uses, (*logpb.FileUse).GetDeleted)

	if len(uses) == 0 && !zone.Allows(HomeOf(id)) {
		return coded.New(coded.Forbidden, sentence.FileOutsideZone)
	}

	covers := func(u *logpb.FileUse) bool {
		isOutside := func(name string) bool { return !slices.Contains(u.GetAllowedRegions(), name) }
		return !convOf(u).IsPinned() || (zone != nil && !slices.ContainsFunc(zone.GetRegions(), isOutside))
	}
	if len(uses) > 0 && !slices.ContainsFunc(uses, covers) {
		return coded.New(coded.Forbidden, sentence.FilePinnedToZone(uses[0].GetZone()))
	}
	return nil
}

// checkUnpinned returns ErrNotFound for a kept file that only pinned rooms have. A region that does not know their
// messages cannot respect their zones.
func (f *Files) checkUnpinned(ctx context.Context, d description) error {
	isOpen := func(conv event.Conv) bool { return !conv.IsPinned() }
	if slices.ContainsFunc(d.Convs, isOpen) {
		return nil
	}

	uses, err := f.uses(ctx, d.ID) // the description may not list all conversations yet
	convs := slices.Clone(d.Convs)
	for _, u := range slices.DeleteFunc(uses, (*logpb.FileUse).GetDeleted) {
		convs = append(convs, convOf(u))
	}

	if len(convs) > 0 && !slices.ContainsFunc(convs, isOpen) {
		return ErrNotFound
	}
	return err
}

// CheckUse returns ErrNotFound unless a message of the conversation has the file. If this region has no such message,
// the message may be from before this region had a replica. CheckUse then asks the other regions, first those that
// should know: the one in the file's ID, and the history region of the conversation.
func (f *Files) CheckUse(ctx context.Context, conv event.Conv, id string) error {
	return f.checkUse(ctx, conv, id, nil)
}

// checkUse is CheckUse, and does not ask askedRegions again.
func (f *Files) checkUse(ctx context.Context, conv event.Conv, id string, askedRegions []string) error {
	r, err := f.startedRegion()
	if err != nil {
		return err
	}

	shard := r.ShardOf(conv)
	all, err := shard.FileUses(ctx, id)
	if err != nil {
		return err
	}

	var here []*logpb.FileUse
	for _, u := range all {
		if event.Conv(u.GetConv()) == conv {
			here = append(here, u)
		}
	}
	if uses := summary(here); uses.isUsed {
		return nil
	} else if uses.wasUsed {
		return ErrNotFound
	}

	c, err := shard.Conversation(ctx, conv)
	if err != nil {
		return err
	}
	likely := []string{HomeOf(id)}
	if c != nil {
		likely = append(likely, c.HistoryRegion)
	}

	linked := f.regions()
	q := &filespb.UsedRequest{Id: id, Conv: conv[:], AskedRegions: slices.Concat(askedRegions, linked)}
	askedRegions = append(slices.Clip(askedRegions), f.cfg.Region)

	var errs []error
	for _, name := range slices.Concat(likely, linked) {
		if !slices.Contains(linked, name) || slices.Contains(askedRegions, name) {
			continue
		}
		isUsed, err := f.isUsedIn(ctx, name, q)
		if isUsed {
			return nil
		}
		askedRegions = append(askedRegions, name)
		if slices.Contains(likely, name) {
			errs = append(errs, err)
		}
	}

	if err := errors.Join(errs...); err != nil {
		return err
	}
	return ErrNotFound
}

// isUsedIn asks another region whether a message of a conversation has a file.
func (f *Files) isUsedIn(ctx context.Context, name string, q *filespb.UsedRequest) (bool, error) {
	reply, err := usedCall.Ask(ctx, f, name, q)
	return reply.GetUsed(), remoteError(name, err)
}
