package status

import (
	"cmp"
	"fmt"
	"io"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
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
		l.add("backfill", "older messages are still read from other regions%s", because(why))
	}
}
