package status

import (
	"cmp"
	"fmt"
	"io"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/history"
)

// sumBackfills adds up the backfills of all shards, with the first reason to wait.
func sumBackfills(s *admin.Status) (sum report.Backfill) {
	for _, shard := range s.Shards {
		if b := shard.Backfill; b != nil {
			sum.Conversations += b.Conversations
			sum.Scanning = sum.Scanning || b.Scanning
			sum.Why = cmp.Or(sum.Why, b.Why)
		}
	}
	return sum
}

func printBackfill(w io.Writer, s *admin.Status) {
	sum := sumBackfills(s)
	state := "copying"
	switch {
	case sum.Why != "":
		state = "WAITING"
	case sum.Scanning:
		state = "scanning"
	case sum.Conversations == 0:
		return
	}
	fmt.Fprintf(w, "\nBACKFILL\tCONVERSATIONS\n%s\t%d\n", state, sum.Conversations)
}

func (l *problemList) addBackfill(s *admin.Status) {
	if why := sumBackfills(s).Why; why != "" {
		l.add("backfill", "backfill", "older messages are still read from other regions%s", because(why))
	}
	if lack := s.StandbyLacks; lack != nil && lack.Why != "" {
		l.add("backfill", s.Standby.Region, "this standby %s, which may be unavailable in a failover%s",
			describeLack(lack), because(lack.Why))
	}
}

// describeLack says how much history a standby has yet to copy. lack may be nil.
func describeLack(lack *history.Lack) string {
	switch {
	case lack == nil:
		return "unknown"
	case lack.Conversations == 0 && !lack.IsMinimum:
		return "complete"
	}

	atLeast := ""
	if lack.IsMinimum {
		atLeast = "at least "
	}
	return fmt.Sprintf("lacks %s%s in %s",
		atLeast, countOf(lack.Events, "event"), countOf(uint64(lack.Conversations), "conversation"))
}

// countOf returns a number with its noun.
func countOf(n uint64, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
