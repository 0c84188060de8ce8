package commitlog

import (
	"github.com/hashicorp/raft"

	"github.com/parley-chat/parley/region/internal/disk"
)

// DiskSpeed describes how long a voter's disk has recently made writes wait.
type DiskSpeed = disk.Speed

// DiskSpeed returns the speed of this voter's disk.
func (l *Log) DiskSpeed() DiskSpeed { return l.cfg.disk.Speed() }

// CheckDiskResponds returns an error while this voter's disk hangs.
func (l *Log) CheckDiskResponds() error {
	if l.DiskSpeed().HungFor == 0 {
		return nil
	}
	return l.cfg.disk.Err()
}

func (s *Shard) isDiskHung() bool { return s.disk.Speed().HungFor > 0 }

// leaderName returns the voter that leads the shard, or "" if that is unknown. While the disk hangs, Raft may not hear
// of a new leader.
func (s *Shard) leaderName() string {
	if s.isDiskHung() {
		return ""
	}
	_, id := s.raft.LeaderWithID()
	return string(id)
}

// mutingTransport silences a leader while its disk hangs, so that the other voters elect a new one.
//
// Such a leader can't step down or transfer its leadership: Raft's main goroutine may be waiting for the disk, while
// other goroutines keep sending heartbeats (hashicorp/raft#503).
type mutingTransport struct {
	Transport
	isMuted func() bool
}

// AppendEntries implements raft.Transport.
func (t mutingTransport) AppendEntries(
	id raft.ServerID, to raft.ServerAddress, q *raft.AppendEntriesRequest, r *raft.AppendEntriesResponse,
) error {
	if t.isMuted() {
		return disk.ErrHung
	}
	return t.Transport.AppendEntries(id, to, q, r)
}
