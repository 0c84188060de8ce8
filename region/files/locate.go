package files

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files/internal/filespb"
	"github.com/parley-chat/parley/region/internal/zones"
	"github.com/parley-chat/parley/region/shard"
)

// No region knows all about a file: its messages can be in conversations of other regions, and a recovered log lacks
// some. So a region asks all regions, and merges their answers, before it fetches or removes a file for good.

const (
	// maxLocated is how many files one Locate request may name.
	maxLocated = 200
	// maxInspecting is how many of them a region looks for in its bucket at a time.
	maxInspecting = 16
	// locateTimeout is how long a region may take to answer. Its bucket gets half of that.
	locateTimeout = 2 * smallTimeout
)

// survey is how the regions have answered a Locate request.
type survey struct {
	// replies is by region. Regions without file storage are in neither map.
	replies map[string]*filespb.LocateReply
	// failures has the regions that did not answer, or could not read their bucket.
	failures map[string]error
}

// failure returns why a region other than except has not answered in full, or nil if all have.
func (s survey) failure(except string) error {
	for _, name := range slices.Sorted(maps.Keys(s.failures)) {
		if name != except {
			return fmt.Errorf("query %s for files: %w", name, s.failures[name])
		}
	}
	return nil
}

// isUnsupported reports whether a region has no file storage, or was not asked.
func (s survey) isUnsupported(name string) bool {
	return s.replies[name] == nil && s.failures[name] == nil
}

// findings is what the regions know of one file.
type findings struct {
	survey

	id       string
	uses     map[string][]*logpb.FileUse // by region: the messages with it that no region knows to be deleted
	deleted  map[event.Conv]bool         // the conversations in which a message with it was deleted
	certain  map[event.Conv]bool         // the same conversations, and whether one of their deletions is conclusive
	holdings map[string]*filespb.Holding // by region
}

// isUsed reports whether a message has the file.
func (x *findings) isUsed() bool { return len(x.uses) > 0 }

// isDeleted reports whether all messages with the file were deleted. An unknown message never counts as deleted: its
// region may be unreachable or recovering. So each conversation that a holder has recorded needs a deletion too.
func (x *findings) isDeleted() bool {
	for _, h := range x.holdings {
		if slices.ContainsFunc(toConvs(h.GetConvs()), func(conv event.Conv) bool { return !x.deleted[conv] }) {
			return false
		}
	}
	isInDoubt := slices.Contains(slices.Collect(maps.Values(x.certain)), false)
	return !x.isUsed() && len(x.deleted) > 0 && !isInDoubt
}

// allows reports whether a region may store the file: it may store one of the conversations with the file. A file
// without a known message is allowed nowhere.
func (x *findings) allows(name string) bool { return len(x.convsFor(name)) > 0 }

// convsFor returns the conversations with the file that a region may store.
func (x *findings) convsFor(name string) (convs []event.Conv) {
	reply := x.replies[name]
	for _, uses := range x.uses {
		for _, u := range uses {
			zone := &logpb.Zone{Name: u.GetZone(), Regions: u.GetAllowedRegions()}
			holdsZone := reply == nil || zones.MayStore(name, reply.GetZones(), zone)
			if !convOf(u).IsPinned() || (holdsZone && zone.Allows(name)) {
				convs = append(convs, convOf(u))
			}
		}
	}
	return convs
}

// lacksConvs reports whether a region keeps the file, but has not recorded all conversations with it.
func (x *findings) lacksConvs(name string) bool {
	recorded := toConvs(x.holdings[name].GetConvs())
	isNew := func(conv event.Conv) bool { return !slices.Contains(recorded, conv) }
	return x.holdings[name].GetIsKept() && slices.ContainsFunc(x.convsFor(name), isNew)
}

// owner returns the user who has uploaded the file, or "" if no region knows.
func (x *findings) owner() (user string) {
	for _, h := range x.holdings {
		user = cmp.Or(user, h.GetOwner())
	}
	for _, uses := range x.uses {
		for _, u := range uses {
			user = cmp.Or(user, u.GetOwner())
		}
	}
	return user
}

// isKeptOutside reports whether a region other than name keeps the file. The region in its ID may still have it
// while its file storage is turned off.
func (x *findings) isKeptOutside(name string, linked []string) bool {
	for other, h := range x.holdings {
		if other != name && h.GetIsKept() {
			return true
		}
	}
	first := HomeOf(x.id)
	return first != name && slices.Contains(linked, first) && x.isUnsupported(first)
}

func convOf(u *logpb.FileUse) event.Conv {
	conv, _ := event.ConvFromBytes(u.GetConv()) // an invalid ID matches no real conversation
	return conv
}

func toConvs(all [][]byte) (convs []event.Conv) {
	for _, b := range all {
		if conv, err := event.ConvFromBytes(b); err == nil {
			convs = append(convs, conv)
		}
	}
	return convs
}

// regions returns this region, and then the others.
func (f *Files) regions() []string {
	if f.cfg.Regions == nil {
		return []string{f.cfg.Region}
	}
	return append([]string{f.cfg.Region}, f.cfg.Regions()...)
}

// locate asks all regions about at most maxLocated files. It fails if this region cannot answer.
func (f *Files) locate(ctx context.Context, ids ...string) ([]*findings, error) {
	s := f.ask(ctx, f.regions(), &filespb.LocateRequest{Ids: ids})
	return s.merge(ids), s.failures[f.cfg.Region]
}

// locateUses finds the messages with a file, but not its holders. It asks other regions only if this one has none.
func (f *Files) locateUses(ctx context.Context, id string) *findings {
	q := &filespb.LocateRequest{Ids: []string{id}, OnlyUses: true}
	if x := f.ask(ctx, []string{f.cfg.Region}, q).merge(q.GetIds())[0]; x.isUsed() {
		return x
	}
	return f.ask(ctx, f.regions(), q).merge(q.GetIds())[0]
}

// ask sends a request to some regions in parallel.
func (f *Files) ask(ctx context.Context, names []string, q *filespb.LocateRequest) survey {
	timeout := locateTimeout
	if q.GetOnlyUses() {
		timeout = smallTimeout
	}

	ask := func(ctx context.Context, name string) (*filespb.LocateReply, error) { return f.askRegion(ctx, name, q) }
	s := survey{replies: make(map[string]*filespb.LocateReply), failures: make(map[string]error)}
	for _, a := range fanout.Each(ctx, timeout, names, ask) {
		name := a.From
		switch err := a.Err; {
		case errors.Is(err, shard.ErrUnsupported) && name != f.cfg.Region:
		case err != nil:
			s.failures[name] = fmt.Errorf("%w: %w", shard.ErrUnavailable, err)
		default:
			s.replies[name] = a.Value
			if a.Value.GetStorageFailed() {
				s.failures[name] = fmt.Errorf("%w: file storage in %s is not responding", shard.ErrUnavailable, name)
			}
		}
	}

	return s
}

func (f *Files) askRegion(ctx context.Context, name string, q *filespb.LocateRequest) (*filespb.LocateReply, error) {
	if name == f.cfg.Region {
		return f.answerLocate(ctx, q, f.holdings)
	}
	return locateCall.Ask(ctx, f, name, q)
}

// merge returns the findings for each of ids. A region that has not applied a deletion yet is overruled. An expiry
// overrules no region whose members can read the message, because regions may disagree on the retention period.
func (s survey) merge(ids []string) []*findings {
	all := make([]*findings, len(ids))
	byID := make(map[string]*findings, len(ids))
	for i, id := range ids {
		if byID[id] == nil {
			byID[id] = &findings{
				survey:   s,
				id:       id,
				uses:     make(map[string][]*logpb.FileUse),
				deleted:  make(map[event.Conv]bool),
				certain:  make(map[event.Conv]bool),
				holdings: make(map[string]*filespb.Holding),
			}
		}
		all[i] = byID[id]
	}

	type message struct {
		conv event.Conv
		id   string
	}
	isDeleted, isExpired := make(map[message]bool), make(map[message]bool)
	for name, reply := range s.replies {
		for _, h := range reply.GetHoldings() {
			if x := byID[h.GetFile().GetId()]; x != nil {
				x.holdings[name] = h
			}
		}
		for _, u := range reply.GetUses() {
			x, m := byID[u.GetId()], message{convOf(u), u.GetMessage()}
			if x == nil || !u.GetDeleted() {
				continue
			}
			x.deleted[m.conv] = true
			x.certain[m.conv] = x.certain[m.conv] || s.isConclusive(u)
			isDeleted[m] = isDeleted[m] || !u.GetIsExpired()
			isExpired[m] = isExpired[m] || u.GetIsExpired()
		}
	}

	for name, reply := range s.replies {
		for _, u := range reply.GetUses() {
			x, m := byID[u.GetId()], message{convOf(u), u.GetMessage()}
			isRead := u.GetHasMembers() && u.GetOwner() != "" // so its region's retention decides for itself
			isOverruled := isDeleted[m] || (isExpired[m] && !isRead)
			if x != nil && !u.GetDeleted() && !isOverruled {
				x.uses[name] = append(x.uses[name], u)
			}
		}
	}

	return all
}

// answerLocate returns what this region knows of some files. inspect looks for them in the bucket.
func (f *Files) answerLocate(
	ctx context.Context, q *filespb.LocateRequest, inspect func(context.Context, []string) ([]*filespb.Holding, error),
) (*filespb.LocateReply, error) {
	r, err := f.startedRegion()
	if err != nil {
		return nil, err
	}

	reply := &filespb.LocateReply{Zones: r.Zones.Holdings()}
	if reply.Uses, err = f.uses(ctx, q.GetIds()...); err != nil || q.GetOnlyUses() {
		return reply, err
	}

	bootstrap, err := r.Shards()[0].Bootstrap(ctx)
	if err != nil {
		return nil, err
	}

	ctx, cancel := progress.WithTimeout(ctx, smallTimeout)
	defer cancel()
	bucket, err := f.BucketID(ctx)
	if err == nil {
		reply.Holdings, err = inspect(ctx, q.GetIds())
	}
	if err == nil {
		reply.Forwarding, err = f.forwarding(ctx, q.GetIds()) // after the uses
	}

	reply.Generation = bootstrap.GetOrigin() + " " + bucket
	reply.StorageFailed = err != nil // bucketError has logged it
	return reply, nil
}

// describedHoldings is holdings for other regions, where an error would hold up all files of the request. A file whose
// description is damaged has only its ID, so that it counts as neither kept nor lost.
func (f *Files) describedHoldings(ctx context.Context, ids []string) ([]*filespb.Holding, error) {
	found, err := f.holdings(ctx, ids)
	if !isDamage(err) {
		return found, err
	}

	readable, why := f.withoutUnreadable(ctx, ids)
	if why != nil && !isDamage(why) {
		return nil, why
	}
	if found, err = f.holdings(ctx, readable); err != nil {
		return nil, err
	}

	for _, id := range ids {
		if !slices.Contains(readable, id) {
			found = append(found, &filespb.Holding{File: &logpb.File{Id: id}})
		}
	}
	return found, nil
}

// holdings returns the files in ids that are whole in the bucket. A file with unreadable content doesn't count as kept,
// so no other region gives it up, and a keeper fetches it again.
func (f *Files) holdings(ctx context.Context, ids []string) ([]*filespb.Holding, error) {
	found := make([]*filespb.Holding, len(ids))
	inspecting, ctx := errgroup.WithContext(ctx)
	inspecting.SetLimit(maxInspecting)
	for i, id := range ids {
		inspecting.Go(func() error {
			for _, dir := range []string{fileDir, copyDir} {
				d, content, err := f.openIn(ctx, dir, id)
				if errors.Is(err, ErrNotFound) {
					continue
				}
				isDamaged := isUnreadable(err) && d.ID == id
				if err != nil && !isDamaged {
					return err
				}

				d.Preview = nil // the message already has the preview, which would bloat the reply
				found[i] = &filespb.Holding{File: fromFile(d.File), Owner: d.User, IsKept: dir == fileDir && !isDamaged}
				found[i].IsHeld = d.isHeld()
				for _, conv := range d.Convs {
					found[i].Convs = append(found[i].Convs, conv[:])
				}

				if isDamaged {
					return nil
				}
				return content.Close()
			}
			return nil
		})
	}

	if err := inspecting.Wait(); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(found, func(h *filespb.Holding) bool { return h == nil }), nil
}

// isConclusive reports whether a region that hasn't answered can't contradict the deletion of a message. It may have
// another message with the file in that conversation, or a longer retention period.
func (s survey) isConclusive(deletion *logpb.FileUse) bool {
	if deletion.GetIsPartial() {
		return len(s.failures) == 0
	}
	return !slices.ContainsFunc(deletion.GetReplicas(), func(name string) bool { return s.failures[name] != nil })
}
