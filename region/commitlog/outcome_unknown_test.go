package commitlog

import (
	"errors"
	"slices"
	"testing"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
)

// silentTransport is a transport whose followers do not learn of some commits.
type silentTransport struct {
	*raft.InmemTransport
	v *voters
}

// AppendEntries implements raft.Transport.
func (u silentTransport) AppendEntries(id raft.ServerID, to raft.ServerAddress, args *raft.AppendEntriesRequest, answer *raft.AppendEntriesResponse) error {
	told := *args
	if from := u.v.unannouncedFrom.Load(); from > 0 {
		told.LeaderCommitIndex = min(told.LeaderCommitIndex, from-1)
	}
	size := int64(0)
	for _, e := range args.Entries {
		size += int64(len(e.Data))
		if name, _ := u.v.promotionOnlyFor.Load().(string); name != "" && name != string(id) && e.Type == raft.LogConfiguration {
			promoted := raft.Server{Suffrage: raft.Voter, ID: raft.ServerID(name), Address: raft.ServerAddress(name)}
			if slices.Contains(raft.DecodeConfiguration(e.Data).Servers, promoted) {
				return errors.New("lost")
			}
		}
	}
	for most := u.v.largest.Load(); size > most && !u.v.largest.CompareAndSwap(most, size); most = u.v.largest.Load() {
	}
	return u.InmemTransport.AppendEntries(id, to, &told, answer)
}

// If a leader stops between a commit and the feed, the next leader's feed has the acknowledged events, also without a
// later command.
func TestLeaderStopsBeforeItFeeds(t *testing.T) {
	t.Parallel()
	v := newVoters(t)
	v.say(5)
	l := v.leader()
	after := l.LastRow()
	v.unannouncedFrom.Store(l.shard.raft.LastIndex() + 1)
	v.say(1)
	v.links[l.shard.name].DisconnectAll()
	v.stop(l.shard.name)
	v.unannouncedFrom.Store(0)

	feed, err := v.leader().Feed(after, "")
	require.NoError(t, err)
	defer feed.Close()
	var rows []string
	for len(rows) == 0 {
		b, err := feed.Next(t.Context())
		require.NoError(t, err)
		for _, r := range b.Rows {
			rows = append(rows, r.Event().Text)
		}
	}
	require.Equal(t, v.said[5:], rows)
}
