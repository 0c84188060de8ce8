package probe

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEachRegionProbesUpToFourThatProbeItToo(t *testing.T) {
	var all []string
	for len(all) < 40 {
		all = append(all, fmt.Sprint("r", len(all)))
		targetsOf := func(region string) []string {
			others := slices.DeleteFunc(slices.Clone(all), func(name string) bool { return name == region })
			return ChooseTargets(region, others, nil)
		}
		for _, region := range all {
			require.Len(t, targetsOf(region), min(len(all)-1, 4))
			for _, target := range targetsOf(region) {
				require.Contains(t, targetsOf(target), region)
			}
		}
	}
}

func TestTheStandbyOfALostTargetIsProbed(t *testing.T) {
	others := []string{"b", "c", "d", "e", "f", "g"}
	require.Equal(t, []string{"b", "c", "f", "g"}, ChooseTargets("a", others, map[string]string{"b": "a", "d": "e"}))
	require.Equal(t, []string{"b", "c", "d", "f", "g"}, ChooseTargets("a", others, map[string]string{"b": "d"}))
}
