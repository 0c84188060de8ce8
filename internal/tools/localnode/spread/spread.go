package spread

import (
	"fmt"
	"maps"
	"slices"

	"github.com/parley-chat/parley/cluster"
)

// CheckReplicas returns an error unless each shard has this many replicas, all of them can vote, and they are spread
// evenly over the named voters.
func CheckReplicas(shards []cluster.Voters, voters []string, replicas int) error {
	var holders []string
	for number, shard := range shards {
		if len(shard.Voters) != replicas {
			return fmt.Errorf("shard %d has %d replicas, want %d", number, len(shard.Voters), replicas)
		}
		for _, v := range shard.Voters {
			if !v.Votes {
				return fmt.Errorf("%s is still catching up with shard %d", v.Name, number)
			}
			holders = append(holders, v.Name)
		}
	}
	return checkSpread("replicas", holders, voters)
}

// CheckLeaders returns an error unless the leaders of the shards are spread evenly over the named voters.
func CheckLeaders(shards []cluster.Voters, voters []string) error {
	leaders := make([]string, len(shards))
	for number, shard := range shards {
		leaders[number] = shard.Leader
	}
	return checkSpread("leaders", leaders, voters)
}

// checkSpread returns an error unless all holders are voters, and no voter appears two more times than another.
func checkSpread(what string, holders, voters []string) error {
	held := make(map[string]int, len(voters))
	for _, name := range voters {
		held[name] = 0
	}
	for _, name := range holders {
		if _, isVoter := held[name]; !isVoter {
			return fmt.Errorf("%s include %q, want only %v", what, name, voters)
		}
		held[name]++
	}
	if counts := slices.Collect(maps.Values(held)); slices.Max(counts)-slices.Min(counts) > 1 {
		return fmt.Errorf("%s are not balanced: %v", what, held)
	}
	return nil
}
