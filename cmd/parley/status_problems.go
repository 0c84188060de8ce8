package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/region/clock"
)

const (
	// maxStoreDelay is how long rows may wait for the database or an export target before that is reported.
	maxStoreDelay = time.Minute
	// maxWidth is the maximum width of a line of parley status, in columns.
	maxWidth = 120
)

// problem is a condition that needs an operator's attention.
type problem struct{ where, what string }

// problems returns the problems of the region, with their remedies: nodes first, then the log, then the links.
func (s *regionStatus) problems() []problem {
	var all []problem
	for _, n := range s.Nodes {
		for _, what := range nodeProblems(n) {
			all = append(all, problem{n.Name, what})
		}
	}
	for _, shard := range s.Shards {
		where := fmt.Sprint("shard ", shard.Number)
		if shard.Leader == "" {
			what := "no leader: the shard is unavailable until a majority of its voters is up and connected"
			if shard.HasMajority() {
				what = "no leader: the voters elect one. If that takes more than some seconds, check the network between them, and their logs"
			} else if best := shard.MostComplete; len(best) > 0 {
				what += ". Start the voters that are down. If their disks are lost, recover the region from " + strings.Join(best, " or ") + ", with the most complete log"
			}
			all = append(all, problem{where, what})
		}
		if b := shard.Backlog; b != nil && (b.Why != "" || b.Seconds > maxStoreDelay.Seconds()) {
			what := fmt.Sprintf("%s (%s) waiting for the database for %s", rowCount(b.Rows), size(b.Bytes), time.Duration(b.Seconds*float64(time.Second)).Round(time.Second))
			if b.Why != "" {
				what += ": " + b.Why
			}
			all = append(all, problem{where, what})
		}
	}
	all = append(all, s.voterProblems()...)
	all = append(all, s.storeProblems()...)
	for _, p := range s.Residency {
		all = append(all, problem{"zone " + p.Zone, p.Why + ". " + p.Effect})
	}
	if b := s.Backup; b != nil && b.Why != "" {
		all = append(all, problem{"backup", "the latest backup failed and will be tried again: " + b.Why})
	}
	for _, x := range s.Exports {
		if x.Why == "" && x.Seconds <= maxStoreDelay.Seconds() {
			continue
		}
		what := "its events wait in the log"
		if x.Rows > 0 {
			what = fmt.Sprintf("%s waiting for this export target for %s", rowCount(x.Rows), time.Duration(x.Seconds*float64(time.Second)).Round(time.Second))
		}
		if x.Why != "" {
			what += ": " + x.Why
		}
		all = append(all, problem{x.Target, what})
	}
	for _, l := range s.Links {
		if l.Why != "" {
			all = append(all, problem{l.Region, l.Why})
		}
		if l.Via != "" {
			what := "the direct link is down or slow, and traffic takes a detour via " + l.Via + ": check the network"
			all = append(all, problem{l.Region, what})
		}
	}
	if s.ServedBy != "" {
		all = append(all, problem{s.Name, "its users are served by " + s.ServedBy + " until parley admin failover --back there"})
	}
	if s.NewUsersHome != "" {
		all = append(all, problem{s.Name, fmt.Sprintf("its new users get the home region %s, until parley admin rehome --from %s --to %[2]s", s.NewUsersHome, s.Name)})
	}
	for _, f := range s.Failovers {
		if f.Active && f.Held {
			all = append(all, problem{f.Region, "its users are served here until parley admin failover --back"})
		} else if f.Active {
			all = append(all, problem{f.Region, "its users are served here, because it does not answer or has not caught up: start its nodes, or repair the link"})
		}
	}
	return append(all, s.upgradeProblems()...)
}

// upgradeProblems returns an upgrade that is not finalized, or only in some shards.
func (s *regionStatus) upgradeProblems() []problem {
	var oldest, newest, possible uint32
	for _, shard := range s.Shards {
		if f := shard.Format; f != nil {
			oldest, newest, possible = min(cmp.Or(oldest, f.InUse), f.InUse), max(newest, f.InUse), max(possible, f.Possible)
		}
	}
	switch {
	case oldest < newest:
		return []problem{{"upgrade", fmt.Sprintf("some shards use entry version %d, so no voter can go back to the earlier version. "+
			"The others follow when they have a leader and all voters run the new version", newest)}}
	case possible > newest:
		return []problem{{"upgrade", fmt.Sprintf(
			"the log uses entry version %d and can use version %d: run parley admin finalize-upgrade when no node has to go back to the earlier version", newest, possible)}}
	}
	return nil
}

// storeProblems returns the leaders that do not write to the database, if others do.
func (s *regionStatus) storeProblems() (all []problem) {
	if !slices.ContainsFunc(s.Shards, func(shard report.Shard) bool { return shard.Backlog != nil }) {
		return nil
	}
	for _, shard := range s.Shards {
		if shard.Leader != "" && shard.Backlog == nil {
			all = append(all, problem{fmt.Sprint("shard ", shard.Number), shard.Leader + " leads it and does not write to the database: if that lasts, set store.url there too"})
		}
	}
	return all
}

// voterProblems returns the problems with the choice of the voters.
func (s *regionStatus) voterProblems() (all []problem) {
	names := func(shard report.Shard) (names []string) {
		for _, v := range shard.Voters {
			names = append(names, v.Name)
		}
		return names
	}
	for _, shard := range s.Shards {
		if first := names(s.Shards[0]); !slices.Equal(names(shard), first) {
			all = append(all, problem{fmt.Sprint("shard ", shard.Number), fmt.Sprintf(
				"its voters differ from those of shard %d, %s: if no change is in progress, run the latest parley admin voters --add or --remove again", s.Shards[0].Number, strings.Join(first, ", "))})
		}
	}
	for _, shard := range s.Shards {
		if only := s.onlyVoter(shard); only != "" {
			return append(all, problem{only, "the only voter: the region stops with it. Add others with parley admin voters --add"})
		}
	}
	return all
}

func nodeProblems(n report.Node) (all []string) {
	if n.Search != nil && n.Search.Why != "" {
		all = append(all, "the search index is not up to date: "+n.Search.Why)
	}
	if n.Purge.IsOverdue() {
		all = append(all, purgeProblem(n.Purge))
	}
	if !n.Ready {
		all = append(all, "not ready: "+n.Why)
	}
	if d := n.Disk; d != nil && d.Free < d.Reserve {
		all = append(all, fmt.Sprintf("its disk has %s free, less than the reserve of %s: free some space", size(d.Free), size(d.Reserve)))
	}
	if d := n.Disk; d != nil && d.SlowPercent > 0 {
		all = append(all, fmt.Sprintf("its disk is slow: %d %% of the latest writes took more than 100 ms. Check its other users and its limits", d.SlowPercent))
	}
	for _, c := range n.Certificates {
		if !c.IsRenewalOverdue(time.Now()) {
			continue
		}
		when := fmt.Sprintf("expires in %d days, on %s", c.Days, c.Ends.Format(time.DateOnly))
		if c.Ends.Before(time.Now()) {
			when = "expired on " + c.Ends.Format(time.DateOnly)
		}
		all = append(all, fmt.Sprintf("its certificate of %s %s: replace it and send the node SIGHUP", c.Setting, when))
	}
	if n.SignInProblem != "" {
		all = append(all, "nobody can sign in there: "+n.SignInProblem)
	}
	for _, way := range slices.Sorted(maps.Keys(n.FailedNotifications)) {
		all = append(all, fmt.Sprintf("it cannot notify users by %s: %s", way, n.FailedNotifications[way]))
	}
	if c := n.Clock; c != nil && max(c.AheadMS, -c.AheadMS)-c.DoubtMS > float64(clock.MaxOffset.Milliseconds())/2 {
		all = append(all, fmt.Sprintf("its clock is %s from the majority's; at more than %s the node is not ready: check NTP there", clockCell(c), clock.MaxOffset))
	}
	return all
}

// printProblems prints a paragraph for each problem.
func printProblems(out io.Writer, all []problem) error {
	if len(all) == 0 {
		return nil
	}
	indent := 0
	for _, p := range all {
		indent = max(indent, len(p.where)+3)
	}
	var text strings.Builder
	text.WriteString("\nATTENTION\n")
	for _, p := range all {
		fmt.Fprintf(&text, "%-*s", indent, p.where)
		column := indent
		for i, word := range strings.Fields(p.what) {
			switch {
			case i == 0:
			case column+1+len(word) > maxWidth:
				text.WriteString("\n" + strings.Repeat(" ", indent))
				column = indent
			default:
				text.WriteByte(' ')
				column++
			}
			text.WriteString(word)
			column += len(word)
		}
		text.WriteByte('\n')
	}
	_, err := io.WriteString(out, text.String())
	return err
}
