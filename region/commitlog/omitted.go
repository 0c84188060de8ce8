package commitlog

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// PlacementFile is the file in a log's directory in which a node saves the last placement table that it knew.
const PlacementFile = "placement"

// ReadPlacement returns the table in the PlacementFile of a directory, or nil if there is none.
func ReadPlacement(dir string) (*logpb.Placement, error) {
	data, err := os.ReadFile(filepath.Join(dir, PlacementFile)) //nolint:gosec // the configuration names the directory
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil //nolint:nilnil // there is none
	}
	if err != nil {
		return nil, err
	}
	table := &logpb.Placement{}
	if err := table.UnmarshalVT(data); err != nil {
		return nil, err
	}
	if err := table.Check(len(table.GetShards())); err != nil {
		return nil, err
	}
	return table, nil
}

// OmittedVotersError means that a recovery lacks the data of voters that had shards, and that are not among
// Config.LostVoters. It has changed nothing.
type OmittedVotersError struct {
	Voters []string
	Dir    string // where the recovery looks for the data of other voters
}

// Error names the voters, and says where to put their data.
func (e *OmittedVotersError) Error() string {
	return fmt.Sprintf("no data from %s, which may have newer events: copy the data_dir of each to %s",
		strings.Join(e.Voters, ", "), filepath.Join(e.Dir, "NODE"))
}

// checkOmitted returns an *OmittedVotersError unless each voter that has shards is lost or owns one of the logs. It
// goes by the newest placement table that is saved with them. The logs are relative to this voter's directory.
func (cfg Config) checkOmitted(logs []string) error {
	var newest *logpb.Placement
	accounted := append([]string{cfg.Node}, cfg.LostVoters...)
	for _, log := range logs {
		dir := filepath.Join(cfg.Dir, log)
		accounted = append(accounted, ownerOf(dir))
		table, err := ReadPlacement(dir)
		if err != nil {
			return fmt.Errorf("%s: %w: copy it again, or remove it", filepath.Join(dir, PlacementFile), err)
		}
		if newest == nil || table != nil && compareTables(table, newest) > 0 {
			newest = table
		}
	}
	var omitted []string
	for _, v := range newest.GetVoters() {
		name := v.GetName()
		hasShard := len(newest.ShardsOf(name)) > 0 || name == newest.GetMove().GetTo()
		if hasShard && !slices.Contains(accounted, name) {
			omitted = append(omitted, name)
		}
	}
	if len(omitted) > 0 {
		return &OmittedVotersError{Voters: omitted, Dir: filepath.Join(cfg.Dir, survivorsDir)}
	}
	return nil
}

// compareTables orders placement tables from old to new.
func compareTables(a, b *logpb.Placement) int {
	return cmp.Or(
		cmp.Compare(event.Founded(a.GetOrigin()), event.Founded(b.GetOrigin())),
		cmp.Compare(a.GetRevision(), b.GetRevision()),
	)
}
