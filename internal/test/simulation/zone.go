package simulation

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// mayStore reports whether a region may store a conversation.
func (r *run) mayStore(region string, conv *conversation) bool {
	return !conv.id.IsPinned() || slices.Contains(r.scenario.Zone, region)
}

// checkZone searches the regions' disks for the names, topics, messages and files of pinned rooms. Whatever a node
// stores is first written to Raft's log or to file storage, and neither is compressed.
func (r *run) checkZone() {
	pinned := slices.DeleteFunc(slices.Clone(r.decisions), func(d *decision) bool {
		return d.content == "" || d.outcome != acknowledged || !r.convs[d.room].id.IsPinned()
	})
	if len(pinned) == 0 {
		return
	}

	for _, region := range r.world.Regions {
		if slices.Contains(r.scenario.Zone, region.Name) && r.hasArisen(stakePinned) {
			continue // regions in the zone are searched only to prove that the search works
		}
		_ = filepath.WalkDir(region.Dir(), func(path string, _ fs.DirEntry, _ error) error {
			content, _ := os.ReadFile(path) // it may be a directory, or the node may have removed it
			for _, d := range pinned {
				switch {
				case !bytes.Contains(content, []byte(d.content)):
				case slices.Contains(r.scenario.Zone, region.Name):
					r.noteIf(true, stakePinned)
				default:
					detail := fmt.Sprintf("%s has %q in %s", region.Name, d.step, filepath.Base(path))
					r.report(Violation{Promise: staysInZone, Case: d.step.Verb, Detail: detail})
				}
			}
			return nil
		})
	}
}
