package link

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

func TestReaderRefusesPinnedRoomsBeforeItWritesThem(t *testing.T) {
	t.Parallel()
	conv := event.PinnedRoom("ann", "", "ab")
	zone := &logpb.Zone{Name: "ab", Regions: []string{"aa", "bb"}}
	items := []*logpb.ReplicationItem{{Snapshot: &logpb.ConversationSnapshot{Conv: conv[:], Zone: zone}}}
	check := func(name string, zones ...string) error {
		r := &reader{peer: &peer{name: "aa", now: time.Now}, region: region.New(name, nil, nil), zones: zones}
		return r.check(items)
	}
	require.NoError(t, check("bb", "ab"))
	require.Error(t, check("bb", "other"))
	require.Error(t, check("cc", "ab"))
	items = []*logpb.ReplicationItem{{ReadMark: &logpb.ReadMark{Conv: conv[:]}}}
	require.Error(t, check("bb"))
	items = []*logpb.ReplicationItem{state.RecordItem(&logpb.Report{Conv: conv[:], Zone: zone})}
	require.NoError(t, check("bb", "ab"))
	require.Error(t, check("cc", "ab"))
}
