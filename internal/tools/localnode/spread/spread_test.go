package spread_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster"
	"github.com/parley-chat/parley/internal/tools/localnode/spread"
	"github.com/parley-chat/parley/region/commitlog"
)

func TestOnlyAnEvenSpreadIsBalanced(t *testing.T) {
	// Each word is a shard, and each letter a voter. The first one leads, and a capital is catching up.
	for layout, want := range map[string]string{
		"abc bcd cda":  "",
		"abc bcda cda": "shard 1 has 4 replicas, want 3",
		"abc bcD cda":  "d is still catching up with shard 1",
		"abc bca cab":  "replicas are not balanced",
		"abc bcd cde":  `replicas include "e"`,
		"abc bcd acd":  "leaders are not balanced",
	} {
		var shards []cluster.Voters
		for word := range strings.FieldsSeq(layout) {
			shard := cluster.Voters{Leader: word[:1]}
			for letter := range strings.SplitSeq(word, "") {
				name := strings.ToLower(letter)
				shard.Voters = append(shard.Voters, commitlog.Voter{Name: name, Votes: name == letter})
			}
			shards = append(shards, shard)
		}
		voters := []string{"a", "b", "c", "d"}
		err := errors.Join(spread.CheckReplicas(shards, voters, 3), spread.CheckLeaders(shards, voters))
		if want == "" {
			require.NoError(t, err, layout)
		} else {
			require.ErrorContains(t, err, want, layout)
		}
	}
}
