package placement

import "slices"

// next returns the most urgent move of a replica.
func (l *layout) next() (move, bool) {
	if m, found := l.best(l.repairs); found {
		return m, true
	}

	if slices.ContainsFunc(l.voters, func(v voter) bool { return v.replicas > 0 && !v.health.isUp() }) {
		return move{}, false
	}
	if m, found := l.best(l.removals); found {
		return m, true
	}
	if m, found := l.best(l.spreads); found {
		return m, true
	}

	loads := make([]int, len(l.voters))
	for i, v := range l.voters {
		loads[i] = v.replicas
	}
	return nextToBalance(loads, l.swaps())
}

// repairs proposes moves that add a shard's missing replica, or move a replica off a voter that is lost or leaving.
func (l *layout) repairs(n int, propose func(move)) {
	s := l.shards[n]
	if len(s.voters) < l.replicas {
		l.toAnyVoter(n, none, propose)
	}

	for _, from := range s.voters {
		switch {
		case !l.voters[from].mustDrain():
		case len(s.voters) > l.replicas:
			propose(move{n, from, none})
		case len(s.voters) == l.replicas:
			l.toAnyVoter(n, from, propose)
		}
	}
}

// removals proposes moves that take a surplus replica from a shard.
func (l *layout) removals(n int, propose func(move)) {
	if s := l.shards[n]; len(s.voters) > l.replicas {
		for _, from := range s.voters {
			propose(move{n, from, none})
		}
	}
}

// spreads proposes moves that spread a shard more evenly over the zones.
func (l *layout) spreads(n int, propose func(move)) {
	for _, from := range l.shards[n].voters {
		if l.crowding(move{n, from, none}) == 0 {
			continue // no other replica is in this zone
		}
		l.toAnyVoter(n, from, func(m move) {
			if l.crowding(m) < 0 {
				propose(m)
			}
		})
	}
}

// swaps returns the safe moves that keep a shard's spread over the zones. Moves that leave the leader in place come
// first.
func (l *layout) swaps() []move {
	var ofFollowers, ofLeaders []move
	for n, s := range l.shards {
		for _, from := range s.voters {
			l.toAnyVoter(n, from, func(m move) {
				switch {
				case l.crowding(m) != 0 || !l.isSafe(m):
				case from == s.leader:
					ofLeaders = append(ofLeaders, m)
				default:
					ofFollowers = append(ofFollowers, m)
				}
			})
		}
	}
	return append(ofFollowers, ofLeaders...)
}

func (l *layout) toAnyVoter(n, from int, propose func(move)) {
	for to := range l.voters {
		propose(move{n, from, to})
	}
}

// best returns the safe move with the lowest rank among those that are proposed for any shard.
func (l *layout) best(proposals func(shard int, propose func(move))) (best move, found bool) {
	var lowest rank
	for n := range l.shards {
		proposals(n, func(m move) {
			if !l.isSafe(m) {
				return
			}
			if r := l.rank(m); !found || slices.Compare(r[:], lowest[:]) < 0 {
				best = m
				lowest = r
				found = true
			}
		})
	}
	return best, found
}

// rank holds the criteria for choosing between moves, the most important first. Lower is better.
type rank [6]int

func (l *layout) rank(m move) rank {
	s := l.shards[m.shard]
	var fromFitness, fromLeads, fromReplicas, toReplicas int
	if m.from != none {
		fromReplicas = l.voters[m.from].replicas
		fromFitness = fitness(l.voters[m.from].health)
		if m.from == s.leader {
			fromLeads = 1
		}
	}
	if m.to != none {
		toReplicas = l.voters[m.to].replicas
	}

	return rank{l.countUp(s), fromFitness, l.crowding(m), toReplicas, -fromReplicas, fromLeads}
}

// fitness ranks how well a voter can keep a replica. The target of a move may get its vote before it is found to be low
// on disk. The shard then has a surplus replica, and removing any other would complete the abandoned move.
func fitness(h Health) int {
	switch h {
	case Up:
		return 2
	case LowDisk:
		return 1
	default:
		return 0
	}
}
