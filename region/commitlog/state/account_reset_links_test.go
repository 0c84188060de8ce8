package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

func TestEarlierEntriesRecordNeitherAGenerationNorTheUseOfALink(t *testing.T) {
	for version, isRecorded := range map[uint32]bool{versionResetLinks - 1: false, versionResetLinks: true} {
		_, aa, _ := regionsWithPhone(t, version)
		warrant := &logpb.Warrant{Generation: &logpb.Generation{SignOuts: 1}}
		aa.changeAnn(&logpb.LoginChange{Administrator: "amy", Set: []*logpb.LoginField{
			{Name: FieldLink + "reset", Warrant: warrant}, {Name: FieldReset},
		}})

		require.Equal(t, isRecorded, LoginField(aa.ann(), FieldLink+"reset").GetWarrant().GetGeneration() != nil)
		require.Equal(t, isRecorded, LoginField(aa.ann(), FieldReset).GetUse() != nil)
	}
}
