package simulation

import (
	"fmt"
	"slices"

	"github.com/parley-chat/parley/internal/test/worldtest"
)

// Users download each file at every check (posts.go). A cached copy would let that succeed even if no region kept the
// file, so the caches are emptied before each move and failover, and each "settle" looks at the file storage.

// checkFiles checks that the files of a conversation are kept in their uploader's home and standby, and that no region
// has a file whose messages are all gone.
func (a *audit) checkFiles(c *copies) {
	for _, p := range a.postsIn(c.name) {
		if p.step.Verb != "attach" {
			continue
		}
		id, detail := p.frame.Files[0], fmt.Sprintf("after %q", p.step)
		isNeeded := !a.mayLack(p) && !p.mayLackFile && len(c.replicas) > 0
		isUnused := a.isFileUnused(c, p)

		for _, region := range a.world.Regions {
			isKeeper := a.mayStore(region.Name, c.conversation) && mayServe(a.ctx, region, p.step.Actor)
			if isNeeded && isKeeper && !region.KeepsFile(id) {
				a.breaks(storesAreRight, "a file is missing", c, region.Name, detail)
			}
			if isUnused && region.HasFile(id) {
				a.breaks(deletedForGood, "a file is stored", c, region.Name, detail)
			}
		}
	}
}

// isFileUnused reports whether all messages with an attached file are gone. A message that was lost with a disk doesn't
// count as deleted.
func (a *audit) isFileUnused(c *copies, attached *post) bool {
	for _, p := range a.posts {
		if p.outcome == refused || !slices.Equal(p.frame.Files, attached.frame.Files) {
			continue
		}
		mustBeGone, _ := a.isGone(p)
		isInDeletedRoom := p.room == c.name && c.isDeleted()
		if !p.isSafe() || (!mustBeGone && !isInDeletedRoom) {
			return false
		}
	}
	return true
}

// evictCachedFiles empties the regions' caches of the files that some region keeps, as a full cache does.
func (r *run) evictCachedFiles() {
	for _, p := range r.posts {
		keeps := func(region *worldtest.Region) bool { return region.KeepsFile(p.frame.Files[0]) }
		if p.step.Verb == "attach" && slices.ContainsFunc(r.world.Regions, keeps) {
			for _, region := range r.world.Regions {
				region.EvictFile(p.frame.Files[0])
			}
		}
	}
}

// loseFiles records which files exist only in a region whose file storage is about to be lost.
func (c *call) loseFiles(lost *worldtest.Region) {
	for _, p := range c.posts {
		hasFile := func(region *worldtest.Region) bool { return region != lost && region.HasFile(p.frame.Files[0]) }
		if len(p.frame.Files) > 0 && !slices.ContainsFunc(c.world.Regions, hasFile) {
			p.mayLackFile = true
		}
	}
}
