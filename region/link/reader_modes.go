package link

import (
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// mode says what a reader is for. All readers check, fetch and write items in the same way.
type mode int

const (
	// following reads the other log in order, and is the only mode that moves the link's position. Each shard has one
	// such reader for each region.
	following mode = iota
	// readingAhead writes later rows while the follower fetches, and skips long fetches itself: see read_ahead.go.
	readingAhead
	// supplementing reconciles alongside the follower, for what that can't get from the rows, such as the events of a
	// lost region: see lost_regions.go.
	supplementing
)

// newFollower returns a reader in the mode following.
func (p *peer) newFollower(own *region.Region, shard int) *reader {
	return &reader{mode: following, peer: p, region: own, shard: shard, log: p.log.With("shard", shard)}
}

// newAheadReader returns a reader in the mode readingAhead, for a follower.
func (r *reader) newAheadReader() *reader {
	return &reader{
		mode:   readingAhead,
		peer:   r.peer,
		region: r.region,
		shard:  r.shard,
		log:    r.log.With("ahead", true),
		ahead:  overtaking{skipped: make(map[event.Conv]bool)},
	}
}

// newSupplement returns a reader in the mode supplementing, which wants the data of the region lost.
func (p *peer) newSupplement(own *region.Region, shard int, lost string) *reader {
	log := p.log.With("shard", shard, "lost", lost)
	return &reader{mode: supplementing, peer: p, region: own, shard: shard, log: log, lost: lost}
}

// overtaking is the state of a reader in the mode readingAhead.
type overtaking struct {
	start   *logpb.LinkPosition // where its stream begins
	skipped map[event.Conv]bool // the conversations that it leaves to the follower
}
