package inventory

import (
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/inventory/internal/inventorypb"
	"github.com/parley-chat/parley/region/residency"
)

// answerOf returns the answer of a region whose database has some partitions.
func answerOf(region, database string, partitions ...string) answer {
	found := &inventorypb.Found{Database: database}
	for _, name := range partitions {
		place := &inventorypb.Place{Region: name, Kind: string(residency.Database), Location: "db." + region}
		place.Rows = &inventorypb.Rows{Events: 1}
		found.Places = append(found.Places, place)
	}
	return answer{From: region, Value: found}
}

func TestEachPartitionIsListedOnceAndStaleOnesAreMarked(t *testing.T) {
	silent := answer{From: "eu", Err: errors.New("no response")}
	for name, c := range map[string]struct {
		answers []answer
		want    []string
	}{
		"a shared database under two addresses": {
			[]answer{answerOf("us", "1", "eu", "us"), answerOf("eu", "1", "eu", "us")},
			[]string{"eu in db.eu", "us in db.us"},
		},
		"a database in each region": {
			[]answer{answerOf("us", "1", "us"), answerOf("eu", "2", "eu")},
			[]string{"eu in db.eu", "us in db.us"},
		},
		"a dump that was split off": {
			[]answer{answerOf("us", "1", "eu", "us"), answerOf("eu", "2", "eu", "us")},
			[]string{"eu in db.eu", "eu in db.us, stale", "us in db.us", "us in db.eu, stale"},
		},
		"only the stale partition still has the data": {
			[]answer{answerOf("us", "1", "eu"), answerOf("eu", "2")},
			[]string{"eu in db.us, stale"},
		},
		"a region has given up its database": {
			[]answer{answerOf("us", "1", "eu"), answerOf("eu", noDatabase)},
			[]string{"eu in db.us, stale"},
		},
		"a removed region in a shared database": {
			[]answer{answerOf("us", "1", "sa"), answerOf("eu", "1", "sa")},
			[]string{"sa in db.us, stale"},
		},
		"a silent region may write either copy": {
			[]answer{answerOf("us", "1", "eu"), answerOf("ap", "2", "eu"), silent},
			[]string{"eu in db.us", "eu in db.ap"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			var got []string
			for _, p := range distinctPartitions(c.answers) {
				require.NotNil(t, p.place.GetRows())
				text := fmt.Sprint(p.place.GetRegion(), " in ", p.place.GetLocation())
				if p.isStale {
					text += ", stale"
				}
				got = append(got, text)
			}
			require.Equal(t, c.want, got)
		})
	}
}
