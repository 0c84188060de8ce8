package commitlog

import (
	"context"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// version returns the version of the entries that the shard writes. It never decreases: a leader that has just
// started may not know the versions of all voters yet, and writes the version that is in use.
//
// A log that an older binary bootstrapped keeps its version until Upgrade, so that every voter can be rolled back to
// that binary.
func (s *Shard) version() uint32 {
	return max(state.MinVersion, s.state.Version(), min(s.sharedVersion(), s.state.BootstrapVersion()))
}

// convert raises the state to state.MinVersion, if it is older. All earlier entries must have been applied. Every
// voter applies those by the rules of their own versions, however many of them it has yet to replay.
func (s *Shard) convert() error {
	former := s.state.Version()
	if former >= state.MinVersion {
		return nil
	}
	if s.checkConversion != nil {
		if err := s.checkConversion(); err != nil {
			return err
		}
	}

	now := s.stamps.Now()
	e := &logpb.Entry{
		Version:  state.MinVersion,
		Now:      now.UnixMilli(),
		Tenure:   s.state.NextTenure(now),
		Commands: []*logpb.Command{{Upgrade: true}},
	}
	if err := s.applyOwn(e); err != nil {
		return err
	}

	s.log.Info("converted the commit log: older releases can no longer read it", "from", former, "to", e.Version)
	return nil
}

// entryVersion returns the version of the entry for some requests. The entry with an upgrade is the first of the newest
// version, so an upgrade that does not reach the log has no effect. The later entries of the same Leader have that
// version too, even before the upgrade is applied. The caller holds proposals.mu.
func (l *Leader) entryVersion(requests []request) uint32 {
	isUpgrade := func(r request) bool { return r.command.GetUpgrade() }
	p := &l.proposals
	if p.hasProposedUpgrade || (slices.ContainsFunc(requests, isUpgrade) && l.shard.sharedVersion() >= state.Version) {
		p.hasProposedUpgrade = true
		return state.Version
	}
	return l.shard.version()
}

// Format is the version of entries that a shard uses, and the highest one that all its voters can read.
type Format struct {
	InUse    uint32 `json:"in_use"`
	Possible uint32 `json:"possible"`
}

// Format returns the versions of the shard's entries, as this voter knows them.
func (s *Shard) Format() Format {
	used := s.version()
	return Format{InUse: used, Possible: max(used, s.sharedVersion())}
}

// Upgrade makes the shard use the newest version of entries. After that no voter can be rolled back to an older binary.
// It returns an error that wraps ErrUnavailable if a voter cannot read that version. As with any command, the outcome
// is unknown if the leadership or ctx ends meanwhile. It may be called again.
func (l *Leader) Upgrade(ctx context.Context) error {
	if l.shard.sharedVersion() >= state.Version {
		if _, err := l.AppendSync(ctx, &logpb.Command{Upgrade: true}); err != nil {
			return err
		}
	}

	if l.shard.state.Version() < state.Version {
		return fmt.Errorf("%w: a voter only supports entries up to version %d, want %d",
			ErrUnavailable, l.shard.sharedVersion(), state.Version)
	}
	return nil
}
