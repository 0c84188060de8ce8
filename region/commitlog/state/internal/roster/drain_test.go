package roster

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

func TestRegionRecordsKeepADrainOnlyForItsGeneration(t *testing.T) {
	t.Parallel()
	drained := &logpb.RegionRecord{
		Region: "aa", LostLogs: []string{"aa.2"}, Drain: &logpb.Drain{IsDrained: true, Ts: 5, Since: 5},
	}
	undone := &logpb.RegionRecord{Region: "aa", Drain: &logpb.Drain{Ts: 5}}
	next := &logpb.RegionRecord{Region: "aa", Generation: 1, LostLogs: []string{"aa.1", ""}}

	require.False(t, combineRegionRecords(drained, undone).GetDrain().GetIsDrained(), "an undo wins a tie")
	require.False(t, combineRegionRecords(undone, drained).GetDrain().GetIsDrained())
	require.Nil(t, combineRegionRecords(drained, next).GetDrain())
	require.Equal(t, []string{"aa.1", "aa.2"}, combineRegionRecords(drained, next).GetLostLogs())
}
