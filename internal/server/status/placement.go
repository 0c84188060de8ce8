package status

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
)

// PrintPlacement prints the voters of a placed region and the move in progress, as cells for a tabwriter. It prints
// nothing if p is nil.
func PrintPlacement(w io.Writer, p *report.Placement) {
	if p == nil {
		return
	}
	fmt.Fprint(w, "\nVOTER\tAVAILABILITY ZONE\tSHARDS\tLEADS\tSTATE\n")
	for _, v := range p.Voters {
		state := "active"
		if v.Leaving {
			state = "leaving"
		}
		fmt.Fprintf(w, "%s\t%s\t%d\t%d\t%s\n", v.Name, cmp.Or(v.AvailabilityZone, "-"), v.Shards, v.Leaders, state)
	}
	fmt.Fprintf(w, "\nREPLICAS\tMOVES LEFT\tCURRENT MOVE\n%d\t%d\t%s\n", p.Replicas, p.RemainingMoves, moveCell(p.Move))
}

func moveCell(m *report.Move) string {
	if m == nil {
		return "-"
	}
	text := fmt.Sprint("shard ", m.Shard)
	if m.From != "" {
		text += " from " + m.From
	}
	if m.To != "" {
		text += " to " + m.To
	}
	return fmt.Sprintf("%s (%s, %s)", text, m.Stage, max(0, time.Since(m.Since).Round(time.Second)))
}

// isCopying reports whether a node is receiving its copy of a shard, which its search index has to wait for.
func isCopying(s *admin.Status, node string) bool {
	p := s.Placement
	return p != nil && p.Move != nil && p.Move.To == node && p.Move.Stage == "copy"
}

// addPlacement adds shards that lack replicas, and voters that cannot leave.
func (l *problemList) addPlacement(s *admin.Status) {
	p := s.Placement
	lacking := make(map[string][]string) // the numbers of shards, by what they lack
	for _, shard := range s.Shards {
		if what := missingReplicas(p, shard); what != "" {
			lacking[what] = append(lacking[what], strconv.Itoa(shard.Number))
		}
	}

	for _, what := range slices.Sorted(maps.Keys(lacking)) {
		if numbers := lacking[what]; len(numbers) == 1 {
			l.add("under_replicated", "shard "+numbers[0], "under-replicated: %s", what)
		} else {
			l.add("under_replicated", "shards", "%s are under-replicated: %s", strings.Join(numbers, ", "), what)
		}
	}

	for _, v := range p.Voters {
		if v.Leaving && v.Shards > 0 && p.RemainingMoves == 0 {
			l.add("voters", v.Name,
				"cannot leave: each of its shards needs a majority, and another voter that is up and has "+
					"disk space. Start or add a voter")
		}
	}
}

// missingReplicas says which replicas a shard lacks and what to do. It returns "" if the shard has all of them, or has
// no leader, which is a problem of its own.
func missingReplicas(p *report.Placement, shard report.Shard) string {
	var down, catchingUp []string
	up := 0
	for _, v := range shard.Voters {
		switch {
		case v.NoVote:
			catchingUp = append(catchingUp, v.Name)
		case v.Behind == nil:
			down = append(down, v.Name)
		default:
			up++
		}
	}

	if up >= p.Replicas || shard.Leader == "" {
		return ""
	}

	count := fmt.Sprintf("%d of %d replicas are up", up, p.Replicas)
	if up == 1 {
		count = fmt.Sprintf("1 of %d replicas is up", p.Replicas)
	}

	switch {
	case len(catchingUp) > 0:
		return count + ". Wait for " + strings.Join(catchingUp, " and ") + " to catch up"
	case len(down) > 0 && len(p.Voters) > p.Replicas:
		return count + ". Start " + strings.Join(down, " and ") +
			". A voter that stays down is replaced after log.replace_after, or by parley admin voters --remove"
	case len(down) > 0:
		return count + ". Start " + strings.Join(down, " and ") +
			", or add a replacement with parley admin voters --add"
	case p.RemainingMoves > 0:
		return count + ". Wait for the moves to finish"
	}
	return count + ". Start a voter that is down, or add one with parley admin voters --add"
}
