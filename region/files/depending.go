package files

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/files/internal/filespb"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// handoverTime is how long one call of Depending keeps starting transfers. After that, it only counts the remaining
	// files.
	handoverTime = 10 * time.Second
	// dependingTimeout is how long Depending waits for a region, which looks at every one of its files.
	dependingTimeout = 24 * time.Hour
	// maxLostExamples is how many lost files Depending names.
	maxLostExamples = 100
)

// Dependence counts the files of messages that the other regions would lack without a region.
type Dependence struct {
	Remaining      int64      `json:"remaining"` // files that only this region keeps
	RemainingBytes int64      `json:"remaining_bytes"`
	Lost           int64      `json:"lost"`                    // files that no region has
	LostExamples   []LostFile `json:"lost_examples,omitempty"` // up to maxLostExamples of the lost files
}

// LostFile is a file that no region has, and a message with it.
type LostFile struct {
	ID      string `json:"id"`
	Conv    string `json:"conv"`
	Message string `json:"message"`
	Owner   string `json:"owner,omitempty"`
}

// Depending hands over files that only the region leaving keeps, and counts the rest. Any node of any region may call
// it, after the users of that region have another home, and calls it again until none remain. All regions must answer,
// except the leaving one if isGone is true. Then no file remains: each is in another region, or lost.
func (f *Files) Depending(ctx context.Context, leaving string, isGone bool) (Dependence, error) {
	q := &filespb.DependingRequest{LeavingRegion: leaving, IsGone: isGone}
	names := slices.DeleteFunc(f.regions(), func(name string) bool { return name == leaving && isGone })
	ask := func(ctx context.Context, name string) (*filespb.DependingReply, error) {
		reply, err := f.askDepending(ctx, name, q)
		if err != nil {
			return nil, fmt.Errorf("count the files in %s: %w", name, err)
		}
		return reply, nil
	}
	replies, err := fanout.All(ctx, dependingTimeout, names, ask)
	if err != nil {
		return Dependence{}, err
	}

	var d Dependence
	for _, reply := range replies {
		d.Remaining += reply.GetRemaining()
		d.RemainingBytes += reply.GetRemainingBytes()
		d.Lost += reply.GetLost()
		for _, u := range reply.GetLostExamples() {
			lost := LostFile{ID: u.GetId(), Conv: convOf(u).String(), Message: u.GetMessage(), Owner: u.GetOwner()}
			d.LostExamples = append(d.LostExamples, lost)
		}
	}

	d.LostExamples = d.LostExamples[:min(len(d.LostExamples), maxLostExamples)]
	return d, nil
}

func (f *Files) askDepending(
	ctx context.Context, name string, q *filespb.DependingRequest,
) (*filespb.DependingReply, error) {
	if name == f.cfg.Region {
		return f.answerDepending(ctx, q)
	}

	reply, err := dependingCall.Ask(ctx, f, name, q)
	if errors.Is(err, shard.ErrUnsupported) { // it has no file storage
		return &filespb.DependingReply{}, nil
	}
	return reply, remoteError(name, err)
}

// answerDepending is Depending for the files of this region's messages.
func (f *Files) answerDepending(ctx context.Context, q *filespb.DependingRequest) (*filespb.DependingReply, error) {
	ids, err := f.usedFiles(ctx)
	if err != nil {
		return nil, err
	}
	c := &dependenceCount{Files: f, q: q, reply: &filespb.DependingReply{}}
	c.handoverEnd = sync.OnceValue(func() time.Time { return time.Now().Add(handoverTime) })
	return c.reply, f.eachFile(ctx, ids, func(x *findings) error { return c.add(ctx, x) })
}

// usedFiles returns the files of the messages in this region's log, sorted.
func (f *Files) usedFiles(ctx context.Context) (ids []string, err error) {
	const pageSize = 1000
	r, err := f.startedRegion()
	if err != nil {
		return nil, err
	}

	for _, shard := range r.Shards() {
		for after := ""; ; after = ids[len(ids)-1] {
			page, err := shard.UsedFiles(ctx, after, pageSize)
			if err != nil {
				return nil, err
			}
			ids = append(ids, page...)
			if len(page) < pageSize {
				break
			}
		}
	}

	slices.Sort(ids)
	return slices.Compact(ids), nil
}

// dependenceCount is one run of answerDepending. It is safe for concurrent use.
type dependenceCount struct {
	*Files

	q           *filespb.DependingRequest
	handoverEnd func() time.Time // counts from the first file that needs a handover

	replyMu sync.Mutex
	reply   *filespb.DependingReply
}

// isOpen reports whether a file may depend on the leaving region, and this region is the one to count it: the first
// region, by name, that has a message with the file.
func (c *dependenceCount) isOpen(x *findings) (bool, error) {
	mayFail := ""
	if c.q.GetIsGone() {
		mayFail = c.q.GetLeavingRegion()
		delete(x.uses, mayFail)
		delete(x.holdings, mayFail)
	}

	if err := x.failure(mayFail); err != nil || !x.isUsed() {
		return false, err
	}

	isFirst := slices.Min(slices.Collect(maps.Keys(x.uses))) == c.cfg.Region
	return isFirst && !x.isKeptOutside(c.q.GetLeavingRegion(), c.regions()), nil
}

// add hands a file over if there is time, and counts it if it still depends on the leaving region.
func (c *dependenceCount) add(ctx context.Context, x *findings) error {
	isOpen, err := c.isOpen(x)
	if isOpen && time.Now().Before(c.handoverEnd()) {
		_, _ = c.settle(ctx, x) // the file then remains, and a sweep of its holder logs the reason
		var found []*findings
		if found, err = c.locate(ctx, x.id); err == nil {
			x = found[0]
			isOpen, err = c.isOpen(x)
		}
	}
	if err != nil || !isOpen {
		return err
	}

	owner, err := c.homesOf(ctx, x.owner())
	if err != nil {
		return err
	}
	leaving := c.q.GetLeavingRegion()
	var size int64
	for _, h := range x.holdings {
		size = max(size, h.GetFile().GetSize())
	}

	c.replyMu.Lock()
	defer c.replyMu.Unlock()
	switch {
	case len(c.keepers(x, owner)) == 0: // no region that may store it has a user who could open it
	case len(x.holdings) == 0 && (c.q.GetIsGone() || HomeOf(x.id) != leaving || !x.isUnsupported(leaving)):
		c.reply.Lost++
		if len(c.reply.GetLostExamples()) < maxLostExamples {
			c.reply.LostExamples = append(c.reply.LostExamples, x.uses[c.cfg.Region][0])
		}
	case !c.q.GetIsGone(): // otherwise the cached copy stays until a keeper has it
		c.reply.Remaining++
		c.reply.RemainingBytes += size
	}
	return nil
}
